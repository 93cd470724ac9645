# is_done_no_device KIND NODE: the QDevice must be removed while a node leaves or joins. pvecm can remove it only while
# all nodes are online.
is_done_no_device() {
    ! has_qdevice || "is_done_$1" "$2" || { [ -n "$(list_offline_nodes '')" ] && skipped='-'; }
}
list_blockers_no_device() {
    :
}
do_no_device() {
    remove_qdevice
}
