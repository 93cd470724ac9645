is_done_clean() {
    is_member "$1" || { [ ! -e "/etc/pve/nodes/$1" ] && ! grep -q -s -e " root@$1\$" /etc/pve/priv/authorized_keys; }
}
list_blockers_clean() {
    [ -z "$(list_guest_configs "$1")" ] ||
        echo "$1 still has guests. Recover them as follows, but only if it is certainly powered off; otherwise two machines write to their disks."
    list_guest_configs "$1" | while read -r file; do print_recovery "$file" "$1"; done
}

# print_recovery FILE NODE: prints the commands that move a guest of the dead node to a member that has its disks. If
# there is none, the guest waits in NODE-saved, where pmxcfs keeps its number taken (path_contain_vm_config in memdb.c).
print_recovery() {
    kind=${1%/*} kind=${kind##*/} id=${1##*/} id=${id%.conf}
    own=$(list_migration_obstacles "$1" "$host" | sed -n -E 's/^(local|disk|bind) [^ ]* ([^:]*).*/\2/p' |
        sort -u | paste -s -d ' ' -)
    copy=$(for replica in $(list_replication_targets "$id"); do ! is_up "$replica" || echo "$replica"; done | sed -n 1p)
    # HA remembers a guest's node until the guest is ignored (manage in PVE::HA::Manager).
    resource=$(read_ha_resources | awk -v id="$id" '$1 ~ ":" id "$" && $2 != "ignored" { print $1, $2 }')
    sid=${resource% *}
    [ -z "$sid" ] || echo "ha-manager set $sid --state ignored"
    if [ -z "$own" ]; then
        echo "mv -n $1 /etc/pve/nodes/$host/$kind/"
    elif [ -n "$copy" ]; then
        echo "mv -n $1 /etc/pve/nodes/$copy/$kind/    # with its disks as of the last replication"
    else
        saved=/etc/pve/nodes/$2-saved/$kind
        echo "mkdir -p $saved && mv -n $1 $saved/    # its disks are on $2 ($own); verify later shows how to get it back"
        return
    fi
    [ -z "$sid" ] ||
        echo "while grep -qw $sid /etc/pve/ha/manager_status; do sleep 5; done; ha-manager set $sid --state ${resource#* }"
}

do_clean() {
    ! has_qdevice || remove_qdevice
    keys=/etc/pve/priv/authorized_keys
    { grep -v -e " root@$1\$" "$keys" >"$keys.new" && run mv "$keys.new" "$keys"; } || rm -f "$keys.new"
    run rm -r "/etc/pve/nodes/$1"
}
