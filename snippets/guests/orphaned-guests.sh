# ---------------------------------------------------------------------------
# Guests in a folder of /etc/pve/nodes that belongs to no node. They keep their numbers, but cannot be started or backed
# up. A renamed node leaves such a folder, and change.sh keeps the guests of a dead node in NODE-saved.
# CHAPTER orphaned-guests {{ digest }}
{!# read_storage_states loads the states for has_storage_state; old versions print 1 for "active".
    read_ha_resources prints lines such as "vm:100 ignored -". #!}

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
            {{ fault("guest.orphaned", guest=v("$orphan_id"), folder=v("$orphan_folder")) }}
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
            *" $2="*) awaits_owner=yes orphan_task={{ m("guest.orphan_waits", node=v("$2")) }} ;;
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
            printf '%s\n' {{ m("guest.orphan_storage", id=v("$orphan_storage"), node=v("$node")) }}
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
    orphan_move={{ m("guest.orphan_move", node=v("$orphan_target"), command=v("$orphan_command")) }}
    if [ -n "$orphan_resource" ]; then
        orphan_move={{ m("guest.orphan_ha", move=v("$orphan_move"), sid=v("$orphan_resource")) }}
    fi
    printf '%s\n' "$orphan_move"
}
