# Storages and storage replication.
# awk_sections sets SectionId, SectionType, Key and Value; Key is empty on a header such as "dir: local". read_sections
# prints "ID TYPE KEY VALUE".

# read_storages: prints the records of parse_storages for this cluster.
read_storages() {
    query_file /etc/pve/storage.cfg | parse_storages
}

# parse_storages <STORAGE.CFG: prints "ID TYPE SHARED ENABLED NODES" for each storage. SHARED and ENABLED are 1 or 0.
# NODES has commas, or is "-" for all nodes. Some types are always shared, and every node has the storage "local"
# (parse_config in PVE::Storage::Plugin).
parse_storages() {
    awk "$awk_sections"'
        Key == "" && !(SectionId in type) { ids[++count] = SectionId }
        Key == "" { type[SectionId] = SectionType }
        !((SectionId, Key) in option) { option[SectionId, Key] = Value }
        END {
            if (!("local" in type)) type[ids[++count] = "local"] = "dir"
            for (number = 1; number <= count; number++) {
                id = ids[number]
                nodes = id == "local" ? "" : option[id, "nodes"]
                gsub(/[ \t,;]+/, ",", nodes)
                is_shared = type[id] ~ /^(iscsi|iscsidirect|nvmeof|nfs|cifs|glusterfs|rbd|cephfs|zfs|drbd|pbs)$/
                if (option[id, "shared"] == "1") is_shared = 1
                print id, type[id], is_shared, (option[id, "disable"] != "1"), (nodes == "" ? "-" : nodes)
            }
        }'
}

# read_guest_storages FILE...: prints the records of read_storages. For a storage of an unknown type that one of these
# guest configurations names, it asks Proxmox VE whether it is shared. That takes a second.
read_guest_storages() {
    read_storages | while read -r listed_id listed_type listed_shared listed_rest; do
        case $listed_shared:$listed_type in
            1:* | *:dir | *:btrfs | *:lvm | *:lvmthin | *:zfspool) ;;
            *)
                if query_file "$@" | grep -q -F -e "$listed_id:" && is_shared_by_api "$listed_id"; then
                    listed_shared=1
                fi
                ;;
        esac
        printf '%s\n' "$listed_id $listed_type $listed_shared $listed_rest"
    done
}

# is_shared_by_api ID: returns whether Proxmox VE calls the storage shared (read in PVE::API2::Storage::Config).
is_shared_by_api() {
    try_query timeout 60 pvesh get "/storage/$1" --output-format json </dev/null |
        flatten_json | grep -q -x -E -e '/shared (1|true)'
}

# locate_storage ID NODE: prints "DIRECTORY MOUNT-POINT CONTENT-DIRS" if the storage is file-based and enabled on the
# node. The last two may be "-". The mount point is the one that Proxmox VE requires (activate_storage and
# parse_is_mountpoint of the storage plugins).
locate_storage() {
    read_storages | awk -v id="$1" -v node="$2" '
        $1 == id && $4 == 1 && ($5 == "-" || index("," $5 ",", "," node ",")) { is_enabled = 1 }
        END { exit !is_enabled }' || return 0
    read_sections /etc/pve/storage.cfg | awk -v id="$1" '
        $1 == id && !($3 in option) { type = $2; option[$3] = $4 }
        END {
            path = id == "local" ? "/var/lib/vz" : option["path"]
            mount_point = option["is_mountpoint"]
            if (type ~ /^(nfs|cifs|cephfs|glusterfs)$/) {
                if (path == "") path = "/mnt/pve/" id
                mount_point = path
            }
            if (tolower(mount_point) ~ /^(1|on|yes|true)$/) mount_point = path
            if (mount_point !~ /^\//) mount_point = "-"
            if (path != "") print path, mount_point, (option["content-dirs"] == "" ? "-" : option["content-dirs"])
        }'
}

# read_replication_jobs [enabled]: prints "JOB VMID TARGET" for each replication job, or only for the enabled ones
# (PVE::ReplicationConfig).
read_replication_jobs() {
    [ -s /etc/pve/replication.cfg ] || return 0
    read_sections /etc/pve/replication.cfg | awk -v only_enabled="${1:-}" '
        $3 == "target" { jobs[++count] = $1; record[$1] = $1 " " substr($1, 1, index($1, "-") - 1) " " $4 }
        $3 == "disable" && $4 ~ /^(1|yes|on|true)$/ && only_enabled != "" { is_omitted[$1] = 1 }
        END { for (i = 1; i <= count; i++) if (!(jobs[i] in is_omitted)) print record[jobs[i]] }'
}

# list_replication_targets VMID: prints the nodes that the guest's disks are replicated to.
list_replication_targets() {
    read_replication_jobs | awk -v guest="$1" '$2 == guest { print $3 }'
}
