# save_node_files NODE [returns]: copies the node's directory to /root, where only root can read its private keys.
save_node_files() {
    [ -d "/etc/pve/nodes/$1" ] || return 0
    saved_files=$(mktemp -d "/root/$1-removed-$(date +%F).XXXX") || refuse 'Cannot write to /root. See: df -h /root'
    if ! run cp -R "/etc/pve/nodes/$1" "$saved_files/" || ! explain_saved_files "$@" >"$saved_files/README"; then
        rm -r "$saved_files"
        refuse "Cannot save /etc/pve/nodes/$1. See: df -h /root"
    fi
    sync -f "$saved_files"
    cat "$saved_files/README"
}

# explain_saved_files NODE [returns]: names the settings in $saved_files, and prints how a new machine gets them.
explain_saved_files() {
    echo "The directory of $1 is saved on $host in $saved_files, with this text as README."
    echo 'It has private keys, so delete it when you no longer need it.'
    settings=$(list_node_settings "$saved_files/$1")
    if [ -z "$settings" ]; then
        echo 'It held only generated files.'
        return
    fi
    echo 'It held these settings:'
    printf '%s\n' "$settings" | while IFS= read -r setting; do
        printf '  %s: %s\n' "$setting" "$(describe_node_setting "$setting")"
    done
    # The argument "returns" means that a new machine will join under the same name.
    [ -n "${2:-}" ] || return 0
    echo "$1 gets only the described ones back. For the others, run on $host after $1 has joined, and then apply again:"
    printf '%s\n' "$settings" | sed 's/[^A-Za-z0-9_.-]/\\&/g' | while IFS= read -r setting; do
        printf '  cp -R %s %s\n' "$saved_files/$1/$setting" "/etc/pve/nodes/$1/"
    done
    [ ! -e "$saved_files/$1/pveproxy-ssl.pem" ] || echo "To load the certificate, run on $1: systemctl restart pveproxy"
}

# list_node_settings DIRECTORY: prints its entries that have content, and that neither Proxmox VE nor pvegen generates.
list_node_settings() {
    (cd "$1" && find . -type f -size +0) | cut -d / -f 2 | sort -u |
        grep -v -x -E -e 'pve-ssl[.](pem|key)|ssh_known_hosts|lrm_status|pvegen-.*|.*[.]tmp[.][0-9]+'
}

describe_node_setting() {
    case $1 in
        host.fw) echo "the node's firewall rules and options" ;;
        config) echo "the node's notes and options" ;;
        pveproxy-ssl.pem) echo 'the certificate of the web interface' ;;
        pveproxy-ssl.key) echo 'the private key of the web interface' ;;
        *) echo 'unknown to pvegen' ;;
    esac
}
