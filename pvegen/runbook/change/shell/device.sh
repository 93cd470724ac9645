# is_done_device ADDRESS [COMMAND...]: succeeds if the QDevice has this address; "" means no QDevice. COMMAND sets it
# up.
is_done_device() {
    [ "$(get_qdevice)" = "$1" ]
}
list_blockers_device() {
    others=$(list_offline_nodes '')
    [ -z "$others" ] || echo "Offline: ${others% }. Start them first, because pvecm needs all nodes online."
    [ -z "$1" ] || explain_quorum_conflicts qdevice
}
do_device() {
    shift
    ! has_qdevice || remove_qdevice
    # An interrupted setup leaves a certificate database behind, which only --force replaces.
    case "$* " in ' ' | *' --force '*) ;; *) [ ! -d /etc/corosync/qdevice/net/nssdb ] || set -- "$@" --force ;; esac
    [ "$#" -eq 0 ] || run "$@"
}
