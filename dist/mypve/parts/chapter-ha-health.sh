# ---------------------------------------------------------------------------
# Whether HA can recover its guests. It selects the new node without looking at the guest's disks
# (select_service_node in PVE::HA::Manager).
# CHAPTER ha-health bb0c17ddd0cedb69033d9115760b2ff1bdb85367f281989ff96c74c3c0202798

# shellcheck disable=SC2016 # for awk
awk_disk_nodes='
# --- health/disk_nodes.awk
# Finds the disks that not all nodes have. Nodes and Guests are lists with spaces. The input, in this order:
#   storage ID TYPE SHARED ENABLED NODES         from read_storages; NODES is "-" for all
#   job ID TYPE KEY VALUE                        from read_sections for replication.cfg
#   disk NODE VMID KEY SHARED REPLICATE SOURCE   from list_attached_disks
#
# For each such disk of the Guests it prints "VMID KEY OTHERS HOLDERS SOURCE". OTHERS are all nodes but the guest'\''s,
# and HOLDERS are those of them that have the disk. Both lists have a comma before each name, and one at the end.
# Job[ID, KEY] has the options of the jobs, such as target, source, disable and remove_job.

# After a failover, the target has the guest, and the next run reverses the job (job_status in PVE::ReplicationState).
function is_replicated_to(node,    id) {
    for (id in IsJob) {
        if (index(id, Guest "-") != 1 || Job[id, "disable"] == 1 || Job[id, "remove_job"] != "") continue
        if (Job[id, "target"] == node) return 1
        if (Job[id, "target"] == Owner && Job[id, "source"] == node) return 1
    }
    return 0
}

# Of the built-in types, only ZFS can replicate (get_replicatable_volumes in PVE::QemuConfig).
function has_disk(node,    storage) {
    if (Source ~ /^\//) return IsMarkedShared
    storage = substr(Source, 1, index(Source, ":") - 1)
    if (StorageNodes[storage] != "-" && !index("," StorageNodes[storage] ",", "," node ",")) return 0
    if (IsShared[storage]) return 1
    return Replicates && StorageType[storage] !~ /^(dir|btrfs|lvm|lvmthin)$/ && is_replicated_to(node)
}

function print_disk(key,    names, count, number, others, holders) {
    others = holders = ","
    count = split(Nodes, names, " ")
    for (number = 1; number <= count; number++) {
        if (names[number] == Owner) continue
        others = others names[number] ","
        if (has_disk(names[number])) holders = holders names[number] ","
    }
    if (holders != others) print Guest, key, others, holders, Source
}

$1 == "storage" { StorageType[$2] = $3; IsShared[$2] = $4; StorageNodes[$2] = $6 }
$1 == "job" { IsJob[$2] = 1; Job[$2, $4] = $5 }
$1 == "disk" && index(" " Guests " ", " " $3 " ") {
    Owner = $2
    Guest = $3
    IsMarkedShared = $5
    Replicates = $6
    Source = $7
    print_disk($4)
}
'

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
        fail_or_warn health --fault "health.ha_disk|guest=$stranded_guest|key=$stranded_key|volume=$stranded_source" "HA cannot recover guest $stranded_guest: no other permitted node has its disk $stranded_key ($stranded_source)" '' \
            'Move the disk to shared storage, replicate it, or restrict the guest to its node with a strict HA rule or restricted group. If all nodes do have the disk, mark its storage or device as shared.'
    done <<END
$(list_stranded_disks "$node" '*' "$recovered_guests" "$member_nodes" '')
END
    record_tested 'HA'
}

# report_ha_errors: reports each resource in the state "error", which the HA manager leaves only when the resource is
# disabled (next_state_error in PVE::HA::Manager).
report_ha_errors() {
    for failed_resource in $(read_ha_services | awk '$3 == "error" { print $1 }'); do
        failed --fault "ha.error|sid=$failed_resource" "HA resource $failed_resource is in the error state, and HA no longer starts or recovers it" help "Find the cause in the guest's failed tasks, and fix it. Then clear the error: ha-manager set $failed_resource --state disabled. Wait until ha-manager status shows that state. If HA has moved the guest away from its disks, move it back as in docs/dead-cluster.md. Then request the intended state, for example: ha-manager set $failed_resource --state started"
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
        fail_or_warn health --fault 'health.ha_disarmed' 'HA is disarmed, so it neither starts nor recovers guests' '' 'When the maintenance is over, run: ha-manager crm-command arm-ha'
    fi
    for maintained_node in $(read_ha_nodes | sed -n 's/ maintenance$//p'); do
        if [ "$maintained_node" != "$node" ] && ! is_up "$maintained_node"; then continue; fi
        fail_or_warn health --fault "health.ha_maintenance|name=$maintained_node" "$maintained_node is online but in HA maintenance mode, so HA places no guests on it" '' \
            "When the maintenance is over, run: ha-manager crm-command node-maintenance disable $maintained_node"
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

