# list_lrm_modes: prints the mode of each member's HA resource manager. Nodes that were removed leave their status behind.
list_lrm_modes() {
    for member in $(listed); do
        sed -n 's/.*"mode" *: *"\([a-z]*\)".*/\1/p' "/etc/pve/nodes/$member/lrm_status" 2>/dev/null | grep .
    done
}

# ha_rests: nodes with HA guests restart when they lose quorum, unless HA is disarmed, or all of its services were stopped in
# order (PVE/HA/Manager.pm, handle_disarm; PVE/HA/LRM.pm, shutdown_request).
ha_rests() {
    ! grep -q -s -e '^[a-z]*: ' /etc/pve/ha/resources.cfg ||
        grep -q -s -e '"disarm" *: *{[^}]*"disarmed"' /etc/pve/ha/manager_status ||
        ! list_lrm_modes | grep -q -v -x restart
}

# done_freeze LAST: HA rests, or the links are done, whose last step is LAST.
done_freeze() {
    [ "$at" -ge "$1" ] || ha_rests
}
lacks_freeze() {
    ha-manager help crm-command 2>&1 | grep -q disarm-ha ||
        echo "On all nodes: systemctl stop pve-ha-lrm; then on all: systemctl stop pve-ha-crm. Guests go on."
}
do_freeze() {
    run ha-manager crm-command disarm-ha freeze
    wait_for 180 ha_rests
}
