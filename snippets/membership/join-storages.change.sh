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
            stop {{ m("join.storage_failed", id=v("${kept_storage%%=*}")) }} \
                {{ m("join.storage_failed_do", path=v("$state_dir/join-storages")) }} "${run_output:-}"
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
