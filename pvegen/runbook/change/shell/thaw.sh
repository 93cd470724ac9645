is_disarmed() {
    grep -q -s -e '"disarm"' /etc/pve/ha/manager_status
}
is_done_thaw() {
    ! is_disarmed && ! list_lrm_modes | grep -q -x restart
}
list_blockers_thaw() {
    is_disarmed || echo 'On all nodes: systemctl start pve-ha-crm pve-ha-lrm'
}
do_thaw() {
    run ha-manager crm-command arm-ha
    wait_for 180 is_done_thaw
}
