# --- Guests of a node that is off
# take_guests sets the variables that the other functions print: $from is the dead node, $id the current guest, $disks
# its disks that this node cannot reach, $replicas the nodes with copies of them, and $requested its HA state.

# list_unreachable_disks CONFIGURATION: prints a guest's disks that this node cannot reach, on one line.
list_unreachable_disks() {
    list_migration_obstacles "$1" "$here" | awk '$1 ~ /^(local|unused|disk|bind)$/ { printf "%s ", $3 }'
}

# has_eligible_node VMID NODE: returns whether HA may run the guest on an online node other than NODE. A node in
# maintenance mode does not count (list_online_nodes in PVE::HA::NodeStatus, select_service_node in PVE::HA::Manager).
has_eligible_node() {
    maintained_nodes=$(read_ha_nodes | sed -n 's/ maintenance$//p' | tr '\n' ' ')
    for candidate in "$here" $(list_member_nodes online); do
        is_among "$candidate" "$2 $maintained_nodes" || [ -n "$(list_forbidden_nodes "$1" "$candidate")" ] || return 0
    done
    return 1
}

# find_ha_blocker RESOURCE NODE: prints why HA will not recover a resource from a node that is off; nothing if it will.
# PVE/HA/Manager.pm, manage: the resources of a node whose LRM is in mode "restart" are frozen, and they stay frozen
# until that LRM is active again. A reboot sets this mode (PVE/HA/LRM.pm, shutdown_request).
find_ha_blocker() {
    service_state=$(get_ha_status "/service_status/$1/state")
    # Such a resource enters the state "recovery" only after its node is fenced, and stays there.
    [ "$service_state" = error ] || has_eligible_node "${1#*:}" "$2" || service_state=recovery
    case $service_state-$(get_lrm_mode "$2") in
        error-*) say 'it is in the error state' ;;
        recovery-*) say 'no node is eligible; see its HA group or rules' ;;
        fence-* | migrate-* | relocate-*) ;;
        *-restart | freeze-disarm | freeze-shutdown | freeze-maintenance) say "it is frozen until $2 returns" ;;
        *) [ -z "$(get_disarm_mode)" ] || say 'HA is disarmed (ha-manager crm-command arm-ha)' ;;
    esac
}

# release_from_ha RESOURCE: makes HA ignore it. Unlike "ha-manager remove" this keeps its settings and rules.
release_from_ha() {
    ha-manager set "$1" --state ignored && released="$released $1" && return 0
    say "HA has not released $1, so it was not moved. Remove it from HA, then run this again: ha-manager remove $1" >&2
    return 1
}

# is_release_pending: returns whether the HA manager still tracks a released resource on its old node.
is_release_pending() {
    for pending_resource in $released; do
        [ -z "$(get_ha_status "/service_status/$pending_resource/node")" ] || return 0
    done
    return 1
}

# print_return_to_ha: waits until the HA manager has dropped the released resources, and prints how to hand them back.
# If that is done earlier, they stay frozen on the old node. A new manager takes over after two minutes; a disarmed one
# drops none.
print_return_to_ha() {
    deadline=$(($(date +%s) + 150))
    [ -z "$(get_disarm_mode)" ] || deadline=0
    while is_release_pending && [ "$(date +%s)" -lt "$deadline" ]; do sleep 2; done
    if is_release_pending; then
        say "The HA manager still lists them on $from. Wait until it is armed and active (ha-manager status), and one more minute."
    fi
    say 'HA ignores these guests now. To return them to HA, which also starts them:'
    for resource in $released; do say "  ha-manager set $resource --state started"; done
}

# print_ha_recovery: prints what HA will do with guest $id. It does not check storages when it selects a node.
print_ha_recovery() {
    if [ "$requested" = stopped ]; then
        say "$id  HA moves it to another node, and leaves it stopped"
    elif [ -n "$disks" ]; then
        say "$id  HA moves it, but it starts only on a node that has its disks${replicas:+ (replicas: ${replicas% })}: ${disks% }"
    else
        say "$id  HA recovers it automatically"
    fi
}

# warn_of_overwritten_disks: Proxmox VE reverses the job of a guest that has moved to its replica (job_status in
# PVE::ReplicationState), and the next run rolls the old disks back (volume_import in PVE::Storage::ZFSPoolPlugin).
warn_of_overwritten_disks() {
    say "These guests lose all changes since their last replication if they move here:$replicated. When $from returns," \
        "replication overwrites the newer data on its disks. To save that first, disable their jobs: pvesr list; pvesr disable JOB"
}

# describe_replicas VMID NODES: prints the age of the guest's replica on each of these nodes, and how to protect it.
describe_replicas() {
    for replica_node in $2; do
        replica_time=$(run_on_node "$replica_node" timeout 60 zfs list -H -t snapshot -o name | get_replica_time "$1")
        say "     $(format_replica_age "$1" "$replica_node" "$replica_time")"
    done
    say "     Before you restore a backup instead, protect the replica: $(format_replication_stop "$1")"
}

# take_guests NODE [ID...]: prints how each guest of the dead node can be recovered, and moves the named ones here.
take_guests() {
    from=$1 released='' replicated=''
    shift
    has_quorum "$cluster" || refuse 'there is no quorum: /etc/pve cannot be changed. See: sh dead_cluster.sh'
    is_among "$from" "$(say "$nodes" | sed 's/=[^ ]*//g')" && [ "$from" != "$here" ] || refuse "$from is not one of the other nodes of $cluster."
    [ "$(get_node_state "$(say "$nodes" | tr ' ' '\n' | grep -e "^$from=")")" = off ] ||
        refuse "$from is up, and still runs its guests." 'Migrate them from that node: qm migrate, pct migrate.'
    require_answers
    for id in "$@"; do
        [ "$(find_guest_node "$id")" = "$from" ] || refuse "$from has no guest $id."
    done

    for conf in $(list_guest_configs "$from"); do
        id=${conf##*/} kind=${conf%/*} tool=qm
        id=${id%.conf} kind=${kind##*/}
        [ "$kind" = qemu-server ] || tool=pct
        disks=$(list_unreachable_disks "$conf")
        replicas=$(list_replication_targets "$id" | tr '\n' ' ') replica_note=''
        if [ -n "$disks" ] && is_among "$here" "$replicas"; then
            disks='' replica_note=', with its disks as they were at the last replication'
            replicated="$replicated $id"
        fi
        # PVE/HA/Manager.pm: a disabled or ignored resource stays on its node; a stopped one moves, but is not started.
        guest_kind=vm
        [ "$tool" = qm ] || guest_kind=ct
        requested=$(get_requested_ha_state "$id") blocker=''
        case $requested in
            started | stopped)
                blocker=$(find_ha_blocker "$guest_kind:$id" "$from")
                [ -n "$blocker" ] || { print_ha_recovery && continue; }
                say "$id  HA does not recover it: $blocker"
                ;;
            *) ;;
        esac
        if [ -n "$disks" ]; then
            say "$id  its disks are not on this node: ${disks% }. It needs $from, or a backup${replicas:+, or starts on ${replicas% }, which has replicas}"
        elif is_among "$id" "$*"; then
            require_answers
            [ -z "$blocker" ] || release_from_ha "$guest_kind:$id" || exit 1
            mv "$conf" "/etc/pve/nodes/$here/$kind/" || exit 1
            say "$id  is here now$replica_note. Start it: $tool start $id"
        else
            say "$id  can start here$replica_note: sh dead_cluster.sh guests $from $id"
        fi
        [ -z "$replicas" ] || describe_replicas "$id" "$replicas"
    done
    [ -z "$replicated" ] || warn_of_overwritten_disks
    [ -z "$released" ] || print_return_to_ha
    [ "$#" -eq 0 ] || say "Make sure that the network of $from works before it boots again. If it is cut off, it could run its old guests a second time."
}
