# HA works asynchronously. Commands wait in /etc/pve/ha/crm_commands, and the manager publishes its state in
# manager_status after each round, about every ten seconds (manage in PVE::HA::Manager).
# The LRM is HA's agent on a node. A guest is "TOOL ID" here (qm 100), and a service or SID for HA (vm:100). Notes are
# the lines of the lock file: the guests that were running, and this script's own changes, such as "changed disarm".

format_ha_id() {
    case $1 in qm) say "vm:$2" ;; *) say "ct:$2" ;; esac
}

is_in_maintenance() {
    [ "$(get_ha_status "/node_status/$here")" = maintenance ]
}

is_online_for_ha() {
    [ "$(get_ha_status "/node_status/$here")" = online ]
}

# is_ha_guest_in_maintenance ID: whether HA manages the guest, and its node is in maintenance mode.
is_ha_guest_in_maintenance() {
    is_ha_guest "$1" && [ "$(get_ha_status "/node_status/$(find_guest_node "$1")")" = maintenance ]
}

# is_ha_evacuating TOOL ID: whether HA is trying to move the guest off a node in maintenance mode. HA then drops a stop
# command with its timeout (change_service_state in PVE::HA::Manager). A requested state works, but allows only 60
# seconds (shutdown in PVE::HA::Resources::PVEVM and PVECT). A guest without a target node stays "started".
is_ha_evacuating() {
    is_ha_guest_in_maintenance "$2" &&
        get_ha_status "/service_status/$(format_ha_id "$1" "$2")/state" | grep -q -x -e migrate -e relocate
}

# is_ha_active: whether HA is expected to act on requests. An administrator may have stopped or disarmed it.
is_ha_active() {
    has_ha && has_running_lrm || return 1
    case $(get_disarm_mode) in
        '') true ;;
        freeze) has_note 'changed disarm' ;;
        *) false ;;
    esac
}

# has_running_lrm: on this node. A stop of the whole cluster concerns the guests of all nodes, so there any node counts.
has_running_lrm() {
    if systemctl is-active -q pve-ha-lrm; then return 0; fi
    [ "${lock:-}" = "$lock_dir/all_nodes.stop" ] && [ -n "$(list_lrm_nodes)" ]
}

# can_use_maintenance: the mode exists from Proxmox VE 7.4 on. Without it, HA guests are migrated one by one.
can_use_maintenance() {
    [ -n "$(list_other_nodes)" ] && is_ha_active && output_contains node-maintenance ha-manager help
}

# can_disarm_ha: all nodes must support it, since each one releases its own watchdog.
can_disarm_ha() {
    # HA defers it until a failed node's guests are recovered, which may never be (handle_disarm in PVE::HA::Manager).
    if read_ha_services | grep -q -E '^[^ ]+ [^ ]+ (fence|recovery) '; then
        return 1
    fi
    for member in $(list_nodes online); do
        output_contains disarm-ha on_node "$member" ha-manager help || return 1
    done
    # If HA runs nowhere, the command would stay in its queue.
    [ -n "$(list_lrm_nodes)" ]
}

has_disarm_mode() {
    [ -n "$(get_disarm_mode)" ]
}

# list_lrm_nodes: prints the online nodes whose local resource manager is running.
list_lrm_nodes() {
    for lrm_node in $(list_nodes online); do
        if on_node "$lrm_node" systemctl is-active -q pve-ha-lrm </dev/null; then
            say "$lrm_node"
        fi
    done
}

# are_lrms_idle NODES: an LRM goes on managing its guests until its last worker has ended (work in PVE::HA::LRM).
are_lrms_idle() {
    for idle_node in $1; do
        if [ "$(get_lrm_state "$idle_node")" = active ]; then return 1; fi
    done
}

# should_start_ha_service NODE UNIT: the notes of pvegen 0.10.0 name no services, and then stand for all enabled ones.
should_start_ha_service() {
    case $(on_node "$1" systemctl is-enabled "$2" </dev/null) in
        masked*) false ;;
        disabled) has_note "service $1 $2" ;;
        *) has_note "service $1 $2" || [ -z "$(list_notes service)" ] ;;
    esac
}

# require_working_ha: refuses if HA has guests on this node, and would neither migrate nor stop them.
require_working_ha() {
    has_ha || return 0
    if is_ha_active; then
        wait_for 300 'the HA manager' read_ha_status ||
            refuse 'HA has resources, but no manager. See: ha-manager status'
        wait_until_ha_settles || refuse "HA is still working on $(list_busy_ha_guests). See: ha-manager status"
        return
    fi
    ha_guests=$(list_running_guests | while read -r tool id _; do
        ! is_ha_guest "$id" || say "$tool $id"
    done | format_guests)
    if [ -z "$ha_guests" ]; then
        return 0
    elif [ -n "$(get_disarm_mode)" ]; then
        refuse "HA is disarmed, so it neither migrates nor stops $ha_guests. Run first: ha-manager crm-command arm-ha"
    fi
    refuse "HA is not running, so it neither migrates nor stops $ha_guests. Run: systemctl start pve-ha-crm pve-ha-lrm"
}

# list_ha_obstacles TOOL ID: prints "NODE REASON" for the nodes that HA rules out.
list_ha_obstacles() {
    has_ha || return 0
    read_ha_nodes | sed -n 's/ maintenance$/ is in maintenance mode/p' | grep -v -e "^$here "
    is_ha_guest "$2" || return 0
    if ! precondition=$(query_precondition "$1" "$2"); then
        say "? \"pvesh get /nodes/$here/qemu/$2/migrate\" fails"
    fi
    # Guests that must run together share their node affinity rule.
    companions=$(say "$precondition" | sed -n 's|^/dependent-ha-resources/[0-9]* [a-z]*:||p')
    for ruled_guest in "$2" $companions; do
        # shellcheck disable=SC2046 # one argument for each node
        list_forbidden_nodes "$ruled_guest" $(list_other_nodes) | sed 's/$/ is outside its strict HA rule or group/'
    done
    # Node affinity also blocks the nodes that are merely not preferred, but only while a preferred one is available
    # (get_resource_motion_info in PVE::HA::Helpers).
    say "$precondition" | list_blocked_nodes |
        awk '{ node = $1; cause = $2; sid = $3 }
            cause != "node-affinity" { print node, "is excluded by an HA rule for " sid }'
}

# query_precondition TOOL ID: prints the migration precondition. Containers have one only from Proxmox VE 9 on.
query_precondition() {
    if [ "$1" = pct ]; then
        try_query query_api "/nodes/$here/lxc/$2/migrate" || return 0
    else
        query_api "/nodes/$here/qemu/$2/migrate"
    fi
}

# list_blocked_nodes <PRECONDITION: prints "NODE CAUSE SID" for each node to which HA refuses a requested migration.
# It reads "/not_allowed_nodes/NODE/blocking-ha-resources/INDEX/KEY VALUE". For containers, the first key has hyphens.
list_blocked_nodes() {
    awk '
        split($1, path, "/") == 6 && path[2] ~ /^not.allowed.nodes$/ && path[4] == "blocking-ha-resources" {
            entry = path[3] "/" path[5]
            node[entry] = path[3]
            value[entry, path[6]] = $2
        }
        END { for (entry in node) print node[entry], value[entry, "cause"], value[entry, "sid"] }' | sort
}

# is_blocked_by_failback TOOL ID NODE: whether HA refuses to migrate the guest there because it prefers another node.
is_blocked_by_failback() {
    has_failback "$2" && query_precondition "$1" "$2" | list_blocked_nodes | grep -q -e "^$3 node-affinity "
}

# has_both_affinities TOOL ID: whether HA may find no target by itself. It considers only the preferred nodes, even if
# resource affinity excludes all of them (select_service_node in PVE::HA::Manager).
has_both_affinities() {
    blocked_nodes=$(query_precondition "$1" "$2" | list_blocked_nodes)
    say "$blocked_nodes" | grep -q ' node-affinity ' && say "$blocked_nodes" | grep -q ' resource-affinity '
}

# list_started_ha_guests: prints "TOOL ID" for the guests that HA wants to run, and still has on this node. They need
# not be running: HA stops a container before each attempt to migrate it (migrate in PVE::HA::Resources::PVECT).
list_started_ha_guests() {
    is_ha_active || return 0
    read_ha_services | while read -r service service_node service_state _; do
        case "$service_node $service_state" in
            "$here started" | "$here migrate" | "$here relocate" | "$here request_start"*)
                [ "$(get_requested_ha_state "${service#*:}")" != started ] || say "$service"
                ;;
            *) ;;
        esac
    done | sed 's/^vm:/qm /; s/^ct:/pct /'
}

# wait_for_ha: returns when HA has read all queued commands and carried them out. Exits if it does not.
wait_for_ha() {
    is_ha_active || return 0
    wait_for 300 'HA to read its commands' is_ha_queue_empty || fail_on_silent_ha
    # The manager empties the queue before it publishes what it has decided.
    wait_for 300 'HA' has_new_ha_status "$(get_ha_status /timestamp)" || fail_on_silent_ha
    wait_until_ha_settles || fail "HA is still working on $(list_busy_ha_guests). See: ha-manager status"
}

fail_on_silent_ha() {
    say 'The HA manager does not respond. See: ha-manager status' >&2
    say_as routine 'When it works again, repeat this command.' >&2
    exit 1
}

is_ha_queue_empty() {
    ha_commands=$(query_file /etc/pve/ha/crm_commands) && [ -z "$ha_commands" ]
}

# has_new_ha_status TIMESTAMP: whether the manager has finished another round since.
has_new_ha_status() {
    case $(get_ha_status /timestamp) in '' | "$1") false ;; *) true ;; esac
}

wait_until_ha_settles() {
    migration_attempts=''
    wait_for 3600 'HA to finish its work on the guests' has_ha_settled
}

# has_ha_settled: whether no guest of this node is in transition. HA repeats a failed migration forever, each time
# with a new UID (change_service_state in PVE::HA::Manager). A guest no longer counts from the third attempt on.
has_ha_settled() {
    transitions=$(list_ha_transitions) || return 1
    migration_attempts=$(say "$migration_attempts" "$transitions" | grep -E ' (migrate|relocate) ' | sort -u)
    for service in $(say "$transitions" | cut -d ' ' -f 1); do
        [ "$(say "$migration_attempts" | grep -c -e "^$service ")" -ge 3 ] || return 1
    done
}

# list_ha_transitions: prints "SERVICE STATE UID" for the busy HA guests that are on this node, coming, or noted.
# It fails if the status cannot be read, as during a restart of pve-cluster.
list_ha_transitions() {
    ha_services=$(read_ha_services) || return 1
    say "$ha_services" | awk -v here="$here" -v noted="$(list_noted_guests | join_lines ' ')" '
        { service = $1; node = $2; state = $3; target = $4; uid = $5; id = substr(service, 4) }
        !NF || state ~ /^(started|stopped|error)$/ { next }
        node "" == here || target "" == here || index(noted " ", " " id " ") { print service, state, uid }'
}

list_busy_ha_guests() {
    list_ha_transitions | awk '{ print $1 " (" $2 ")" }' | join_lines ', '
}

# wait_for_ha_start GUESTS
wait_for_ha_start() {
    wait_for 600 'HA to start its guests' have_ha_guests_started "$1"
}

# have_ha_guests_started GUESTS: whether none is stopped that HA is still going to start or recover.
have_ha_guests_started() {
    is_ha_active || return 0
    say "$1" | while read -r tool id; do
        if is_ha_guest "$id" && [ "$(get_requested_ha_state "$id")" = started ] &&
            [ "$(get_ha_status "/service_status/$(format_ha_id "$tool" "$id")/state")" != error ]; then
            is_guest_running "$(find_guest_node "$id")" "$tool" "$id" || exit 1
        fi
    done
}
