# ---------------------------------------------------------------------------
# Guests in a folder of /etc/pve/nodes that belongs to no node. They keep their numbers, but cannot be started or backed
# up. A renamed node leaves such a folder, and change.sh keeps the guests of a dead node in NODE-saved.
# CHAPTER orphaned-guests 2391326ff4255547fbe5fd2a488d8af0d32bf420e96c053aeff77bb5484ad3e6

# report_orphaned_guests: reports each guest whose folder in /etc/pve/nodes belongs to no node.
report_orphaned_guests() {
    if [ "$phase" != want ]; then return 0; fi
    look_member
    for orphan_file in /etc/pve/nodes/*/qemu-server/[1-9]*.conf /etc/pve/nodes/*/lxc/[1-9]*.conf; do
        orphan_folder=${orphan_file%/*/*}
        orphan_folder=${orphan_folder##*/}
        if is_word "$orphan_folder" "$node $member_nodes" || [ ! -e "$orphan_file" ]; then continue; fi
        orphan_id=${orphan_file##*/}
        orphan_id=${orphan_id%.conf}
        # pmxcfs takes only a number for a guest (name_is_vm_config in memdb.c).
        case $orphan_id in *[!0-9]*) continue ;; esac
        advise_on_orphan "$orphan_file" "${orphan_folder%-saved}" \
            --fault "guest.orphaned|guest=$orphan_id|folder=$orphan_folder" "guest $orphan_id belongs to no existing node ($orphan_folder)"
    done
}

# advise_on_orphan FILE OWNER --fault ID TEXT: reports the next task for the guest of a former node. If that node is a
# member again, only it reports the guest, because it knows the state of its storages.
advise_on_orphan() {
    awaits_owner=''
    if [ "$2" = "$node" ]; then
        # shellcheck disable=SC2046 # IDs have no blanks
        read_storage_states $(read_storages | cut -d ' ' -f 1)
        orphan_task=$(print_orphan_return "$1")
    elif is_word "$2" "$member_nodes"; then
        return 0
    else
        case " $other_nodes" in
            *" $2="*) awaits_owner=yes orphan_task="let $2 join the cluster; verify then shows how to move the guest back" ;;
            *) orphan_task=$(print_orphan_move "$1" "${member_nodes%% *}") ;;
        esac
    fi
    shift 2
    if [ "$call" = verify ] && [ -z "$member_nodes" ]; then
        failed "$@" help "$orphan_task"
    elif [ -n "$awaits_owner" ]; then
        await_other_nodes report_task "$@" "TODO by hand: $orphan_task"
    else
        report_task "$@" "TODO by hand: $orphan_task"
    fi
}

# print_orphan_return FILE: prints how this node gets its saved guest back, or which storage it must activate first.
print_orphan_return() {
    for orphan_storage in $(print_guest_lines "$1" | parse_guest_disks | awk '
        { is_current = ($4 == "-"); key = $5; source = $6 }
        !is_current || key ~ /^unused/ || source ~ /^\/|:iso\// { next }
        source ~ /:/ { sub(/:.*/, "", source); print source }'); do
        if ! has_storage_state "$orphan_storage" 'active|1'; then
            printf '%s\n' "make storage $orphan_storage active on $node: import its pool, or create it again if its disks are lost. Then verify again. See there: pvesm status"
            return 0
        fi
    done
    print_replica_advice "$1" | grep . || print_orphan_move "$1" "$node"
}

# print_orphan_move FILE NODE: prints how to give the guest to that node; to this one if NODE is empty.
print_orphan_move() {
    orphan_target=${2:-$node} orphan_folder=${1%/*} orphan_id=$(basename "$1" .conf)
    orphan_command="mv -n $1 /etc/pve/nodes/$orphan_target/${orphan_folder##*/}/"
    # change.sh takes a saved guest out of HA.
    orphan_resource=$(read_ha_resources | sed -n "s/^\([a-z]*:$orphan_id\) ignored .*/\1/p")
    if [ -z "$orphan_resource" ] && has_onboot_option "$1" && ! is_ha_guest "$orphan_id"; then
        orphan_command="$orphan_command && $(get_guest_tool "$1") start $orphan_id"
    fi
    orphan_move="make sure that no other machine still runs it. For lost disks, see docs/dead-cluster.md. To move it, run on $orphan_target: $orphan_command"
    if [ -n "$orphan_resource" ]; then
        orphan_move="$orphan_move. After that, to start it under HA: ha-manager set $orphan_resource --state started"
    fi
    printf '%s\n' "$orphan_move"
}

# --- A saved guest that is replicated, and whose disks were lost with this node's earlier installation

# print_replica_advice FILE: prints how to recover the guest if it is replicated and has lost a disk; otherwise nothing.
# A guest that moves to its replica reverses its job, which then overwrites the disks here.
print_replica_advice() {
    replicated_guest=$(basename "$1" .conf)
    job_stop=$(format_replication_stop "$replicated_guest")
    if [ -z "$job_stop" ]; then return 0; fi
    own_volumes=$(list_migration_obstacles "$1" "$node" | awk '$1 == "local" { print $3 }')
    lost_volumes=$(printf '%s\n' "$own_volumes" | select_lost_volumes)
    if [ -z "$lost_volumes" ]; then return 0; fi

    read -r replica_time replica_node <<END
$(list_replica_times "$replicated_guest" | sort -n | tail -n 1)
END
    lost_names=$(printf '%s\n' "$lost_volumes" | paste -s -d ' ' -)
    if [ -z "$replica_time" ]; then
        printf '%s\n' "it has lost $lost_names, and no node that answers has a replica. Start the target of its replication job, and verify again. Before you restore a backup instead, run: $job_stop"
        return 0
    fi
    replica_age=$(format_replica_age "$replicated_guest" "$replica_node" "$replica_time")
    if [ "$lost_volumes" = "$own_volumes" ]; then
        replica_move=$(print_orphan_move "$1" "$replica_node")
        printf '%s\n' "move it to its replica, because its disks are lost. $replica_age Before you restore a backup instead, protect the replica with: $job_stop. For the move, $replica_move"
    else
        printf '%s\n' "it has lost $lost_names, but its other disks have survived. $replica_age A move to the replica would overwrite those disks, and a restore would delete the replica. See docs/dead-cluster.md, and first run: $job_stop"
    fi
}

# select_lost_volumes <VOLUMES: prints those that their storage does not have. One that cannot be listed is not lost.
select_lost_volumes() {
    while read -r own_volume; do
        if [ -z "$own_volume" ]; then continue; fi
        stored_volumes=$(timeout -k 10 60 pvesm list "${own_volume%%:*}" 2>/dev/null </dev/null) || continue
        printf '%s\n' "$stored_volumes" | awk -v volume="$own_volume" '
            # A linked clone may be listed with or without its base volume.
            function get_name(id) { sub(/.*[:\/]/, "", id); return id }
            get_name($1) == get_name(volume) { is_found = 1 }
            END { if (!is_found) print volume }'
    done
}

# list_replica_times VMID: prints "TIME NODE" for each other node that is up and has a replica of the guest.
list_replica_times() {
    for target_node in $(list_replication_targets "$1"); do
        if [ "$target_node" = "$node" ] || ! is_up "$target_node"; then continue; fi
        target_address=$(get_member_address "$target_node")
        try_query ssh_to "$target_node=$target_address" timeout 60 zfs list -H -t snapshot -o name |
            get_replica_time "$1" | sed "s/\$/ $target_node/"
    done
}

