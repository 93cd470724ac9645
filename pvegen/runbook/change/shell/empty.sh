# list_guest_configs NODE: prints the configuration files of the node's guests.
list_guest_configs() {
    find "/etc/pve/nodes/$1/qemu-server" "/etc/pve/nodes/$1/lxc" -name '*.conf' 2>/dev/null | sort
}

# list_evacuation_commands NODE: prints a command for everything that must be moved off the node or removed.
list_evacuation_commands() {
    explain_ceph_shortage "$1"
    list_guest_configs "$1" | while read -r file; do print_migration "$file" "$1"; done
    awk -v node="$1" '/^[^ \t#]/ { id = $2 }
        $1 == "target" && $2 == node { print "replication " id ": pvesr delete " id "; wait until it is gone from: pvesr list" }
    ' /etc/pve/replication.cfg 2>/dev/null
    list_ceph_removals "$1"
}

call_leaving() {
    [ -n "$1" ] && [ -d "/etc/pve/nodes/$1" ] || refuse "The cluster has no node $1. See: ls /etc/pve/nodes"
    left=$(list_evacuation_commands "$1")
    printf '%s\n' "${left:-Nothing is left on $1.}"
    exit 0
}

is_done_empty() {
    has_left "$1" && return
    # The guests of an offline node are dealt with in the step that removes it from the cluster.
    if is_online "$1"; then [ -z "$(list_evacuation_commands "$1")" ]; else [ -z "$(list_guest_configs "$1")" ] || skipped='-'; fi
}
list_blockers_empty() {
    echo "Run these commands on $1. Also copy any backups, images and templates that you need from its local disks (pvesm status)."
    list_evacuation_commands "$1"
}
