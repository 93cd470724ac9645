is_done_clean() {
    is_member "$1" || { [ ! -e "/etc/pve/nodes/$1" ] && ! grep -q -s -e " root@$1\$" /etc/pve/priv/authorized_keys; }
}
list_blockers_clean() {
    [ -z "$(list_guest_configs "$1")" ] ||
        echo "$1 still has guests. Recover them as follows, but only if it is certainly powered off; otherwise two machines write to their disks."
    list_guest_configs "$1" | while read -r file; do
        kind=${file%/*} kind=${kind##*/} id=${file##*/} id=${id%.conf}
        own=$(list_migration_obstacles "$file" "$host" | sed -n 's/^local [^ ]* \([^:]*\).*/\1/p' | sort -u | paste -s -d ' ' -)
        copy=$(list_replication_targets "$id" | sed -n 1p)
        if [ -z "$own" ]; then
            echo "mv $file /etc/pve/nodes/$host/$kind/"
        elif [ -n "$copy" ] && is_up "$copy"; then
            echo "mv $file /etc/pve/nodes/$copy/$kind/    # with its disks as of the last replication"
        else
            echo "rm $file    # then restore its backup: its disks were local to $1 ($own)"
        fi
    done
}

do_clean() {
    ! has_qdevice || remove_qdevice
    keys=/etc/pve/priv/authorized_keys
    { grep -v -e " root@$1\$" "$keys" >"$keys.new" && run mv "$keys.new" "$keys"; } || rm -f "$keys.new"
    run rm -r "/etc/pve/nodes/$1"
}
