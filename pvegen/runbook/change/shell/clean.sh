done_clean() {
    is_in "$1" || { [ ! -e "/etc/pve/nodes/$1" ] && ! grep -q -s -e " root@$1\$" /etc/pve/priv/authorized_keys; }
}
lacks_clean() {
    [ -z "$(guests_on "$1")" ] ||
        echo "Guests were left on $1. They come back so, but only if it is surely off: else two machines write to their disks."
    guests_on "$1" | while read -r file; do
        kind=${file%/*} kind=${kind##*/} id=${file##*/} id=${id%.conf}
        own=$(list_obstacles "$file" "$host" | sed -n 's/^local //p' | tr '\n' ' ') own=${own% }
        copy=$(awk -v id="$id" '/^[^ \t#]/ { ours = index($2, id "-") == 1 } ours && $1 == "target" { print $2; exit }' \
            /etc/pve/replication.cfg 2>/dev/null)
        if [ -z "$own" ]; then
            echo "mv $file /etc/pve/nodes/$host/$kind/"
        elif [ -n "$copy" ] && is_on "$copy"; then
            echo "mv $file /etc/pve/nodes/$copy/$kind/    # with its disks as they were replicated last"
        else
            echo "rm $file    # then restore its backup: its disks were on $1 itself ($own)"
        fi
    done
}

do_clean() {
    ! has_device || drop_device
    keys=/etc/pve/priv/authorized_keys
    { grep -v -e " root@$1\$" "$keys" >"$keys.new" && run mv "$keys.new" "$keys"; } || rm -f "$keys.new"
    run rm -r "/etc/pve/nodes/$1"
}
