# ---------------------------------------------------------------------------
# The storages of a joining node. A join replaces its storage.cfg with the cluster's, so the installer's local-lvm,
# local-zfs or local-btrfs is recorded in $state_dir/join-storages, and added again afterwards.
# Two storages are equal if they have the same location: "TYPE:VGNAME:THINPOOL:POOL:PATH".
# CHAPTER join-storages ade68e37868b49b323dededa203a8469a4f111068a26abd3ab5372ffb7e9bbd7

# read_present_storages: prints the records of read_sections for this node's storages, or after the join the cluster's.
read_present_storages() {
    read_sections /etc/pve/storage.cfg
}

# read_installer_storages: prints those records for the storages that this node had before its join.
read_installer_storages() {
    if [ -e "$state_dir/join-storages" ]; then
        query_file "$state_dir/join-storages"
    elif ! is_member; then
        read_present_storages | awk '$1 ~ /^local-(lvm|zfs|btrfs)$/ && $3 != "nodes"'
    fi
}

# list_storage_locations <RECORDS: prints "ID LOCATION" for each storage. A shared one equals no local storage.
list_storage_locations() {
    awk '
        NF == 2 { ids[++count] = $1; type[$1] = $2 }
        NF > 2 { option[$1, $3] = $4 }
        END {
            for (number = 1; number <= count; number++) {
                id = ids[number]
                print id, (option[id, "shared"] == 1 ? "shared-" : "") type[id] ":" option[id, "vgname"] ":" \
                    option[id, "thinpool"] ":" option[id, "pool"] ":" option[id, "path"]
            }
        }'
}

# list_undescribed_storages: prints "ID LOCATION kept|dropped" for each of the installer's storages that the
# description does not give to this node.
list_undescribed_storages() {
    read_installer_storages | list_storage_locations | while read -r installer_id installer_location; do
        if is_word "$installer_location" "$described_locations"; then continue; fi
        if is_word "$installer_id" "$unwanted_storages"; then
            printf '%s\n' "$installer_id $installer_location dropped"
        elif ! is_word "$installer_id" "$described_storages"; then
            printf '%s\n' "$installer_id $installer_location kept"
        fi
    done
}

# explain_installer_storages: says what the join does with each of them. It does not ask the member.
explain_installer_storages() {
    for explained_id in $(list_undescribed_storages | awk '$3 == "dropped" { print $1 }'); do
        note_warning "The join removes storage $explained_id from this node, because storage is exclusive or the description limits it to other nodes. Its data stays on the disks. To keep it, describe it for this node."
    done
    if [ "$call" != check ]; then return 0; fi
    for explained_id in $(list_undescribed_storages | awk '$3 == "kept" { print $1 }'); do
        note "also: ""The join keeps storage $explained_id. If needed, it adds the storage for this node, or this node to an equal storage."
    done
}

# warn_of_foreign_storages: names the installer's storages that the join gives to this node without their disks. The
# member has printed "storage ID NODES" for each of its storages, with "-" for all nodes.
warn_of_foreign_storages() {
    own_storages=$(read_installer_storages | awk 'NF == 2 { printf "%s ", $1 }')
    for local_storage in local-lvm local-zfs local-btrfs; do
        if is_word "$local_storage" "$own_storages $described_storages"; then continue; fi
        if [ "$(get_member_value "storage $local_storage")" != - ]; then continue; fi
        storage_nodes=$(get_member_value members |
            parse_members | awk '$1 == "node" { printf "%s%s", (count++ ? "," : ""), $2 }')
        note_warning "The cluster has storage $local_storage on all nodes, but this node was installed without it, so it will be inactive here. To restrict it, list only the nodes that have it: pvesm set $local_storage --nodes $storage_nodes"
    done
    show
}

# with_storage_definition ID NEW-ID COMMAND...: runs the command with further arguments: the "pvesm add" that gives the
# installer's storage to this node alone.
with_storage_definition() {
    definition_records=$(read_installer_storages | awk -v id="$1" '$1 == id') defined_id=$2
    shift 2
    while read -r _ defined_type defined_key defined_value; do
        if [ -z "$defined_key" ]; then
            set -- "$@" pvesm add "$defined_type" "$defined_id"
        else
            set -- "$@" "--$defined_key" "$defined_value"
        fi
    done <<END
$definition_records
END
    "$@" --nodes "$node"
}

# describe_kept_storages: prints the commands that may keep the installer's storages, for a plan.
describe_kept_storages() {
    for planned_id in $(list_undescribed_storages | awk '$3 == "kept" { print $1 }'); do
        with_storage_definition "$planned_id" "$planned_id" print_plan_command may-run
    done
}

# --- State-changing functions for the storages of a joining node

# record_installer_storages: records them before the join. The record of an interrupted join stays.
record_installer_storages() {
    recorded_storages=$(read_installer_storages)
    require_answers
    if [ -n "$recorded_storages" ]; then save "$state_dir/join-storages" "$recorded_storages$line_break"; fi
}

# forget_installer_storages: deletes the record after a failed join, unless that has cost the node its storages.
forget_installer_storages() {
    if [ -n "$(read_present_storages)" ]; then rm -f "$state_dir/join-storages"; fi
}

# keep_installer_storages: gives the recorded storages to this node again, and deletes the record.
keep_installer_storages() {
    for kept_storage in $(list_undescribed_storages | awk '$3 == "kept" { print $1 "=" $2 }'); do
        keep_installer_storage "${kept_storage%%=*}" "${kept_storage#*=}" ||
            stop "the node has joined, but its storage ${kept_storage%%=*} cannot be added to the cluster" \
                "Fix the cause, then run apply here again. If this node no longer needs the storage, first run: rm $state_dir/join-storages" "${run_output:-}"
    done
    require_answers
    rm -f "$state_dir/join-storages"
}

# keep_installer_storage ID LOCATION: ensures that this node has a storage there. It prefers an equal storage of any ID,
# because two storages on one pool would each list the other's volumes. The nodes of a described one stay as they are.
keep_installer_storage() {
    equal_storages=$(read_present_storages | list_storage_locations |
        awk -v location="$2" '$2 == location { printf "%s ", $1 }')
    cluster_storages=$(read_storages)
    extended_storage='' new_storage_id=$1
    while read -r cluster_storage _ _ _ cluster_storage_nodes; do
        # The cluster may use this ID for another pool.
        if [ "$cluster_storage" = "$1" ]; then new_storage_id=$1-$node; fi
        is_word "$cluster_storage" "$equal_storages" || continue
        case ,$cluster_storage_nodes, in ,-, | *",$node,"*) return 0 ;; esac
        if is_word "$cluster_storage" "$described_storages"; then continue; fi
        if [ -z "$extended_storage" ] || [ "$cluster_storage" = "$1" ]; then
            extended_storage=$cluster_storage extended_nodes=$cluster_storage_nodes,$node
        fi
    done <<END
$cluster_storages
END
    if [ -n "$extended_storage" ]; then
        run pvesm pvesm set "$extended_storage" --nodes "$extended_nodes"
    else
        with_storage_definition "$1" "$new_storage_id" run pvesm
    fi
}

