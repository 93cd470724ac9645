# is_done_gone FILE ENTRY COMMAND...: succeeds if FILE in /etc/pve no longer has the entry. That is TYPE:ID in user.cfg,
# and the ID of a section in the other files.
is_done_gone() {
    ! case $1 in
        user.cfg) read_user_entries | cut -d : -f 1,2 ;;
        *) read_sections "/etc/pve/$1" | cut -d ' ' -f 1 ;;
    esac | grep -x -F -e "$2" >/dev/null
}
list_blockers_gone() {
    [ "$1" = storage.cfg ] || return 0
    for storage_id in "$@"; do :; done # the last word of the command
    disks=$(list_guest_disks) || echo 'The configurations of the guests cannot be read. See: systemctl status pve-cluster'
    users=$(printf '%s\n' "$disks" | awk -v id="$storage_id" '
        index($6, id ":") == 1 && !seen[$3]++ { print "/etc/pve/nodes/" $1 "/" $2 "/" $3 ".conf" }')
    [ -z "$users" ] || printf "%s\n" "These guests have disks on the storage:" "$users"
    explain_unsaved_keys "$storage_id"
}
do_gone() {
    shift 2
    run "$@"
}
