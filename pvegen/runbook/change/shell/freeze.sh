# list_lrm_modes: prints the mode of each member's HA resource manager. Nodes that were removed leave their status behind.
list_lrm_modes() {
    for member in $(list_members); do
        get_lrm_mode "$member"
    done
}

# is_ha_suspended: nodes with HA guests are fenced when they lose quorum, unless HA is disarmed or all HA services were
# stopped cleanly (PVE/HA/Manager.pm, handle_disarm; PVE/HA/LRM.pm, shutdown_request).
is_ha_suspended() {
    ! has_ha || is_ha_disarmed || ! list_lrm_modes | grep -q -v -x restart
}

# is_done_freeze COMMAND...: succeeds if HA is suspended, or if the command finds the steps done that need this.
is_done_freeze() {
    "$@" || is_ha_suspended
}
list_blockers_freeze() {
    ha-manager help crm-command 2>&1 | grep -q disarm-ha ||
        echo "On all nodes: systemctl stop pve-ha-lrm; then on all: systemctl stop pve-ha-crm. Guests keep running."
}
do_freeze() {
    # For a day, this marker keeps verify from reporting the disarmed HA.
    echo change.sh >/etc/pve/pvegen-ha-suspended
    run ha-manager crm-command disarm-ha freeze
    wait_for 180 is_ha_suspended
}
