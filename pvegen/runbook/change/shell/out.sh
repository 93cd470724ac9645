is_done_out() {
    has_left "$1"
}
list_blockers_out() {
    [ "$host" != "$1" ] || echo "$1 cannot remove itself. Run this step on another node."
    others=$(list_offline_nodes "$1")
    if has_quorum; then
        [ -z "$others" ] || [ -n "$anyway" ] || echo "Also offline: ${others% }. Start them first. If they cannot be started: sh $0 $number anyway"
    elif [ -n "$others" ]; then
        echo "There is no quorum. Start these nodes: ${others% }"
    fi
    [ -n "$anyway" ] || [ -z "$(list_guest_configs "$1")" ] || {
        echo "$1 is offline, and still has these guests: $(list_guest_configs "$1" | sed 's#.*/##; s/.conf//' | tr '\n' ' ')"
        echo "If possible, start it and migrate them first. If it is permanently dead: sh $0 $number anyway"
        echo "That also applies if $1 is reinstalled. The next step keeps the configurations of its guests."
    }
}
do_out() {
    # In a two-node cluster, the remaining node has no quorum.
    has_quorum || { run pvecm expected 1 && wait_for 30 pvecm_sees_quorum; } || return
    # "Could not kill node" is expected, because the node is powered off. Only the resulting member list is checked.
    run pvecm delnode "$1"
    wait_for 10 is_done_out "$1"
}
# pvecm_sees_quorum: tests the mode that check_cfs_quorum in PVE::Cluster tests. The kernel caches it for a second, so
# it changes later than the result of has_quorum.
pvecm_sees_quorum() {
    case $(stat -c %A /etc/pve/local) in ??w*) ;; *) return 1 ;; esac
}
