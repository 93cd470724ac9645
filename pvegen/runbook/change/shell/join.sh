is_done_join() {
    is_member "$1" && is_up "$1"
}
# list_opening_commands NODE MEMBER STEP...: prints the commands with which the member admits the node's address.
list_opening_commands() {
    opener=$2
    shift 2
    for opening_step in "$@"; do echo "First, on $opener: sh $opener.sh apply --ask --only $opening_step"; done
}
list_blockers_join() {
    others=$(list_offline_nodes "$1")
    [ -z "$others" ] || echo "Offline: ${others% }. Start them first, because a join changes corosync.conf on all nodes."
    has_quorum || echo 'There is no quorum. See: pvecm status'
    if is_member "$1"; then
        echo "$1 is listed as a member, but is not online yet. If its join is still running, wait. If it was interrupted:"
        print_join_recovery "$1"
    else
        list_opening_commands "$@"
        echo "On $1: sh $1.sh apply --ask"
        echo 'CHANGE.md shows how to admit that node, and how to unpack the bundle there.'
        warn_if_script_outdated "$1"
    fi
}
