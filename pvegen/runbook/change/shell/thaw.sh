# is_disarmed: succeeds from the request to disarm HA until HA is armed again.
is_disarmed() {
    [ -n "$(get_ha_status '/disarm/[a-z]*')" ]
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
    rm -f /etc/pve/pvegen-ha-suspended
}
