# ---------------------------------------------------------------------------
# Whether HA can recover its guests. It selects the new node without looking at the guest's disks
# (select_service_node in PVE::HA::Manager).
# CHAPTER ha-health {{ digest }}
{!# A disk is "stranded" if no other node on which HA may start its guest has it. #!}

# shellcheck disable=SC2016 # for awk
awk_disk_nodes={{ awk("health/disk_nodes") }}

# expect_working_ha: tests the state of HA, and the disks of this node's HA guests. Without HA it starts no process.
expect_working_ha() {
    if [ "$phase" != want ] || [ ! -s /etc/pve/ha/resources.cfg ] || ! has_ha; then return 0; fi
    if ! is_ha_suspended_by_pvegen; then report_suspended_ha; fi
    if is_verifying; then report_ha_errors; fi
    look_member
    # A record starts with the resource, such as vm:100, and its requested state.
    recovered_guests=$(read_ha_resources | awk '$2 !~ /^(ignored|disabled)$/ { printf "%s ", substr($1, 4) }')
    while read -r stranded_guest stranded_key stranded_source; do
        if [ -z "$stranded_guest" ]; then continue; fi
        fail_or_warn health {{ fault("health.ha_disk", guest=v("$stranded_guest"), key=v("$stranded_key"), volume=v("$stranded_source")) }} '' \
            {{ m("health.ha_disk_do") }}
    done <<END
$(list_stranded_disks "$node" '*' "$recovered_guests" "$member_nodes" '')
END
    record_tested {{ m("area.ha") }}
}

# report_ha_errors: reports each resource in the state "error", which the HA manager leaves only when the resource is
# disabled (next_state_error in PVE::HA::Manager).
report_ha_errors() {
    for failed_resource in $(read_ha_services | awk '$3 == "error" { print $1 }'); do
        failed {{ fault("ha.error", sid=v("$failed_resource")) }} help {{ m("ha.error_do", sid=v("$failed_resource")) }}
    done
}

# is_ha_suspended_by_pvegen: returns whether update.sh or change.sh is at work. The marker of change.sh expires after a
# day, because it stays if HA is armed manually.
is_ha_suspended_by_pvegen() {
    [ -n "$(query_tree /etc/pve/pvegen-update)" ] ||
        [ -n "$(query_tree /etc/pve/pvegen-ha-suspended -mmin -1440)" ]
}

# report_suspended_ha: reports a disarmed HA, and each online node in maintenance mode. Both survive a reboot.
report_suspended_ha() {
    if [ -n "$(get_disarm_mode)" ]; then
        fail_or_warn health {{ fault("health.ha_disarmed") }} '' {{ m("health.ha_disarmed_do") }}
    fi
    for maintained_node in $(read_ha_nodes | sed -n 's/ maintenance$//p'); do
        if [ "$maintained_node" != "$node" ] && ! is_up "$maintained_node"; then continue; fi
        fail_or_warn health {{ fault("health.ha_maintenance", name=v("$maintained_node")) }} '' \
            {{ m("health.ha_maintenance_do", name=v("$maintained_node")) }}
    done
}

# list_stranded_disks OWNER|\* VMID|\* GUESTS NODES JOBS: prints "VMID KEY SOURCE" for each disk that the guest would
# lack after a failover to any of the NODES. The first two arguments select the configurations, and GUESTS the guests
# among them. JOBS are replication jobs that do not exist yet, as records of read_sections.
list_stranded_disks() {
    {
        # shellcheck disable=SC2086 # the arguments are patterns
        read_guest_storages /etc/pve/nodes/$1/*/$2.conf | sed 's/^/storage /'
        printf '%s\n' "$(read_sections /etc/pve/replication.cfg)" "$5" | sed 's/^/job /'
        list_attached_disks "$1" "$2" | sed 's/^/disk /'
    } | awk -v Guests="$3" -v Nodes="$4" "$awk_disk_nodes" |
        while read -r disk_guest disk_key disk_others disk_holders disk_source; do
            # The holders are those of the other nodes that have the disk. A guest that may not move is not stranded.
            if permits_any_node "$disk_guest" "$disk_holders"; then continue; fi
            if ! permits_any_node "$disk_guest" "$disk_others"; then continue; fi
            printf '%s\n' "$disk_guest $disk_key $disk_source"
        done
}

# permits_any_node VMID NODES: returns whether HA may run the guest on one of the nodes, which have commas between them.
permits_any_node() {
    candidate_nodes=$(printf '%s\n' "$2" | tr , '\n' | grep .) || return 1
    # shellcheck disable=SC2086 # split into words
    [ "$(list_forbidden_nodes "$1" $candidate_nodes)" != "$candidate_nodes" ]
}
