# ---------------------------------------------------------------------------
# The storages of a joining node. A join replaces its storage.cfg with the cluster's, so the installer's local-lvm,
# local-zfs or local-btrfs is recorded in $state_dir/join-storages, and added again afterwards.
# Two storages are equal if they have the same location: "TYPE:VGNAME:THINPOOL:POOL:PATH".
# CHAPTER join-storages {{ digest }}
{!# This node joins through $join_member. The step sets these lists:
      $described_storages   the IDs of the described storages that are, or may equal, one of the installer
      $described_locations  the locations of those that this node gets
      $unwanted_storages    the installer's IDs that the description keeps from this node
    read_sections prints "ID TYPE" for each storage, and "ID TYPE KEY VALUE" for each of its options. #!}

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
        note_warning {{ m("join.storage_lost", id=v("$explained_id")) }}
    done
    if [ "$call" != check ]; then return 0; fi
    for explained_id in $(list_undescribed_storages | awk '$3 == "kept" { print $1 }'); do
        note "also: "{{ m("join.storage_kept", id=v("$explained_id")) }}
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
        note_warning {{ m("join.storage_foreign", id=v("$local_storage"), nodes=v("$storage_nodes")) }}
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
