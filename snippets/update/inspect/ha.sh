# HA works asynchronously. Commands wait in /etc/pve/ha/crm_commands, and the manager publishes its state in
# manager_status after each round, about every ten seconds (manage in PVE::HA::Manager).

has_ha() {
    [ -n "$(read_sections /etc/pve/ha/resources.cfg)" ]
}

# get_ha_status PATH: prints a value of the manager's status.
get_ha_status() {
    read_json /etc/pve/ha/manager_status | select_value "$1"
}

# get_requested_ha_state ID: prints the guest's configured state; nothing if it is not an HA resource.
get_requested_ha_state() {
    read_sections /etc/pve/ha/resources.cfg | awk -v id="$1" '
        $1 == id && NF == 2 { state = "started" }
        $1 == id && $3 == "state" { state = ($4 == "enabled" ? "started" : $4) }
        END { if (state != "") print state }'
}

# is_ha_guest ID: whether requests for this guest go through HA (vm_is_ha_managed in PVE::HA::Config).
is_ha_guest() {
    case $(get_requested_ha_state "$1") in '' | ignored) false ;; *) [ "$(get_disarm_mode)" != ignore ] ;; esac
}

format_ha_id() {
    case $1 in qm) say "vm:$2" ;; *) say "ct:$2" ;; esac
}

# get_disarm_mode: prints "freeze" or "ignore" if HA is disarmed, or about to be.
get_disarm_mode() {
    get_ha_status /disarm/mode
}

is_ha_disarmed() {
    [ "$(get_ha_status /disarm/state)" = disarmed ]
}

is_in_maintenance() {
    [ "$(get_ha_status "/node_status/$here")" = maintenance ]
}

is_online_for_ha() {
    [ "$(get_ha_status "/node_status/$here")" = online ]
}

# is_ha_active: whether HA is expected to act on requests. An administrator may have stopped or disarmed it.
is_ha_active() {
    has_ha && systemctl is-active -q pve-ha-lrm && { [ -z "$(get_disarm_mode)" ] || has_note 'changed disarm'; }
}

# can_use_maintenance: the mode exists from Proxmox VE 7.4 on. Without it, HA guests are migrated one by one.
can_use_maintenance() {
    [ -n "$(list_other_nodes)" ] && is_ha_active && output_contains node-maintenance ha-manager help
}

# can_disarm_ha: all nodes must support it, since each one releases its own watchdog.
can_disarm_ha() {
    for member in $(list_online_nodes); do
        output_contains disarm-ha on_node "$member" ha-manager help || return 1
    done
}

# require_working_ha: refuses if HA has guests on this node, and would neither migrate nor stop them.
require_working_ha() {
    has_ha || return 0
    if is_ha_active; then
        wait_for 300 'the HA manager' read_json /etc/pve/ha/manager_status ||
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

# list_ha_obstacles ID: prints "NODE REASON" for the nodes that HA rules out.
list_ha_obstacles() {
    has_ha || return 0
    read_json /etc/pve/ha/manager_status | sed -n 's|^/node_status/\([^ ]*\) maintenance$|\1 is in maintenance mode|p' |
        grep -v -e "^$here "
    allowed=$(is_ha_guest "$1" && list_restricted_nodes "$1")
    if [ -n "$allowed" ]; then
        list_other_nodes | grep -v -x -F -e "$allowed" | sed 's/$/ is outside its strict HA rule or group/'
    fi
}

# list_restricted_nodes ID: prints the only nodes on which HA may run the guest; nothing if any node will do.
# Proxmox VE 9 has strict node affinity rules for that, earlier versions have restricted groups.
list_restricted_nodes() {
    for file in resources groups rules; do
        read_sections "/etc/pve/ha/$file.cfg"
    done | awk -v id="$1" '
        $2 ~ /^(vm|ct)$/ && $1 == id && $3 == "group" { applies["group", $4] = 1 }
        $2 == "node-affinity" && $3 == "resources" && $4 ~ "(^|[:,])" id "(,|$)" { applies[$2, $1] = 1 }
        $3 == "nodes" { nodes[$2, $1] = $4 }
        $3 == "restricted" || $3 == "strict" { strict[$2, $1] = $4 }
        $3 == "disable" { disabled[$2, $1] = $4 }
        END { for (rule in applies) if (strict[rule] == 1 && disabled[rule] != 1) print nodes[rule] }' |
        tr , '\n' | sed 's/:.*//'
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
    fail 'The HA manager does not respond. See: ha-manager status' 'When it works again, repeat this command.'
}

is_ha_queue_empty() {
    ! grep -q -s . /etc/pve/ha/crm_commands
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
    manager_status=$(read_json /etc/pve/ha/manager_status) || return 1
    say "$manager_status" | awk -v here="$here" -v noted="$(list_noted_guests | join_lines ' ')" '
        split($1, path, "/") >= 4 && path[2] == "service_status" { services[path[3]]; value[path[3], path[4]] = $2 "" }
        END {
            for (service in services) {
                is_noted = index(noted " ", " " substr(service, 4) " ")
                if (!is_noted && value[service, "node"] != here && value[service, "target"] != here) continue
                if (value[service, "state"] !~ /^(started|stopped|error)$/)
                    print service, value[service, "state"], value[service, "uid"]
            }
        }'
}

list_busy_ha_guests() {
    list_ha_transitions | awk '{ print $1 " (" $2 ")" }' | join_lines ', '
}

# have_ha_guests_started: whether no noted guest is stopped that HA is still going to start or recover.
have_ha_guests_started() {
    is_ha_active || return 0
    list_noted_guests | while read -r tool id; do
        if is_ha_guest "$id" && [ "$(get_requested_ha_state "$id")" = started ] &&
            [ "$(get_ha_status "/service_status/$(format_ha_id "$tool" "$id")/state")" != error ]; then
            is_guest_running "$(find_guest_node "$id")" "$tool" "$id" || exit 1
        fi
    done
}
