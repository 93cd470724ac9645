# On a member, authorized_keys is a link to a file that all members share. A temporary key's comment is "pvegen ID on
# HOST: NODE joins". Because it has several words, Proxmox VE does not mistake it for the node's permanent key
# (ssh_merge_keys in Setup.pm).
keys=$(readlink -f /root/.ssh/authorized_keys)
host=$(uname -n)

# revoke_key ID: removes a temporary key; fails while that is impossible, for example without quorum. A join that loses
# its access halfway would cost the member its quorum, so this first takes the node scripts' join lock. A lock that is
# older than the longest possible join is ignored.
revoke_key() {
    lock=/etc/pve/priv/pvegen-join locked=''
    if mkdir "$lock" 2>/dev/null; then
        locked=yes
        echo "$host" >"$lock/node"
    elif [ -z "$(find "$lock" -prune -mmin "+$join_minutes" 2>/dev/null)" ]; then
        return 1
    fi
    filter_out_key "$1" <"$keys" >"$keys.pvegen" && mv -f "$keys.pvegen" "$keys"
    revoke_status=$?
    [ "$revoke_status" -eq 0 ] || rm -f "$keys.pvegen"
    [ -z "$locked" ] || rm -r "$lock"
    return "$revoke_status"
}

# filter_out_key ID: copies standard input without that key. Before Proxmox VE 5.2, only the ssh-copy-id in pvecm add
# authorizes a new member permanently, and it skips a key that is already there. A node that has joined therefore keeps
# a permanent line.
filter_out_key() {
    awk -v id="$1" -v online=" $(list_member_nodes online | tr '\n' ' ')" '
        { for (i = 3; i < NF; i++) if ($i == "pvegen" && $(i + 1) == id) { type = $(i - 2); key = $(i - 1); node = $(NF - 1); next } }
        { print; lines = lines " " $0 " " }
        END { if (key != "" && index(online, " " node " ") && !index(lines, " " key " ")) print type, key, "root@" node }'
}
