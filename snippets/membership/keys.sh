# ---------------------------------------------------------------------------
# The root SSH keys of the other nodes.
# CHAPTER keys {{ digest }}
{!# want_block keeps the lines between two markers, here with the tag "keys". #!}

# want_authorized_keys <<END: authorizes the root keys of the other nodes. The first start of pveproxy turns the file
# into a link into /etc/pve, even on a standalone node (PVE/Cluster/Setup.pm: setup_ssh_keys). All nodes write to that
# file, so no key is removed from it.
want_authorized_keys() {
    cluster_keys=/etc/pve/priv/authorized_keys
    key_lines=$(cat)
    # By the time of apply, the file may have become a link, or the cluster's file may have replaced this node's.
    if [ "$phase" = want ] && ! is_member; then conditionally report_missing_keys "$key_lines$line_break"; fi
    if [ "$(readlink /root/.ssh/authorized_keys)" != "$cluster_keys" ]; then
        want_block /root/.ssh/authorized_keys keys last <<END
$key_lines
END
        return 0
    fi
    if [ "$phase" = need ]; then return 0; fi
    missing_keys=''
    while read -r key_line; do
        # The key itself is the second word.
        key_data=${key_line#* }
        if ! grep -q -s -F -e "${key_data%% *}" "$cluster_keys"; then
            missing_keys=$missing_keys$key_line$line_break
        fi
    done <<END
$key_lines
END
    if [ -z "$missing_keys" ]; then
        same {{ m("ssh.cluster_keys", path=v("$cluster_keys")) }}
    else
        report_missing_keys "$missing_keys"
    fi
}

# report_missing_keys LINES: reports that $cluster_keys lacks these keys. apply adds them.
report_missing_keys() {
    differs {{ fault("ssh.keys_missing", path=v("$cluster_keys")) }} \
        "$cluster_keys" {{ m("file.change") }} "$(printf '%s' "$1" | sed 's/^/+/')" add_keys "$cluster_keys" "$1"
}

# describe_add_keys FILE LINES: describes the added keys, for a plan. Other nodes add theirs to the same file.
describe_add_keys() {
    printf 'file %s\n' "$1"
    print_change_difference
}
