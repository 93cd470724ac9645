# "stop" keeps its notes in the folder of the update lock until "start" has finished: in NODE.stop, or in
# all_nodes.stop. No node has such a name, so an older update.sh takes the file for another node's lock, and refuses.
# A note is a line that names a running guest or node, or a change to revert. A guest is "TOOL ID", with qm or pct.
# ANSWERS is the output of ask_nodes, and PLAN that of plan_guests: "TOOL ID METHOD TARGETS TEXT".
{!# This file has the checks and questions of the actions "stop" and "start". $here is this node. "select_value
    WORD" prints the rest of each line that starts with WORD. "pvegen start" sets PVEGEN_MARKERS; a manual run does
    not. #!}

# get_stopped_node: prints the node that "stop --node" has taken out of service, if there is one.
get_stopped_node() {
    list_stops | grep -v -x all_nodes
}

require_no_stop() {
    [ -z "$(list_stops)" ] || refuse 'a planned stop is in progress. To end it: sh update.sh start'
}

# require_no_update: the notes of an update could not be carried out after a stop has moved its guests.
require_no_update() {
    updating_node=$(list_updating_nodes)
    [ -z "$updating_node" ] ||
        refuse "$updating_node is being updated. To finish or cancel that, run there: sh update.sh"
}

list_updating_nodes() {
    query_tree "$lock_dir" ! -name '*.stop' | sed 's/.*\///'
}

# require_no_shutdown: refuses while any node carries out "stop --all".
require_no_shutdown() {
    for driving_node in $(list_nodes online); do
        if try_query on_node "$driving_node" systemctl is-active -q "$stop_unit" </dev/null; then
            refuse "$driving_node is stopping the cluster. To interrupt that, run there: systemctl stop $stop_unit"
        fi
    done
}

# announce_step NODE STEP
announce_step() {
    say_as progress "$1: $2 ..." >&2
}

# ask_nodes assessment|running|failures [STEP]: prints the answers of all online nodes, by sending this script to them.
# Their lines are "guest TOOL ID", "warning TEXT", "obstacle TEXT" and "failure TEXT".
ask_nodes() {
    for asked_node in $(list_nodes online || say "$here"); do
        [ -z "${2:-}" ] || announce_step "$asked_node" "$2"
        if [ "$asked_node" = "$here" ]; then
            "answer_$1"
        elif ! on_node "$asked_node" sh -s "$1" <"$0"; then
            say "obstacle $asked_node is online, but does not answer by SSH."
        fi
    done
}

answer_running() {
    list_running_guests | awk -v here="$here" '
        $2 == "?" { print "obstacle \"" $1 " list\" fails on " here "."; next }
        { print "guest", $1, $2 }'
}

# answer_failures: the script that was applied last is on every node, wherever it was run from.
answer_failures() (
    applied_script=/var/lib/pvegen/$cluster/newest.sh
    [ -r "$applied_script" ] || applied_script=$node_script
    list_verify_failures "$applied_script" | cut -f 1 | sed "s/^/failure $here: /"
)

# answer_assessment: prints this node's running guests and SAN paths, and the reasons not to power it off.
answer_assessment() (
    running_answer=$(answer_running)
    say "$running_answer"
    list_path_notes
    list_boot_warnings | sed "s/^Warning: /&$here: /; s/^/warning /"
    {
        say "$running_answer" | select_value guest | list_shutdown_obstacles
        ! is_installing || say 'packages are being installed.'
        # Without quorum, the task that starts the guests at boot never ends.
        if is_quorate; then
            active_tasks=$(list_running_tasks) || say "\"pvesh get /nodes/$here/tasks\" fails."
            [ -z "$active_tasks" ] || say "wait until these tasks have ended: $active_tasks"
        fi
    } | sed "s/^/obstacle $here: /"
)

# list_shutdown_obstacles <GUESTS: prints why guests of this node would ignore a shutdown request.
list_shutdown_obstacles() (
    while read -r tool id; do
        if [ -n "$(get_guest_lock "$tool" "$id")" ]; then
            say "$(format_guest "$tool" "$id") is locked. If no task uses it, run: $tool unlock $id"
        elif is_ha_guest "$id" && ! is_ha_active; then
            say "HA is disarmed or stopped, so it cannot stop $(format_guest "$tool" "$id"). See: ha-manager status"
        fi
    done
)

# list_boot_warnings: prints why this node may not come back as it is.
list_boot_warnings() {
    describe_boot_problem "$(get_next_kernel)" | sed 's/^/Warning: /'
    list_dkms_warnings "$(get_next_kernel)"
    if is_partly_installed || has_outdated_boot_files; then
        say 'Warning: an update of its packages or boot files is unfinished, so it may not boot.'
    fi
    list_pending_nic_renames | sed 's/^/Warning: /'
    list_pending_network_changes
}

# require_no_obstacles ANSWERS
require_no_obstacles() {
    stop_obstacles=$(say "$1" | select_value obstacle)
    [ -z "$stop_obstacles" ] || refuse "$stop_obstacles"
}

# print_stop_warnings ANSWERS
print_stop_warnings() {
    say "$1" | select_value warning
    list_offline_nodes | sed 's/^/Warning: these nodes are offline: /'
    if is_quorate; then
        describe_ceph_problem | sed 's/.*/Warning: &. See: ceph -s/'
    fi
}

# warn_of_forced_stop <GUESTS: see shutdown in PVE::HA::Resources::PVEVM and PVECT.
warn_of_forced_stop() {
    filter_guests is_managed_by_ha | format_guests |
        sed 's/^/HA forces these guests off if they do not shut down in time: /'
}

print_start_command() {
    say "After power-on, run on the console of $here: sh $saved_script start"
}

# confirm_node_stop PLAN ANSWERS
confirm_node_stop() {
    say "$1" | sort_for_shutdown | while read -r tool id _ _ text; do
        say "$(format_guest "$tool" "$id"): $text"
    done
    require_checked_plan "$1"
    say "$1" | grep -e '^pct ' -e ' ha-shutdown ' | warn_of_forced_stop
    list_guest_configs "$here" | sed 's|.*/||; s/[.]conf$//' | grep -v -x -F -e "$(say "$1" | cut -d ' ' -f 2)" |
        join_lines ', ' | sed "s/^/Stopped guests and templates stay on $here: /"
    if would_lose_quorum; then
        say "Without $here the cluster has no quorum: guests keep running, but none can start or migrate."
        ! has_ha || say 'HA is suspended until "start", so that no node is fenced.'
    fi
    print_stop_warnings "$2"
    print_start_command
    confirm "$here will be powered off."
}

# confirm_cluster_stop ANSWERS
confirm_cluster_stop() {
    planned_guests=$(say "$1" | select_value guest | add_startup_order)
    [ -z "$planned_guests" ] || say 'The guests are shut down in this order:'
    for planned_order in $(list_orders "$planned_guests" | sort -rn); do
        say "  $(select_group "$planned_guests" "$planned_order" | format_guests)"
    done
    print_stop_warnings "$1"
    ! has_ceph || say 'Ceph gets the flag noout. Stop any Ceph clients outside this cluster first.'
    print_start_command
    if will_ha_ignore_guests; then
        say 'HA is disarmed, and HA guests stay off until then, unless they have the option onboot.'
        list_stopped_ha_guests | filter_guests has_onboot | format_guests |
            sed 's/^/Warning: HA keeps these guests off, but they will boot at power-on unless you unset onboot: /'
    elif has_ha; then
        say 'HA guests stay off until then.'
        say "$1" | select_value guest | warn_of_forced_stop
    fi
    confirm "These nodes will be powered off, even if this login is lost: $(list_nodes online | join_lines ', ')."
}

# will_ha_ignore_guests: whether "stop --all" leaves HA disarmed in the mode "ignore". The option onboot then applies to
# HA guests too (get_filtered_vmlist in PVE::API2::Nodes).
will_ha_ignore_guests() {
    has_ha || return 1
    case $(get_disarm_mode) in
        ignore) true ;;
        '') can_disarm_ha && ! has_note 'changed ha-services' ;;
        *) false ;;
    esac
}

# list_stopped_ha_guests: prints "TOOL ID" for the guests that HA is configured to keep off.
list_stopped_ha_guests() {
    read_ha_resources | awk '$2 == "stopped" || $2 == "disabled" { print $1 }' | sed 's/^vm:/qm /; s/^ct:/pct /'
}

# has_onboot TOOL ID
has_onboot() {
    get_guest_option "$(format_config_path "$1" "$2" "$(find_guest_node "$2")")" onboot |
        grep -q -i -x -E '1|on|yes|true'
}

# are_watchdogs_released: watchdog-mux keeps this directory while it has a client (WD_ACTIVE_MARKER in watchdog-mux.c).
are_watchdogs_released() {
    for watched_node in $(list_nodes online); do
        on_node "$watched_node" test ! -e /run/watchdog-mux.active </dev/null || return 1
    done
}

# are_nodes_offline NODES
are_nodes_offline() {
    ! list_nodes online | grep -q -x -F -e "$1"
}

# list_missing_nodes: prints the nodes that "stop" has noted, and that are members but offline.
list_missing_nodes() {
    list_member_nodes offline | grep -x -F -e "$(list_notes node)" | sort | join_lines ', '
}

have_nodes_returned() {
    [ -z "$(list_missing_nodes)" ]
}

# have_nodes_booted: whether all online nodes have started their services, and the guests with the option onboot.
have_nodes_booted() {
    for booting_node in $(list_nodes online); do
        case $(try_query on_node "$booting_node" systemctl is-system-running </dev/null) in
            running | degraded) ;;
            *) return 1 ;;
        esac
    done
}

is_ha_armed() {
    [ -z "$(get_disarm_mode)" ] && read_ha_status >/dev/null
}

# is_ha_suspended: whether an interrupted "stop" has got that far. HA then neither moves nor stops a guest.
is_ha_suspended() {
    if has_note 'changed disarm'; then
        ! is_ha_armed
    else
        has_note 'changed ha-services' && ! is_ha_active
    fi
}

# verify_started_nodes: for the console. `pvegen start` verifies the nodes itself.
verify_started_nodes() {
    [ -z "${PVEGEN_MARKERS:-}" ] || return 0
    start_failures=$(ask_nodes failures verifying | sed -n -e 's/^failure /  /p' -e 's/^obstacle /  /p')
    [ -z "$start_failures" ] || fail "$(say 'The start has finished, but these checks fail:' "$start_failures")"
    say 'The start has finished.'
}
