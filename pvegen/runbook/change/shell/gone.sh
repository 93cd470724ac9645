# is_done_gone FILE LINE COMMAND...: succeeds if FILE in /etc/pve no longer has the line.
is_done_gone() {
    ! grep -q -s -x -e "$2" "/etc/pve/$1"
}
list_blockers_gone() {
    [ "$1" = storage.cfg ] || return 0
    for id do :; done
    users=$(grep -l -s -e "^[a-z0-9]*: $id:" /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf)
    [ -z "$users" ] || printf "%s\n" "These guests have disks on the storage:" "$users"
}
do_gone() {
    shift 2
    run "$@"
}
