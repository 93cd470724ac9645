# Finds the disks that not all nodes have. Nodes and Guests are lists with spaces. The input, in this order:
#   storage ID TYPE SHARED ENABLED NODES         from read_storages; NODES is "-" for all
#   job ID TYPE KEY VALUE                        from read_sections for replication.cfg
#   disk NODE VMID KEY SHARED REPLICATE SOURCE   from list_attached_disks
#
# For each such disk of the Guests it prints "VMID KEY OTHERS HOLDERS SOURCE". OTHERS are all nodes but the guest's,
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
