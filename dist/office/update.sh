#!/bin/sh
# Updates the nodes of the Proxmox VE cluster office, one at a time. Run it as
# root, on any node.
#   sh update.sh             shows the state of each node, and the next command to run
#   sh update.sh guests      shows a plan, then migrates this node's guests; it asks before it shuts one down
#   sh update.sh guests off  shuts all guests down instead, until "back"
#   sh update.sh packages    installs the updates; if the login is lost, they continue, and the same command shows them
#   sh update.sh reboot      reboots the node
#   sh update.sh back        checks the node and returns its guests; it also cancels an unfinished update
#   sh update.sh back off    the same, but stopped guests stay off
#   sh update.sh back force  the same, but despite an unhealthy Ceph or SAN, new verify failures or failed migrations
#   sh update.sh stop --node NAME  migrates or shuts down the guests of this node, NAME, and powers it off
#   sh update.sh stop --all        shuts down all guests, and powers all nodes off
#   sh update.sh start             after power-on, brings the guests back; it also cancels an unfinished stop
#   sh update.sh start --force     the same, but finishes despite missing nodes, or guests that do not start
# A command that is not due names the one that is. If a command was interrupted, run it again.
# On an air-gapped node, append a directory with APT source files, as in /etc/apt/sources.list.d:
#   sh update.sh guests /mnt/medium
# Only the node whose turn it is needs the medium, and only for "guests" and "packages".
# Exit status: 0 done, 2 updates are pending, 1 failed, 78 refused.
set -u
export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C HOME=/root
export LVM_SUPPRESS_FD_WARNINGS=1 # package scripts inherit the descriptor of a lock
umask 022

cluster='office'
# The range of described Proxmox VE major versions, the name of their OS release, and that of the previous one.
oldest_major='9' newest_major='9' suite='trixie' previous_suite='bookworm'
# Proxmox's checker for this upgrade, and the Ceph release that both versions support.
checker='pve8to9' ceph_release='squid'
debian_major='13'
described_roles=''
described_proxy=''
here=$(uname -n)
here=${here%%.*}
# The update lock is a file named after the node that is being updated. Its lines are notes, see take_update_lock.
lock_dir=/etc/pve/pvegen-update
lock=$lock_dir/$here
# This marker exists from the start of an upgrade until all nodes have the same release. The node scripts read it.
upgrade_marker=/etc/pve/pvegen-upgrade
# The APT sources of the next release are staged here until its packages are installed. APT ignores the two markers.
staged_sources=/etc/apt/$suite
upgrade_started=$staged_sources/begun.save upgrade_paused=$staged_sources/paused.save
unit=pvegen-update log=/var/log/pvegen-update.log
# This marker is local, because /etc/pve may be read-only after an installation has restarted corosync.
installation_failed=/run/pvegen-update.failed
stop_unit=pvegen-stop stop_log=/var/log/pvegen-stop.log stop_unfinished=/run/pvegen-stop.unfinished
saved_script=/root/update.sh
own_script=$(dirname "$0")/$here.sh next_script=$(dirname "$0")/$here.next.sh
node_script=$own_script

# --- State-changing functions

# The actions of a node's update, in their order: guests, packages, reboot and back. Each records its changes as notes,
# the lines of the lock file, so that "back" can revert them. $kind is what the node needs: "small" updates keep the
# guests running, "upgrade" is the next release, and "repair" an unfinished installation; see describe_packages.
# "refuse" exits before any change, and "fail" after one.

# run_guests: checks that the cluster can spare this node, then takes the guests off it.
run_guests() {
    watch_pmxcfs
    require_other_nodes
    require_quiet_cluster
    require_ceph_can_spare_node
    require_working_ha
    require_stable_nic_names
    boot_problem=$(describe_boot_problem "$(predict_next_kernel)")
    [ -z "$boot_problem" ] || refuse "$boot_problem"
    if [ "$kind" = upgrade ] && [ ! -e "$upgrade_started" ]; then
        try_next_release
    fi
    space_problem=$(describe_kernel_space_problem)
    [ -z "$space_problem" ] || refuse "$space_problem"
    failures=$(list_earlier_failures)
    require_memory_reports
    plan=$(plan_guests)
    warnings=$(
        list_failure_warnings "$failures"
        list_pending_network_changes
        list_degraded_targets "$plan"
    )
    require_answers
    confirm_plan "$plan" "$warnings"
    take_update_lock
    add_notes failure "$failures"
    add_notes module "$(list_loaded_dkms_modules)"
    add_notes paths "$(list_working_paths)"
    pin_nic_names
    add_notes '' evacuated
    add_notes '' "$(list_running_guests | filter_guests was_started_normally)"
    add_notes confirmed "$warnings"
    if [ "$kind" = upgrade ] || [ -e "$upgrade_started" ]; then
        add_notes changed release
        mark_upgrade
    fi
    rm -f "$upgrade_paused"
    download_packages
    # The packages have taken some of the space.
    space_problem=$(describe_kernel_space_problem)
    [ -z "$space_problem" ] || fail "$space_problem" '' "To cancel the update: $(format_command back)"
    if lacks_answers; then fail "$unanswered_advice" '' "To cancel the update: $(format_command back)"; fi
    evacuate_guests "$plan"
    report_noted_guests get_evacuated_state
    print_marker 'done' guests
}

# run_packages: installs the updates. A small update is a complete run: it takes the lock and releases it.
run_packages() {
    # A partly installed node may have no /etc/pve, so it is repaired without any check.
    if [ "$kind" != repair ] && [ ! -e "$upgrade_started" ]; then
        require_quiet_cluster
        if [ "${kind%-first}" != small ]; then
            require_healthy_ceph
        elif ! holds_update_lock; then
            say_as routine "$here: ${state#* }."
            earlier_failures=$(list_verify_failures)
            require_answers
            take_update_lock
            add_notes failure "$earlier_failures"
            download_packages
        fi
    fi
    rename_old_link_files
    run_installation
    read_package_state
    require_complete_installation
    print_marker 'done' packages
    if holds_update_lock && ! is_evacuated; then
        run_back
    fi
}

run_reboot() {
    watch_pmxcfs
    require_quiet_cluster
    require_ceph_can_spare_node
    check_upgraded_node
    warnings=$(
        list_pending_network_changes
        list_dkms_warnings "$(get_next_kernel)"
    )
    require_answers
    confirm_warnings "$warnings"
    rename_old_link_files
    add_link_files_to_initramfs
    add_notes confirmed "$warnings"
    add_notes paths "$(list_working_paths)"
    # Any write may have activated a pool feature since "guests", even that of the initramfs.
    boot_problem=$(describe_boot_problem "$(get_next_kernel)")
    [ -z "$boot_problem" ] ||
        fail "$here was not rebooted: $boot_problem" '' "To return the guests first: $(format_command back)"
    if has_ha && may_lose_quorum; then
        suspend_ha || fail 'Could not stop the HA services.' '' \
            "To start them again and cancel the update: $(format_command back)"
    fi
    set_noout || fail 'Could not set the noout flag of Ceph. See: ceph -s'
    if lacks_answers; then fail "$here was not rebooted. $unanswered_advice"; fi
    run systemctl reboot || exit 1
    say_as routine "When this node is up again, run here: $(format_command back)"
    exit 0
}

# set_noout: a flag that the administrator has set is not noted, and so is kept.
set_noout() {
    has_ceph || return 0
    # Without an answer, it is unknown whether the flag is the administrator's.
    osd_map=$(list_osd_map) || return 1
    if ! say "$osd_map" | select_value flags | grep -q -w noout; then
        add_notes changed noout
        run call_ceph osd set noout
    fi
}

# run_back: reverts what "guests" and "reboot" changed, and releases the update lock.
run_back() {
    if is_half_updated; then
        confirm_unfinished_installation
    fi
    wait_for 900 'this node to finish booting' has_booted || fail 'This node is still booting. See: systemctl list-jobs'
    wait_for 600 quorum is_quorate || fail "The cluster has no quorum. Offline nodes: $(list_offline_nodes)"
    resume_ha
    if has_ceph && has_changed noout; then
        run call_ceph osd unset noout || say 'Could not unset the noout flag. Run later: ceph osd unset noout'
    fi
    # A failed installation may have broken pvesh.
    if wait_for 60 'the task list' list_running_tasks; then
        wait_for 3600 'migrations and shutdowns to end' have_guest_tasks_ended ||
            fail "$(describe_running_tasks "$here")" "When they have ended, run: $(format_command back)"
    elif [ -z "$force" ]; then
        fail "$(describe_running_tasks "$here")" "To return the guests anyway: $(format_command 'back force')"
    fi
    # These need no other node, and may be the router or the DNS server that the checks below depend on.
    start_local_guests
    [ -n "$force" ] || require_noted_paths "$here" "$(format_command back)" "$(format_command 'back force')"
    if ! wait_for 30 'the other nodes' are_all_nodes_online; then
        say "Offline nodes: $(list_offline_nodes). The update of the next node must wait for them."
    elif [ -z "$force" ] && is_evacuated; then
        wait_for 3600 'Ceph to recover' is_ceph_healthy ||
            fail "$(format_ceph_problem "$(describe_ceph_problem)"). See: ceph -s" '' \
                "To return the guests anyway: $(format_command 'back force')"
    fi
    renew_node_setup
    restore_failback
    [ -n "$force" ] || require_no_new_failures
    leave_maintenance
    return_guests
    finish_staged_sources
    unmark_finished_upgrade
    report_noted_guests get_returned_state
    # The notes may not have been read completely, and nothing else knows what remains to be done.
    if [ -z "$force" ] && lacks_answers; then
        fail "$unanswered_advice" '' "To end the update anyway: $(format_command 'back force')"
    fi
    run rm -r "$lock_dir" || exit 1
    warn_of_old_ceph_keys
    print_marker 'done' back
}

# run COMMAND...: prints the command and runs it, without access to the standard input.
run() {
    if [ "$1" = on_node ] && [ "${2:-}" = "$here" ]; then
        shift 2
    fi
    print_marker begin
    printf '+ %s\n' "$*" | sed 's/^+ on_node /+ ssh /; s/^+ call_ceph /+ ceph /' | hide_credentials
    "$@" </dev/null
    set -- "$?"
    print_marker end
    [ "$1" -eq 0 ] || print_marker failed
    return "$1"
}

# create_log FILE: empties it. Only root may read it, because a program may print a secret, such as a password in a URL.
create_log() {
    : >"$1"
    chmod 600 "$1"
}

# run_on_all_nodes COMMAND...: runs the command on each online node, and stops at the first failure.
run_on_all_nodes() {
    for member in $(list_nodes online); do
        run on_node "$member" "$@" || return 1
    done
}

# run_exclusively FUNCTION: calls it, unless another update.sh is changing this node.
run_exclusively() {
    holder=/run/pvegen-update.holder
    exec 9</run/. # only to lock it
    if flock -n 9; then
        say "process $$, \"sh update.sh $action\", started at $(date '+%F %T')" >"$holder"
        # A guest that is started here would inherit the descriptor, and hold the lock for as long as it runs.
        "$1" 9>&-
    elif is_installing && [ "$action" != stop ] && [ "$action" != start ]; then
        # The holder may have lost its login.
        follow_log
    else
        refuse "update.sh is already running on this node: $(cat "$holder" 2>/dev/null || say 'see: lslocks')"
    fi
}

# take_update_lock: makes this the one node that is being updated. The lock file collects these notes:
#   format 2          absent in the files of pvegen 0.3.0, which list guests only
#   evacuated         "guests" has been run; a small update does without it
#   qm ID, pct ID     this guest was running here
#   shutdown TOOL ID PID BOOT_ID   this process of a guest got a shutdown request
#   changed WHAT      "back" has to revert this, or to follow it up; see has_changed
#   service NODE UNIT this HA service was running before it was stopped
#   failback SID      "back" has to enable this option of an HA resource again
#   failure TEXT      verify reported this before the update
#   module NAME       this DKMS module was loaded; the update may remove its package
#   paths ID COUNT    this SAN device had that many working paths; the highest count applies
#   confirmed TEXT    the administrator has accepted this warning
#   downloaded FROM   the packages are in APT's cache
#   reboot BOOT_ID TEXT   all_nodes.sh was about to end this boot, for this reason
take_update_lock() {
    # mkdir is atomic in the whole cluster. A run that was killed right after it has left the directory empty.
    rmdir "$lock_dir" 2>/dev/null
    if ! mkdir "$lock_dir" 2>/dev/null && ! holds_update_lock; then
        require_no_other_update
        refuse '/etc/pve is not writable. See: pvecm status'
    fi
    holds_update_lock || add_notes format 2
    if [ -n "$(get_other_lock_holder)" ]; then
        rm "$lock"
        refuse 'another node started its update at the same moment. Run this command again.'
    fi
}

# add_notes KEY LINES: appends each line to the lock file, after the key. Notes are never removed or rewritten.
add_notes() {
    say "$2" | while IFS= read -r line; do
        if [ -n "$line" ] && ! has_note "${1:+$1 }$line"; then
            say "${1:+$1 }$line" >>"$lock" || exit 1
        fi
    done || fail "$lock is not writable. See: pvecm status"
}

# mark_upgrade: tells the node scripts that the nodes may differ in their release. They then leave the cluster-wide
# objects alone, which the old and the new description define differently. The marker's age is that of the upgrade.
mark_upgrade() {
    [ ! -e "$upgrade_marker" ] || return 0
    say "update.sh is upgrading the cluster to $suite." >"$upgrade_marker" ||
        fail "$upgrade_marker is not writable. See: pvecm status"
}

# unmark_finished_upgrade: removes the marker after the last node, or if the first node has cancelled its upgrade.
# A node that does not answer cannot keep the marker, since it hides drift.
unmark_finished_upgrade() {
    if [ -e "$upgrade_marker" ] && [ ! -e "$upgrade_started" ] && ! has_mixed_releases; then
        run rm "$upgrade_marker" || exit 1
    fi
}

# remove_stale_marker: removes the marker if the last node was reinstalled, removed or upgraded without "back".
remove_stale_marker() {
    if [ -e "$upgrade_marker" ] && is_upgrade_finished; then
        run rm -f "$upgrade_marker"
    fi
}

# renew_node_setup: applies those steps of the new node script that cannot wait for the other nodes.
renew_node_setup() {
    has_changed release && [ "$(get_major_version)" -ge "$oldest_major" ] || return 0
    # The repositories in [packages] have other files and contents in each release.
    apply_step packages
    # Drift detection runs the script that was applied last, and the old one refuses the new release.
    if [ -e "/var/lib/pvegen/$cluster/watch" ]; then
        apply_step watch
    fi
    if cmp -s "$next_script" "/var/lib/pvegen/$cluster/newest.sh" && ! cmp -s "$next_script" "$own_script"; then
        { cp "$next_script" "$own_script.new" && mv "$own_script.new" "$own_script"; } ||
            say "Warning: $own_script is still that of the earlier release. Use $next_script."
    fi
}

# apply_step STEP: applies it, if the node's script has this step.
apply_step() {
    if grep -q -s "^step_$1()" "$node_script"; then
        run sh "$node_script" apply --only "$1" --text --quiet
    fi
}

# Moving guests off this node and back. A guest is "TOOL ID", where TOOL is qm or pct. The noted guests are those that
# were running here. A PLAN has a line "TOOL ID METHOD TARGETS TEXT" for each guest. The methods are migrate, shutdown,
# ha-migrate (HA selects the target), ha-request (this script does) and ha-shutdown. $off and $force are the options.

# evacuate_guests PLAN: carries out the result of plan_guests, and fails if a guest still runs on this node.
evacuate_guests() {
    move_guests_away "$1"
    remaining=$(list_running_guests | cut -d ' ' -f 1,2 | format_guests)
    [ -z "$remaining" ] || fail "These guests have not left this node: $remaining" \
        "See the errors above or in the task log. Migrate or stop them, then run: $(format_command guests)" \
        "To shut them down: $(format_command 'guests off')" "To cancel the update: $(format_command back)"
}

# move_guests_away PLAN: migrations come first where possible, because they may need a guest that is shut down.
move_guests_away() {
    carry_out_plan "$1" migrate
    staying_guests=$(say "$1" | awk '{ method = $3 } method ~ /shutdown$/' | filter_guests is_local_guest)
    # In maintenance mode HA would try forever to migrate the guests that cannot leave, so they stop before it.
    if say "$1" | grep -q '^[a-z]* [0-9]* ha-shutdown '; then
        have_guests_left "$1" migrate && shut_down_in_order "$staying_guests" || return 1
        staying_guests=''
    fi
    if [ -z "$off" ] && can_use_maintenance; then
        # There is no wait in between: HA would return a guest whose rule prefers this node.
        carry_out_plan "$1" ha-request
        enter_maintenance
    fi
    wait_for_ha
    have_guests_left "$1" 'migrate|ha-migrate|ha-request' && shut_down_in_order "$staying_guests"
}

# carry_out_plan PLAN migrate|ha-request: migrates the guests for which the plan has this method.
carry_out_plan() {
    say "$1" | awk -v method="$2" '$3 == method' | sort_for_shutdown | while read -r tool id method targets _; do
        case $method in
            migrate) migrate_to_first_target "$tool" "$id" "$targets" ;;
            *) request_ha_migration "$tool" "$id" "${targets%%,*}" ;;
        esac || continue # the caller reports what is left
    done || exit 1
}

# migrate_to_first_target TOOL ID NODE,NODE...: tries the nodes in this order.
migrate_to_first_target() {
    for target in $(say "$3" | tr , ' '); do
        if migrate_guest "$here" "$1" "$2" "$target"; then
            return
        elif [ "$(find_guest_node "$2")" != "$here" ]; then
            say "$(format_guest "$1" "$2") has moved to $target, but did not start there. See the error above."
            return
        fi
    done
    say "$(format_guest "$1" "$2") could not be migrated."
}

# migrate_guest SOURCE TOOL ID TARGET: returns when the migration has ended, with its result.
migrate_guest() {
    if is_ha_guest "$3"; then
        # For an HA guest the command only queues a request (migrate_vm in PVE::API2::Qemu and PVE::API2::LXC).
        request_migration "$@" && wait_for_ha && [ "$(find_guest_node "$3")" = "$4" ]
    else
        request_migration "$@"
    fi
}

# request_migration SOURCE TOOL ID TARGET: a container cannot move while it runs, so it is restarted.
request_migration() {
    # 180 seconds are the default timeout.
    if [ "$2" = pct ] && [ "$(get_shutdown_timeout pct "$3")" != 180 ]; then
        run on_node "$1" pct migrate "$3" "$4" --restart --timeout "$(get_shutdown_timeout pct "$3")"
    elif [ "$2" = pct ]; then
        run on_node "$1" pct migrate "$3" "$4" --restart
    elif can_migrate_conntrack "$1" && can_migrate_conntrack "$4"; then
        run on_node "$1" qm migrate "$3" "$4" --online --with-local-disks --with-conntrack-state
    else
        run on_node "$1" qm migrate "$3" "$4" --online --with-local-disks
    fi
}

# shut_down_guest TOOL ID: for an HA guest this queues a request, and sets its requested state to "stopped".
shut_down_guest() {
    guest_node=$(find_guest_node "$2")
    # A paused VM cannot be shut down (vm_shutdown in PVE::API2::Qemu).
    if is_guest_paused "$1" "$2" && was_started_normally "$1" "$2"; then
        run on_node "$guest_node" qm resume "$2"
    fi
    # "pct shutdown" refuses a container that HA has yet to start (vm_shutdown in PVE::API2::LXC::Status).
    if is_ha_evacuating "$1" "$2" || { is_ha_guest_in_maintenance "$2" && ! may_be_running "$1" "$2"; }; then
        run ha-manager set "$(format_ha_id "$1" "$2")" --state stopped
    else
        run on_node "$guest_node" "$1" shutdown "$2" --timeout "$(get_shutdown_timeout "$1" "$2")"
    fi
}

# start_local_guests: starts the guests that have not left. HA guests wait for the end of the maintenance mode. That
# mode ends now if other guests come after them in the order, because the checks of "back" may need those.
start_local_guests() {
    wait_for_shutdowns
    start_in_order "$(list_early_guests)"
    if [ -z "$off" ] && has_postponed_guests; then
        restore_failback
        leave_maintenance
        start_in_order "$(list_noted_guests | filter_guests is_local_guest)"
    fi
}

# bring_guests_back: starts or migrates every guest that was running here. A migration may need a guest that has stayed.
bring_guests_back() {
    [ -n "$(list_noted_guests)" ] || return 0
    wait_for_ha
    start_in_order "$(list_noted_guests | filter_guests is_local_guest)"
    list_noted_guests | sort_for_start | while read -r returning_tool returning_id; do
        returning_from=$(find_guest_node "$returning_id")
        if [ "$returning_from" != "$here" ] && is_node_online "$returning_from"; then
            migrate_guest "$returning_from" "$returning_tool" "$returning_id" "$here"
            start_in_order "$(say "$returning_tool $returning_id" | filter_guests is_local_guest)" || continue
        fi
    done || exit 1
    if [ -z "$off" ] && ! have_ha_guests_started "$(list_noted_guests)"; then
        wait_for_ha
        wait_for_ha_start "$(list_noted_guests)"
    fi
    report_guests_elsewhere
}

# return_guests: brings the guests back, and fails if one is not back, or not running.
return_guests() {
    bring_guests_back
    unreturned=$(list_unreturned_guests | format_guests)
    if [ -n "$unreturned" ] && [ -z "$force" ]; then
        fail "These guests could not be migrated back: $unreturned" \
            "Fix the errors above, then run: $(format_command back)" \
            "To leave them where they are: $(format_command 'back force')"
    fi
    pending_shutdowns=$(describe_pending_shutdowns)
    if [ -n "$pending_shutdowns" ] && [ -z "$force" ] && [ -z "$off" ]; then
        fail "$pending_shutdowns" "When they are off, run: $(format_command back)" \
            "To finish anyway: $(format_command 'back force')"
    fi
    stopped=$(list_stopped_guests | format_guests)
    if [ -n "$stopped" ] && [ -z "$off" ]; then
        fail "These guests are not running: $stopped" "Start them, then run: $(format_command back)" \
            "To leave them stopped: $(format_command 'back off')"
    fi
}

# Stopping and starting guests by their option "startup". GUESTS has a line "TOOL ID" for each, where TOOL is qm or pct.
# A group is the guests with the same order. Notes are the lines of the lock file, which a later run reads.

# shut_down_in_order GUESTS: shuts down one group after the other, on any node. It fails if a guest keeps running, and
# then leaves the remaining groups alone, because that guest may need them.
shut_down_in_order() {
    stopping_guests=$(say "$1" | add_startup_order)
    for stopping_order in $(list_orders "$stopping_guests" | sort -rn); do
        stopping_group=$(select_group "$stopping_guests" "$stopping_order")
        say_as progress "Shutting down $(say "$stopping_group" | format_guests) ..."
        say "$stopping_group" | shut_down_together
        if [ -n "$(say "$stopping_group" | filter_guests is_managed_by_ha)" ]; then
            wait_for_ha
        fi
        still_running=$(say "$stopping_group" | filter_guests may_be_running | format_guests)
        if [ -n "$still_running" ]; then
            say "These guests have not shut down, so those with a lower startup order keep running: $still_running"
            return 1
        fi
    done
}

# shut_down_together <GUESTS: eight at a time, because sshd drops logins if ten are pending (MaxStartups).
shut_down_together() (
    job_count=0
    while read -r tool id; do
        note_shutdown "$tool" "$id" </dev/null
        # Each job prints its output in one piece.
        say "$(shut_down_guest "$tool" "$id" 2>&1)" &
        job_count=$((job_count + 1))
        [ "$((job_count % 8))" -ne 0 ] || wait
    done
    wait
)

# note_shutdown TOOL ID: a guest goes on shutting down after its task was killed or has timed out. A locked guest gets
# no request (_do_vm_stop in PVE::QemuServer), and HA completes its own shutdowns.
note_shutdown() {
    [ -z "$(get_guest_lock "$@")" ] && ! is_ha_guest "$2" || return 0
    stopping_process=$(identify_guest_process "$@" | grep .) || return 0
    add_notes '' "$1 $2"
    add_notes shutdown "$1 $2 $stopping_process"
}

# start_in_order GUESTS: starts those that are stopped, on any node, except with "back off". It ignores failures.
start_in_order() {
    [ -z "$off" ] || return 0
    starting_guests=$(say "$1" | filter_guests needs_start | add_startup_order)
    for starting_order in $(list_orders "$starting_guests"); do
        start_group "$(select_group "$starting_guests" "$starting_order")"
    done
}

# start_group GUESTS: starts each guest when its storages are ready, which another one may provide. After five minutes
# without a start the others are tried anyway, so that Proxmox VE names the fault. Those that lack SAN paths stay off.
start_group() (
    waiting_guests=$1
    while [ -n "$waiting_guests" ]; do
        wait_for 300 "the storages of $(say "$waiting_guests" | format_guests)" find_ready_guests "$waiting_guests" ||
            ready_guests=$waiting_guests
        say "$ready_guests" | while read -r ready_tool ready_id; do
            has_noted_paths "$ready_tool" "$ready_id" </dev/null || continue
            start_guest "$ready_tool" "$ready_id" </dev/null
        done
        waiting_guests=$(say "$waiting_guests" | grep -v -x -F -e "$ready_guests")
    done
    wait_for_ha_start "$1"
)

# find_ready_guests GUESTS: sets $ready_guests to those whose storages are ready, and fails if there are none.
find_ready_guests() {
    ready_guests=$(say "$1" | filter_guests are_storages_ready | filter_guests has_noted_paths | grep .)
}

# start_guest TOOL ID: starts a stopped guest, and waits for its startup delay.
start_guest() {
    if ! is_ha_guest "$2" || [ "$(get_requested_ha_state "$2")" = stopped ]; then
        run on_node "$(find_guest_node "$2")" "$1" start "$2" || return 1
    fi
    startup_delay=$(get_startup_setting "$1" "$2" up 0)
    if [ "$startup_delay" != 0 ]; then
        wait_for_ha_start "$1 $2"
        say_as progress "Waiting $startup_delay seconds, the startup delay of $(format_guest "$1" "$2") ..."
        sleep "$startup_delay"
    fi
}

# The action "stop". It records each change as a note, a line in the file $lock, so that "start" can revert it.
# ANSWERS and assessments are the nodes' lines "guest TOOL ID" (it is running), "warning TEXT", "obstacle TEXT"
# and "paths ...".

run_stop() {
    watch_pmxcfs
    require_no_update
    require_answers
    if [ -n "$stop_node" ]; then
        stop_this_node
    else
        stop_cluster
    fi
}

# take_stop_lock NODES: begins or continues the notes of a stop. They are those of take_update_lock, and:
#   node NAME    "start" waits for this node
#   osd ID       "start" has to unset the noout flag of this OSD
#   released     all guests were off and all watchdogs released, so the rest needs no quorum
take_stop_lock() {
    mkdir -p "$lock_dir" 2>/dev/null || refuse '/etc/pve is not writable. See: pvecm status'
    if ! has_note 'format 2'; then
        add_notes format 2
        if [ -n "$(list_updating_nodes)" ] || [ "$(get_stopped_node | wc -l)" -gt 1 ]; then
            rm "$lock"
            refuse 'an update or another stop has begun in the meantime.'
        fi
    fi
    add_notes node "$1"
}

# save_script: this script may be on a medium or in a temporary folder, which "start" would not find after the boot.
save_script() {
    cmp -s "$0" "$saved_script" && return 0
    if [ -s "$saved_script" ] && ! is_update_script "$saved_script"; then
        say "pvegen did not write $saved_script, so that file is kept as $saved_script.save."
        mv --backup=numbered "$saved_script" "$saved_script.save" || refuse "cannot rename $saved_script."
    fi
    { cp "$0" "$saved_script.new" && mv "$saved_script.new" "$saved_script"; } || refuse "cannot write $saved_script."
}

# fail_to_stop CAUSE
fail_to_stop() {
    repeat_command='sh update.sh stop --all'
    [ -z "$stop_node" ] || repeat_command="sh update.sh stop --node $stop_node"
    fail "$1" "Fix that, then run: $repeat_command" 'To cancel the stop: sh update.sh start'
}

# require_stopped_guests ANSWERS: a node that powers off would force its guests off.
require_stopped_guests() {
    unknown_states=$(say "$1" | select_value obstacle)
    [ -z "$unknown_states" ] || fail_to_stop "$unknown_states"
    running_names=$(say "$1" | select_value guest | format_guests)
    [ -z "$running_names" ] || fail_to_stop "No node was powered off, because these guests are running: $running_names"
}

wait_for_watchdogs() {
    wait_for 300 'all nodes to release their watchdogs' are_watchdogs_released ||
        fail_to_stop 'No node was powered off, because a watchdog is still active. See: ha-manager status'
}

# power_off_this_node: reports success first, because the shutdown may end this script at once.
power_off_this_node() {
    say_as routine "Powering off $here."
    print_marker 'done' stop
    sleep 5 # tail may read the log of the unit only once a second
    run systemctl poweroff || fail_to_stop "$here could not be powered off."
}

# --- One node

stop_this_node() {
    [ "$stop_node" = "$here" ] || refuse "this node is $here. Run this command on $stop_node."
    lock=$lock_dir/$here.stop
    [ "$(list_stops)" = "$here" ] || require_no_stop
    is_quorate || refuse 'the cluster has no quorum. See: pvecm status'
    announce_step "$here" 'checking guests, tasks and boot files'
    assessment=$(answer_assessment)
    require_no_obstacles "$assessment"
    require_ceph_ok_to_stop
    accept_failed_queries # a Ceph that is down prevents no stop
    stop_plan=''
    if ! is_ha_suspended; then
        announce_step "$here" 'planning the migrations'
        require_working_ha
        require_memory_reports
        stop_plan=$(plan_guests)
    elif [ -n "$(list_running_guests)" ]; then
        refuse 'guests have started since HA was suspended. Run first: sh update.sh start'
    fi
    require_answers
    confirm_node_stop "$stop_plan" "$assessment"
    save_script
    take_stop_lock "$here"
    add_notes paths "$(say "$assessment" | select_value paths)"
    add_notes '' "$(list_running_guests | filter_guests was_started_normally)"
    # A card that is added or removed can change the names of the others.
    pin_nic_names
    add_link_files_to_initramfs
    is_ha_suspended || move_guests_away "$stop_plan"
    require_stopped_guests "$(answer_running)"
    report_noted_guests get_evacuated_state
    # The migrations may have taken hours.
    ceph_refusal=$(require_ceph_ok_to_stop 2>&1) || fail_to_stop "${ceph_refusal##*Nothing was changed: }"
    set_noout_of_node
    accept_failed_queries # as above
    prevent_fencing
    if lacks_answers; then fail_to_stop "$here was not powered off, because a query has failed."; fi
    power_off_this_node
}

# set_noout_of_node: the global flag would also keep Ceph from repairing the failures of other nodes.
set_noout_of_node() {
    has_ceph || return 0
    own_osds=$(list_host_osds "$here" | grep .) || return 0
    flagged_osds=$(list_noout_osds) || fail_to_stop 'Could not read the noout flags. See: ceph -s'
    unflagged_osds=$(say "$own_osds" | grep -v -x -F -e "$flagged_osds") || return 0
    add_notes osd "$unflagged_osds"
    # shellcheck disable=SC2086 # one argument for each OSD
    run call_ceph osd set-group noout $unflagged_osds || fail_to_stop 'Could not set the noout flag. See: ceph -s'
}

prevent_fencing() {
    if may_lose_quorum && { has_ha || ! are_watchdogs_released; }; then
        suspend_ha || fail_to_stop 'Could not stop the HA services.'
        wait_for_watchdogs
    elif is_ha_active && ! is_in_maintenance; then
        # HA would recover even the stopped guests, unless they are frozen (shutdown_request in PVE::HA::LRM).
        note_ha_service "$here" pve-ha-lrm
        run systemctl stop pve-ha-lrm || fail_to_stop 'Could not stop pve-ha-lrm.'
    fi
}

# --- The whole cluster

# stop_cluster: asks, and leaves the work to a systemd unit, because a guest may be the router of this login.
stop_cluster() {
    lock=$lock_dir/all_nodes.stop
    if ! systemctl is-active -q "$stop_unit"; then
        is_quorate || has_note released || refuse 'the cluster has no quorum. See: pvecm status'
        require_no_shutdown
        assessment=$(ask_nodes assessment 'checking guests, tasks and boot files')
        require_no_obstacles "$assessment"
        confirm_cluster_stop "$assessment"
        require_no_shutdown
        save_script
        if is_quorate; then
            take_stop_lock "$(list_nodes online)"
            add_notes paths "$(say "$assessment" | select_value paths)"
        fi
        create_log "$stop_log"
        : >"$stop_unfinished"
        run systemd-run -q --collect --unit="$stop_unit" --setenv=PVEGEN_MARKERS="${PVEGEN_MARKERS:-}" \
            /bin/sh "$saved_script" shutdown || exit 1
    fi
    print_marker 'done' detach
    say_as routine "Ctrl+C ends only this output. To interrupt the stop: systemctl stop $stop_unit"
    follow_unit "$stop_unit" "$stop_log"
    [ ! -e "$stop_unfinished" ] || fail "The stop is unfinished. Its log on $here: $stop_log"
}

# shut_down_cluster: runs in the unit. Every step can be repeated.
shut_down_cluster() {
    lock=$lock_dir/all_nodes.stop
    [ -e "$lock" ] && [ -e "$stop_unfinished" ] || refuse 'run this instead: sh update.sh stop --all'
    exec >>"$stop_log" 2>&1
    if is_quorate; then
        shut_down_all_guests
        set_noout || say 'Warning: could not set the noout flag. Ceph may move data if some nodes return late.'
    fi
    if is_clustered && ! is_ha_disarmed; then
        stop_ha_services || fail_to_stop 'Could not stop the HA services.'
    fi
    ! is_clustered || wait_for_watchdogs
    require_stopped_guests "$(ask_nodes running)"
    unmount_cephfs
    add_notes '' released
    other_nodes=$(list_nodes online | grep -v -x -F -e "$here")
    monitor_nodes=$(has_ceph && list_ceph_monitors | cut -d ' ' -f 1)
    power_off_nodes "$(say "$other_nodes" | grep -v -x -F -e "$monitor_nodes")"
    power_off_nodes "$(say "$other_nodes" | grep -x -F -e "$monitor_nodes")"
    rm "$stop_unfinished"
    (power_off_this_node) || : >"$stop_unfinished"
}

shut_down_all_guests() {
    # In this mode HA guests count as ordinary ones (vm_is_ha_managed in PVE::HA::Config), so none is forced off.
    if has_ha && can_disarm_ha && ! has_note 'changed ha-services'; then
        disarm_ha ignore
    fi
    cluster_guests=$(ask_nodes running)
    # The order is not safe without the guests of every node.
    require_stopped_guests "$(say "$cluster_guests" | grep '^obstacle ')"
    cluster_guests=$(say "$cluster_guests" | select_value guest)
    add_notes '' "$(say "$cluster_guests" | filter_guests was_started_normally)"
    shut_down_in_order "$cluster_guests" || fail_to_stop 'No node was powered off.'
    print_marker 'done' guests
}

# unmount_cephfs: that would hang once the monitors are off. pvestatd would mount it again.
unmount_cephfs() {
    has_ceph && read_storages | grep -q '^[^ ]* cephfs ' || return 0
    add_notes changed pvestatd
    for mounting_node in $(list_nodes online); do
        run on_node "$mounting_node" systemctl stop pvestatd
        run on_node "$mounting_node" timeout -k 5 60 umount -a -t ceph,fuse.ceph-fuse ||
            say "Warning: CephFS is still mounted on $mounting_node, which delays its shutdown."
    done
}

# power_off_nodes NODES: returns when they have left the cluster. A shutdown may end the login that has requested it.
power_off_nodes() {
    for leaving_node in $1; do
        run on_node "$leaving_node" systemctl poweroff
    done
    wait_for 900 "$(say "$1" | join_lines ', ') to shut down" are_nodes_offline "$1" ||
        fail_to_stop "These nodes are still running: $(list_nodes online | join_lines ', ')"
}

# The action "start". The file $lock has the notes of "stop": the nodes and guests that were running, "changed WHAT" for
# each setting to revert, and "released" once all guests were off. $force skips waits, and accepts missing nodes.

# run_start: reverts "stop", finished or not. Nothing is verified before the guests run, since checks may need them.
run_start() {
    # Without quorum, this node's copy of the notes may be outdated.
    quorum_timeout=900
    [ -z "$force" ] || quorum_timeout=60
    wait_for "$quorum_timeout" quorum is_quorate ||
        fail "The cluster has no quorum. Offline nodes: $(list_offline_nodes)" \
            'Power them on, then run: sh update.sh start' \
            'If they are lost, first regain quorum: sh dead_cluster.sh quorum NODE...'
    require_no_shutdown
    stopped_node=$(get_stopped_node)
    if [ -e "$lock_dir/all_nodes.stop" ]; then
        start_cluster
        if [ -n "$stopped_node" ] && ! is_node_online "$stopped_node"; then
            say "$stopped_node was stopped separately. When it is on again, run: sh update.sh start"
            return 0
        fi
    elif [ -z "$stopped_node" ]; then
        say 'No stop is in progress.'
    fi
    [ -z "$stopped_node" ] || start_node "$stopped_node"
    verify_started_nodes
}

# run_resume: does this node's part of a "start" on another node.
run_resume() {
    [ -e "$lock_dir/$here.stop" ] || refuse 'this node was not stopped.'
    start_node "$here"
}

start_cluster() {
    lock=$lock_dir/all_nodes.stop
    wait_for_noted_nodes
    if has_note 'changed pvestatd'; then
        run_on_all_nodes systemctl start pvestatd
    fi
    start_ha_services
    # After a cancelled stop, HA may still have shutdown requests. Its services are stopped only after the guests.
    if [ -z "$force" ] && ! has_note 'changed ha-services'; then
        wait_for_ha
    fi
    has_note released || wait_for_guest_tasks "$(list_nodes online)"
    wait_for_shutdowns
    # HA is still disarmed. It would start all of its guests at once, and fence a node that is late.
    start_in_order "$(list_noted_guests)"
    report_noted_guests query_guest_state
    require_noted_nodes
    require_paths_of_stop "$(list_nodes online)"
    restore_ha_states
    resume_ha
    finish_start ''
}

# restore_ha_states: a shutdown through HA has set the state "stopped", which the guests of a lost node still have.
restore_ha_states() (
    list_noted_guests | filter_guests is_on_offline_node | while read -r tool id; do
        if is_ha_guest "$id" && [ "$(get_requested_ha_state "$id")" = stopped ]; then
            run ha-manager set "$(format_ha_id "$tool" "$id")" --state started
        fi
    done
)

# start_node NODE: the node itself brings its guests back.
start_node() {
    lock=$lock_dir/$1.stop
    wait_for_noted_nodes
    require_noted_nodes
    if [ "$1" = "$here" ]; then
        resume_ha
        wait_for_guest_tasks "$here"
        start_local_guests
        require_paths_of_stop "$here"
        restore_failback
        leave_maintenance
        bring_guests_back
        report_noted_guests query_guest_state
        finish_start "$(list_unreturned_guests | format_guests)"
    elif is_node_online "$1"; then
        on_node "$1" env PVEGEN_MARKERS="${PVEGEN_MARKERS:+yes}" sh -s resume ${force:+force} <"$0" || exit 1
    else
        resume_ha
        restore_failback
        if has_note 'changed maintenance' && list_nodes | grep -q -x -F -e "$1"; then
            run ha-manager crm-command node-maintenance disable "$1" || exit 1
        fi
        finish_start ''
    fi
}

wait_for_noted_nodes() {
    if [ -z "$force" ] && ! have_nodes_returned; then
        say "Still offline: $(list_missing_nodes)." \
            'If a node will not return, press Ctrl+C and run: sh update.sh start --force'
        wait_for 900 'the nodes, for up to 15 minutes' have_nodes_returned
    fi
    wait_for 900 'the nodes to finish booting' have_nodes_booted ||
        say 'Warning: a node is still booting, or does not answer by SSH. See there: systemctl list-jobs'
}

require_noted_nodes() {
    if [ -z "$force" ] && ! have_nodes_returned; then
        fail "These nodes are still offline, so HA and Ceph stay as \"stop\" has left them: $(list_missing_nodes)" \
            'Power them on, then run: sh update.sh start' 'To finish without them: sh update.sh start --force'
    fi
}

# require_paths_of_stop NODES
require_paths_of_stop() {
    [ -n "$force" ] || require_noted_paths "$1" 'sh update.sh start' 'sh update.sh start --force'
}

# finish_start UNRETURNED: deletes the notes, unless something is left to do. UNRETURNED names the guests that could not
# be migrated back, or is empty.
finish_start() {
    if has_note 'changed disarm'; then
        wait_for 300 'HA to be armed' is_ha_armed || fail_on_silent_ha
    fi
    unfinished=''
    clear_noout || unfinished='The noout flag of Ceph could not be unset. See: ceph -s'
    unfinished=$({
        say "$unfinished" "${1:+These guests could not be migrated back: $1}"
        describe_pending_shutdowns
        list_stopped_guests | format_guests | sed 's/^/These guests are not running: /'
    } | grep .)
    if [ -n "$unfinished" ] && [ -z "$force" ]; then
        fail "$unfinished" 'Fix that, then run: sh update.sh start' 'To finish anyway: sh update.sh start --force'
    fi
    [ -z "$unfinished" ] || say "$unfinished"
    run rm "$lock" || exit 1
    rmdir "$lock_dir" 2>/dev/null # unless it has the notes of another stop
    print_marker 'done' start
}

# clear_noout: unsets the flags that "stop" has set. Ceph would at once mark an OSD out that is still starting.
clear_noout() {
    has_note 'changed noout' || [ -n "$(list_notes osd)" ] || return 0
    [ -n "$force" ] || wait_for 120 'Ceph to recover' is_ceph_healthy
    if has_note 'changed noout'; then
        run call_ceph osd unset noout
        return
    fi
    flagged_osds=$(list_noout_osds) || return 1
    flagged_osds=$(say "$flagged_osds" | grep -x -F -e "$(list_notes osd)") || return 0
    # shellcheck disable=SC2086 # one argument for each OSD
    run call_ceph osd unset-group noout $flagged_osds
}

# Changes to HA. Each is first recorded as a note in the lock file, such as "changed disarm", and only noted changes are
# reverted. The CRM is the cluster's HA manager, and the LRM its agent on each node. TOOL is qm or pct.

# enter_maintenance: HA migrates its guests away, and places no others here. The mode survives a reboot.
enter_maintenance() {
    is_in_maintenance && return 0
    add_notes changed maintenance
    run ha-manager crm-command node-maintenance enable "$here" || exit 1
    wait_for 300 'HA to put this node into maintenance mode' is_in_maintenance || fail_on_silent_ha
}

# leave_maintenance: HA returns its guests. A maintenance mode that the administrator has enabled is kept.
leave_maintenance() {
    if has_note 'changed maintenance' || { has_changed maintenance && can_use_maintenance; }; then
        run ha-manager crm-command node-maintenance disable "$here" || exit 1
        is_ha_active || return 0
        wait_for 300 'HA to end the maintenance mode' is_online_for_ha || fail_on_silent_ha
    fi
}

# request_ha_migration TOOL ID TARGET: queues a migration, even to a node that the guest's rule does not prefer. The
# request cannot wait for the maintenance mode, because HA then selects a target at once.
request_ha_migration() {
    if is_blocked_by_failback "$@"; then
        add_notes failback "$(format_ha_id "$1" "$2")"
        run ha-manager set "$(format_ha_id "$1" "$2")" --failback 0 || return 1
    fi
    request_migration "$here" "$@"
}

# restore_failback: reverts request_ha_migration. This must precede verify, because the option may be described.
restore_failback() {
    for failback_service in $(list_notes failback); do
        if ! has_failback "${failback_service#*:}"; then
            run ha-manager set "$failback_service" --failback 1 || exit 1
        fi
    done
}

# suspend_ha: keeps the watchdog from resetting the other nodes when they lose quorum (lost_agent_lock in PVE::HA::LRM).
suspend_ha() {
    if [ -n "$(get_disarm_mode)" ] || { has_ha && can_disarm_ha; }; then
        disarm_ha freeze
    fi
    is_ha_disarmed || stop_ha_services
}

# disarm_ha freeze|ignore: if HA is already disarmed, it keeps its mode. If an online node has no running LRM, the mode
# takes effect, but the manager keeps its watchdog (handle_disarm in PVE::HA::Manager). The caller must then stop HA.
disarm_ha() {
    if [ -z "$(get_disarm_mode)" ]; then
        add_notes changed disarm
        run ha-manager crm-command disarm-ha "$1" || exit 1
    fi
    if is_ha_disarmed || [ "$(list_lrm_nodes)" = "$(list_nodes online)" ]; then
        wait_for 300 'HA to release its watchdogs' is_ha_disarmed || fail_on_silent_ha
    elif [ -n "$(list_lrm_nodes)" ]; then
        wait_for 300 'HA to read its commands' has_disarm_mode || fail_on_silent_ha
        # An LRM reads the mode when its next round begins (work in PVE::HA::LRM).
        wait_for 300 'HA' has_new_ha_status "$(get_ha_status /timestamp)" || fail_on_silent_ha
        wait_for 300 'HA to finish its tasks' are_lrms_idle "$(list_lrm_nodes)" || fail_on_silent_ha
    fi
}

stop_ha_services() {
    # Without quorum this is a repeated stop, whose notes are complete and read-only.
    if is_quorate; then
        note_running_ha_services || return 1
    fi
    # The LRMs need a running CRM to freeze their guests.
    run_on_all_nodes systemctl stop pve-ha-lrm && run_on_all_nodes systemctl stop pve-ha-crm
}

# note_running_ha_services: fails if a node does not answer by SSH.
note_running_ha_services() (
    for ha_node in $(list_nodes online); do
        for ha_unit in pve-ha-crm pve-ha-lrm; do
            on_node "$ha_node" systemctl is-active -q "$ha_unit" </dev/null
            case $? in
                0) note_ha_service "$ha_node" "$ha_unit" ;;
                255) exit 1 ;;
                *) ;;
            esac
        done
    done
)

# note_ha_service NODE UNIT
note_ha_service() {
    add_notes service "$1 $2"
    add_notes changed ha-services
}

# start_ha_services: starts those that this script has stopped.
start_ha_services() (
    has_note 'changed ha-services' || { has_ha && has_changed ha-services; } || exit 0
    for ha_node in $(list_nodes online); do
        for ha_unit in pve-ha-crm pve-ha-lrm; do
            if should_start_ha_service "$ha_node" "$ha_unit"; then
                run on_node "$ha_node" systemctl start "$ha_unit" || exit 1
            fi
        done
    done
)

# resume_ha: reverts suspend_ha.
resume_ha() {
    start_ha_services || exit 1
    if has_note 'changed disarm'; then
        run ha-manager crm-command arm-ha || exit 1
    fi
}

# Running APT. $source_dir is the medium, if there is one. During an upgrade, the next release's sources are staged in
# $staged_sources; the files $upgrade_started and $upgrade_paused mark its progress. $kind is what the node needs, such
# as "upgrade", "repair" (of an unfinished installation) or "!" (an error); see describe_packages.

# call_apt get|cache ARGUMENT...: runs apt-get or apt-cache, one at a time, with the sources that apply to this run.
call_apt() {
    program=apt-$1
    shift
    sources=$(get_other_sources)
    set -- -o DPkg::Lock::Timeout=600 -o DPkg::Use-Pty=0 "$@"
    set -- -o DPkg::Options::=--force-confdef -o DPkg::Options::=--force-confold "$@"
    if [ -n "$sources" ]; then
        set -- -o Dir::Etc::SourceList=/dev/null -o "Dir::Etc::SourceParts=$sources" -o APT::Get::List-Cleanup=0 "$@"
    fi
    # The proxy may have a password, so it is no argument.
    proxy_option=$(print_apt_proxy_option "${described_proxy:-}" /etc/apt)
    [ -z "$proxy_option" ] || set -- -c /dev/stdin "$@"
    set -- "$program" -q "$@"
    printf '%s' "$proxy_option" | flock /run/pvegen-apt.lock "$@"
}

# download_packages: runs while the guests do, since one of them may be this node's router, DNS server or mirror.
download_packages() {
    say_as progress 'Downloading the packages ...'
    output=$(call_apt get -y --download-only dist-upgrade 2>&1) ||
        fail "$(select_download_errors "$output" | hide_credentials)" '' \
            'The download failed. Fix the error above, and run this command again.' \
            "To cancel the update: $(format_command back)"
    add_notes downloaded "${source_dir:-system}"
}

# read_package_state: sets $state to the output of describe_packages, and $kind to its first word. With a medium, it
# saves the state for the time when that is gone.
read_package_state() {
    state=$(describe_packages)
    kind=${state%% *}
    if [ -n "$source_dir" ] && ! lacks_medium; then
        say "$medium_id $(get_major_version) $state" >"$medium_record.$$" && mv "$medium_record.$$" "$medium_record"
    fi
}

# run_installation: installs in a systemd unit, which outlives the login, and shows its output.
run_installation() {
    if ! is_installing; then
        create_log "$log"
        rm -f "$installation_failed"
        [ -n "$source_dir" ] || rm -f "$medium_record"
        run systemd-run -q --collect --unit="$unit" /bin/sh "$(realpath "$0")" install ${source_dir:+"$source_dir"} ||
            exit 1
    fi
    follow_log
    find /etc -name '*.dpkg-dist' -o -name '*.ucf-dist' -o -name '*.rpmnew' 2>/dev/null |
        sed 's/^/Your modified file was kept. The new version is: /'
}

# require_complete_installation: fails if packages are left over. From then on "back" can give the update up.
require_complete_installation() {
    if [ "$kind" = ! ]; then
        problem=${state#* }
    elif lacks_medium; then
        problem="The medium is no longer mounted at $source_dir."
    elif [ "$kind" = repair ]; then
        problem="Some packages could not be configured. See the errors above, or in $log."
    elif holds_update_lock && [ "$(select_next_action "$kind")" = packages ]; then
        problem="Some packages were not installed. See the errors above, or in $log."
    else
        return 0
    fi
    print_marker failed
    set -- "$problem" "Fix the cause, then run: $(format_command packages)"
    holds_update_lock || fail "$@"
    : >"$installation_failed"
    fail "$@" "To return the guests and release the update lock instead: $(format_command back)"
}

# try_next_release: runs the upgrade checks, stages the new sources, and simulates the upgrade with them.
try_next_release() {
    [ -z "$outdated_nodes" ] ||
        refuse "install the latest updates of the current release first, on:$outdated_nodes"
    check_upgrade
    rm -rf "$staged_sources"
    mkdir "$staged_sources"
    # After a refusal they would hide the updates of the current release.
    trap 'end_queries "$?"; holds_update_lock || rm -rf "$staged_sources"' EXIT
    trap 'exit 1' HUP INT TERM
    if ! stage_sources; then
        rm -rf "$staged_sources"
        refuse "cannot write the APT sources of $suite to $staged_sources. Fix the error above."
    fi
    read_package_state
    [ "$kind" = upgrade ] || refuse "this node cannot be upgraded to Proxmox VE $oldest_major: ${state#* }"
    say "$here: ${state#* }."
}

# finish_staged_sources: activates or discards them. Those of an unfinished upgrade are kept, to resume it later.
finish_staged_sources() {
    if [ ! -e "$upgrade_started" ]; then
        rm -rf "$staged_sources"
    elif is_half_updated; then
        : >"$upgrade_paused"
    else
        activate_staged_sources
    fi
}

# The installation on Debian. During an upgrade, APT uses the next release's sources in the folder $staged_sources.

# install_packages: runs in the systemd unit. It asks no questions, and keeps modified configuration files.
install_packages() {
    exec >>"$log" 2>&1
    export DEBIAN_FRONTEND=noninteractive UCF_FORCE_CONFFOLD=1 APT_LISTCHANGES_FRONTEND=none NEEDRESTART_MODE=l
    # An upgrade can be cancelled until all its packages are downloaded.
    call_apt get -y --download-only dist-upgrade || is_partly_installed || exit 1
    [ ! -d "$staged_sources" ] || true >"$upgrade_started" || exit 1
    dpkg --force-confdef --force-confold --configure -a
    call_apt get -y --fix-broken install || exit 1
    may_install_updates || exit 0
    call_apt get -y dist-upgrade || exit 1
    if [ -d "$staged_sources" ] && is_described_major "$(get_major_version)"; then
        activate_staged_sources
    fi
}

# stage_sources: writes the sources of the next release. Repositories on a medium (file:) are disabled.
stage_sources() {
    for file in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
        if [ -f "$file" ]; then
            media=$(read_apt_sources "$file" "$file" | awk -F '\t' '{ uris = $4 } uris ~ /^file:/')
            print_with_next_ceph "$file" | disable_apt_sources "$file" "$media" |
                sed "s,$previous_suite/updates,$suite-security,g; s/$previous_suite/$suite/g" \
                    >"$staged_sources/${file##*/}" || return 1
        fi
    done
}

# print_with_next_ceph FILE: prints the source file, with $ceph_release in the addresses of its Ceph repositories.
print_with_next_ceph() {
    ceph_lines=$(list_apt_entries "$1" "$1" | classify_apt_sources "$suite" |
        awk -F '\t' '{ first_line = $2; last_line = $3; kind = $8 } kind == "ceph" { print first_line "," last_line }')
    sed "$(for range in $ceph_lines; do say "$range s,\\([^/]/ceph-\\)[a-z]*,\\1$ceph_release,g"; done)" "$1"
}

# activate_staged_sources: replaces the node's sources with them. The old files are kept as FILE.save.
activate_staged_sources() {
    for file in "$staged_sources"/*; do
        old=/etc/apt/sources.list.d/${file##*/}
        if [ "${file##*/}" = sources.list ] && [ ! -f "$old" ]; then old=/etc/apt/sources.list; fi
        if [ -f "$old" ]; then
            { cp -p "$old" "$old.save" && mv "$file" "$old"; } ||
                fail "Cannot replace $old. Fix the error above, and run this command again."
        fi
    done
    rm -r "$staged_sources"
    # Proxmox VE 9 installs this file. Without a subscription it makes every update fail.
    file=/etc/apt/sources.list.d/pve-enterprise.sources
    # A file that has the field Enabled was written by the administrator.
    if [ -e "$file" ] && ! grep -q '^Enabled:' "$file" && ! output_contains 'status: active' pvesubscription get; then
        cp -p "$file" "$file.new.save" &&
            disable_apt_sources "$file" "$(read_apt_sources "$file" "$file" | grep pve-enterprise)" "$file" \
                >"$file.new.save" && mv "$file.new.save" "$file"
    fi
}

# pin_nic_names: writes systemd link files, so that the NICs keep their names under a new kernel or systemd.
pin_nic_names() {
    rename_old_link_files
    list_nics | while read -r name mac; do
        if [ -n "$(find_foreign_link_file "$mac")" ]; then
            # The administrator or Proxmox's tool has pinned it, which makes an earlier file of this script obsolete.
            remove_link_files "MACAddress=$mac"
        else
            write_link_file "$name" "MACAddress=$mac"
        fi
    done || exit 1
    pin_virtual_functions
}

# pin_virtual_functions: by PCI address, since their MAC addresses may be random.
pin_virtual_functions() {
    list_used_virtual_functions | while read -r function_name path; do
        write_link_file "$function_name" "Path=$path"
    done || exit 1
}

# rename_old_link_files: moves the pins of earlier versions out of $local_link_dir. The oldest are named
# 50-pve-NAME.link, which Proxmox VE takes for its own.
rename_old_link_files() {
    [ -n "$(list_old_link_files)" ] || return 0
    # Proxmox's helper may have renamed them at an earlier boot, and the network configuration may use those names now.
    pin_virtual_functions
    mkdir -p "$link_dir"
    for file in $(list_old_link_files); do
        run mv "$file" "$link_prefix$(say "${file##*/}" | cut -d - -f 3-)" || exit 1
    done
}

# add_link_files_to_initramfs: for the next boot. The older kernels, to which the node can return, are left alone.
add_link_files_to_initramfs() {
    command -v update-initramfs >/dev/null || return 0
    boot_kernel=$(get_next_kernel)
    has_outdated_link_files "/boot/initrd.img-$boot_kernel" || return 0
    # proxmox-boot-tool copies the finished initramfs in place. So the unit outlives the login, and after a failure it
    # marks the initramfs as outdated again.
    run systemd-run -q --wait --collect --unit="$unit" \
        /bin/sh -c "update-initramfs -u -k $boot_kernel || { touch $link_dir; exit 1; }" ||
        fail "Could not rebuild the initramfs, so the node was not rebooted. See: journalctl -u $unit"
}

# write_link_file NAME MATCH: leaves an equal file alone, so that the initramfs stays current.
write_link_file() {
    link_text=$(format_link_file "$1" "$2") || fail "Cannot read the names of the NIC $1. See: ip link show dev $1"
    if ! printf '%s\n' "$link_text" | cmp -s - "$link_prefix$1.link"; then
        mkdir -p "$link_dir"
        if ! { printf '%s\n' "$link_text" >"$link_prefix$1.new" && sync "$link_prefix$1.new"; }; then
            fail "Cannot write $link_prefix$1.link. Check the free space on that file system."
        fi
        mv "$link_prefix$1.new" "$link_prefix$1.link" || exit 1
    fi
    remove_link_files "$2" "$link_prefix$1.link"
}

# remove_link_files MATCH [EXCEPTION]: removes the pins of this script and of install_pve.sh for the device.
remove_link_files() {
    grep -l -s -x -F -e "$1" "$link_prefix"*.link "$local_link_dir"/90-pvegen-*.link | while read -r obsolete; do
        [ "$obsolete" = "${2:-}" ] || rm "$obsolete"
    done
}

# --- Read-only functions

say() {
    printf '%s\n' "$@"
}

# say_as LABEL LINE...: prints the lines, with a label for `pvegen update`. That command shows all lines without one.
#   routine    only the console needs it
#   progress   it is shown while it lasts
#   advice     how to go on; it ends with a command that `pvegen update` can replace
#   option     another way to go on, which `pvegen update` shows only with -v
#   refusal    why nothing was changed
say_as() {
    (shift && say "$@") | sed "s/^/${PVEGEN_MARKERS:+pvegen-$1 }/"
}

refuse() {
    show_failed_queries
    say_as refusal "Nothing was changed: $1" >&2
    exit 78
}

# fail CAUSE [ADVICE [ALTERNATIVE...]]: `pvegen update` shows the cause and the advice, or its own if that is empty.
fail() {
    show_failed_queries
    say "$1" >&2
    [ -z "${2:-}" ] || say_as advice "$2" >&2
    if [ $# -gt 2 ]; then
        shift 2
        say_as option "$@" >&2
    fi
    exit 1
}

# format_command ACTION: prints the command line for it. At a console, that may be typed in another directory.
format_command() (
    typed_script=update.sh typed_dir=$source_dir
    if [ "$0" = "$saved_script" ] && [ -t 2 ] && [ -z "${PVEGEN_MARKERS:-}" ]; then
        typed_script=$0
    fi
    case $1 in
        reboot | back*) [ "$(list_notes downloaded | tail -n 1)" != "$source_dir" ] || typed_dir='' ;;
        *) ;;
    esac
    say "sh $typed_script${1:+ $1}${typed_dir:+ $typed_dir}"
)

# format_medium_options: prints a space and the options with which apt-get uses this run's medium, if there is one.
format_medium_options() {
    [ -z "$source_dir" ] || say " -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=$(get_medium_sources)"
}

# join_lines SEPARATOR: prints the standard input as one line.
join_lines() {
    awk -v separator="$1" 'NF { printf "%s%s", count++ ? separator : "", $0 } END { if (count) print "" }'
}

# print_marker WORD...: prints a line for `pvegen update`, which reads no other text. Other callers get none.
#   question                     the script waits for an answer
#   state NODE TEXT              the reason for the node's next action
#   node NODE ACTION KIND TEXT   a row of the survey
#   next NODE ACTION             the action that is due; "mount" is for the administrator
#   begin, end                   enclose the output of a command, of which only warnings are shown
#   failed                       that command has failed, so its last lines are shown too
#   guest STATE NODE NAME        where a guest is, or how it would leave
#   package NAME                 the update changes this package
#   done ACTION                  the action has succeeded; "detach" means that a stop no longer needs the login
print_marker() {
    [ -z "${PVEGEN_MARKERS:-}" ] || say "pvegen-$*"
}

# confirm REASON: asks the administrator. On a terminal, an unclear answer such as "y" asks again.
confirm() {
    if [ -n "${PVEGEN_MARKERS:-}" ]; then say "$1"; else printf '%s Type yes to go on: ' "$1"; fi
    print_marker question
    read -r answer
    [ -t 0 ] || say ''
    case $answer in
        [Yy][Ee][Ss]) ;;
        '' | [Nn] | [Nn][Oo] | [Qq]) refuse 'not confirmed.' ;;
        *)
            [ -t 0 ] || refuse 'not confirmed.'
            say 'Type the whole word, or no to cancel.'
            confirm "$1"
            ;;
    esac
}

# wait_for SECONDS WHAT COMMAND...: repeats the command until it succeeds. The limit includes the time that it takes.
wait_for() {
    wait_deadline=$(($(read_uptime) + $1)) wait_notice="Waiting for $2 ..."
    was_unanswered='' # only the failures of its own tries are forgotten
    if has_unanswered_query; then was_unanswered=yes; fi
    shift 2
    until "$@" >/dev/null; do
        [ "$(read_uptime)" -lt "$wait_deadline" ] || return 1
        [ -z "$wait_notice" ] || say_as progress "$wait_notice" >&2
        wait_notice=''
        [ -n "$was_unanswered" ] || forget_failed_queries
        sleep 1
    done
}

# read_uptime: prints seconds that, unlike the clock, do not jump when the time service starts.
read_uptime() {
    cut -d . -f 1 /proc/uptime
}

# follow_log: shows the output of the installation until it ends.
follow_log() {
    print_marker begin
    follow_unit "$unit" "$log" | hide_live_credentials
    print_marker end
}

# follow_unit UNIT LOG: prints the log until the unit ends.
follow_unit() {
    process=$(systemctl show -p MainPID --value "$1")
    if [ "${process:-0}" -gt 0 ]; then
        tail -n +1 -f --pid="$process" "$2"
    else
        cat "$2"
    fi
}

is_clustered() {
    [ -e /etc/corosync/corosync.conf ]
}

# query_api PATH [OPTION...]: prints a line for each value of the API's answer, such as "/0/type vzdump".
query_api() {
    pvesh get "$@" --output-format json </dev/null | flatten_json
}

# list_nodes [online]: prints all nodes, or the online ones; without a cluster this node. Fails without pve-cluster.
list_nodes() {
    if is_clustered; then list_member_nodes "$@" | sort | grep .; else [ -e /etc/pve/.members ] && say "$here"; fi
}

list_offline_nodes() {
    list_member_nodes offline | sort | join_lines ' '
}

list_other_nodes() {
    list_nodes | sed "/^$here\$/d"
}

is_node_online() {
    list_nodes online | grep -q -x -F -e "$1"
}

are_all_nodes_online() {
    [ -z "$(list_offline_nodes)" ] && is_quorate
}

is_quorate() {
    ! is_clustered || has_quorum "$cluster"
}

# would_lose_quorum: whether other nodes exist, and have no quorum without this one.
would_lose_quorum() {
    [ -n "$(list_other_nodes)" ] && read_votes | awk '
        { votes[$1] = $2 }
        END { exit !(votes["total"] - votes["own"] < votes["quorum"]) }'
}

# may_lose_quorum: the same, but also if corosync does not report the votes.
may_lose_quorum() {
    would_lose_quorum || { [ -n "$(list_other_nodes)" ] && [ -z "$(get_votes own)" ]; }
}

# has_booted: whether systemd has started all services, including the guests that start at boot.
has_booted() {
    case $(systemctl is-system-running) in initializing | starting) false ;; *) true ;; esac
}

# on_node NODE COMMAND...: runs the command there, with the SSH options of Proxmox VE itself (PVE::SSHInfo).
on_node() {
    if [ "$1" = "$here" ]; then
        shift
        "$@"
        return
    fi
    ssh_node=$1 ssh_known_hosts=/etc/pve/nodes/$1/ssh_known_hosts
    ssh_address=$(get_member_address "$1")
    [ -r "$ssh_known_hosts" ] || ssh_known_hosts=/root/.ssh/known_hosts
    shift
    ssh -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=20 -o "HostKeyAlias=$ssh_node" \
        -o "UserKnownHostsFile=$ssh_known_hosts" "root@$ssh_address" "$@"
}

# output_contains TEXT COMMAND...: reads the whole output first. A Perl program complains if its pipe closes early.
output_contains() {
    case $(shift && try_query "$@" </dev/null) in *"$1"*) true ;; *) false ;; esac
}

# list_running_tasks [NODE]: prints the types of the running tasks, by default of this node, except for open consoles.
list_running_tasks() {
    tasks=$(query_api "/nodes/${1:-$here}/tasks" --source active) || return 1
    say "$tasks" | awk -F '[/ ]' '
        { task = $2; key = $3; value = $4 }
        key == "type" { type[task] = value }
        key == "status" && value == "RUNNING" { running[task] = 1 }
        END { for (task in running) if (type[task] !~ /^(vnc|spice|term)/) print type[task] }' | sort | join_lines ' '
}

# have_guest_tasks_ended [NODE]: a migration or a shutdown outlives the run of this script that started it.
have_guest_tasks_ended() {
    task_types=$(list_running_tasks "${1:-$here}") || return 1
    ! say "$task_types" | grep -q -e migrate -e shutdown
}

# describe_running_tasks NODE
describe_running_tasks() {
    if task_types=$(list_running_tasks "$1"); then
        say "These tasks are still running on $1: $task_types"
    else
        say "Tasks may still be running on $1: \"pvesh get /nodes/$1/tasks\" fails."
    fi
}

# wait_for_guest_tasks NODES: a guest that is still shutting down counts as running, and so would not be started.
wait_for_guest_tasks() {
    task_timeout=3600
    [ -z "$force" ] || task_timeout=60
    for busy_node in $1; do
        announce_step "$busy_node" 'checking for running tasks'
        if have_guest_tasks_ended "$busy_node"; then continue; fi
        wait_for 60 "the task list of $busy_node" list_running_tasks "$busy_node" &&
            wait_for "$task_timeout" "migrations and shutdowns on $busy_node" have_guest_tasks_ended "$busy_node" &&
            continue
        describe_running_tasks "$busy_node"
        [ -n "$force" ] || fail 'No guest was started.' 'When the tasks have ended, run: sh update.sh start' \
            'To start the other guests now: sh update.sh start --force'
    done
}

# require_quiet_cluster: refuses while a node is offline, or a reboot or a corosync restart would interrupt a task.
require_quiet_cluster() {
    wait_for 120 'all nodes to be online' are_all_nodes_online ||
        refuse "these nodes are offline: $(list_offline_nodes)"
    tasks=$(list_running_tasks) || refuse "the running tasks cannot be listed. See: pvesh get /nodes/$here/tasks"
    [ -z "$tasks" ] || refuse "wait until these tasks have ended: $tasks"
}

# require_other_nodes: refuses unless the other nodes can take over from this one.
require_other_nodes() {
    survey_nodes # sets $unreachable_nodes and $older_nodes
    require_no_other_update
    [ -z "$unreachable_nodes" ] || refuse "these nodes are offline or unreachable by SSH:$unreachable_nodes"
    if [ -z "$off" ] && [ -n "$older_nodes" ]; then
        refuse "guests cannot migrate to an older release. Upgrade$older_nodes, or: $(format_command 'guests off')"
    fi
}

# query_major_version NODE
query_major_version() {
    try_query on_node "$1" sh -s major <"$0" | tail -n 1
}

# list_major_versions: prints the major version of Proxmox VE of each node that answers.
list_major_versions() {
    list_nodes online | while read -r member; do
        query_major_version "$member"
    done | grep -x '[0-9][0-9]*'
}

# has_mixed_releases: whether the nodes that answer have different major versions of Proxmox VE.
has_mixed_releases() {
    [ "$(list_major_versions | sort -u | wc -l)" -gt 1 ]
}

# is_upgrade_finished: whether all nodes answer with the same major version, and none is being updated.
is_upgrade_finished() {
    is_any_node_updating && return 1
    major_versions=$(list_major_versions)
    [ "$(say "$major_versions" | grep -c .)" -eq "$(list_nodes | wc -l)" ] &&
        [ "$(say "$major_versions" | sort -u | wc -l)" -eq 1 ] && ! is_any_node_updating
}

is_any_node_updating() {
    holds_update_lock || [ -e "$upgrade_started" ] || [ -n "$(get_other_lock_holder)" ]
}

# The node's own script, which verifies it. pvegen and all_nodes.sh put the one of their build beside this script as
# NODE.next.sh, because it may never have been applied.

# select_node_script: sets $node_script to the applied script, unless another one is for a later release.
select_node_script() {
    [ -r "$next_script" ] || return 0
    last_applied=/var/lib/pvegen/$cluster/newest.sh
    # The first of the latest target wins. A script in /root has the shorter name in advice.
    if cmp -s "$last_applied" "$own_script"; then last_applied=$own_script; fi
    selected_script=$(grep -s -H -m 1 -e '^target=' "$last_applied" "$own_script" "$next_script" |
        sort -s -r -V -t = -k 2 | sed -n '1s/:target=.*//p')
    node_script=${selected_script:-$own_script}
}

# require_own_cluster: refuses a node that this script was not built for. Its target, and so its idea of an upgrade,
# belongs to another description.
require_own_cluster() {
    is_clustered || refuse "$here is not a member of a cluster. Set the cluster up first: pvegen apply"
    if is_clustered; then
        # This is corosync's own copy of the file. /etc/pve may be down.
        load_corosync_conf </etc/corosync/corosync.conf
        [ "$corosync_cluster" = "$cluster" ] || refuse_other_cluster "$here is in the cluster $corosync_cluster"
    fi
    # Standalone nodes of several descriptions may have the same name.
    if grep -q -s '^cluster=' "$node_script" && ! grep -q -x -F -e "cluster='$cluster'" "$node_script"; then
        refuse_other_cluster "$node_script was built for another cluster"
    fi
}

refuse_other_cluster() {
    refuse "this update.sh was built for $cluster, but $1. Use the scripts that were built for this node."
}

# Reading the notes, the lines of the file $lock. take_update_lock and take_stop_lock list them.

holds_update_lock() {
    [ -e "$lock" ]
}

get_other_lock_holder() {
    query_tree "$lock_dir" | sed 's/.*\///' | grep -v -x -F -e "$here"
}

require_no_other_update() {
    other=$(get_other_lock_holder) || return 0
    refuse "$other is being updated, and holds the update lock. To finish or cancel that, run there: sh update.sh"
}

has_note() {
    query_file "$lock" | grep -q -x -F -e "$1"
}

# list_notes KEY: prints the notes with this key, without it.
list_notes() {
    query_file "$lock" | sed -n "s/^$1 //p"
}

# list_noted_guests: prints "TOOL ID" for each guest that was running here.
list_noted_guests() {
    query_file "$lock" | grep -x -E '(qm|pct) [0-9]+'
}

# has_changed maintenance|noout|ha-services|release: whether this update did that. pvegen 0.3.0 assumed all four.
has_changed() {
    has_note "changed $1" || ! has_note 'format 2'
}

is_evacuated() {
    holds_update_lock && { has_note evacuated || ! has_note 'format 2'; }
}

# The state of guests. A guest is "TOOL ID", where TOOL is qm or pct. Notes are lines of the lock file. They name the
# guests that were running at the start (the noted guests), and each process that got a shutdown request.

# list_running_guests: prints "qm ID MEMORY" or "pct ID MEMORY" for each guest of this node that is not stopped, or
# that HA is about to start or migrate. If the guests cannot be listed, one may be running: its ID is "?".
list_running_guests() {
    {
        # A VM without a name is called "VM 100", so the columns are counted from the end: STATUS MEMORY DISK PID.
        # After a failure, an empty heading and a row for the unknown guest follow.
        { qm list </dev/null || say '' '? ? unknown 0 ? ?'; } |
            awk 'NR > 1 && $(NF - 3) != "stopped" { print "qm", $1, $(NF - 2) }'
        { pct list </dev/null || say '' '? running'; } | awk 'NR > 1 && $2 == "running" { print "pct", $1 }'
        list_started_ha_guests
    } | awk '!seen[$1, $2]++' | while read -r tool id memory; do
        memory=${memory:-$(get_guest_option "$(format_config_path "$tool" "$id")" memory | tr -c -d 0-9)}
        say "$tool $id ${memory:-512}"
    done
}

# format_config_path TOOL ID [NODE]: prints the configuration file of a guest, by default on this node.
format_config_path() {
    case $1 in
        qm) say "/etc/pve/nodes/${3:-$here}/qemu-server/$2.conf" ;;
        *) say "/etc/pve/nodes/${3:-$here}/lxc/$2.conf" ;;
    esac
}

# get_guest_status NODE TOOL ID: prints "stopped", "running", or a state of QEMU such as "paused".
get_guest_status() {
    on_node "$1" "$2" status "$3" </dev/null | sed -n 's/^status: //p'
}

# is_guest_running NODE TOOL ID: a paused guest counts as running. For backups, see was_started_normally.
is_guest_running() {
    is_node_online "$1" || return 1
    case $(get_guest_status "$@") in
        '' | stopped) false ;;
        prelaunch) [ "$(get_guest_lock "$2" "$3")" != backup ] ;;
        *) true ;;
    esac
}

# was_started_normally TOOL ID: fails for a stopped VM whose QEMU runs only for a backup (check_running in
# PVE::HA::Resources::PVEVM). "qm start" boots it during the backup (vm_start in PVE::QemuServer).
was_started_normally() {
    [ "$(get_guest_lock "$@")" != backup ] || [ "$(get_guest_status "$(find_guest_node "$2")" "$@")" != prelaunch ]
}

# get_guest_lock TOOL ID
get_guest_lock() {
    get_guest_option "$(format_config_path "$1" "$2" "$(find_guest_node "$2")")" lock
}

# identify_guest_process TOOL ID: prints "PID BOOT_ID", or nothing for a stopped guest (vmstatus in PVE::QemuServer and
# PVE::LXC). It fails if that is unknown.
identify_guest_process() (
    location=$(find_guest_node "$2")
    boot_id=$(on_node "$location" cat /proc/sys/kernel/random/boot_id) || exit 1
    details=$(try_query on_node "$location" "$1" status "$2" --verbose) || exit 1
    say "$details" | awk -v boot_id="$boot_id" '/^pid: / { print $2, boot_id }'
)

# is_shutdown_pending TOOL ID: whether the process that got a shutdown request may still be running.
is_shutdown_pending() {
    is_node_online "$(find_guest_node "$2")" || return 1
    current_process=$(identify_guest_process "$@") || return 0
    has_note "shutdown $1 $2 $current_process"
}

list_pending_shutdowns() {
    list_notes shutdown | cut -d ' ' -f 1,2 | sort -u | filter_guests is_shutdown_pending
}

have_shutdowns_ended() {
    [ -z "$(list_pending_shutdowns)" ]
}

# wait_for_shutdowns: a guest may have ignored its request, so the others do not wait for long.
wait_for_shutdowns() {
    [ -z "$force" ] && [ -z "$off" ] || return 0
    wait_for 300 'guests to finish shutting down, for up to 5 minutes' have_shutdowns_ended
}

describe_pending_shutdowns() {
    list_pending_shutdowns | format_guests |
        sed 's/^/These guests may still power off, unless they have ignored their shutdown request: /'
}

# is_guest_paused TOOL ID: the states are those of vm_is_paused in PVE::QemuServer.
is_guest_paused() {
    [ "$1" = qm ] || return 1
    case $(get_guest_status "$(find_guest_node "$2")" "$@") in paused | prelaunch | suspended) true ;; *) false ;; esac
}

# list_stopped_guests: prints "TOOL ID" for each noted guest that still exists and is not running on any node.
list_stopped_guests() {
    list_noted_guests | while read -r tool id; do
        location=$(find_guest_node "$id")
        if [ -n "$location" ] && ! is_guest_running "$location" "$tool" "$id"; then
            say "$tool $id"
        fi
    done
}

# list_unreturned_guests: prints "TOOL ID" for each noted guest on another online node, except those that HA places.
list_unreturned_guests() {
    list_noted_guests | while read -r tool id; do
        location=$(find_guest_node "$id")
        if [ "$location" != "$here" ] && is_node_online "$location" && ! is_ha_guest "$id"; then
            say "$tool $id"
        fi
    done
}

report_guests_elsewhere() {
    list_noted_guests | while read -r tool id; do
        location=$(find_guest_node "$id")
        if [ -z "$location" ] || [ "$location" = "$here" ]; then
            continue
        elif is_node_online "$location"; then
            say "$(format_guest "$tool" "$id") stays on $location: its migration failed, or an HA rule keeps it there."
        else
            say "$(format_guest "$tool" "$id") is on $location, which is offline."
        fi
    done
}

# can_migrate_conntrack NODE: whether the firewall's connection state can move with a VM, as from Proxmox VE 9 on.
can_migrate_conntrack() {
    output_contains with-conntrack-state on_node "$1" qm help migrate --verbose
}

# format_guest TOOL ID: prints "VM 100" or "CT 101".
format_guest() {
    case $1 in qm) say "VM $2" ;; *) say "CT $2" ;; esac
}

# format_guests: does the same for each line of the standard input, and prints one line.
format_guests() {
    while read -r tool id; do
        format_guest "$tool" "$id"
    done | join_lines ', '
}

# Guests start in ascending order of their option "startup", and those without an order last. They stop in reverse
# (get_start_stop_list in PVE::API2::Nodes). A group is the guests with the same order.
# A guest is "TOOL ID", where TOOL is qm or pct. The noted guests are those that were running when the update began.

# get_startup_setting TOOL ID order|up|down DEFAULT: follows pve_parse_startup_order in PVE::JSONSchema.
get_startup_setting() {
    startup_key=$3 startup_default=$4
    startup_config=$(format_config_path "$1" "$2" "$(find_guest_node "$2")")
    # The option looks like "order=2,up=30". A bare number is the order, and the last value of a key counts.
    get_guest_option "$startup_config" startup | tr , '\n' |
        sed -n -e 's/^[0-9]/order=&/' -e "s/^$startup_key=0*\([0-9][0-9]*\)\$/\1/p" |
        tail -n 1 | grep . || say "$startup_default"
}

# get_shutdown_timeout TOOL ID: a short "down" is meant to force the guest off early, which this script never does.
get_shutdown_timeout() {
    say 180 "$(get_startup_setting "$1" "$2" down 0)" | sort -n | tail -n 1
}

# add_startup_order <GUESTS: puts the order before each line that starts with "TOOL ID", and sorts the lines by it.
add_startup_order() (
    last_order=9223372036854775807
    while read -r tool id details; do
        [ -z "$id" ] || say "$(get_startup_setting "$tool" "$id" order "$last_order") $tool $id${details:+ $details}"
    done | sort -k 1,1n -k 3,3n
)

sort_for_start() {
    add_startup_order | cut -d ' ' -f 2-
}

sort_for_shutdown() {
    add_startup_order | sort -k 1,1rn -k 3,3n | cut -d ' ' -f 2-
}

# list_orders ORDERED: prints each order in the output of add_startup_order once.
list_orders() {
    say "$1" | cut -d ' ' -f 1 | uniq
}

# select_group ORDERED ORDER: prints "TOOL ID" for each guest of that group.
select_group() {
    say "$1" | sed -n "s/^$2 //p"
}

# filter_guests FUNCTION <GUESTS: prints "TOOL ID" for each guest for which "FUNCTION TOOL ID" succeeds.
filter_guests() {
    while read -r filtered_tool filtered_id _; do
        if [ -n "$filtered_id" ] && "$1" "$filtered_tool" "$filtered_id" </dev/null; then
            say "$filtered_tool $filtered_id"
        fi
    done
}

# is_local_guest TOOL ID: this and the next tests are for filter_guests, so they take TOOL even if they do not use it.
is_local_guest() {
    [ "$(find_guest_node "$2")" = "$here" ]
}

is_managed_by_ha() {
    is_ha_guest "$2"
}

is_on_offline_node() {
    list_member_nodes offline | grep -q -x -F -e "$(find_guest_node "$2")"
}

# may_be_running TOOL ID: a guest whose state is unknown counts as running.
may_be_running() {
    [ "$(query_guest_state "$(find_guest_node "$2")" "$1" "$2")" != stopped ]
}

needs_start() {
    is_node_online "$(find_guest_node "$2")" && ! is_guest_running "$(find_guest_node "$2")" "$1" "$2"
}

# list_early_guests: prints the noted guests of this node that can start during the maintenance mode. HA guests cannot,
# and neither can the groups after theirs.
list_early_guests() (
    postponed_order=''
    list_noted_guests | filter_guests is_local_guest | add_startup_order | while read -r order tool id; do
        if [ -n "$postponed_order" ] && [ "$order" != "$postponed_order" ]; then
            continue
        elif is_ha_guest "$id" && is_in_maintenance; then
            postponed_order=$order
        else
            say "$tool $id"
        fi
    done
)

# has_postponed_guests: whether list_early_guests omits a stopped guest that HA does not manage.
has_postponed_guests() {
    list_noted_guests | filter_guests is_local_guest |
        grep -v -x -F -e "$(list_early_guests)" -e "$(list_noted_guests | filter_guests is_managed_by_ha)" |
        filter_guests needs_start | grep . >/dev/null
}

# list_guest_storages TOOL ID: prints the storages that the guest needs in order to start.
list_guest_storages() {
    print_guest_lines "$(format_config_path "$1" "$2" "$(find_guest_node "$2")")" | parse_guest_disks | awk '
        $4 == "-" && $5 !~ /^(unused|hostpci|usb|lxc)/ && $6 ~ /^[A-Za-z][A-Za-z0-9_.-]*:/ {
            sub(/:.*/, "", $6)
            if (!seen[$6]++) print $6
        }'
}

# are_storages_ready TOOL ID: whether the guest's node can list its volumes. That also mounts a storage. "pvesm status"
# would report a Ceph pool as active as soon as the monitors answer, even without OSDs.
are_storages_ready() {
    for guest_storage in $(list_guest_storages "$1" "$2"); do
        try_query on_node "$(find_guest_node "$2")" timeout -k 5 30 \
            pvesm list "$guest_storage" --vmid "$2" >/dev/null ||
            return 1
    done
}

# "stop" keeps its notes in the folder of the update lock until "start" has finished: in NODE.stop, or in
# all_nodes.stop. No node has such a name, so an older update.sh takes the file for another node's lock, and refuses.
# A note is a line that names a running guest or node, or a change to revert. A guest is "TOOL ID", with qm or pct.
# ANSWERS is the output of ask_nodes, and PLAN that of plan_guests: "TOOL ID METHOD TARGETS TEXT".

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

# plan_guests: decides how each running guest leaves this node, before any of them moves.
# It prints "TOOL ID METHOD TARGETS TEXT". METHOD is migrate, ha-migrate, ha-request, shutdown, ha-shutdown, blocked or
# unknown. With ha-migrate, HA's maintenance mode selects the target; with ha-request, this script names it. A blocked
# guest can migrate once one of its targets is updated. TOOL is qm or pct.
# TARGETS is "-", or the possible nodes with commas. The functions below read $free_memory and $has_maintenance.
plan_guests() {
    free_memory=$(list_free_memory)
    has_maintenance=$(can_use_maintenance && say yes)
    running=$(list_running_guests)
    [ -n "$running" ] || return 0
    while read -r tool id memory; do
        obstacles=$(list_obstacles "$tool" "$id" "$memory" </dev/null | awk '!seen[$0]++')
        targets=$(select_targets "$(say "$obstacles" | sed 's/^< //')")
        if say "$obstacles" | grep -q '^? '; then
            say "$tool $id unknown - cannot be checked: $(say "$obstacles" | sed -n 's/^? //p')"
        elif [ -z "$targets" ]; then
            plan_stay "$tool" "$id" "$obstacles"
        elif migration=$(select_migration_method "$tool" "$id" "$obstacles") && [ "$migration" = ha-migrate ]; then
            say "$tool $id ha-migrate - $(describe_migration "$tool") to a node that HA selects"
        else
            say "$tool $id $migration $targets $(describe_migration "$tool") to ${targets%%,*}"
            free_memory=$(say "$free_memory" | awk -v node="${targets%%,*}" -v memory="$memory" '
                $1 "" == node { $2 -= memory }
                { print }')
        fi
    done <<END
$running
END
}

# select_migration_method TOOL ID OBSTACLES: HA selects a node without regard to storages and mappings
# (select_service_node in PVE::HA::Manager). So the script names the target if some node cannot take the guest.
select_migration_method() {
    if [ -z "$has_maintenance" ] || ! is_ha_guest "$2"; then
        say migrate
    elif [ -z "$3" ]; then
        say ha-migrate
    elif [ -n "$(list_config_obstacles "$1" "$2" && list_api_obstacles "$1" "$2")" ]; then
        say ha-request
    elif has_both_affinities "$1" "$2"; then
        say ha-request
    else
        say ha-migrate
    fi
}

describe_migration() {
    case $1 in qm) say 'live migration' ;; *) say 'restart migration' ;; esac
}

# plan_stay TOOL ID OBSTACLES: prints the plan's line for a guest that no node can take. An outdated node is no reason
# for a shutdown.
plan_stay() {
    outdated_targets=$(select_targets "$3")
    if [ -z "$outdated_targets" ]; then
        plan_shutdown "$1" "$2" "$(say "$3" | sed '/^< /d')"
        return
    fi
    version_reason=$(say "$3" | sed -n "s/^< \(${outdated_targets%%,*} \)/\1/p")
    say "$1 $2 blocked $outdated_targets cannot migrate: $version_reason"
}

# plan_shutdown TOOL ID OBSTACLES
plan_shutdown() {
    method=shutdown
    reasons=$(say "$3" | sed -n 's/^[*] //p' | grep . || say "$3")
    if is_ha_guest "$2"; then
        method=ha-shutdown
    fi
    if is_ha_evacuating "$1" "$2"; then
        reasons="$reasons; HA is trying to migrate it, and will force it off after one minute"
        reasons="$reasons (to allow more time, first run: ha-manager crm-command node-maintenance disable $here)"
    fi
    paused=$(is_guest_paused "$1" "$2" && say 'resume and ')
    say "$1 $2 $method - ${paused}shutdown: $(say "$reasons" | join_lines '; ')"
}

# select_targets OBSTACLES: prints the nodes without an obstacle, separated by commas, the most free memory first.
select_targets() {
    say "$1" | grep -q '^[*] ' && return 0
    say "$free_memory" | sort -k 2,2rn -k 1,1 | while read -r node _; do
        say "$1" | grep -q -e "^$node " || say "$node"
    done | join_lines ,
}

# list_obstacles TOOL ID MEMORY: prints "NODE REASON" for each node that cannot take the guest.
# "*" stands for all nodes, "?" precedes an error, and "<" an obstacle that an update of that node removes.
list_obstacles() {
    if [ "$2" = '?' ]; then
        say "? \"$1 list\" fails"
    elif [ -n "$off" ]; then
        say '* as requested'
    elif [ -z "$free_memory" ]; then
        say '* there is no other node'
    else
        list_config_obstacles "$1" "$2"
        list_ha_obstacles "$1" "$2"
        list_api_obstacles "$1" "$2"
        # HA selects the target itself, whatever memory it has.
        if [ -z "$has_maintenance" ] || ! is_ha_guest "$2"; then
            say "$free_memory" |
                awk -v memory="$3" '$2 < memory { print $1, "has less than " memory " MB of free memory" }'
        fi
    fi
}

# list_config_obstacles TOOL ID: puts list_migration_obstacles into words, in the format of list_obstacles.
list_config_obstacles() {
    for candidate in $(list_other_nodes); do
        say "$candidate"
        list_migration_obstacles "$(format_config_path "$1" "$2")" "$candidate" | drop_lifted_obstacles "$here" "$2" |
            sed "s/^/$candidate /"
    done | awk -v tool="$1" -v id="$2" -v is_ha="$(is_ha_guest "$2" && say 1)" '
    # Reads "NODE" for each other node, followed by "NODE KIND NAME DETAIL" for each obstacle there.
    function add(reason) {
        if (!(reason in nodes)) reasons[++reason_count] = reason
        if (!seen[reason, $1]++) nodes[reason] = nodes[reason] " " $1
    }
    function advise(command) { return " (to migrate instead: " command ")" }
    NF == 1 { node_count++; next }
    { kind = $2; name = $3; detail = substr($0, length($1 $2 $3) + 4) }
    # The migration copies these volumes.
    kind == "local" || kind == "unused" { next }
    kind == "absent" { print $1, "lacks the storage " name; next }
    kind == "unmapped" { print $1, "lacks a mapping for " detail; next }
    kind == "locked" { print "? it is locked (" name "). If no task uses it, run: " tool " unlock " id; next }
    # Only HA may live-migrate a replicated VM to a node without a replica (migrate_vm in PVE::API2::Qemu).
    kind == "offline" && name == "replication" { if (!is_ha) print $1, "is not a replication target"; next }
    kind == "offline" && name == "snapshots" {
        add("its snapshots on local storage are not replicated" advise("qm delsnapshot " id " NAME"))
        next
    }
    kind == "offline" { add("its setting " name " prevents a live migration"); next }
    kind == "snapshot" {
        add("a snapshot uses the local volume " detail advise(tool " delsnapshot " id " " name))
        next
    }
    kind == "cd" {
        add("the local CD-ROM " detail " is inserted" advise("qm set " id " --" name " none,media=cdrom"))
        next
    }
    kind == "disk" { add("it uses the local device " detail " (if all nodes have it, add shared=1 to " name ")"); next }
    kind == "clone" { add(detail " is a local linked clone" advise("move it to shared storage")); next }
    kind == "device" && tool == "qm" { add("it uses the local resource " name); next }
    kind ~ /^(device|bind|raw)$/ { add("it uses the local path " detail); next }
    kind == "foreign" { add("the local volume " detail " belongs to another guest"); next }
    { add("Proxmox VE cannot migrate " name " " detail) }
    END {
        for (number = 1; number <= reason_count; number++) {
            count = split(nodes[reasons[number]], names, " ")
            if (count == node_count) print "*", reasons[number]
            else for (; count > 0; count--) print names[count], "cannot take it: " reasons[number]
        }
    }
    '
}

# list_api_obstacles TOOL ID: prints the obstacles that only the migration precondition has. It reads
# "/not_allowed_nodes/NODE/KIND/... VALUE". For containers, the first key has hyphens.
list_api_obstacles() {
    try_query query_precondition "$1" "$2" | awk -v here="$here" '
        split($1, path, "/") < 4 || path[2] !~ /^not.allowed.nodes$/ || path[3] "" == here { next }
        { node = path[3]; kind = path[4] }
        # list_config_obstacles and list_ha_obstacles judge these.
        kind ~ /^(unavailable.storages|unavailable.resources|blocking.ha.resources)$/ { next }
        # An older node would drop the uid of the guest (node_identity_unsupported in PVE::GuestIdentity).
        kind == "guest-identity-unsupported" {
            if (path[5] == "required-version") print "<", node, "needs Proxmox VE " $2 " or later for this guest"
            next
        }
        { print node, "is ruled out by Proxmox VE (" kind ")" }'
}

# list_free_memory: prints "NODE MB" for each other node: 90% of its memory, less what its guests use.
# A node's own figure would include the cache that ZFS gives back on demand.
list_free_memory() {
    query_api /cluster/resources | awk -v here="$here" '
        { split($1, path, "/"); rows[path[2]]; value[path[2], path[3]] = $2 }
        END {
            for (row in rows) {
                node = value[row, "node"]
                if (value[row, "type"] ~ /^(qemu|lxc)$/) used[node] += value[row, "mem"]
                if (value[row, "type"] == "node" && value[row, "status"] == "online") total[node] = value[row, "maxmem"]
            }
            for (node in total) if (node "" != here) printf "%s %d\n", node, (total[node] * 0.9 - used[node]) / 1048576
        }'
}

# has_memory_reports: for some seconds after a boot or a corosync restart, a node's status is "unknown".
has_memory_reports() {
    [ -n "$off" ] || [ "$(list_free_memory | wc -l)" -ge "$(list_nodes online | grep -c -v -x -F -e "$here")" ]
}

require_memory_reports() {
    wait_for 60 'all nodes to report their memory' has_memory_reports ||
        refuse 'not all nodes report their memory. On each node, see: systemctl status pvestatd'
}

# have_guests_left PLAN METHOD|METHOD...: whether no guest with one of these methods still runs on this node.
have_guests_left() {
    [ -z "$(say "$1" | grep -E "^[a-z]+ [0-9]+ ($2) " | filter_guests is_local_guest | filter_guests may_be_running)" ]
}

# require_checked_plan PLAN
require_checked_plan() {
    if say "$1" | grep -q -E '^[a-z]+ [^ ]+ unknown '; then
        refuse 'some guests cannot be checked. See the errors above.'
    fi
    blocking_nodes=$(say "$1" | sed -n 's/^[a-z]* [0-9]* blocked \([^ ,]*\).*/\1/p' | sort -u | join_lines ', ')
    [ -z "$blocking_nodes" ] ||
        refuse "some guests cannot migrate to an older version of Proxmox VE. Update $blocking_nodes first."
}

# confirm_plan PLAN WARNINGS: shows both, and asks once if this script has to stop a guest, or a warning is new.
confirm_plan() {
    if would_lose_quorum; then
        say 'While this node reboots, the cluster has no quorum: guests keep running, but none can start or migrate.' \
            'A QDevice prevents that. See: pvegen explain qdevice'
    fi
    if [ -z "$1" ]; then
        say_as routine 'No guests are running on this node.'
    else
        say "$1" | while read -r tool id method _ text; do
            case $tool:$method in
                qm:*migrate | qm:ha-request) say_as routine "$(format_guest "$tool" "$id"): $text" ;;
                *) say "$(format_guest "$tool" "$id"): $text" ;;
            esac
        done
    fi
    require_checked_plan "$1"
    if say "$1" | grep -q -E '^[a-z]+ [0-9]+ (ha-)?shutdown |^pct [0-9]+ migrate '; then
        [ -z "$2" ] || say "$2"
        confirm 'Some guests will be stopped.'
    else
        confirm_warnings "$2"
    fi
}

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

# has_ceph: returns whether the cluster has a Ceph of its own.
has_ceph() {
    has_ceph_monitor
}

# call_ceph ARGUMENT...: a member without monitor or OSD has no /etc/ceph/ceph.conf, so the cluster's file is named.
# Its message is filtered, because Ceph quotes a key that it cannot parse.
call_ceph() {
    { call_ceph_message=$(timeout 60 ceph -c /etc/pve/ceph.conf "$@" </dev/null 2>&1 >&6 6>&-); } 6>&1
    call_ceph_status=$?
    if [ -n "$call_ceph_message" ]; then say "$call_ceph_message" | filter_messages >&2; fi
    return "$call_ceph_status"
}

# describe_ceph_problem: prints why Ceph has less than its full redundancy; nothing if it is healthy.
describe_ceph_problem() {
    has_ceph || return 0
    if ! ceph_status=$(list_ceph_status); then
        say 'Ceph does not answer'
        return
    fi
    say "$ceph_status" | awk '
        # The records: health RATING, manager true|false, check CODE MESSAGE, pgs CATEGORY COUNT STATE.
        $1 == "health" { health = $2 }
        $1 == "manager" { has_manager = ($2 == "true") }
        $1 == "check" && $2 ~ /^((MON|OSD)_DOWN|FS_DEGRADED)$/ { down = substr($0, length($1 $2) + 3) }
        $1 == "pgs" && $2 != "clean" { unclean = $4 }
        END {
            if (health == "HEALTH_ERR") print "Ceph reports HEALTH_ERR"
            # The manager collects the states of the placement groups. Without it they are out of date.
            else if (!has_manager) print "Ceph has no active manager"
            else if (down != "") print "Ceph reports: " down
            else if (unclean != "") print "Ceph has placement groups that are " unclean
        }'
}

# format_ceph_problem PROBLEM: prints it with the codes of the health checks that Ceph has raised.
format_ceph_problem() {
    ceph_codes=$(list_ceph_status | awk '$1 == "check" { print $2 }' | paste -s -d ' ' -)
    say "$1${ceph_codes:+ (health checks: $ceph_codes)}"
}

# warn_of_old_ceph_keys: explains the HEALTH_ERR that list_ceph_status counts as a warning.
warn_of_old_ceph_keys() {
    if has_ceph && [ "$(list_ceph_status | select_value keys)" = old ]; then
        say 'Warning: Ceph rates its old cephx keys as HEALTH_ERR, which does not stop the update.' \
            'When all nodes are updated, follow the Ceph manual (Upgrading and Rotating CephX Keys).' \
            'Proxmox VE 9.3 has a tool for that: /usr/share/pve-manager/migrations/pve-cephx-rotate-service-keys' \
            'Rotated client keys break kernel clients before Linux 7.0.'
    fi
}

is_ceph_healthy() {
    [ -z "$(describe_ceph_problem)" ]
}

# refuse_for_ceph PROBLEM ADVICE
refuse_for_ceph() {
    refuse "$(format_ceph_problem "$1"). $2"
}

require_healthy_ceph() {
    # Placement groups peer for some seconds whenever the autoscaler or the balancer moves them.
    wait_for 30 'Ceph to be healthy' is_ceph_healthy && return 0
    problem=$(describe_ceph_problem)
    [ -z "$problem" ] || refuse_for_ceph "$problem" 'See: ceph -s'
}

# require_ceph_can_spare_node: refuses if guests on other nodes would lose access to their data during a reboot.
require_ceph_can_spare_node() {
    has_ceph || return 0
    require_healthy_ceph
    require_ceph_ok_to_stop
}

# require_ceph_ok_to_stop: asks Ceph about each daemon of this node. A degraded Ceph can pass.
require_ceph_ok_to_stop() {
    has_ceph && [ -n "$(list_other_nodes)" ] || return 0
    # The status is 2 (ENOENT) for a node that has never had an OSD.
    osds=$(list_host_osds "$here") || [ $? -eq 2 ] || refuse_unless_ceph_is_down
    monitors=$(list_ceph_monitors) || refuse_unless_ceph_is_down
    daemons=$(list_ceph_daemons) || refuse_unless_ceph_is_down
    # shellcheck disable=SC2086 # one argument for each OSD
    if [ -n "$osds" ] && ! call_ceph osd ok-to-stop $osds >/dev/null; then
        refuse_for_ceph 'some Ceph data would be unavailable without this node' \
            'Check size and min_size: ceph osd pool ls detail'
    fi
    if say "$monitors" | cut -d ' ' -f 1 | grep -q -x -F -e "$here" &&
        ! try_query call_ceph mon ok-to-stop "$here" >/dev/null; then
        refuse_for_ceph 'the Ceph monitors would lose their quorum without this node' 'Add monitors: pveceph mon create'
    fi
    metadata_servers=$(say "$daemons" | select_value "mds $here")
    # The node that was updated before this one needs some seconds to provide its standby again.
    if [ -n "$metadata_servers" ] && ! wait_for 30 'a standby metadata server' can_stop_metadata_servers; then
        refuse_for_ceph 'CephFS needs this node: no other node has a standby metadata server' \
            'Start one, or: pveceph mds create'
    fi
}

# refuse_unless_ceph_is_down: a failed query must not skip a check. If Ceph is down, a stop cannot make it worse.
refuse_unless_ceph_is_down() {
    if list_ceph_status >/dev/null; then
        refuse 'Ceph did not list the daemons of this node. Run this command again, or see: ceph -s'
    fi
}

# can_stop_metadata_servers: returns whether other servers can take over from $metadata_servers.
can_stop_metadata_servers() {
    # shellcheck disable=SC2086 # one argument for each server
    try_query call_ceph mds ok-to-stop $metadata_servers >/dev/null
}

# Comparing verify before and after an update. The earlier failures are notes, lines of the lock file; the note
# "format 2" shows that the update has begun. A failure's ID is its message key, with "|" before each value.

# list_verify_failures [SCRIPT]: runs the node's own script, by default that of select_node_script. Prints "STEP: TEXT"
# for each failure, followed by a tab and "STEP: ID" if it has an ID. The value that a check has found is no part of the
# last field, because the update may change it.
list_verify_failures() {
    verified_script=${1:-$node_script}
    if [ ! -r "$verified_script" ]; then
        say "Warning: $verified_script is missing, so this node is not verified. Copy it beside update.sh." >&2
        return 0
    fi
    say_as progress "Running: sh $verified_script verify" >&2
    report=$(sh "$verified_script" verify </dev/null 2>&1) && return 0
    say "$report" | awk "$awk_tap"'
        TapKind == "point" && !TapIsOk && TapDirective != "TODO" {
            sub(/; found: .*/, "", TapText)
            sub(/([|]found=|; found: ).*/, "", TapId)
            # The text of a requirement begins with the name of its step.
            prefix = TapStep ": " (TapStep == "requirements" ? substr(TapText, 1, index(TapText, ": ") + 1) : "")
            print TapStep ": " TapText (TapId == "" ? "" : "\t" prefix TapId)
            count++
        }
        # A complete run without failures has found only tasks or remaining access, which hold up no update.
        TapKind == "plan" { is_complete = 1 }
        END { if (!count && !is_complete) print "verify: " $0 }'
}

# list_earlier_failures: prints the failures that this update has not caused. They are determined once, at its start.
list_earlier_failures() {
    if has_note 'format 2'; then
        list_notes failure
    elif [ "$kind" = upgrade ]; then
        # The upgrade itself has to set up the described repositories.
        list_verify_failures | grep -v '^packages: '
    else
        list_verify_failures
    fi
}

# list_failure_warnings FAILURES: prints a warning for each distinct one. Two checks of one file may have the same text.
list_failure_warnings() {
    say "$1" | drop_expected_failures |
        awk -F '\t' '!is_printed[$1]++ { print "Warning: this check already fails before the update: " $1 }'
}

# drop_expected_failures: until the upgrade, a node lacks the described release and its repositories, and the cluster
# lacks the objects that were rewritten for that release, such as roles and HA rules.
drop_expected_failures() {
    awk -v is_older="$(($(get_major_version) < oldest_major))" '
        is_older && /^(requirements|packages): |\t[a-z-]+: (thing[.]differs|ha[.]groups)([|]|$)/ { next }
        # This script handles offline members itself. One that was offline during verify may be back by now.
        /\t[a-z]+: watch[.]up[|]/ { next }
        # The DNS or time server may be a guest that has yet to start. return_guests reports HA guests that stay off.
        /\t[a-z-]+: (net[.]nameserver_responds|peers[.]clock|ha[.]error)([|]|$)/ { next }
        # These tasks concern the description, and arise whenever a guest is deleted or moves.
        /\t[a-z]+: (guest[.][a-z_]+|replication[.][a-z_]+_target|ha[.](suspended|no_[a-z_]+))([|]|$)/ { next }
        # This run is what reboots the node.
        /\t(kernel|files): kernel[.]reboot([|]|$)/ { next }
        # This run is what finishes the upgrade.
        /\trequirements: [a-z-]+: upgrade[.]overdue$/ { next }
        NF'
}

# drop_noted_failures <FAILURES: prints those that the update lock does not list as failing before the update.
drop_noted_failures() {
    noted=$(list_notes failure | sed 's/.*\t//') awk -F '\t' '!index("\n" ENVIRON["noted"] "\n", "\n" $NF "\n")'
}

# shellcheck disable=SC2016 # awk text
awk_vzdump_defaults='
# --- jobs/vzdump_defaults.awk
# Reads the defaults of all backups on this node. Defaults is the path of vzdump.conf.
# It follows read_vzdump_defaults and get_storage_param in PVE::VZDump.

# Sets DefaultTarget to "storage=ID" or "dumpdir=PATH", and DefaultScript to the hook script, if there is one.
function read_defaults(    line, fields, values) {
    while ((getline line < Defaults) > 0) if (split(line, fields, /[: \t]+/) > 1) values[fields[1]] = fields[2]
    close(Defaults)
    DefaultScript = values["script"]
    if ("storage" in values) DefaultTarget = "storage=" values["storage"]
    else DefaultTarget = "dumpdir" in values ? "dumpdir=" values["dumpdir"] : "storage=local"
}

BEGIN { read_defaults() }
'

# list_backup_storages: prints the storages that the backup jobs name, and this node's default one.
list_backup_storages() {
    { query_file /etc/pve/jobs.cfg && echo && list_cron_jobs; } |
        awk -v Defaults=/etc/vzdump.conf "$awk_vzdump_defaults$awk_sections"'
            SectionType == "vzdump" && Key == "storage" { print Value }
            END { print (sub(/^storage=/, "", DefaultTarget) ? DefaultTarget : "local") }'
}

# require_no_new_failures: fails on what the update broke. A node that is offline is not the fault of the update.
require_no_new_failures() {
    failures=$(list_verify_failures | drop_expected_failures)
    # A job can fail because the node was away, and recovers only at its next run. Its storage may be a guest.
    job_failure='backup[.](last_run|stalled|missing_guest)|storage[.][a-z]+_target|replication[.]last_runs'
    job_failure="[[:blank:]][a-z-]+: ($job_failure)[|]"
    # The steps that describe or use such a storage report it too.
    job_storage='[[:blank:]][a-z-]+: (storage[.]active|copy[.]storage|download[.]unavailable[|].*)[|]id='
    job_storage="$job_storage($(list_backup_storages | paste -s -d '|' -))\$"
    # Another run, such as "pvegen secret" with an edited description, may have recorded its build in the meantime.
    other_build='[[:blank:]]requirements: [a-z-]+: build[.](other|unrecorded)([|]|$)'
    # The node works until its next boot, which "reboot" refuses.
    old_zfs='[[:blank:]]requirements: kernel: pin[.]old_zfs[|]'
    # Keeping the guests off would fix none of these, and one of the guests may serve the time or the inactive storage.
    health_fault='[[:blank:]][a-z]+: (health[.](ha_[a-z_]+|mtu|inactive|reserved|time)|path[.]web)([|]|$)'
    # A guest that cannot start must not keep the others away.
    failed_guest='[[:blank:]]health: health[.]guest_start[|]'
    # Jobs and notifications are often paused for an update.
    pause='[[:blank:]][a-z]+: thing[.]disabled[|]'
    tolerated="$pause|$health_fault|$failed_guest|$job_failure|$job_storage|$other_build|$old_zfs"
    say "$failures" | grep -E -e "$tolerated" | cut -f 1 | sed 's/^/Warning: /'
    failures=$(say "$failures" | grep -v -E -e "$tolerated" | drop_noted_failures)
    for offline in $(list_offline_nodes); do
        failures=$(say "$failures" | grep -v -w -e "$offline" -e '^ceph' -e 'health: ceph')
    done
    [ -n "$failures" ] || return 0
    say "These checks passed before the update of $here, and fail now:" >&2
    say "$failures" | cut -f 1 | sed 's/^/  /' >&2
    fail "For details and fixes: sh $node_script verify" '' "Then run: $(format_command back)" \
        "To finish the update of this node anyway: $(format_command 'back force')"
}

# list_pending_network_changes: prints a warning for each change that the next boot would activate.
list_pending_network_changes() {
    # pvenetcommit.service
    pending=/etc/network/interfaces.new
    if [ -e "$pending" ] && ! cmp -s "$pending" "${pending%.new}"; then
        say "Warning: a reboot activates the pending network changes. See: diff ${pending%.new} $pending"
    fi
    # pve-sdn-commit.service
    if [ "$(get_major_version)" -ge 8 ] && has_pending_sdn_changes; then
        say 'Warning: from Proxmox VE 8.4.9 on, a reboot activates the pending SDN changes. See Datacenter > SDN.'
    fi
}

# has_pending_sdn_changes: applying the SDN writes .running-config (commit_config in PVE::Network::SDN).
has_pending_sdn_changes() {
    if [ -e /etc/pve/sdn/.running-config ]; then
        set -- -newer /etc/pve/sdn/.running-config
    else
        set -- -size +0
    fi
    # Other files of this directory, such as ipams.cfg, take effect at once.
    query_tree /etc/pve/sdn -name '*.cfg' "$@" | grep -q -E '/(zones|vnets|subnets|controllers|fabrics)[.]cfg$'
}

# confirm_warnings WARNINGS: shows them, and asks unless all of them were confirmed earlier in this update.
confirm_warnings() {
    [ -n "$1" ] || return 0
    say "$1"
    if say "$1" | grep -q -v -x -F -e "$(list_notes confirmed)"; then
        confirm 'Read the warnings above.'
    fi
}

confirm_unfinished_installation() {
    say "The update of $here is incomplete: ${state#* }." \
        'Do not reboot this node before that is fixed. A new kernel may lack its initramfs or its drivers.'
    confirm 'The guests will return to it.'
}

# The paths to the SAN devices below the storages. A node gets its guests back only when as many paths work as before.
# The notes of an update are "paths ID COUNT". Those of a stop are "paths ID COUNT NODE STORAGES".

# report_san_devices: prints the records of list_san_devices for this node.
report_san_devices() {
    if has_san; then list_san_devices "$here"; fi
}

# list_working_paths: prints "ID COUNT" for each SAN device of a storage.
list_working_paths() {
    report_san_devices | awk '$1 == "device" && $6 != "-" { print $2, $4 }'
}

# list_path_notes: prints the notes of a stop for this node's SAN devices.
list_path_notes() {
    report_san_devices | awk -v node="$here" '$1 == "device" && $6 != "-" { print "paths", $2, $4, node, $6 }'
}

# describe_lost_paths NODE [STORAGES]: prints a line for each device of the node that has fewer working paths than were
# noted. With STORAGES, one on a line, it does so only for their devices.
describe_lost_paths() {
    noted_paths=$(list_notes paths | storages=${2:-} awk -v node="$1" '
        BEGIN { count = split(ENVIRON["storages"], storages, "\n") }
        NF > 2 && $3 != node { next }
        !count { print "noted", $1, $2 }
        { for (i = 1; i <= count; i++) if (index("," $4 ",", "," storages[i] ",")) print "noted", $1, $2 }')
    [ -n "$noted_paths" ] || return 0
    {
        if [ "$1" = "$here" ]; then report_san_devices; else on_node "$1" sh -s paths <"$0" || say 'silent ssh'; fi
        say "$noted_paths"
    } | awk '
        $1 == "silent" { print $2 " does not respond" }
        $1 == "device" { name[$2] = $3; working[$2] = $4 }
        $1 == "noted" && $3 > noted[$2] { noted[$2] = $3 }
        END {
            for (id in noted) {
                count = working[id] + 0
                if (count < noted[id]) print (id in name ? name[id] : id) ": " count " of " noted[id]
            }
        }' | sort
}

# explain_lost_paths NODES: prints a sentence for each of them that lacks paths.
explain_lost_paths() {
    for path_node in $1; do
        lost_on_node=$(describe_lost_paths "$path_node" | join_lines '; ')
        [ -z "$lost_on_node" ] || say "$path_node has fewer working paths to the SAN than before ($lost_on_node)."
    done
}

# have_paths_returned NODES
have_paths_returned() {
    [ -z "$(explain_lost_paths "$1")" ]
}

# require_noted_paths NODES COMMAND FORCING-COMMAND: waits for the paths, because pvestatd logs in to an iSCSI portal
# only after the boot.
require_noted_paths() {
    [ -n "$(list_notes paths)" ] || return 0
    wait_for 300 'the paths to the SAN, for up to 5 minutes' have_paths_returned "$1" && return 0
    fail "$(explain_lost_paths "$1")" \
        "Check the cables and logins (see: multipath -ll; nvme list-subsys). Then run: $2" \
        "To return the guests anyway: $3"
}

# has_noted_paths TOOL ID: returns whether the guest's own storages have the paths that a stop has noted. Other guests
# need not wait, and one of them may serve the SAN.
has_noted_paths() {
    [ -z "$force" ] && [ -n "$(list_notes paths)" ] || return 0
    path_storages=$(list_guest_storages "$1" "$2" | grep .) || return 0
    [ -z "$(describe_lost_paths "$(find_guest_node "$2")" "$path_storages")" ]
}

# list_degraded_targets PLAN: prints a warning for each degraded SAN device of the nodes that may get a guest.
list_degraded_targets() {
    for san_node in $(list_plan_targets "$1"); do
        try_query on_node "$san_node" sh -s paths <"$0" | awk -v node="$san_node" '
            BEGIN { start = "Warning: guests may move to " node ", " }
            $1 == "silent" { print start "whose SAN paths are unknown, because " $2 " does not respond." }
            $1 == "device" && $6 != "-" && $4 < $5 {
                print start "which has " $4 " of " $5 " working paths to " $3 " (storage " $6 ")."
            }'
    done
}

# list_plan_targets PLAN: HA may select any other node.
list_plan_targets() {
    say "$1" | while read -r _ _ method targets _; do
        case $method in
            migrate | ha-request) say "$targets" | tr , '\n' ;;
            ha-migrate) list_other_nodes ;;
            *) ;;
        esac
    done | sort -u
}

# describe_packages: prints "KIND TEXT" for what this node needs. KIND is one of:
#   -          nothing
#   small      updates that can be installed while the guests run
#   packages   updates that need the guests off the node
#   reboot     a reboot
#   upgrade    the next major release
#   repair     an installation is running, or was interrupted
#   medium     unknown until the medium is mounted
#   !          an error that the administrator has to fix
# "-first" is appended on a node that has yet to be upgraded: these updates must precede any upgrade.
# $kind is this node's latest KIND. $source_dir is the medium, and $staged_sources has the next release's APT sources.
describe_packages() {
    if is_installing; then
        say 'repair packages are being installed'
    elif is_partly_installed; then
        say 'repair packages are partly installed'
    elif has_outdated_boot_files; then
        say "! the update of its boot files is unfinished. Run there: sh $here.sh apply"
    elif pin_problem=$(describe_pin_problem); then
        say "! $pin_problem"
    elif lacks_medium; then
        describe_without_medium
    elif [ -n "$source_dir" ] && ! has_source_files "$(get_medium_sources)"; then
        say "! the medium has no APT source files in $(get_medium_sources)"
    elif ! output=$(refresh_package_lists 2>&1) || ! output=$(call_apt get -s dist-upgrade 2>&1); then
        say "! $(describe_apt_error "$output")"
    else
        repository_faults=$(check_repositories "$output")
        classify_updates "$output" "$({
            say "$repository_faults" | select_value notice
            describe_held_packages "$output"
            describe_pinned_kernel
        } | join_lines '; ')" "$(say "$repository_faults" | select_value error | join_lines '; ')"
    fi
}

# has_outdated_boot_files: whether a node script has yet to finish the boot entries or the initramfs. proxmox-boot-tool
# copies them in place, so the node may be unable to boot.
has_outdated_boot_files() {
    find /var/lib/pvegen/*/pending -name boot-entries -o -name initramfs 2>/dev/null | grep -q .
}

is_installing() {
    systemctl is-active -q "$unit"
}

has_failed_installation() {
    [ -e "$installation_failed" ] && ! is_installing
}

# is_half_updated: whether an installation has started, and is neither complete nor possible to undo.
is_half_updated() {
    [ "$kind" = repair ] || { [ -e "$upgrade_started" ] && [ "$kind" != - ] && [ "$kind" != reboot ]; }
}

# may_install_updates: a node that is only being repaired, with its guests running, gets no further updates.
# A small update is checked again, because the package lists may have changed since it was interrupted.
may_install_updates() {
    if is_evacuated || { [ -e "$upgrade_started" ] && [ ! -e "$upgrade_paused" ]; }; then
        return 0
    fi
    holds_update_lock || return 1
    simulation=$(call_apt get -s dist-upgrade) || return 1
    ! needs_evacuation "$(say "$simulation" | list_changed_packages)"
}

# list_changed_packages: reads APT's simulation, and prints the packages that it installs or removes.
list_changed_packages() {
    awk '$1 == "Inst" || $1 == "Remv" { print $2 }'
}

# get_other_sources: prints the directory whose APT sources replace those of the node in this run, if there is one.
get_other_sources() {
    if [ -n "$source_dir" ]; then
        get_medium_sources
    elif [ -d "$staged_sources" ]; then
        say "$staged_sources"
    fi
}

# refresh_package_lists: once the packages are downloaded, the rest of the update works without the repositories.
refresh_package_lists() {
    # All media have one address, but the enterprise repository has another label than the public one.
    refresh_output=$(call_apt get ${source_dir:+-o Acquire::AllowReleaseInfoChange::Label=true} \
        -o APT::Update::Error-Mode=any update 2>&1)
    refresh_status=$?
    say "$refresh_output"
    has_note "downloaded ${source_dir:-system}" && return 0
    # Before Debian 11, apt-get ignores that option and exits with 0.
    [ "$refresh_status" -eq 0 ] && ! say "$refresh_output" | grep -q -e '^E:' -e '^W: Failed to fetch'
}

# describe_apt_error OUTPUT: prints APT's first error, the file of a repository that failed, and a fix if it is known.
describe_apt_error() {
    error=$(say "$1" | grep -m 1 -e '^E:' -e '^W: Failed to fetch' || say "$1" | tail -n 1)
    url=$(say "$error" | sed -n 's|.*Failed to fetch [a-z+]*:/*\([^ ]*\)/dists/.*|\1|p')
    files=$([ -z "$url" ] || find_source_files "$url" | join_lines ', ')
    case $error in
        *' 401 '*) advice=' It needs a subscription or a password: run "pvesubscription set KEY", or disable it.' ;;
        *) advice=$(print_download_advice "$1") ;;
    esac
    case $1 in
        *NO_PUBKEY* | *'Missing key '* | *' is not signed'*)
            advice="$advice If you sign the mirror yourself, set its key in [packages], such as"
            advice="$advice system_key, and apply the description first."
            ;;
        *) ;;
    esac
    advice=$advice$(explain_medium_error "$1")
    # Without a subscription this repository cannot work, whichever error comes first.
    if [ "${url%%.*}" = enterprise ] && ! output_contains 'status: active' pvesubscription get; then
        advice=' It needs a subscription, and this node has no active one. With a key, run "pvesubscription set KEY".'
        advice="$advice Otherwise set proxmox = \"no-subscription\" in [packages], and run: pvegen apply"
    fi
    say "apt-get fails: ${error%.}.${files:+ This repository is configured in $files.}$advice" | hide_credentials
}

# select_download_errors OUTPUT: prints the files that APT could not fetch, with the cause; or else its last lines.
select_download_errors() {
    say "$1" | grep -m 5 -e 'Failed to fetch ' || say "$1" | tail -n 5
    case $1 in
        *'Failed to fetch file:'*'Hash Sum mismatch'*) say 'The medium is damaged. Make it again.' ;;
        *) ;;
    esac
}

# print_download_advice OUTPUT: prints a space and the advice, if a date or the proxy may have caused APT's errors.
print_download_advice() {
    node_time=$(date -u '+%Y-%m-%d %H:%M UTC')
    case $(classify_apt_errors "$1") in
        future)
            printf ' %s' "This node's clock is behind the date of the repository: it shows $node_time." \
                'Set it:' \
                'timedatectl set-ntp no; timedatectl set-time "YYYY-MM-DD hh:mm:ss UTC"; timedatectl set-ntp yes'
            ;;
        expired)
            printf ' %s' "The mirror's snapshot has expired, unless this node's clock is ahead: it shows $node_time." \
                'Update the mirror, or put this line into /etc/apt/apt.conf.d/80snapshot:' \
                'Acquire::Check-Valid-Until "false";'
            ;;
        http)
            other_proxy=$(locate_undescribed_apt_proxy "${described_proxy:-}" /etc/apt)
            if [ -n "$other_proxy" ]; then
                printf ' %s' "Check the proxy ${other_proxy#* }, from ${other_proxy%% *}."
            elif [ -n "$(select_apt_proxy "${described_proxy:-}" /etc/apt)" ]; then
                printf ' %s' "Check the proxy ${described_proxy:-}, from http_proxy in [datacenter]."
            fi
            ;;
        *) ;;
    esac
}

# list_kept_back_packages OUTPUT: prints the updates that APT's simulation does not install.
list_kept_back_packages() {
    say "$1" | awk '
        /^[^ ]/ { is_listed = /have been kept back/; next }
        is_listed { for (n = 1; n <= NF; n++) print $n }'
}

# classify_updates OUTPUT NOTICES ERRORS: does the work of describe_packages, from APT's simulation of the update.
classify_updates() {
    update_simulation=$1 update_notices=$2 update_errors=$3
    changed=$(say "$update_simulation" | list_changed_packages)
    count=$(say "$changed" | grep -c .)
    updates="$count updates are available"
    [ "$count" -ne 1 ] || updates='1 update is available'
    major=$(get_major_version)
    offered=$(get_offered_major "$update_simulation")
    reboot_reason=$(describe_reboot_reason)
    kind_suffix=$([ "$major" -ge "$oldest_major" ] || say -first)
    if say "$update_simulation" | grep -q -e '^Remv proxmox-ve ' -e '^Remv pve-manager '; then
        result='! an update would remove Proxmox VE: its APT repository is missing, or belongs to another release'
    elif [ "$offered" != "$major" ] && ! is_described_major "$offered"; then
        result="! the APT repositories offer Proxmox VE $offered, but the description has $newest_major"
    elif [ -n "$update_errors" ]; then
        result="! $update_errors"
    elif [ "$offered" != "$major" ]; then
        result="upgrade needs the upgrade from Proxmox VE $major to $offered ($count packages)"
    elif [ "$count" -gt 0 ] && [ -z "$reboot_reason" ] && ! needs_evacuation "$changed"; then
        result="small$kind_suffix $updates, no reboot needed"
    elif [ "$count" -gt 0 ]; then
        result="packages$kind_suffix $updates"
    elif [ -n "$reboot_reason" ]; then
        result="reboot$kind_suffix needs a reboot: $reboot_reason"
    elif [ -n "$kind_suffix" ]; then
        result="upgrade needs the upgrade from Proxmox VE $major to $oldest_major"
    elif [ -e "$upgrade_paused" ]; then
        result='packages has yet to switch its APT sources to the new release'
    elif [ -n "$update_notices" ]; then
        result='- has no installable updates'
    else
        result='- is up to date'
    fi
    say "$result${update_notices:+; $update_notices}"
}

is_described_major() {
    [ "$1" -ge "$oldest_major" ] && [ "$1" -le "$newest_major" ]
}

# needs_evacuation PACKAGES: whether one of them needs a reboot, restarts corosync, or reloads what guests depend on.
needs_evacuation() {
    # The rest of a major upgrade is never small.
    [ ! -e "$upgrade_started" ] || return 0
    # On ALT Linux, firmware-linux has the microcode for AMD.
    say "$1" | grep -q -E -e 'kernel|^linux-image|dkms|zfs|^(systemd|udev|dbus)$' \
        -e 'microcode|-ucode$|^firmware-linux$' \
        -e 'corosync|^lib(knet|qb)' -e '^(pve-qemu|qemu-system|lxc|ceph|ifupdown|etcnet|openvswitch|frr)' && return 0
    # A library that is in use would be a reason for a reboot afterwards. /lib and /usr/lib may be one directory.
    libraries=$(list_loaded_libraries | awk '{ sub(/^\/usr/, "", $2); print $2 }' | sort -u)
    # shellcheck disable=SC2086 # one argument for each package
    [ -n "$libraries" ] && list_package_files $1 | sed 's|^/usr/|/|' | grep -q -x -F -e "$libraries"
}

# list_loaded_libraries: prints "/proc/PID FILE" for each shared library and QEMU binary in use, followed by
# "(deleted)" if the file was replaced. The processes of containers are left out.
list_loaded_libraries() {
    find /proc/[0-9]*/ns/pid -lname "$(readlink /proc/self/ns/pid | tr '[]' '??')" 2>/dev/null | sed 's|ns/pid$|maps|' |
        while read -r maps; do
            grep -s -H -E ' (/usr)?/(lib.*[.]so|bin/qemu)' "$maps"
        done | awk '{ sub(/.maps:.*/, "", $1); print $1, $6, $7 }' | uniq
}

# describe_reboot_reason: prints what is running although a newer version is installed.
describe_reboot_reason() {
    kernel=$(get_next_kernel)
    if [ -n "$kernel" ] && [ "$kernel" != "$(uname -r)" ]; then
        say "kernel $(uname -r) is running, $kernel is installed"
    elif [ -n "$(list_reboot_reasons)" ]; then
        say "these kernel settings have changed: $(list_reboot_reasons | join_lines ', ')"
    elif [ -e /run/reboot-required ]; then
        say 'a package has created /run/reboot-required'
    else
        process=$(list_loaded_libraries | awk '$3 == "(deleted)" && !count++ { print $1 }')
        [ -z "$process" ] || say "$(cat "$process/comm") is using files that were replaced"
    fi
}

# One medium is carried from node to node. Each node records "MEDIUM-ID MAJOR KIND TEXT" whenever it reads its state
# with the medium, and answers from that record while the medium is elsewhere. KIND is that of describe_packages.
# $source_dir is the medium's directory. With the action "due", another node asks this one about $wanted_medium.
medium_record=/var/lib/pvegen-update.medium medium_id=''

# select_medium: sets $medium_id, and refuses if the action needs a medium that is not mounted.
select_medium() {
    if ! has_medium_sources && noted_medium=$(find_noted_medium); then
        source_dir=$noted_medium
    fi
    [ -n "$source_dir" ] || return 0
    if has_medium_sources; then
        medium_id=$(identify_medium)
    elif [ -n "$noted_medium" ]; then
        read -r medium_id _ <"$medium_record"
    elif [ "$action" = due ]; then
        medium_id=$wanted_medium
    else
        refuse "$source_dir contains no APT source files (*.list, *.sources). Is the medium mounted? Is it complete?"
    fi
}

# find_noted_medium: prints the medium of this node's unfinished update, if the action can do without its packages.
find_noted_medium() {
    case $action in status | reboot | back) ;; *) return 1 ;; esac
    [ -s "$medium_record" ] || return 1
    wait_for 60 'pve-cluster to start' list_nodes
    list_notes downloaded | tail -n 1 | grep '^/'
}

# has_source_files DIRECTORY...: a mount point also exists while nothing is mounted on it.
has_source_files() {
    [ -n "$(find -H "$@" -maxdepth 1 -name '*.list' -o -name '*.sources' 2>/dev/null)" ]
}

has_medium_sources() {
    [ -n "$source_dir" ] && has_source_files "$source_dir" "$source_dir/$previous_suite" "$source_dir/$suite"
}

# get_medium_sources: prints the directory with the sources that are due. A medium can have one for each release,
# and below that one for each node with further repositories.
get_medium_sources() (
    if has_source_files "$source_dir"; then
        folder=$source_dir
    elif [ "$(get_major_version)" -lt "$oldest_major" ] && [ ! -d "$staged_sources" ]; then
        folder=$source_dir/$previous_suite
    else
        folder=$source_dir/$suite
    fi
    if has_source_files "$folder" && has_source_files "$folder/nodes/$here"; then folder=$folder/nodes/$here; fi
    say "$folder"
)

# lacks_medium: whether this run is for a medium, and this node has none, or it was replaced during the run.
lacks_medium() {
    [ -n "$source_dir" ] || return 1
    has_medium_sources || return 0
    [ -n "$medium_id" ] && [ "$medium_id" != "$(identify_medium)" ]
}

# describe_other_medium: prints a notice if this node answers from its own medium, which may be an outdated copy.
describe_other_medium() {
    [ "${wanted_medium:-$medium_id}" = "$medium_id" ] || say '; it has a different medium mounted'
}

# identify_medium: prints a checksum that changes with any package, or "unknown" unless all repositories are on it.
identify_medium() (
    checksums=$(
        for folder in "$source_dir" "$source_dir/$previous_suite" "$source_dir/$suite" "$source_dir/$suite"/nodes/*; do
            list_source_entries "$folder"
        done | print_index_checksums
    ) || checksums=''
    if [ -n "$checksums" ]; then say "$checksums" | sort | sha256sum | cut -c -64; else say unknown; fi
)

# print_index_checksums <ENTRIES: covers Debian's layout, a flat repository and ALT's layout. Fails without an index.
print_index_checksums() (
    cut -f 5-7 | sort -u | while IFS=$(printf '\t') read -r uri suites components; do
        for name in $suites; do
            root=/${uri#*:/}
            sha256sum "$root/dists/$name"/*Release "$root/$name"/Packages* "$root/$name/base/release" 2>/dev/null |
                awk -v components="$components" '{ print $1, components } END { exit !NR }' || exit 1
        done
    done
)

# describe_without_medium: does the work of describe_packages from the record. Only a finished installation counts.
describe_without_medium() {
    installed_major=$(get_major_version)
    recorded_state=$(sed -n "s/^$medium_id $installed_major //p" "$medium_record" 2>/dev/null)
    case ${recorded_state%% *} in
        - | reboot | reboot-first) classify_updates '' "$(say "$recorded_state" | sed -n 's/^[^;]*; //p')" '' ;;
        upgrade) say "$recorded_state" ;;
        *)
            medium_kind=medium
            [ "$installed_major" -ge "$oldest_major" ] || medium_kind='medium-first'
            say "$medium_kind has Proxmox VE $installed_major, and needs the medium"
            ;;
    esac
}

# describe_kernel_space_problem: prints the first place that is too full for the kernels of this update, and the fix.
describe_kernel_space_problem() {
    list_kernel_space 2>/dev/null | awk '
        { free_kib = $1; needed_kib = $2 }
        needed_kib > free_kib && !count++ {
            free = int(free_kib / 1024)
            needed = int((needed_kib + 1023) / 1024)
            sub(/^[^ ]* [^ ]* /, "")
            printf "%s has %d MiB free, but the new kernel needs about %d MiB.", $0, free, needed
            print " Remove old kernels or other files, and run this command again."
        }'
}

# list_kernel_space: prints "FREE NEEDED PLACE", in KiB, for each place that gets a part of a new kernel. The sizes are
# those of the kernel's installed predecessor.
list_kernel_space() {
    predecessors=$(list_kernel_predecessors | grep .) || return 0
    boot_size=0 modules_size=0
    for predecessor in $predecessors; do
        image_size=$(measure_files "/boot/vmlinuz-$predecessor" "/boot/System.map-$predecessor")
        initramfs_size=$(measure_files "/boot/initrd.img-$predecessor" "/boot/initrd-$predecessor.img")
        boot_size=$((boot_size + image_size + initramfs_size))
        modules_size=$((modules_size + $(measure_files "/lib/modules/$predecessor")))
    done
    # An initramfs is rebuilt beside the old one.
    boot_size=$((boot_size + initramfs_size))
    if [ "$(stat -c %d /boot/.)" = "$(stat -c %d /lib/modules/.)" ]; then
        print_space "$(get_free_space /boot)" $((boot_size + modules_size)) 'the root file system'
    else
        print_space "$(get_free_space /boot)" "$boot_size" /boot
        print_space "$(get_free_space /lib/modules)" "$modules_size" 'the root file system'
    fi
    # proxmox-boot-tool copies only Proxmox's kernels. It deletes old ones by itself, but only after it has copied a new
    # one (update_esp_func in zz-proxmox-boot).
    predecessor=$(say "$predecessors" | grep -m 1 -e '-pve$') || return 0
    copy_size=$(measure_files --apparent-size "/boot/vmlinuz-$predecessor" "/boot/initrd.img-$predecessor")
    for partition in $(list_boot_partitions); do
        print_space "$(get_fat_space "/dev/disk/by-uuid/$partition")" "$copy_size" "the EFI system partition $partition"
    done
}

# print_space FREE NEEDED PLACE: prints them, unless the free space is unknown.
print_space() {
    [ -z "$1" ] || say "$*"
}

# measure_files PATH...: prints the KiB that those which exist take up, after any compression by the file system.
measure_files() {
    du -s -k "$@" | awk '{ sum += $1 } END { print sum + 0 }'
}

# get_free_space DIRECTORY: prints the free KiB of its file system, including those that are reserved for root.
get_free_space() {
    stat -f -c '%f %S' "$1/." | awk '{ printf "%.0f\n", $1 * $2 / 1024 }'
}

# get_fat_space DEVICE: prints its free KiB, if they can be read. A mount would get in the way of proxmox-boot-tool.
get_fat_space() {
    fsck.fat -n -v "$1" | awk '
        / bytes per cluster$/ { size = $1 }
        $NF == "clusters" && split($(NF - 1), count, "/") == 2 { printf "%.0f\n", (count[2] - count[1]) * size / 1024 }'
}

# describe_boot_problem RELEASE: prints why the node would not boot this kernel, and the fix; nothing if it would.
describe_boot_problem() {
    [ -n "$1" ] || return 0
    missing_features=$(list_missing_pool_features "$1" | join_lines ', ')
    [ -n "$missing_features" ] || return 0
    printf 'the next kernel, %s, cannot import the root pool: its ZFS lacks the active features %s. %s\n' \
        "$1" "$missing_features" "$(describe_kernel_fix)"
}

# describe_kernel_fix: prints how to select another kernel for the next boot.
describe_kernel_fix() {
    if [ -n "$(get_next_boot_pin)" ]; then
        say "Run on $here: proxmox-boot-tool kernel unpin --next-boot; proxmox-boot-tool refresh"
    elif [ -n "$(get_pinned_kernel)" ]; then
        say "Run on $here: proxmox-boot-tool kernel unpin; proxmox-boot-tool refresh"
    else
        say "Reinstall it, or run on $here: proxmox-boot-tool kernel pin $(uname -r); proxmox-boot-tool refresh"
    fi
}

# predict_next_kernel: prints the installed kernel that the node would boot after the update, which moves the pin of a
# described series. It prints nothing if that series has yet to be installed.
predict_next_kernel() {
    get_next_kernel
}

# check_repositories SIMULATION: prints "error TEXT" for each reason why APT's simulated update must not be installed,
# and "notice TEXT" for the updates that it misses. list_repository_faults prints lines of these kinds:
#   error TEXT    the update would mix releases
#   gap TEXT      a part of the system gets no updates. A partial medium is allowed, except for an upgrade
#   notice TEXT   anything else that the administrator should know
check_repositories() {
    wanted_major=$(get_offered_major "$1")
    if [ -d "$staged_sources" ] && [ "$wanted_major" -lt "$oldest_major" ]; then
        wanted_major=$oldest_major
    fi
    gap_kind=notice
    [ "$wanted_major" = "$(get_major_version)" ] || gap_kind=error
    { list_repository_faults "$wanted_major" "$1"; describe_ceph_upgrade "$1"; } |
        sed "s/^gap /$gap_kind /" | hide_credentials
}

# get_offered_major SIMULATION: prints the Proxmox VE major version that the node has after this update.
get_offered_major() {
    say "$1" | sed -n 's/^Inst pve-manager [^(]*(\([0-9]*\)[.].*/\1/p' | grep . || get_major_version
}

# get_suite_of MAJOR: prints the OS release of this Proxmox VE version; nothing if the script does not know it.
get_suite_of() {
    if is_described_major "$1"; then
        say "$suite"
    elif [ "$1" -eq $((oldest_major - 1)) ]; then
        say "$previous_suite"
    fi
}

# list_source_entries [DIRECTORY]: prints the records of list_apt_entries, by default for this run's sources.
list_source_entries() {
    source_folder=${1:-$(get_other_sources)}
    if [ -n "$source_folder" ]; then
        set -- "$source_folder"/*.list "$source_folder"/*.sources
    else
        set -- /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources
    fi
    for source_path; do
        [ ! -f "$source_path" ] || list_apt_entries "$source_path" "$source_path"
    done
}

# find_source_files URL: prints the APT source files that use this URL, given without its scheme.
find_source_files() {
    list_source_entries | cut -f 1,5 | grep -F -e "$1" | cut -f 1 | sort -u
}

# describe_ceph_upgrade SIMULATION: prints a line for check_repositories if the update changes the release of Ceph's
# daemons. They do not start more than two releases after the one that the cluster requires (can_upgrade_from in
# ceph_releases.cc). The number of a release is the position of its initial in the alphabet.
describe_ceph_upgrade() {
    has_ceph || return 0
    # APT prints "Inst PACKAGE [OLD-VERSION] (NEW-VERSION ...)". A version may start with an epoch.
    # shellcheck disable=SC2046 # the old and the new release
    set -- $(say "$1" | awk '$1 == "Inst" && $2 ~ /^ceph-(mon|osd)$/ && $3 ~ /^\[/ {
        for (n = 3; n <= 4; n++) {
            sub(/^.([0-9]+:)?/, "", $n)
            sub(/[^0-9].*/, "", $n)
        }
        if ($3 != $4) print $3, $4
    }')
    [ $# -gt 0 ] || return 0
    old_ceph=$1 new_ceph=$2
    required_ceph=$(list_osd_map | select_value release |
        awk '/^[l-z]/ && $0 != "unknown" { print index("abcdefghijklmnopqrstuvwxyz", substr($0, 1, 1)) }')
    if [ "$new_ceph" -lt "$old_ceph" ]; then
        say "error the update would downgrade Ceph from $old_ceph to $new_ceph. Enable a repository with Ceph $old_ceph"
    elif [ $((new_ceph - old_ceph)) -gt 2 ]; then
        ceph_advice="First upgrade it to $((old_ceph + 2))"
        say "error Ceph would not start after an upgrade from $old_ceph to $new_ceph. $ceph_advice"
    elif [ $((new_ceph - ${required_ceph:-$old_ceph})) -gt 2 ]; then
        ceph_advice='Run: ceph osd require-osd-release NAME'
        say "error Ceph $new_ceph would not start, as the upgrade to $old_ceph is unfinished. $ceph_advice"
    else
        say "notice this upgrades Ceph from $old_ceph to $new_ceph"
    fi
}

# Packages and kernels on Debian. $oldest_major is the lowest described Proxmox VE version, so a node below it needs the
# upgrade. $checker is Proxmox's program for that upgrade. SIMULATION is the output of "apt-get -s dist-upgrade".

# check_upgrade: runs Proxmox's own checker before the upgrade, and refuses if it reports a failure.
check_upgrade() {
    command -v "$checker" >/dev/null ||
        refuse "$checker is missing. The last update of the current release installs it."
    run_checker check_monitor_roles
}

# check_upgraded_node: runs the checker again before the first boot of the new release. Some faults count only now, such
# as the meta-package of a boot loader that was needed until the upgrade (check_bootloader in PVE::CLI::pve8to9).
check_upgraded_node() {
    has_note 'changed release' && [ "$(get_major_version)" -eq "$oldest_major" ] || return 0
    if command -v "$checker" >/dev/null; then
        # check_upgrade has seen that the roles are described. The API no longer lists their dropped privilege.
        run_checker true
    else
        say "$checker is missing, so the upgraded node is not checked again."
    fi
}

# run_checker ROLE-TEST: shows the checker's warnings, and refuses if it reports a failure. The failure about roles is
# accepted if the command ROLE-TEST succeeds.
run_checker() {
    # The exit status is 0 whatever it finds, and the summary always has "WARNINGS:" and "FAILURES:" (checklist in
    # PVE::CLI::pve8to9). The Perl of Debian 10 ignores NO_COLOR.
    report=$(ANSI_COLORS_DISABLED=1 NO_COLOR=1 "$checker" --full </dev/null 2>&1)
    if ! say "$report" | grep -q '^FAILURES: '; then
        say "$report" | tail -n 5
        refuse "$checker stopped before its summary. See: $checker --full"
    fi
    checker_lines=$(say "$report" | grep -e '^WARN:' -e '^FAIL:')
    accepted_failures=0
    # check_custom_pool_roles in PVE::CLI::pve8to9 fails on roles that "need to be adapted after the upgrade". That is
    # what apply does, and it cannot be done earlier: version 8 lacks the privileges that replace VM.Monitor.
    role_failure="^FAIL: .* role.* 'VM[.]Monitor' privilege"
    if say "$checker_lines" | grep -q -e "$role_failure" && "$1"; then
        checker_lines=$(say "$checker_lines" | grep -v -e "$role_failure")
        accepted_failures=1
    fi
    say "${checker_lines:-$checker reports nothing that needs your attention.}"
    if say "$checker_lines" | grep -q '^FAIL: systemd-boot meta-package' && [ "$(get_major_version)" -ge 9 ]; then
        say 'To remove it and keep the boot loader: apt-get install systemd-boot-efi systemd-boot-tools systemd-boot-'
    fi
    if [ -n "$source_dir" ] && say "$checker_lines" | grep -q -e systemd-boot -e grub-efi -e microcode; then
        say 'To install an advised package from the medium, mount it, and add these options to apt-get:' \
            " $(format_medium_options)"
    fi
    if ! say "$report" | grep -q "^FAILURES: *$accepted_failures\$"; then
        refuse "$checker reports failures. Fix them, and run this command again. For details: $checker --full"
    fi
}

# list_repository_faults MAJOR SIMULATION: prints lines for check_repositories. MAJOR is the wanted Proxmox VE version.
list_repository_faults() {
    {
        run_query call_apt cache policy
        # shellcheck disable=SC2046 # one argument for each package
        run_query call_apt cache policy $(say pve-manager base-files ceph-base \
            "$(say "$2" | list_changed_packages)" | sort -u)
    } 2>/dev/null | awk -v major="$1" -v debian=$(($1 - oldest_major + debian_major)) -v suite="$(get_suite_of "$1")" \
        -v older_suite="$previous_suite" -v newer_suite="$suite" -v uses_ceph="$(! has_ceph || say 1)" '
        # Reads the output of "apt-cache policy", followed by that of "apt-cache policy PACKAGE...", and prints lines
        # for check_repositories. Mirrors rename their suites, so a repository is judged by its packages if possible.
        # Variables: major, debian and suite, the wanted release; older_suite and newer_suite, the releases before and
        # after the upgrade; uses_ceph.
        function get_major(version) {
            sub(/^[0-9]+:/, "", version)
            sub(/[^0-9].*/, "", version)
            return version
        }
        function get_index_name(    name) {
            name = $0
            sub(/^ *-?[0-9]+ /, "", name)
            return name
        }
        function get_release_field(index_name, key,    text) {
            text = "," Release[index_name]
            return sub(".*," key "=", "", text) && sub(/,.*|$/, "", text) ? text : ""
        }

        # Reports why the package cannot be updated within the wanted major version. APT lists the newest version first.
        function check_package(name, wanted, title, fix,    row, best) {
            for (row = Count[name]; row > 0; row--)
                if (Indexes[name, row] != "" && get_major(Version[name, row]) == wanted) best = row
            if (!best)
                print "gap no enabled APT repository offers " title " " wanted " (" fix ")"
            else if (InstalledRow[name] && InstalledRow[name] < best)
                print "gap the APT repositories have only " name " " Version[name, best] ", older than installed"
            else if (!CandidateRow[name] || CandidateRow[name] > best)
                print "gap an APT pin excludes " name " " Version[name, best] " (see: apt-cache policy " name ")"
        }

        # Returns the codename of an index of Debian or Proxmox that belongs to another release.
        function get_foreign_codename(index_name,    codename, stem) {
            if (suite == "" || index_name in IsRight) return ""
            if (get_release_field(index_name, "o") !~ /^(Debian|Proxmox)/) return ""
            codename = stem = get_release_field(index_name, "n")
            sub(/[-\/].*/, "", stem)
            # aptly writes the name that the site has chosen into both fields.
            if (codename == get_release_field(index_name, "a") && stem != older_suite && stem != newer_suite) return ""
            return stem == suite ? "" : stem
        }

        # Returns whether a package would come from this index, and no index of the right release has that version.
        function is_only_source(index_name,    name, sources, n, is_used) {
            for (name in CandidateRow) {
                if (CandidateRow[name] == InstalledRow[name]) continue
                is_used = 0
                n = split(Indexes[name, CandidateRow[name]], sources, "\n") - 1
                for (; n > 0 && Foreign[sources[n]] != ""; n--)
                    if (sources[n] == index_name) is_used = 1
                if (is_used && n == 0) return 1
            }
            return 0
        }

        # The packages of an older release are superseded, and a lower priority shows that the mix is intended.
        function check_releases(    n, name, word, text, version, usual) {
            for (n = 1; n <= IndexCount; n++) {
                name = IndexAt[n]
                Foreign[name] = get_foreign_codename(name)
                if (name in IsRight && Priority[name] > usual) usual = Priority[name]
            }
            for (n = 1; n <= IndexCount; n++) {
                name = IndexAt[n]
                if (Foreign[name] == "") continue
                split(name, word, " ")
                sub(/\/[^\/]*$/, "", word[2])
                text = "the APT repository " word[1] " " word[2] " is for " Foreign[name] ", not " suite
                version = get_major(get_release_field(name, "v"))
                if (Foreign[name] == older_suite || version != "" && version + 0 < debian + 0)
                    print "notice " text
                else if (Priority[name] >= (usual ? usual : 500) && is_only_source(name))
                    print "error " text " (correct its suite, or disable it)"
                else
                    print "notice " text
            }
        }

        # Only the archive of Debian, or an exact copy, is known to lack the security updates.
        function check_security(    n, name, base, security) {
            for (n = 1; n <= IndexCount; n++) {
                name = IndexAt[n]
                if (Foreign[name] != "") continue
                if (tolower(name " " Release[name]) ~ /security/) {
                    if (security == "" || Priority[name] > security) security = Priority[name]
                } else if (Release[name] ~ /(^|,)o=Debian,a=(old)*stable,/ && name in IsRight)
                    base = Priority[name]
            }
            if (base != "" && security == "")
                print "notice no enabled APT repository offers the security updates of Debian " debian
            else if (base != "" && security < base)
                print "notice the security updates have a lower APT priority than Debian (see: apt-cache policy)"
        }

        /^Package files:/ { Section = "files"; next }
        /^[^ ]/ {
            Section = NF == 1 ? "package" : ""
            Package = $1
            sub(/:$/, "", Package)
            next
        }
        Section == "files" && $1 == "release" { Release[IndexAt[IndexCount]] = substr($0, index($0, "release") + 8) }
        Section == "files" && $1 ~ /^-?[0-9]+$/ { Priority[IndexAt[++IndexCount] = get_index_name()] = $1 + 0 }
        Section != "package" { next }
        $1 == "Candidate:" { Candidate = $2 }
        /^ (\*\*\*|   ) [^ ]/ {
            Row = ++Count[Package]
            Version[Package, Row] = $1 == "***" ? $2 : $1
            if ($1 == "***") InstalledRow[Package] = Row
            if (Version[Package, Row] == Candidate "") CandidateRow[Package] = Row
        }
        /^       +-?[0-9]+ [^\/]/ {
            Indexes[Package, Row] = Indexes[Package, Row] get_index_name() "\n"
            if (Package == "pve-manager" && get_major(Version[Package, Row]) == major ||
                Package == "base-files" && get_major(Version[Package, Row]) == debian) IsRight[get_index_name()] = 1
        }
        END {
            Base = get_major(Version["base-files", CandidateRow["base-files"]])
            if (Base + 0 > debian + 0 && CandidateRow["base-files"] != InstalledRow["base-files"])
                print "error the APT repositories offer Debian " Base ", but Proxmox VE " major " needs Debian " debian
            check_package("pve-manager", major, "Proxmox VE", "enable a Proxmox repository, or a mirror of one")
            check_package("base-files", debian, "Debian", "enable a Debian repository, or a mirror of one")
            if (uses_ceph && InstalledRow["ceph-base"])
                check_package("ceph-base", get_major(Version["ceph-base", CandidateRow["ceph-base"]]), "Ceph",
                    "enable the repository of that Ceph release")
            check_releases()
            check_security()
        }
    ' | uniq
    list_medium_faults "$1" "$2"
}

# check_monitor_roles: says what happens to each custom role with VM.Monitor. Fails unless all of them are described.
check_monitor_roles() {
    monitor_roles=$(query_api /access/roles | awk -F '[/ ]' '
        { row = $2; key = $3; value = $4 }
        key == "roleid" { name[row] = value }
        key == "special" && value == 1 { is_built_in[row] = 1 }
        key == "privs" && /[ ,]VM[.]Monitor(,|$)/ { has_privilege[row] = 1 }
        END { for (row in has_privilege) if (!(row in is_built_in)) print name[row] }' | sort)
    are_roles_described=true
    for role in $monitor_roles; do
        case " $described_roles " in
            *" $role "*) say "Role $role loses VM.Monitor. After the upgrade, apply sets its described privileges." ;;
            *)
                say "Role $role has VM.Monitor. Describe its new privileges in a [[role]] table, and build again."
                are_roles_described=false
                ;;
        esac
    done
    [ -n "$monitor_roles" ] && "$are_roles_described"
}

get_major_version() {
    run_query dpkg-query -W -f "\${Version}\n" pve-manager | sed 's/[.].*//'
}

# query_manager_package NODE: prints a line with the version of pve-manager there.
query_manager_package() {
    on_node "$1" dpkg-query -W pve-manager
}

# is_partly_installed: whether a package is half installed or configured, awaits triggers, or must be reinstalled.
is_partly_installed() {
    run_query dpkg-query -W -f "\${db:Status-Abbrev}\n" | grep -q -e '^.[HUFWt]' -e R
}

# list_package_files PACKAGE...: prints the files of those that are installed.
list_package_files() {
    run_query dpkg-query -L "$@"
}

# describe_held_packages OUTPUT: names the updates that APT's simulation keeps back, and the fix.
describe_held_packages() {
    kept=$(list_kept_back_packages "$1" | join_lines ' ')
    [ -n "$kept" ] || return 0
    held=$(run_query apt-mark showhold | join_lines ' ')
    if [ -n "$held" ]; then
        say "kept back: $kept (to release the hold: apt-mark unhold $held)"
    else
        say "kept back: $kept (for the reason: apt-get -s install $kept)"
    fi
}

# find_kernel_pin: prints the file in which proxmox-boot-tool has pinned the kernel for the next boot, if any.
find_kernel_pin() {
    grep -s -l . /etc/kernel/next-boot-pin /etc/kernel/proxmox-boot-pin | sed -n 1p | grep .
}

# describe_pin_problem: prints why the kernel pin prevents this update, and fails if it does not. After an upgrade, a
# pinned node would boot a kernel of the old release.
describe_pin_problem() {
    if find_kernel_pin >/dev/null && [ "$(get_major_version)" -lt "$oldest_major" ]; then
        pin_need=$(describe_need_for_pin)
        if [ -n "$pin_need" ]; then
            say "its kernel pin prevents the upgrade, but $pin_need. Install its headers and build them first"
            return 0
        fi
    fi
    [ "$(get_major_version)" -lt "$oldest_major" ] && pin=$(find_kernel_pin) || return 1
    say "$pin pins a kernel. Before the upgrade, run there: proxmox-boot-tool kernel unpin; proxmox-boot-tool refresh"
}

describe_pinned_kernel() {
    if pin=$(find_kernel_pin); then
        pin_need=$(describe_need_for_pin)
        pin_remark=${pin_need:-to boot the newest: proxmox-boot-tool kernel unpin}
        say "kernel $(get_next_kernel) is pinned in $pin ($pin_remark)"
    fi
}

# get_next_kernel: prints the kernel that the next boot starts.
get_next_kernel() {
    if pin=$(find_kernel_pin); then
        grep -m 1 . "$pin"
    else
        get_newest_kernel
    fi
}

get_newest_kernel() {
    find /boot -name 'vmlinuz-*-pve' | sed 's/.*vmlinuz-//' | sort -V | tail -n 1
}

# list_kernel_predecessors: prints, for each kernel that the update adds, the newest installed one of the same vendor.
list_kernel_predecessors() {
    try_query call_apt get -s dist-upgrade |
        sed -n -E 's/^Inst ((proxmox|pve)-kernel|linux-image)-([0-9][^ ]*-(pve|amd64))(-signed)? .*/\3/p' |
        while read -r new_release; do
            [ ! -e "/boot/vmlinuz-$new_release" ] || continue
            find /boot/ -maxdepth 1 -name "vmlinuz-*-${new_release##*-}" | sed 's/.*vmlinuz-//' | sort -V | tail -n 1
        done
}

# Faults of the medium in $source_dir. "error TEXT" stops the update; "notice TEXT" does not. SIMULATION is the output
# of "apt-get -s dist-upgrade". Fields 1, 5 and 6 of a source entry are its file, URI and suite.

# list_medium_faults MAJOR SIMULATION: prints lines for check_repositories about what a medium lacks. MAJOR is the
# wanted Proxmox VE version.
list_medium_faults() {
    if [ -n "$(say "$2" | list_changed_packages)" ] && list_source_entries | cut -f 5 | grep -q -E '^(file|copy):'; then
        missing_files=$(try_query call_apt get -q --print-uris -y dist-upgrade | list_missing_local_packages |
            join_lines ' ')
        [ -z "$missing_files" ] ||
            say "error these packages are missing or truncated on the medium: $missing_files. $(advise_new_medium)"
    fi
    [ -n "$source_dir" ] || return 0
    if has_source_files "$source_dir" && is_pvegen_medium "$source_dir"; then
        say "notice the *.list or *.sources files in $source_dir hide the medium. Move them into another folder"
    fi
    describe_older_indexes | sed 's/^/notice /'
    if [ -n "$(say "$2" | list_changed_packages)" ]; then
        unsafe_options=$(list_unsafe_options | sort -u | join_lines ', ')
        [ -z "$unsafe_options" ] || say "notice with these options, APT may accept any package: $unsafe_options"
    fi
    # Before an upgrade, the node's own repositories are those of the old release.
    if [ "$1" = "$(get_major_version)" ]; then
        omitted_sources=$(list_omitted_repositories | join_lines ', ')
        [ -z "$omitted_sources" ] || say "notice the medium omits these APT repositories: $omitted_sources"
    fi
}

advise_new_medium() {
    report_command='pvegen-bundle FILE verify'
    if [ -n "${PVEGEN_MARKERS:-}" ] && [ -z "${PVEGEN_CONSOLE:-}" ]; then
        report_command="pvegen update --report $cluster.report"
    fi
    say "Get a new report with \"$report_command\", and then run: pvegen medium $cluster.report DIR"
}

# explain_medium_error OUTPUT: prints a space and the cause of APT's errors, if it is a known fault of the medium.
explain_medium_error() {
    [ -n "$source_dir" ] || return 0
    private_folder=$(find_private_folder "$source_dir" "$1")
    if [ -n "$private_folder" ]; then
        say " The user _apt cannot enter $private_folder. Run: chmod a+rx $private_folder, or mount with -o umask=022"
    else
        describe_older_indexes | sed 's/^the/ The/'
    fi
}

# describe_older_indexes: names a repository whose predecessor at the same path had a later date. APT silently keeps
# that one's lists, as its guard against a rollback (pkgAcqMetaBase::VerifyVendor).
describe_older_indexes() (
    list_source_entries | classify_apt_sources '' | cut -f 5,6 | while read -r uri suite_name; do
        case $suite_name in */) folder=$suite_name ;; *) folder=dists/$suite_name/ ;; esac
        folder=$(say "/${uri#file:}/$folder" | tr -s /)
        known_date=$(read_index_date "/var/lib/apt/lists/$(say "$folder" | sed 's/_/%5f/g; s,/,_,g')") || continue
        offered_date=$(read_index_date "$folder") || continue
        [ "${offered_date%% *}" -lt "${known_date%% *}" ] || continue
        printf '%s' "the medium is older than the last one, so APT ignores $folder"
        say " (${offered_date#* }, not ${known_date#* }). Make it again, from a current mirror"
        break
    done
)

# read_index_date PREFIX: prints the date of PREFIXInRelease or PREFIXRelease in seconds, and then as text.
read_index_date() {
    sed -n '/^Date: /{s///p;q;}' "$1InRelease" "$1Release" 2>/dev/null | date -u -f - '+%s %F %R' 2>/dev/null | grep .
}

# list_unsafe_options: prints "OPTION in FILE" for the options of the medium that may bypass this node's keys.
list_unsafe_options() (
    list_source_entries | cut -f 1 | uniq | while read -r path; do
        tr -d '\r' <"$path" | normalize_apt_sources "${path##*/}" | path=$path awk '
            # Reads the output of normalize_apt_sources. APT decodes the options of a one-line entry (ParseQuoteWord),
            # so each that is not known to be harmless is named.
            function check_option(name, value,    own_key) {
                name = tolower(name)
                own_key = "((/etc/apt/|/usr/share/keyrings/)([A-Za-z0-9_][A-Za-z0-9_.+-]*/?)+|[0-9A-Fa-f]+!?)"
                if (name ~ /^(arch|lang|target|pdiffs|by-hash|check-(date|valid-until)|valid-until-m..)[-+]?$/) return
                if (value ~ /^(no|false)$/) return
                if (name == "signed-by" && value ~ ("^" own_key "([, ]+" own_key ")*$")) return
                print name (value ~ /^[!-~]+$/ ? "=" value : ""), "in", ENVIRON["path"]
            }
            function check_setting(text, separator) {
                match(text, separator "|$")
                check_option(substr(text, 1, RSTART - 1), substr(text, RSTART + RLENGTH))
            }
            tolower($0) ~ /^[0-9]+ (trusted|signed-by|allow-)/ { check_setting(substr($0, length($1) + 2), " ?: ?") }
            sub(/^deb \[/, "") {
                sub(/\][^]]*$/, "")
                for (N = 1; N <= NF; N++) check_setting($N, "=")
            }
        '
    done
)

# list_omitted_repositories: prints "FILE (SUITE COMPONENT...)" for each repository of this node that the medium lacks.
list_omitted_repositories() {
    {
        list_source_entries | classify_apt_sources "$suite"
        say ''
        source_dir='' list_source_entries | classify_apt_sources "$suite"
    } | awk -F '\t' '
        # Reads the records of classify_apt_sources: those of the medium, an empty line, and those of the node. A copy
        # has another address than its original, so they are compared by suite and component. Vendors use the same
        # names as Debian, so the medium needs as many repositories with a name as the node has.
        function count_repository(side, name,    identity) {
            identity = $8 == "" ? $5 : $8
            if (!IsCounted[side, name, identity]++) Count[side, name]++
        }
        function list_components(component) {
            return split($7 == "" ? "-" : $7, component, " ")
        }
        function has_ceph_release(    release) {
            match($5, /\/ceph-[a-z]+/)
            release = substr($5, RSTART + 6, RLENGTH - 6)
            return index(CephUris, release) || HasUnnamedCeph
        }
        function find_omitted_components(    component, total, n, name, needed, omitted) {
            if ($8 == "ceph") return has_ceph_release() ? "" : " " $7
            total = list_components(component)
            for (n = 1; n <= total; n++) {
                name = $6 " " component[n]
                needed = $8 == "" ? Count["node", name] : 1
                if (Count["medium", name] < needed) omitted = omitted " " component[n]
            }
            return omitted
        }
        BEGIN { Side = "medium" }
        $0 == "" { Side = "node"; next }
        # check_package reports a medium without Proxmox VE.
        $4 !~ /(^| )deb( |$)/ || $5 ~ /^cdrom:/ || $8 == "proxmox" { next }
        Side == "medium" { IsOnMedium[$5, $6, $7] = 1 }
        Side == "medium" && $5 ~ /ceph/ {
            CephUris = CephUris " " $5
            if ($8 != "ceph") HasUnnamedCeph = 1
        }
        Side == "node" { Record[++RecordCount] = $0 }
        $8 != "ceph" { for (N = list_components(Component); N > 0; N--) count_repository(Side, $6 " " Component[N]) }
        END {
            for (N = 1; N <= RecordCount; N++) {
                $0 = Record[N]
                Omitted = find_omitted_components()
                if (Omitted == "" || ($5, $6, $7) in IsOnMedium) continue
                print $1 " (" $6 ($7 == "" ? "" : Omitted) ")"
            }
        }
    '
}

# print_package_data: prints what APT needs to decide as on this node, for `pvegen medium`. Each line starts with its
# kind. No address of a repository and no comment is printed, because they may contain credentials.
print_package_data() {
    [ -r /var/lib/dpkg/status ] || return 1
    say 'pvegen-packages 1' "cluster $cluster" "architecture $(dpkg --print-architecture)"
    dpkg --print-foreign-architectures | sed 's/^/architecture /'
    apt-config dump --no-empty --format 'option %f %v%n' APT::Install-Recommends APT::Default-Release
    relations='Pre-Depends|Depends|Recommends|Suggests|Enhances|Conflicts|Breaks|Replaces|Provides'
    properties='Status|Version|Architecture|Multi-Arch|Source|Section|Priority|Essential|Protected|Installed-Size'
    print_stanza_fields status "Package|$properties|$relations" /var/lib/dpkg/status
    print_stanza_fields automatic 'Package|Architecture|Auto-Installed' /var/lib/apt/extended_states
    for pin_file in /etc/apt/preferences /etc/apt/preferences.d/*; do
        # APT ignores other names (GetListOfFilesInDir in fileutl.cc).
        say "${pin_file##*/}" | grep -q -x -E -e '[A-Za-z0-9_:-]+|[A-Za-z0-9_:.-]+[.]pref' || continue
        print_stanza_fields pin 'Package|Pin|Pin-Priority' "$pin_file"
    done
    for key_file in /etc/apt/trusted.gpg /etc/apt/trusted.gpg.d/*.gpg /etc/apt/trusted.gpg.d/*.asc \
        /usr/share/keyrings/*-archive-keyring.gpg /etc/apt/keyrings/pvegen-repository-*.asc; do
        if is_public_keyring "$key_file"; then say "key $key_file $(base64 -w 0 "$key_file")"; fi
    done
    list_source_entries | classify_apt_sources "$suite" | awk -F '\t' '
        { uri = $5; components = $7; kind = $8 }
        kind == "system" { print "components", components }
        kind == "ceph" && match(uri, /\/ceph-[a-z]+/) { print "ceph", substr(uri, RSTART + 6, RLENGTH - 6) }' | sort -u
    say end
}

# print_stanza_fields KIND FIELDS FILE: prints the fields whose names match, each on one line, and KIND alone between
# the stanzas.
print_stanza_fields() {
    [ -f "$3" ] || return 0
    awk -v kind="$1" -v names="$2" '
        function end_field() {
            gsub(/[^ -~]/, " ", field)
            if (tolower(field) ~ pattern) print kind, field
            field = ""
        }
        BEGIN { pattern = "^(" tolower(names) "):" }
        /^#/ { next }
        /^[ \t\r]*$/ { end_field(); print kind; next }
        /^[ \t]/ { field = field $0; next }
        { end_field(); field = $0 }
        END { end_field(); print kind }' "$3"
}

# is_public_keyring FILE: APT reads keys as an ordinary user. A binary file starts with the tag of a public key.
is_public_keyring() {
    [ -n "$(find -L "$1" -prune -type f -perm -004 2>/dev/null)" ] || return 1
    case $(od -A n -t x1 -N 1 "$1") in
        *98 | *99 | *c6) true ;;
        *) grep -q 'BEGIN PGP PUBLIC KEY' "$1" && ! grep -q 'PRIVATE KEY' "$1" ;;
    esac
}

# The file names must not start with 50-pve- or 50-pmx-. Proxmox's virtual-function-naming-helper renames the virtual
# functions of a NIC that has such a file, and its pinning tool skips that NIC (get_pinned in
# PVE::CLI::pve_network_interface_pinning). udev applies the first file that matches, so those of Proxmox VE and of the
# administrator take precedence over these.
link_dir=/etc/systemd/network
link_prefix=$link_dir/90-pvegen-
# Proxmox VE and earlier versions of this script write here. Debian's initramfs gets no files from there (hooks/udev in
# initramfs-tools), so it assigns the default names, and two NICs that have exchanged those block each other.
local_link_dir=/usr/local/lib/systemd/network

# list_nics: prints "NAME MAC" with the permanent address. udev cannot safely assign a kernel name such as eth0.
list_nics() {
    for nic in /sys/class/net/*; do
        case ${nic##*/} in eth[0-9]*) continue ;; *) ;; esac
        if [ -e "$nic/device" ] && [ ! -e "$nic/device/physfn" ]; then
            # ip shows "permaddr" only if the address was changed.
            mac=$(try_query ip -o link show dev "${nic##*/}" | sed -n 's/.* permaddr \([^ \\]*\).*/\1/p')
            say "${nic##*/} ${mac:-$(cat "$nic/bonding_slave/perm_hwaddr" 2>/dev/null || cat "$nic/address")}"
        fi
    done
}

# list_used_virtual_functions: prints "NAME PATH" for those that are up. The others are spare, or meant for guests.
list_used_virtual_functions() {
    for nic in /sys/class/net/*; do
        case ${nic##*/} in eth[0-9]*) continue ;; *) ;; esac
        if [ -e "$nic/device/physfn" ] && [ $(($(cat "$nic/flags" 2>/dev/null || say 0) & 1)) -eq 1 ]; then
            udevadm info --query=property --path="$nic" | sed -n "s/^ID_PATH=/${nic##*/} /p"
        fi
    done
}

# list_old_link_files: prints the files that earlier versions wrote. Those of Proxmox VE have no AlternativeNamesPolicy.
list_old_link_files() {
    for file in "$local_link_dir"/90-pvegen-*.link; do
        # install_pve.sh also pinned the kernel's names. udev can swap those only after the initramfs has replaced them.
        case ${file##*/90-pvegen-} in eth[0-9]*) continue ;; *) ;; esac
        if [ -f "$file" ]; then say "$file"; fi
    done
    for file in "$local_link_dir"/50-pve-*.link; do
        [ -f "$file" ] || continue
        name=${file##*/50-pve-}
        old_pin=$(printf '%s\n' '[Match]' "$(grep '^MACAddress=' "$file")" 'Type=ether' '' '[Link]' \
            "Name=${name%.link}" 'AlternativeNamesPolicy=database onboard slot path')
        if [ "$(cat "$file")" = "$old_pin" ]; then say "$file"; fi
    done
}

# find_foreign_link_file MAC: prints the first link file for this NIC that no version of this script has written.
find_foreign_link_file() {
    grep -l -s -i -E "^[[:space:]]*(Permanent)?MACAddress[[:space:]]*=.*$1" \
        "$link_dir"/*.link "$local_link_dir"/*.link |
        grep -v -F -e /90-pvegen- | grep -v -x -F -e "$(list_old_link_files)" |
        awk -F / '!first || $NF < first { first = $NF; path = $0 } END { if (first) print path }'
}

# list_pending_nic_renames: names each NIC to which such a file does not give its current name.
list_pending_nic_renames() {
    list_nics | while read -r name mac; do
        file=$(find_foreign_link_file "$mac")
        if [ -n "$file" ] && ! tr -d ' \t' <"$file" | grep -q -x -F -e "Name=$name"; then
            say "$name may get another name at the next boot, because of $file." \
                "Set Name=$name there, or reboot first if the new name is intended."
        fi
    done
}

require_stable_nic_names() {
    renamed=$(list_pending_nic_renames)
    [ -z "$renamed" ] || refuse "$renamed"
}

# has_outdated_link_files INITRAMFS: returns whether there are pins, and their directory is newer than this file.
has_outdated_link_files() {
    set -- "$1" "$link_prefix"*.link
    [ -e "$1" ] && [ -e "$2" ] && [ -n "$(find "$link_dir/." -prune -newer "$1")" ]
}

# DKMS skips a kernel without headers, and a driver without AUTOINSTALL, with the exit status 0 (dkms_autoinstaller, and
# autoinstall in dkms). These functions read files, because "dkms status" names packages instead of modules, and does
# not know the kernel's own modules.

# list_dkms_warnings RELEASE: prints a warning and the fixes if this kernel lacks a loaded DKMS module.
list_dkms_warnings() (
    release=$1
    missing_modules=$(list_missing_dkms_modules "$release" | join_lines ', ')
    [ -n "$missing_modules" ] || return 0
    say "Warning: the next kernel, $release, lacks these loaded DKMS modules: $missing_modules"
    {
        say "Their devices may not work after the boot. If one is a NIC, $here may be unreachable."
        list_kernel_modules "$release" | grep -x -F -e "$(list_missing_dkms_modules "$release")" | sort -u |
            join_lines ', ' | sed 's/^/The kernel has its own version of these, which may lack features: /'
        advise_dkms_build "$release"
        advise_keeping_kernel
    } | sed 's/^/  /'
)

# list_missing_dkms_modules RELEASE: prints the loaded DKMS modules that this kernel lacks.
list_missing_dkms_modules() (
    release=$1
    needed_modules=$(list_loaded_dkms_modules)
    [ -n "$release" ] && [ -n "$needed_modules" ] || return 0
    present_modules=$({
        list_installed_builds "$release"
        list_kernel_modules "$release" | grep -x -F -e "$needed_modules" | filter_replaceable_modules
    } | grep -x -F -e "$needed_modules")
    list_missing_words "$needed_modules" "$present_modules"
)

# list_loaded_dkms_modules: if lsmod fails, all DKMS modules count as loaded.
list_loaded_dkms_modules() (
    dkms_modules=$(list_dkms_modules | tr - _ | sort -u)
    [ -n "$dkms_modules" ] || return 0
    loaded_modules=$(lsmod) || loaded_modules=$dkms_modules
    say "$loaded_modules" | cut -d ' ' -f 1 | grep -x -F -e "$dkms_modules" | sort
)

# list_dkms_modules: prints the modules that DKMS provides for any kernel, or provided when this update began.
list_dkms_modules() {
    find /var/lib/dkms/*/*/*/*/module /lib/modules/*/updates/dkms 2>/dev/null | extract_module_names
    # The update of a driver deletes all builds of its old version. The name of its package is the module's default.
    name_setting='PACKAGE_NAME|(BUILT|DEST)_MODULE_NAME[^=]*'
    sed -n -E "s/^[[:space:]]*($name_setting)=[\"']?([A-Za-z0-9_-]+).*/\\3/p" \
        /var/lib/dkms/*/*/source/dkms.conf 2>/dev/null
    list_notes module
}

# list_kernel_modules RELEASE: prints its installed and its built-in modules, named as by lsmod.
list_kernel_modules() (
    module_dir=/lib/modules/$1
    {
        find "$module_dir/"
        cat "$module_dir/modules.builtin"
    } 2>/dev/null | extract_module_names | tr - _
)

# list_installed_builds RELEASE: prints the modules that were added to this kernel. DKMS may also install among the
# kernel's own, and then its link kernel-RELEASE-ARCHITECTURE shows that (do_install in dkms).
list_installed_builds() (
    module_dir=/lib/modules/$1
    find "$module_dir/updates" "$module_dir/extra" /var/lib/dkms/*/"kernel-$1"-*/module 2>/dev/null |
        extract_module_names | tr - _
    # DKMS can rename a module's file (DEST_MODULE_NAME), as it does for Debian's nvidia-current.ko.
    dkms_dir=$module_dir/updates/dkms
    modinfo -F name "$dkms_dir"/*.ko "$dkms_dir"/*.ko.[gx]z "$dkms_dir"/*.ko.zst 2>/dev/null
)

# filter_replaceable_modules <NAMES: prints those for which a kernel's own module of the same name is enough: ZFS, and
# modules that are loaded from the kernel's own tree already. Any other has the taint O (show_taint in the kernel).
filter_replaceable_modules() (
    while read -r module; do
        case $module in
            zfs | spl | icp | zavl | zcommon | zlua | znvpair | zunicode | zzstd) say "$module" ;;
            *) taint=$(cat "/sys/module/$module/taint" 2>/dev/null) && [ "${taint#*O}" = "$taint" ] && say "$module" ;;
        esac
    done
)

# extract_module_names <PATHS: the suffixes are those of set_module_suffix in dkms.
extract_module_names() {
    sed -n -E 's,^.*/([^/]+)[.]ko([.](gz|xz|zst))?$,\1,p'
}

# advise_dkms_build RELEASE: DKMS does not rebuild the initramfs, which a disk controller's driver must be in.
advise_dkms_build() (
    release=$1
    if [ -e "/lib/modules/$release/build/include" ]; then
        say "The kernel's headers are installed. To build a driver that \"dkms status\" lists, run on $here:" \
            "  dkms install NAME/VERSION -k $release"
    else
        if lacks_medium; then say "Mount the medium at $source_dir."; fi
        say "To build them, run on $here:" \
            "  apt-get install $(list_header_packages "$release")$(format_medium_options)" \
            "  dkms autoinstall -k $release"
    fi
    say "  update-initramfs -u -k $release"
)

# list_header_packages RELEASE: prints them in one line.
list_header_packages() (
    release=$1
    prefix=proxmox-headers
    [ "$(get_major_version)" -ge 8 ] || prefix=pve-headers
    case $release in
        # The package of the series brings the headers of later kernels.
        *-pve) say "$prefix-$release $prefix-${release%.*}" ;;
        *) say "linux-headers-$release" ;;
    esac
)

# advise_keeping_kernel: prints how to boot the running kernel again, unless it has lost its image or a module.
advise_keeping_kernel() (
    release=$(uname -r)
    [ -e "/boot/vmlinuz-$release" ] && [ -z "$(list_missing_dkms_modules "$release")" ] || return 0
    say 'To keep the running kernel instead:'
    if [ -n "$(get_next_boot_pin)" ]; then
        say "  proxmox-boot-tool kernel pin $release --next-boot; proxmox-boot-tool refresh"
    fi
    say "  proxmox-boot-tool kernel pin $release; proxmox-boot-tool refresh"
)

# describe_need_for_pin: prints why the node should not boot its newest kernel; nothing if it can.
describe_need_for_pin() (
    release=$(get_newest_kernel)
    missing_modules=$(list_missing_dkms_modules "$release" | join_lines ', ')
    [ -z "$missing_modules" ] || say "$release lacks the DKMS modules $missing_modules"
)

# Which node and action are next. KIND is what a node needs (see describe_packages): "-" for nothing, "!" for an error,
# small, packages, reboot, upgrade, repair or medium. "-first" marks the updates that must precede an upgrade.
# $kind and $state ("KIND TEXT") are those of this node. A node with a file in $lock_dir is being updated.

# select_next_action KIND: prints the action that is due on this node; "-" for none, "!" for an error, and "mount"
# if it needs the medium first.
select_next_action() {
    selected_action=$(select_action_by_kind "$1")
    case $selected_action in
        guests | packages) if lacks_medium; then selected_action=mount; fi ;;
        *) ;;
    esac
    say "$selected_action"
}

select_action_by_kind() {
    case ${1%-first} in
        !) say ! ;;
        repair | small) say packages ;;
        -) if holds_update_lock; then say back; else say -; fi ;;
        *)
            if holds_update_lock && [ "$1" = upgrade ] && [ ! -d "$staged_sources" ]; then
                # This round has installed the last updates of the current release.
                say back
            elif ! is_evacuated || [ -n "$(list_running_guests)" ]; then
                # After "reboot" has suspended HA, only "back" resumes it.
                if has_note 'changed disarm' || has_note 'changed ha-services'; then say back; else say guests; fi
            elif [ "${1%-first}" = reboot ]; then
                say reboot
            else
                say packages
            fi
            ;;
    esac
}

# query_node NODE: prints "ACTION KIND TEXT" for any node, by sending this script to it. "?" means no answer.
query_node() {
    if [ "$1" = "$here" ]; then
        say "$(select_next_action "$kind") $state"
    elif ! is_node_online "$1"; then
        say '? ? is offline'
    else
        quoted_dir=$(say "$source_dir" | sed "s/[^A-Za-z0-9_/.-]/\\\\&/g")
        try_query on_node "$1" sh -s due ${source_dir:+"$quoted_dir" "medium=${medium_id#unknown}"} <"$0" |
            tail -n 1 | grep . || say '? ? does not accept root by SSH, or its pve-cluster is not running'
    fi
}

# survey_nodes: prints the state of each node, and sets:
#   $next                "NODE ACTION" for the next command, or nothing
#   $unreachable_nodes   the nodes that do not answer
#   $outdated_nodes      the nodes that lack the last updates of the release before the upgrade
#   $older_nodes         the nodes with an older release than this one
survey_nodes() {
    unreachable_nodes='' outdated_nodes='' older_nodes='' queue=''
    # A partly installed node may not see the others.
    nodes=$(list_nodes || say "$here")
    answers=$(
        for node in $nodes; do
            say "$node $(query_node "$node")" &
        done
        wait
    )
    while read -r node node_action node_kind text; do
        print_node_state "$node" "$text"
        print_marker node "$node" "$node_action" "$node_kind" "$text"
        if has_older_release "$node" "$node_kind"; then older_nodes="$older_nodes $node"; fi
        case $node_kind in *-first | !) outdated_nodes="$outdated_nodes $node" ;; *) ;; esac
        case $node_kind in '?') unreachable_nodes="$unreachable_nodes $node" ;; *) ;; esac
        if [ "$node_action" != - ]; then
            node_rank=$(rank_node "$node" "$node_action" "$node_kind")
            # Within a rank, older nodes come first, because they may be unable to take the guests of newer ones.
            node_rank=$node_rank.$(query_sortable_version "$node" "$node_action")
            # Then the medium stays where it is, and the node that runs all_nodes.sh follows the others.
            case $node_action:$node in
                "mount:$here") node_rank=$node_rank.1 ;;
                mount:*) node_rank=$node_rank.2 ;;
                *:"${PVEGEN_CONSOLE:-}") node_rank=$node_rank.0 ;;
                *) ;;
            esac
            queue=$(say "$queue" "$node_rank $node $node_action")
        fi
    done <<END
$(say "$answers" | sort)
END
    next=$(say "$queue" | sort | sed -n '/./{s/^[0-9.]* //p;q;}')
    # This node's error may be a fault of the medium, which would then be carried from node to node forever.
    if [ "$kind" = ! ] && [ "${next#* }" = mount ] && [ ! -e "$lock_dir/${next% *}" ]; then next="$here !"; fi
    # If this node has the older release too, no other one is older than it.
    case "$older_nodes " in *" $here "*) older_nodes='' ;; *) ;; esac
}

# has_older_release NODE KIND: "-first" is missing if the target allows both major versions.
has_older_release() {
    case $2 in
        *-first | upgrade) true ;;
        medium) [ "$(query_major_version "$1")" = $(($(get_major_version) - 1)) ] ;;
        *) false ;;
    esac
}

# rank_node NODE ACTION KIND: the lowest rank is next. Upgrades precede later updates, since guests cannot migrate
# from an upgraded node to an older one.
rank_node() {
    if [ -e "$lock_dir/$1" ]; then
        say 0
    else
        case $2:$3 in
            *-first) say 1 ;;
            *:upgrade) say 2 ;;
            '?':* | !:*) say 4 ;; # no answer, or an error
            *) say 3 ;;
        esac
    fi
}

# query_sortable_version NODE ACTION: prints the node's version of pve-manager with a fixed width, such as 000900020011.
# An unknown version sorts last.
query_sortable_version() {
    { [ "$2" = '?' ] || try_query query_manager_package "$1" </dev/null; } | awk '
        match($0, /[0-9]+[.][0-9]+[.-][0-9]+/) { version = substr($0, RSTART, RLENGTH) }
        END {
            if (!split(version, part, /[.-]/)) part[1] = 9999
            printf "%04d%04d%04d\n", part[1], part[2], part[3]
        }'
}

# print_node_state NODE TEXT: prints the node's row of the survey.
print_node_state() {
    say_as routine "$(printf '  %-12s %s' "$1" "$2")"
    print_marker state "$1" "$2"
}

print_next_command() {
    next_node=${next% *} next_action=${next#* }
    case $next in
        '') say_as routine '' 'Nothing is left to do.' ;;
        *' !' | *' ?')
            say_as routine '' "Next is $next_node. Fix its problem first, see above."
            if [ -e "$lock_dir/$next_node" ]; then
                say_as routine 'To cancel its update, run there: sh update.sh back'
            fi
            ;;
        *' mount')
            say_as routine '' "Next, on $next_node, mount the medium and run: $(format_command '')"
            print_marker next "$next"
            ;;
        *)
            say_as routine '' "Next, on $next_node: $(format_command "$next_action")"
            print_marker next "$next"
            ;;
    esac
}

# report_progress: after an action, shows this node's state, or that of all nodes once this one is done.
report_progress() {
    if holds_update_lock; then
        print_node_state "$here" "${state#* }"
        next="$here $(select_next_action "$kind")"
    else
        survey_nodes
    fi
    print_next_command
}

# These functions print only markers, from which `pvegen update` composes its summary.
# A marker is a line "pvegen-WORD ...". The noted guests are those that were running at the start. TOOL is qm or pct.

# report_preview: reports the packages that the last survey has found, and what "guests" would do at present.
report_preview() {
    try_query call_apt get -s dist-upgrade | list_changed_packages | while read -r previewed_package; do
        print_marker package "$previewed_package"
    done
    # Without the other nodes' figures, the plan would shut every guest down.
    are_all_nodes_online && has_memory_reports || return 1
    plan_guests | while read -r tool id method _; do
        case $tool:$method in
            *:unknown) fate=unchecked ;;
            *shutdown) fate=shutdown ;;
            qm:*) fate=live ;;
            *) fate=restart ;;
        esac
        print_marker guest "$fate" "$here" "$(format_guest "$tool" "$id")"
    done
}

# report_noted_guests FUNCTION: reports the node of each noted guest, and the state that "FUNCTION NODE TOOL ID" prints.
report_noted_guests() {
    list_noted_guests | while read -r tool id; do
        location=$(find_guest_node "$id")
        [ -z "$location" ] ||
            print_marker guest "$("$1" "$location" "$tool" "$id")" "$location" "$(format_guest "$tool" "$id")"
    done
}

# get_evacuated_state NODE: after evacuate_guests, no guest runs on this node.
get_evacuated_state() {
    if [ "$1" = "$here" ]; then say stopped; else say migrated; fi
}

# get_returned_state: return_guests has required that all guests run, except with "back off".
get_returned_state() {
    if [ -z "$off" ]; then say running; else say unknown; fi
}

# query_guest_state NODE TOOL ID: a paused guest counts as running.
query_guest_state() {
    case $(is_node_online "$1" && get_guest_status "$@") in
        '') say unknown ;;
        stopped) say stopped ;;
        *) say running ;;
    esac
}

# report_guest_locations: reports the guests of the node that is being updated, which may be another one that is down.
report_guest_locations() (
    list_nodes >/dev/null || exit 1
    lock=$lock_dir/$(get_other_lock_holder || say "$here")
    report_noted_guests query_guest_state
)

# --- The secrets filter for the messages of outside programs

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_secret_text='
# --- secrets/text.awk
# Hides secrets in free text, such as messages, commands and their output. Free text has no list of harmless forms, so a
# secret is recognized by the name before it. A name hides one value, and never a part of another argument or line.
#
# IsFromApt: all of the text is about APT repositories. Otherwise APT'\''s messages are recognized by their prefix.
#
# The shell function may_need_filter must accept every text that these functions change.

BEGIN {
    SecretName = "(passwd|password|passphrase|pwd|psk|secret|token|bearer|community|headers?"
    SecretName = SecretName "|(api|auth|private|shared)key|[^a-z](key|pass|pin))[0-9]?"
}

function hide_in_text(text,    at) {
    # An encrypted key has headers and an empty line before its content (RFC 1421).
    if (IsInPrivateKey && text ~ /^[-+ #]*((Proc-Type|DEK-Info): [-A-Z0-9,]+)?$/) return text
    if (IsInPrivateKey && text ~ /^[-+ #]*[A-Za-z0-9+\/=]+$/ && match(text, /^( *#)?[-+ ] */))
        return substr(text, 1, RLENGTH) "(hidden)"
    IsInPrivateKey = text ~ /^[-+ #]*-----BEGIN [A-Z ]*PRIVATE KEY-----$/
    if (IsFromApt || text ~ /(^|[ \t=])([EWN]:|Err|(Get|Hit|Ign|Err):[0-9]+|Failed to fetch) /)
        text = hide_repository_paths(text)
    text = hide_ceph_keys(text)
    if (text ~ /^    # id: /) return hide_in_failure_id(text)
    # A TAP directive is not a part of the description before it.
    at = text ~ /^ *(not )?ok / ? index(text, " # ") : 0
    return at ? hide_in_words(substr(text, 1, at)) hide_in_words(substr(text, at + 1)) : hide_in_words(text)
}

# Ceph quotes a key that it cannot parse. In base64, a key starts with its type, 1 or 2 (CryptoKey::encode).
function hide_ceph_keys(text,    done, word) {
    done = ""
    while (match(" " text, /[^A-Za-z0-9]A[Qg][A-D][A-Za-z0-9+\/]+=*/)) {
        word = substr(text, RSTART, RLENGTH - 1)
        done = done substr(text, 1, RSTART - 1) (length(word) < 30 ? word : "(hidden)")
        text = substr(text, RSTART + length(word))
    }
    return done text
}

# Some APT repositories have an access token in their path, before "dists" or "pool". APT also names its lists by it.
function hide_repository_paths(text,    done, url, file) {
    gsub(/_[^ \t\/]*_dists_/, "_(hidden)_dists_", text)
    done = ""
    while (match(text, /(https?|ftp|rsync|ssh):\/\/[^ \t]*[^ \t"'\''.,:;]/)) {
        done = done substr(text, 1, RSTART - 1)
        url = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        file = match(url, /\/(dists|pool)\/[^@]*$/) ? substr(url, RSTART) : ""
        done = done hide_in_url(substr(url, 1, length(url) - length(file))) file
    }
    return done text
}

function hide_in_url(url,    parts, count, i) {
    sub(/:\/\/.*@/, "://(hidden)@", url)
    count = split(url, parts, "/")
    url = parts[1] "//" (parts[3] ~ /[?#]/ ? "(hidden)" : parts[3])
    for (i = 4; i <= count; i++)
        url = url "/" (parts[i] == "" || is_harmless_url_directory(parts[3], parts[i]) ? parts[i] : "(hidden)")
    return url
}

function is_harmless_url_directory(host, name) {
    if (host ~ /(^|[.@])(proxmox[.]com|debian[.]org|altlinux[.]org)$/) return 1
    return tolower(name) ~ /^(debian(-security)?|security|pve|pbs(-client)?|ceph-[a-z]+|mirrors?|proxmox|packages)$/ ||
        tolower(name) ~ /^(pub|linux|distributions|alt|altlinux|[pc][0-9][0-9.f]*|branch)$/
}

# An ID is "KEY|NAME=VALUE|...". Each NAME is a placeholder of a message, and says nothing about its value.
function hide_in_failure_id(text,    parts, count, i, at) {
    count = split(text, parts, "[|]")
    text = hide_in_words(parts[1])
    for (i = 2; i <= count; i++) {
        at = match(parts[i], /^[a-z_]+=/) ? RLENGTH : 0
        text = text "|" substr(parts[i], 1, at) hide_in_words(substr(parts[i], at + 1))
    }
    return text
}

function hide_in_words(text,    done, word, before) {
    done = before = ""
    if (find_value_after_colon(text)) {
        done = substr(text, 1, RSTART - 1) "(hidden)"
        text = substr(text, RSTART + RLENGTH)
    }
    while (match(text, /[^ \t]/)) {
        done = done substr(text, 1, RSTART - 1)
        text = substr(text, RSTART)
        word = get_first_word(text)
        text = substr(text, length(word) + 1)
        done = done (is_secret_argument(before, word) ? "(hidden)" : hide_in_word(word))
        before = word
    }
    return done text
}

# Returns whether the text is "NAME: VALUE" with a secret, and sets RSTART and RLENGTH to the value. Several words
# without quotes are a message, such as "password: value is too short".
function find_value_after_colon(text,    size, name, value) {
    if (!match(text, /^[-+ \t#]*["'\'']?[A-Za-z_][A-Za-z0-9_.-]*["'\'']?:[ \t]+/)) return 0
    size = RLENGTH
    name = " " tolower(substr(text, 1, size))
    value = substr(text, size + 1)
    if (name !~ (SecretName "[\"'\'']?:") || name ~ /nopasswd:/ || value ~ /^[(]hidden/) return 0
    if (value ~ /^([|>][-+0-9]*|[[{])$/) return 0    # the start of a YAML or JSON block
    if (!match(value, /^("([^"\\]|\\.)*"|'\''[^'\'']*'\'')[^ \t,]*/) && !match(value, /^[^ \t]+/)) return 0
    RSTART = size + 1
    return substr(value, RLENGTH + 1) ~ /^,?[ \t]*([ \t]#.*|[?])?$/
}

# Returns one shell word. A quote counts only at its start, or at the start of an assigned value.
function get_first_word(text) {
    if (is_login_with_spaces(text)) return substr(text, 1, RLENGTH)
    if (!match(text, /^([^ \t'\'']*=)?'\''[^'\'']*('\''\\'\'''\''[^'\'']*)*'\''[^ \t]*/) &&
        !match(text, /^[^ \t"'\'']*="[^"]*"[^ \t]*/)) match(text, /^[^ \t]+/)
    return substr(text, 1, RLENGTH)
}

# Returns whether the text starts with a URL whose password has spaces, and sets RLENGTH to the length of that URL.
# A port, an option or a closing quote shows that the "@" belongs to a later argument.
function is_login_with_spaces(text,    login) {
    if (!match(text, /^[^ \t]*:\/\/[^ \t\/:@[]*:[^@]*@[^ \t]*/)) return 0
    login = substr(text, 1, RLENGTH)
    return login !~ /^[^ \t]*:\/\/[^:]*:[0-9]+[^A-Za-z0-9]|[ \t]-|["'\''][ \t]|[ \t]["'\'']/
}

function is_secret_argument(option, word) {
    if (word ~ /^(--[a-z][a-z0-9_-]*$|[(]hidden)/) return 0
    if (option == "--encryption-key" && word ~ /^\/root\/[^\/]+[.]enc$/) return 0    # a file that our advice names
    if (option == "-u" || option == "--user") return word ~ /:./
    return option == "Bearer" || option ~ /^-[-A-Za-z0-9_]*$/ && tolower(option) ~ (SecretName "$")
}

function hide_in_word(word,    at) {
    if (word ~ /^'\''[a-z0-9]+:\/\/[^\/]*:[^\/]*@/) sub(/:\/\/[^\/]*@/, "://(hidden)@", word)    # one URL, with spaces
    if (word ~ /^'\''.*'\''/) {
        at = match(word, /'\''[^'\'']*$/)
        return "'\''" hide_in_words(substr(word, 2, at - 2)) "'\''" hide_in_word(substr(word, at + 1))
    }
    # A password may contain "/" and "@". If the "@" could also be in a path, the text after it is not the host.
    sub(/:\/\/[^\/:@]*(:[0-9]*)?\/.*@.*/, "://(hidden)", word)
    sub(/:\/\/.*@/, "://(hidden)@", word)
    sub(/^--user=.*:.+/, "--user=(hidden)", word)
    if (!match(" " tolower(word), SecretName "=")) return word
    at = RSTART + RLENGTH - 1
    return at > length(word) || substr(word, at, 7) == "(hidden" ? word : substr(word, 1, at - 1) "(hidden)"
}

# In a configuration file, a value extends to the end of its line.
function hide_named_setting(text,    lower) {
    lower = " " tolower(text)
    gsub(/nopasswd:/, "_________", lower)    # a tag in sudoers
    if (!match(lower, SecretName "[\"'\'']?[ \t]*[=: \t][ \t]*") || RSTART + RLENGTH - 1 > length(text))
        return text
    return substr(text, 1, RSTART + RLENGTH - 2) "(hidden)"
}
'

# filter_messages <TEXT: hides secrets, and replaces control characters by "?". ssh ends its lines with a CR.
filter_messages() {
    tr -d '\r' | tr '\000-\010\013-\037\177' '?' | awk "$awk_secret_text"'{ print hide_in_text($0) }'
}

# --- The messages of failed queries; see run_query

# show_failed_queries: prints them on standard error, without secrets and control characters.
show_failed_queries() {
    if ! has_failed_query; then return 0; fi
    take_failed_queries | filter_messages >&2
}

# end_queries STATUS: runs at the exit. After a success, the failures that the script has dealt with are not shown.
end_queries() {
    if [ "$1" = 0 ] && ! has_unanswered_query; then forget_failed_queries; else show_failed_queries; fi
}

# begin_queries: records the failed queries from now on.
begin_queries() {
    watch_queries
    trap 'end_queries "$?"' EXIT
}

# watch_pmxcfs: notes the process that provides /etc/pve now, for check_pmxcfs.
watch_pmxcfs() {
    watched_pmxcfs=$(query_file /run/pve-cluster.pid)
}

# check_pmxcfs: records a failed query if that process has ended. /etc/pve was then empty for a while, and a test for
# a file or a pattern cannot report that.
check_pmxcfs() {
    if [ -z "${watched_pmxcfs+set}" ]; then return 0; fi
    if [ -e /etc/pve/.members ] && [ "$(query_file /run/pve-cluster.pid)" = "$watched_pmxcfs" ]; then return 0; fi
    record_query 1 'pve-cluster has stopped or restarted while this script was reading its files.' needed ls /etc/pve
}

# lacks_answers: returns whether a query has failed whose answer is needed, or /etc/pve was away.
lacks_answers() {
    check_pmxcfs
    has_unanswered_query
}

# require_answers: refuses if a query has failed whose answer is needed. Call it before a change.
require_answers() {
    if lacks_answers; then refuse "$unanswered_advice"; fi
}

unanswered_advice='A query has failed. Fix the error shown above, then run this command again.'

# --- The secrets filter for APT's output, which also hides the directories of a URL that are not known to be harmless

# hide_credentials <TEXT: filters APT's output, its source files, or a command.
hide_credentials() {
    awk -v IsFromApt=1 "$awk_secret_text"'{ print hide_in_text($0) }'
}

# hide_live_credentials <TEXT: prints each line as soon as it arrives, whereas mawk would wait for a full buffer.
hide_live_credentials() {
    while IFS= read -r live_line || [ -n "$live_line" ]; do
        case $live_line in
            *://* | *_dists_* | *=*) printf '%s\n' "$live_line" | hide_credentials ;;
            *) printf '%s\n' "$live_line" ;;
        esac
    done
}

# The command line and the entry point. $state is "KIND TEXT" for what this node needs, and $kind its first word; see
# describe_packages. As a kind or an action, "-" means nothing to do, and "!" an error.

# read_arguments ARGUMENT...: sets $action and these variables, which are empty unless their argument is given:
#   $off, $force     "yes"
#   $source_dir      the directory of the medium
#   $wanted_medium   the ID of the medium on the node that asks this one, see identify_medium
#   $stop_node       the value of --node
read_arguments() {
    action=status off='' force='' source_dir='' wanted_medium='' stop_node='' scope_count=0
    while [ $# -gt 0 ]; do
        case $1 in
            /*) source_dir=$1 ;;
            off) off=yes ;;
            force | --force) force=yes ;;
            --all) scope_count=$((scope_count + 1)) ;;
            --node)
                [ -n "${2:-}" ] || exit_with_usage '--node needs the name of this node.'
                stop_node=$2 scope_count=$((scope_count + 1))
                shift
                ;;
            guests | packages | reboot | back | stop | start) action=$1 ;;
            # The script itself calls these on the other nodes, and the last two in its systemd units.
            due | major | paths | assessment | running | failures | resume | install | shutdown) action=$1 ;;
            medium=*) wanted_medium=${1#*=} ;;
            # These are for `pvegen update`.
            preview | locate) action=$1 ;;
            package-data) action=$1 ;;
            *) exit_with_usage "Unknown argument: $1" ;;
        esac
        shift
    done
    case $action:$scope_count in
        stop:1) ;;
        stop:*) exit_with_usage "\"stop\" needs either --node $here or --all." ;;
        *:0) ;;
        *) exit_with_usage 'Only "stop" accepts --node and --all.' ;;
    esac
    case $action in
        back | start | resume) ;;
        *) [ -z "$force" ] || exit_with_usage 'Only "back" and "start" accept "force".' ;;
    esac
    case $action in
        stop | start) [ -z "$off" ] || exit_with_usage 'Only "guests" and "back" accept "off".' ;;
        *) ;;
    esac
}

exit_with_usage() {
    say "$1" >&2
    sed -n -e '/^[^#]/q' -e 's/^#   //p' "$0" >&2
    exit 64
}

# is_allowed_early: whether the requested action may run although another one is due.
is_allowed_early() {
    case $action in
        guests) [ "${kind%-first}" = small ] ;;
        # A partial installation must be tried once more before it is given up, unless APT cannot even try.
        back)
            holds_update_lock || return 1
            ! is_half_updated || has_failed_installation || [ "$kind" = ! ] || [ "${kind%-first}" = medium ]
            ;;
        *) false ;;
    esac
}

# require_due_action: exits unless the requested action can run now.
require_due_action() {
    due_action=$(select_next_action "$kind")
    if [ "$due_action" = "$action" ] || is_allowed_early; then
        return 0
    fi
    case $due_action in
        -)
            say "$here ${state#* }."
            exit 0
            ;;
        !) refuse "${state#* }" ;;
        mount) refuse "mount the medium first, and run: $(format_command '')" ;;
        *) refuse "run \"$(format_command "$due_action")\" first ($here: ${state#* })." ;;
    esac
}

require_pve_cluster() {
    wait_for 60 'pve-cluster to start' list_nodes ||
        refuse 'pve-cluster is not running. See: systemctl status pve-cluster'
}

main() {
    read_arguments "$@"
    [ "$(id -u)" = 0 ] || refuse 'run this script as root.'
    if [ "$action" = package-data ]; then
        print_package_data </dev/null
        exit
    fi
    [ "$action" = locate ] || select_medium
    if [ "$action" = install ]; then
        install_packages
        exit
    fi
    case $action in status | guests | packages | reboot | back | stop | start) begin_queries ;; *) ;; esac
    select_node_script
    require_own_cluster
    case $action in
        major) get_major_version; exit ;;
        paths) report_san_devices; exit ;;
        preview) report_preview; exit ;;
        locate) report_guest_locations; exit ;;
        assessment | running | failures) "answer_$action"; exit ;;
        shutdown) shut_down_cluster; exit ;;
        stop | start | resume)
            require_pve_cluster
            run_exclusively "run_$action"
            exit
            ;;
        *) ;;
    esac
    read_package_state
    if [ "$kind" != repair ]; then
        require_pve_cluster
        require_no_stop
    fi
    [ "$action" = due ] || remove_stale_marker
    case $action in
        due) say "$(select_next_action "$kind") $state$(describe_other_medium)" ;;
        status)
            survey_nodes
            print_next_command
            [ -z "$next" ] || exit 2
            ;;
        *)
            require_due_action
            run_exclusively "run_$action"
            read_package_state
            report_progress
            ;;
    esac
}

# --- Readers that all scripts of pvegen share

# select_apt_proxy PROXY DIRECTORY: prints the described proxy, or else the datacenter's present one, unless APT's
# configuration in DIRECTORY has its own. The result may have a password, so never make it an argument of a program.
select_apt_proxy() {
    selected_proxy=${1:-$(read_datacenter_proxy)}
    if [ -n "$selected_proxy" ] && [ -z "$(read_site_apt_proxy "$2")" ]; then printf '%s\n' "$selected_proxy"; fi
}

# print_apt_proxy_option PROXY DIRECTORY: prints the selected proxy as a line of APT's configuration, if there is one.
print_apt_proxy_option() {
    select_apt_proxy "$1" "$2" | sed 's/"/%22/g; s/.*/Acquire::http::Proxy "&";/'
}

# read_datacenter_proxy: prints the proxy that is set in the web interface.
read_datacenter_proxy() {
    sed -n 's/^http_proxy: *//p' /etc/pve/datacenter.cfg 2>/dev/null
}

# read_site_apt_proxy DIRECTORY: prints the proxy of APT's own configuration. A setting for a single host does not
# count, because APT prefers it anyway (HttpServerState::Open in http.cc).
read_site_apt_proxy() {
    {
        echo '#clear Acquire;'
        list_site_apt_files "$1" | sed 's/.*/#include "&";/'
    } | apt-config dump -c /dev/stdin 2>/dev/null |
        sed -n -E 's/^Acquire::https?::Proxy(-?Auto-?Detect)? "([^"]+)".*/\2/Ip' | sed -n 1p
}

# list_site_apt_files DIRECTORY: prints APT's configuration files in DIRECTORY, without 76pveproxy. Proxmox VE copies
# the datacenter's proxy to that file, but only once a day (update_database in PVE::API2::APT).
list_site_apt_files() {
    for apt_configuration_file in "$1"/apt.conf.d/* "$1/apt.conf"; do
        # APT ignores other characters and other extensions (GetListOfFilesInDir).
        case ${apt_configuration_file##*/} in
            76pveproxy | *[!A-Za-z0-9_.:-]*) continue ;;
            *.conf) ;;
            *.*) continue ;;
            *) ;;
        esac
        if [ -f "$apt_configuration_file" ]; then printf '%s\n' "$apt_configuration_file"; fi
    done
}

# locate_undescribed_apt_proxy PROXY DIRECTORY: prints "FILE:LINE URL", without credentials, if APT uses a proxy that
# does not come from the description. DIRECTORY is /etc/apt, or a copy of it.
locate_undescribed_apt_proxy() {
    configured_proxy=$(read_site_apt_proxy "$2")
    # The branches print the files to search.
    if [ -n "$configured_proxy" ]; then
        [ "$configured_proxy" != DIRECT ] || return 0
        list_site_apt_files "$2"
    elif [ -z "$1" ]; then
        printf '%s\n' "$2/apt.conf.d/76pveproxy" /etc/pve/datacenter.cfg
    fi | while read -r proxy_file; do
        grep -s -H -n -i -E -e '^[^/#]*proxy(-?auto-?detect)?:?[[:blank:]]*("[^"]|http)' "$proxy_file"
    done | awk -v directory="$2" '
        # The last setting is the one in effect.
        {
            split($0, field, ":")
            place = field[1] ":" field[2]
            match(tolower($0), /proxy(-?auto-?detect)?:?[ \t]*("[^"]|http)/)
            url = substr($0, RSTART)
            sub(/^[A-Za-z-]*:?[ \t]*"?/, "", url)
            sub(/:\/\/.*@/, "://(hidden)@", url)
            sub(/".*/, "", url)
        }
        END {
            if (index(place, directory "/") == 1) place = "/etc/apt" substr(place, length(directory) + 1)
            if (place != "") print place, url
        }'
}

# classify_apt_errors OUTPUT: prints why APT has rejected a repository, or nothing if the cause is another one:
#   future    its date is after the node's (pkgAcqMetaBase::VerifyVendor). In Debian 13, sqv rejects the signature first
#   expired   its Valid-Until date has passed
#   http      a download has failed, and may have gone through a proxy
classify_apt_errors() {
    case $1 in
        *' is not valid yet '* | *'Not live until '*) echo future ;;
        *' is expired (invalid since '*) echo expired ;;
        *'Failed to fetch http'*) echo http ;;
        *) ;;
    esac
}

# list_missing_local_packages <OUTPUT: reads the output of "apt-get --print-uris", and prints the packages whose file in
# a local repository is absent or cut off. APT's simulation does not notice that, because it reads only the indexes.
list_missing_local_packages() {
    list_local_downloads | while read -r package_name package_size package_path; do
        [ "$(stat -L -c %s "$package_path" 2>/dev/null)" = "$package_size" ] || printf '%s\n' "$package_name"
    done | sort -u
}

# list_local_downloads: reads the lines "'URI' FILE SIZE HASH" of --print-uris, and prints "PACKAGE SIZE PATH" for those
# in local repositories. APT encodes characters such as + and ~ in a URI.
list_local_downloads() {
    awk '
        BEGIN { for (n = 32; n < 256; n++) Character[sprintf("%02x", n)] = sprintf("%c", n) }
        sub(/^.(file|copy):\/+/, "/", $1) {
            sub(/.$/, "", $1)
            sub(/_.*/, "", $2)
            count = split($1, part, "%")
            path = part[1]
            for (n = 2; n <= count; n++) path = path Character[tolower(substr(part[n], 1, 2))] substr(part[n], 3)
            print $2, $3, path
        }'
}

# read_apt_sources NAME [FILE]: prints one record for each enabled entry of an APT source file, or of the standard
# input. A NAME that ends in ".sources" selects the deb822 format. The fields are separated by tabs: the entry's first
# and last line number, its types, URIs, suites and components (ParseLine and ParseStanza in APT's sourcelist.cc).
read_apt_sources() {
    # shellcheck disable=SC2016 # awk text
    awk -v is_deb822="$(case $1 in *.sources) echo 1 ;; *) ;; esac)" '
        function end_stanza() {
            if (first && tolower(field["enabled"]) !~ /^(no|false|off|without|0|disable)$/)
                print first, last, field["types"], field["uris"], field["suites"], field["components"]
            first = 0
            split("", field)
        }
        function join_words(text) {
            gsub(/[ \t\r]+/, " ", text)
            gsub(/^ | $/, "", text)
            return text
        }
        BEGIN { OFS = "\t" }
        is_deb822 && /^[ \t\r]*$/ { end_stanza(); next }
        is_deb822 {
            last = NR
            if (/^#/) next
            if (!first) first = NR
            if (match($0, /^[^ \t:]+:/)) {
                name = tolower(substr($0, 1, RLENGTH - 1))
                field[name] = ""
                $0 = substr($0, RLENGTH + 1)
            }
            field[name] = join_words(field[name] " " $0)
            next
        }
        $1 ~ /^(deb|rpm)(-src|-dir)?$/ {
            # Brackets hold options, the name of a signer, or the label of a CD-ROM.
            gsub(/\[[^]]*\]/, "")
            sub(/[ \t]#.*/, "")
            $0 = components = join_words($0)
            sub(/^[^ ]+ [^ ]+ [^ ]+ ?/, "", components)
            print NR, NR, $1, $2, $3, components
        }
        END { end_stanza() }' "${2:--}"
}

# normalize_apt_sources NAME [FILE]: prints the fields, entries and comments of a source file in a form for comparisons.
# It is the same after the web interface has disabled and enabled an entry, which changes the spacing and the order of
# fields, and adds "Enabled: true" (set_enabled, write_stanza and write_one_line in the crate proxmox-apt).
normalize_apt_sources() {
    # shellcheck disable=SC2016 # awk text
    awk -v is_deb822="$(case $1 in *.sources) echo 1 ;; *) ;; esac)" '
        function end_field() {
            if (field != "" && tolower(field) !~ /^enabled: ?(true|yes)$/) print stanza, field
            field = ""
        }
        { is_continuation = /^[ \t]/; $1 = $1 }
        /^#/ { print; next }
        $0 == "" { end_field(); next }
        !is_deb822 { sub(/\[ /, "["); sub(/ \]/, "]"); print; next }
        is_continuation { field = field " " $0; next }
        { stanza += (field == ""); end_field(); field = $0 }
        END { end_field() }' "${2:--}" | sort
}

# disable_apt_sources NAME RECORDS [FILE]: prints the source file with these entries of read_apt_sources disabled.
disable_apt_sources() {
    # shellcheck disable=SC2016 # awk text
    awk -v is_deb822="$(case $1 in *.sources) echo 1 ;; *) ;; esac)" \
        -v ranges="$(printf '%s\n' "$2" | cut -f 1,2 | tr '\n' ' ')" '
        BEGIN { for (n = split(ranges, bound, " "); n > 0; n -= 2) end_of[bound[n - 1]] = bound[n] }
        NR in end_of { last = end_of[NR] + 0 }
        NR > last { print; next }
        !is_deb822 { print "# " $0; next }
        tolower($0) !~ /^enabled:/ { print }
        NR == last { print "Enabled: no" }' "${3:--}"
}

# classify_apt_sources RELEASE ["MIRROR..."] <ENTRIES: finds what each repository is, from its suite and address. A
# MIRROR is known to be Debian's. The input is the records of read_apt_sources for all source files, each preceded by
# its path. The output has such a record for each URI and suite, without a final slash in the URI, and with three more
# fields. They are empty where they are unknown:
#   kind      proxmox, ceph, system or security
#   release   Debian's codename, or ALT's branch
#   age       older, same or newer, compared with RELEASE
classify_apt_sources() {
    # shellcheck disable=SC2016 # awk text
    awk -F '\t' -v current="$1" -v mirrors=" ${2:-} " '
        function get_release(uri, suite,    path) {
            path = uri "/" suite "/"
            if (match(path, /\/([pc][0-9][0-9.f]*\/+branch|[Ss]isyphus)\//)) suite = substr(path, RSTART + 1)
            else if (!(get_stem(suite) in Rank)) return ""
            return get_stem(suite)
        }
        function get_stem(suite) {
            sub(/[-\/].*/, "", suite)
            return suite
        }
        function get_rank(release) {
            if (release ~ /^[Ss]isyphus$/) return 1000
            if (release ~ /^p[0-9]+$/) return substr(release, 2) + 0
            return release in Rank ? Rank[release] : 0
        }
        function get_age(release) {
            if (release == "" || current == "") return ""
            if (release == current) return "same"
            if (!get_rank(release)) return ""
            return get_rank(release) < get_rank(current) ? "older" : "newer"
        }
        # Returns what follows the name in a suite of Debian, "-" for nothing, and "" for an entry that is not Debian.
        function get_debian_part(suite, components,    stem) {
            stem = get_stem(suite)
            if (!(stem in Rank) && stem !~ /^((old)*stable|testing|unstable|sid)$/) return ""
            if (components !~ /(^|[ \/])(main|contrib|non-free|non-free-firmware)( |$)/) return ""
            return suite == stem ? "-" : substr(suite, length(stem) + 1)
        }
        function get_kind(uri, suite, components,    part) {
            if (uri ~ /[^\/]\/ceph-([a-z]+$|(nautilus|octopus|pacific|quincy|reef|squid|tentacle|umbrella)\/)/)
                return "ceph"
            if (components ~ /^pve-?(enterprise|no-subscription|test)/) return "proxmox"
            if (suite ~ /^[pc][0-9.f]+\/branch\//) return "system"
            if (uri ~ /\/[pc][0-9.f]+\/+branch$/ && components ~ /(^| )classic( |$)/) return "system"
            part = get_debian_part(suite, components)
            if (part == "-security" || part == "/updates") return "security"
            if (part != "-" && part !~ Additions) return ""
            if (uri in IsDebian || uri ~ /^[a-z+]+:\/\/([^\/]*[.])?debian[.][a-z]+\/debian$/) return "system"
            # Vendors also use HOST/debian with a codename and "main". So this counts only on a node without a mirror.
            if (HasMirror || !(suite in Rank) || components !~ /^(main|contrib|non-free|-firmware| )+$/) return ""
            sub(/^[a-z+]+:\/\/[^\/]*/, "", uri)
            return uri ~ /^\/(debian|debian\/packages|etc\/apt\/mirrors\/debian[.]list)$/ ? "system" : ""
        }
        # A mirror may have only one suite. proxmox-offline-mirror suggests the folder in the last pattern.
        function is_known_mirror(path, uri) {
            if (index(mirrors, " " uri " ") || path ~ /\/pvegen-system[.](list|sources)$/) return 1
            return uri ~ /\/debian_[a-z]+_main\/[^\/]+$/
        }
        BEGIN {
            OFS = "\t"
            Additions = "^-(updates|proposed-updates|backports|backports-sloppy)$"
            total = split("wheezy jessie stretch buster bullseye bookworm trixie forky duke", names, " ")
            for (i = 1; i <= total; i++) Rank[names[i]] = i
            if (current ~ /^[a-z]+$/ && !(current in Rank)) Rank[current] = total + 1
        }
        {
            # The fields are PATH FIRST-LINE LAST-LINE TYPES URIS SUITES COMPONENTS.
            uri_count = split($5, uris, " ")
            suite_count = split($6, suites, " ")
            for (i = 1; i <= uri_count; i++) for (j = 1; j <= suite_count; j++) {
                sub(/\/+$/, "", uris[i])
                Entry[++Count] = $1 OFS $2 OFS $3 OFS $4 OFS uris[i] OFS suites[j] OFS $7
                # Only Debian and its mirrors have these suites.
                if (get_debian_part(suites[j], $7) ~ Additions) IsDebian[uris[i]] = 1
                if (get_debian_part(suites[j], $7) == "-updates") HasMirror = 1
                if (is_known_mirror($1, uris[i])) IsDebian[uris[i]] = HasMirror = 1
            }
        }
        END {
            for (i = 1; i <= Count; i++) {
                $0 = Entry[i]
                print $0, get_kind($5, $6, $7), get_release($5, $6), get_age(get_release($5, $6))
            }
        }'
}

# list_apt_entries NAME [FILE]: prints the records of read_apt_sources, each preceded by NAME.
list_apt_entries() {
    read_apt_sources "$@" | path=$1 awk '{ print ENVIRON["path"] "\t" $0 }'
}

# list_boot_partitions [missing]: prints the UUID of each listed ESP that exists, or of each that does not. The tool
# skips the missing ones, and still succeeds (update_esp_func in zz-proxmox-boot).
list_boot_partitions() {
    query_file /etc/kernel/proxmox-boot-uuids /etc/kernel/pve-efiboot-uuids |
        awk 'NF && !seen[$0]++' | while read -r partition_id; do
        if [ -e "/dev/disk/by-uuid/$partition_id" ]; then partition_state=present; else partition_state=missing; fi
        if [ "$partition_state" = "${1:-present}" ]; then printf '%s\n' "$partition_id"; fi
    done
}

# ask_ceph WORD...: prints Ceph's answer; fails without one. A node has no /etc/ceph/ceph.conf until pveceph has created
# a service on it (PVE::Ceph::Tools, setup_pve_symlinks).
ask_ceph() {
    [ -e /etc/pve/ceph.conf ] || return 1
    run_query timeout 30 ceph -c /etc/pve/ceph.conf "$@" --connect-timeout 10 </dev/null && return 0
    set -- "$?"
    # Until it has a monitor, Ceph cannot answer, and has no objects.
    has_ceph_monitor || accept_failed_queries
    return "$1"
}

# query_ceph WORD...: prints Ceph's answer as flatten_json does, or the line "silent".
query_ceph() {
    ask_ceph "$@" --format json | flatten_json || echo silent
}

# awk_ceph_json: splits each line of query_ceph into Path, whose first member is Path[2], and Value. It fails without an
# answer.
# shellcheck disable=SC2016 # awk text
awk_ceph_json='
    function or_dash(text) { return text == "" ? "-" : text }
    $0 == "silent" { exit 1 }
    { split($1, Path, "/"); Value = substr($0, length($1) + 2) }
'

# list_ceph_status: prints "health RATING", "manager true|false", "check CODE MESSAGE" for each raised health check,
# muted or not, and "pgs inactive|degraded|unclean|clean COUNT STATE". A stale placement group shows its last known
# state, but no running OSD has it.
#
# Ceph 19.2.6 and 20.2.4 rate older cephx keys as an error (AuthMonitor::check_health). They can be rotated only after
# all daemons are updated. If no other error counts, the rating is therefore HEALTH_WARN, and "keys old" follows it.
list_ceph_status() {
    query_ceph status | awk "$awk_ceph_json"'
        function has_only_key_errors(    code, has_key_error) {
            for (code in codes) {
                if (check[code, "muted"] == "true" || check[code, "severity"] == "HEALTH_WARN") continue
                if (code !~ /^AUTH_INSECURE_SERVICE_(KEY_TYPE|TICKETS)$/) return 0
                has_key_error = 1
            }
            return has_key_error
        }
        function classify(words) {
            if (words !~ /[+]active[+]/ || words ~ /[+]stale[+]/) return "inactive"
            return words ~ /degraded|undersized/ ? "degraded" : words ~ /[+]clean[+]/ ? "clean" : "unclean"
        }
        $1 == "/health/status" { rating = Value }
        Path[2] == "health" && Path[3] == "checks" { codes[Path[4]] = 1; check[Path[4], Path[5]] = Value }
        $1 == "/mgrmap/available" { print "manager", Value }
        $1 ~ /^\/health\/checks\/[^\/]*\/summary\/message$/ { print "check", Path[4], Value }
        Path[2] == "pgmap" && Path[3] == "pgs_by_state" { field[Path[4], Path[5]] = Value; count = Path[4] + 1 }
        END {
            if (rating == "HEALTH_ERR" && has_only_key_errors()) print "health HEALTH_WARN\nkeys old"
            else if (rating != "") print "health", rating
            for (row = 0; row < count; row++)
                print "pgs", classify("+" field[row, "state_name"] "+"), field[row, "count"], field[row, "state_name"]
        }'
}

# list_osd_map: prints "flags FLAG,...", "release OLDEST-ALLOWED-NAME", "osd ID up|down in|out new|started UUID", and
# "pool ID replicated|erasure SIZE MIN-SIZE RULE-ID AUTOSCALE-MODE APPLICATION,... OPTION,... NAME".
# OPTION names each further setting of the pool. The text is that of OSDMap::print, and of pg_pool_t in osd_types.cc.
list_osd_map() {
    { ask_ceph osd dump || echo silent; } | awk -v quote="'" '
        function get_setting(key, fallback) { return key in setting ? setting[key] : fallback }
        $0 == "silent" { exit 1 }
        $1 == "flags" { print "flags", (NF > 1 ? $2 : "-") }
        $1 == "require_osd_release" { print "release", $2 }
        # As in "osd.0 up in weight 1 ... exists,up UUID".
        $1 ~ /^osd[.][0-9]+$/ {
            for (i = 4; i < NF && $i !~ /(^|,)exists(,|$)/; i++) continue
            print "osd", substr($1, 5), $2, $3, ($i ~ /(^|,)new(,|$)/ ? "new" : "started"), (i < NF ? $NF : "-")
        }
        $1 == "pool" && match($0, quote " (replicated|erasure) ") {
            id = $2
            name = substr($0, index($0, quote) + 1, RSTART - index($0, quote) - 1)
            $0 = substr($0, RSTART + 2)
            split("", setting)
            for (i = 2; i < NF; i++) if (!($i in setting)) setting[$i] = $(i + 1)
            # The settings are pairs "KEY VALUE". Those after stripe_width are printed only if they are set.
            options = ""
            for (i = 2; i < NF && $i != "stripe_width"; i++)
                if ($i ~ /^(max_bytes|max_objects|tier_of)$/) options = options "," $i
            for (i += 2; i < NF; i += 2) if ($i !~ /^(application|read_balance_score)$/) options = options "," $i
            # Ceph 14 omits the mode "off".
            print "pool", id, $1, get_setting("size", "-"), get_setting("min_size", "-"),
                get_setting("crush_rule", "-"), get_setting("autoscale_mode", "off"), get_setting("application", "-"),
                (options == "" ? "-" : substr(options, 2)), name
        }'
}

# list_host_osds HOST: prints the ID of each OSD below the host in the CRUSH map; fails if the map lacks the host.
list_host_osds() {
    ask_ceph osd ls-tree "$1"
}

# list_noout_osds: prints the ID of each OSD that has a noout flag of its own (OSDMap::dump_osd).
list_noout_osds() {
    query_ceph osd dump | awk "$awk_ceph_json"'
        Path[2] == "osds" && Path[4] == "osd" { id = Value }
        Path[2] == "osds" && Path[4] == "state" && Value == "noout" { print id }'
}

# list_ceph_daemons: prints "mon|mgr|mds|osd HOST ID" for each daemon, with the host that ran it last
# (OSDMonitor::print_nodes, MDSMonitor::print_nodes). An OSD that has never started is missing.
list_ceph_daemons() {
    query_ceph node ls | awk "$awk_ceph_json"'{ print Path[2], Path[3], Value }'
}

# list_ceph_monitors: prints "NAME ADDRESS" for each monitor. The text is that of MonMap::print, as in
# "1: [v2:10.0.0.12:3300/0,v1:10.0.0.12:6789/0] mon.pve2".
list_ceph_monitors() {
    { ask_ceph mon dump || echo silent; } | awk '
        $0 == "silent" { exit 1 }
        $1 ~ /^[0-9]+:$/ && sub(/^mon[.]/, "", $3) {
            sub(/;$/, "", $3)
            sub(/:[0-9]+\/.*/, "", $2)
            gsub(/^\[?v[12]:|\[|\]/, "", $2)
            print $3, $2
        }'
}

# read_ceph_conf: prints "SECTION" for each header and "SECTION KEY VALUE" for each option; nothing without the file.
# Keys are printed with underscores, which Ceph treats like spaces and hyphens.
read_ceph_conf() {
    [ -r /etc/pve/ceph.conf ] || return 0
    # shellcheck disable=SC2016 # awk text
    run_query awk '
        { sub(/#.*/, ""); $1 = $1 }
        /^\[/ {
            gsub(/^\[| |\].*/, "")
            section = tolower($0) == "global" ? "global" : $0
            print section
        }
        section != "" && /^[a-z][a-z0-9_ -]*=/ {
            key = value = $0
            sub(/ ?=.*/, "", key)
            gsub(/[ -]/, "_", key)
            sub(/^[^=]*= ?/, "", value)
            print section, key, value
        }' /etc/pve/ceph.conf
}

# has_ceph_monitor: returns whether any monitor has been created (PVE/API2/Ceph/MON.pm, createmon). "pveceph init"
# writes the file, but Ceph exists only from then on.
has_ceph_monitor() {
    read_ceph_conf | awk '$1 ~ /^mon[.]/ || $2 == "mon_host" && NF > 2 { found = 1 } END { exit !found }'
}

# load_corosync_conf <COROSYNC.CONF: sets these variables (parse_conf in PVE::Corosync):
#   corosync_cluster  the name of the cluster
#   corosync_nodes    the names of the nodes, on one line
#   corosync_votes    the sum of their votes
#   corosync_qdevice  the address of the QDevice; "-" if it has none, and nothing without a QDevice
#   corosync_links    the lines of print_corosync_links
#   corosync_options  a line "SECTION KEY VALUE" for each other option, except the secret key. SECTION is the innermost.
load_corosync_conf() {
    parse_corosync_conf "$(run_query remove_blanks)"
}

# remove_blanks <TEXT: prints the text without spaces, tabs and carriage returns.
remove_blanks() {
    tr -d ' \t\r'
}

# parse_corosync_conf TEXT: sets those variables from a text without blanks. It uses no here-document, which bash cannot
# create on a full disk.
parse_corosync_conf() {
    corosync_cluster='' corosync_nodes='' corosync_votes=0 corosync_qdevice='' corosync_links='' corosync_options=''
    conf_path='' conf_node='' conf_rings='' conf_newline='
'
    conf_rest=$1$conf_newline
    while [ -n "$conf_rest" ]; do
        conf_line=${conf_rest%%"$conf_newline"*}
        conf_rest=${conf_rest#*"$conf_newline"}
        conf_line=${conf_line%%#*}
        conf_line=${conf_line%%[!!-~]*} # up to the first character that is not printable ASCII
        conf_key=${conf_line%%:*} conf_value=${conf_line#*:}
        case $conf_line in
            name:*) conf_node=$conf_value corosync_nodes="${corosync_nodes:+$corosync_nodes }$conf_value" ;;
            ring[0-7]_addr:*) conf_rings="$conf_rings $conf_key=$conf_value" ;;
            nodeid:* | key:* | quorum_votes: | quorum_votes:*[!0-9]*) ;;
            quorum_votes:*) corosync_votes=$((corosync_votes + conf_value)) ;;
            cluster_name:*) corosync_cluster=$conf_value ;;
            host:*) corosync_qdevice=$conf_value ;;
            *:*) corosync_options="$corosync_options${conf_path##*/} $conf_key $conf_value$conf_newline" ;;
            'device{') conf_path=$conf_path/device corosync_qdevice=- ;;
            *'{') conf_path=$conf_path/${conf_line%?} ;;
            '}') # at the end of a node, its addresses in $conf_rings become links
                for conf_link in ${conf_rings:+0 1 2 3 4 5 6 7}; do
                    case $conf_rings in *" ring${conf_link}_addr="*) ;; *) continue ;; esac
                    conf_value=${conf_rings#*" ring${conf_link}_addr="}
                    conf_value=${conf_value%% *}
                    conf_node=${conf_node:-$conf_value}
                    corosync_links="$corosync_links$conf_node $conf_link $conf_value$conf_newline"
                done
                conf_path=${conf_path%/*} conf_node='' conf_rings=''
                ;;
            *) ;;
        esac
    done
    # A script may not need these, and ShellCheck would report them as unused.
    : "$corosync_cluster" "$corosync_qdevice"
}

# parse_guest_disks <LINES: prints "NODE TYPE VMID SECTION KEY SOURCE" for each disk, mount point, unused volume,
# snippet and passed-through device; see awk_guests. SOURCE may contain spaces. It is STORAGE:VOLUME or a path, but
# hostpciN and usbN have an address or mapping=NAME, and lxc.cgroup*.devices.allow has MAJOR:MINOR.
parse_guest_disks() {
    awk "$awk_properties$awk_guests"'
        function print_record(source) {
            if (source !~ /^(none|cdrom|spice)?$/) print GuestNode, GuestType, GuestId, Section, Key, source
        }
        function print_each(list, separator,    count, items, item) {
            count = split(list, items, separator)
            for (item = 1; item <= count; item++) print_record(items[item])
        }
        is_volume_key(Key) || Key ~ /^((dev|usb)[0-9]+|vmstate)$/ { print_record(get_source($0)) }
        Key ~ /^hostpci[0-9]+$/ { print_each(get_source($0), ";") }
        Key == "hookscript" { print_record($0) }
        Key == "cicustom" { gsub(/(^|,)[a-z]+=/, ","); print_each($0, ",") }
        Key == "fleecing-images" { print_each($0, ",") }
        Key == "lxc.mount.entry" && /^\// { print_record($1) }
        Key ~ /^lxc[.]cgroup2?[.]devices[.]allow$/ && $1 == "b" { print_record($2) }
        Key == "args" {
            for (text = $0; match(text, /\/dev\/[^ \t,"\047]+/); text = substr(text, RSTART + RLENGTH))
                print_record(substr(text, RSTART, RLENGTH))
        }'
}

# awk_guests: reads lines of the form PATH:TEXT, as from grep -H. It sets GuestNode, GuestType (qemu-server or lxc),
# GuestId, Section and Key for the rules that follow it, leaves the value in $0, and skips all other lines. Section is
# "-" for the current configuration, else the name in brackets: a snapshot, PENDING and so on (parse_vm_config in
# PVE::QemuServer, parse_pct_config in PVE::LXC::Config).
# shellcheck disable=SC2016 # awk text
awk_guests='
    !match($0, /^[^:]*\/(qemu-server|lxc)\/[0-9]+[.]conf:/) { next }
    {
        if (GuestPath != substr($0, 1, RLENGTH)) Section = "-"
        GuestPath = substr($0, 1, RLENGTH)
        $0 = substr($0, RLENGTH + 1)
        GuestDepth = split(GuestPath, GuestParts, "/")
        GuestNode = GuestParts[GuestDepth - 2]
        GuestType = GuestParts[GuestDepth - 1]
        GuestId = GuestParts[GuestDepth] + 0
        sub(/[ \t\r]+$/, "")
    }
    /^\[[^ \t]+\]$/ { Section = substr($0, 2, length($0) - 2) }
    !match($0, /^[a-z][a-z0-9_.-]*/) { next }
    {
        Key = substr($0, 1, RLENGTH)
        sub(/^[a-z0-9_.-]*[ \t]*[:=][ \t]*/, "")
    }
'

# awk_properties: defines functions for values of the form "SOURCE,NAME=VALUE,...". The source is the property without
# a name, at any position, or has the name of the default key (parse_property_string in PVE::JSONSchema).
awk_properties='
    function get_property(text, name) {
        if (!match("," text, "," name "=[^,]*")) return ""
        return substr(text, RSTART + length(name) + 1, RLENGTH - length(name) - 2)
    }
    function get_source(text,    count, properties, number) {
        count = split(text, properties, ",")
        for (number = 1; number <= count; number++) {
            text = properties[number]
            if (sub(/^(file|volume|path|host|dirid)=/, "", text) || text ~ /^(mapping=.*|[^=]+)$/) return text
        }
        return ""
    }
    function is_true(text) { return tolower(text) ~ /^(1|on|yes|true)$/ }
    function is_volume_key(key) { return key ~ /^((ide|sata|scsi|virtio|efidisk|tpmstate|unused|mp)[0-9]+|rootfs)$/ }
    # The pattern is that of drive_is_cloudinit in PVE::QemuServer::Drive.
    function is_cloudinit(volume) {
        return GuestType != "lxc" && volume !~ /^\// &&
            volume ~ /[:\/](vm-[0-9]+-)?cloudinit([.](raw|qcow|qcow2|qed|vmdk|cloop))?$/
    }
'

# print_guest_lines FILE...: prints the input of awk_guests for those of the files that exist. It fails if one of them
# cannot be read.
print_guest_lines() {
    for guest_file in "$@"; do
        shift
        if [ -e "$guest_file" ]; then set -- "$@" "$guest_file"; fi
    done
    # The exit status of grep is 1 if there are no lines.
    run_query grep -a -H -e '' /dev/null "$@" || [ "$?" = 1 ]
}

# get_guest_option FILE KEY: prints the value of an option in the guest's current configuration, or nothing.
get_guest_option() {
    print_guest_lines "$1" | awk -v key="$2" "$awk_guests"'Section == "-" && Key == key'
}

# list_guest_configs NODE: prints the configuration files of the node's guests.
list_guest_configs() {
    for guest_directory in "/etc/pve/nodes/$1/lxc" "/etc/pve/nodes/$1/qemu-server"; do
        query_tree "$guest_directory" -ignore_readdir_race -name '*.conf'
    done | sort
}

# find_guest_node VMID: prints the node that has the guest's configuration; nothing if there is no such guest.
find_guest_node() {
    for guest_config in /etc/pve/nodes/*/qemu-server/"$1.conf" /etc/pve/nodes/*/lxc/"$1.conf"; do
        if [ -e "$guest_config" ]; then
            guest_config=${guest_config%/*/*}
            printf '%s\n' "${guest_config##*/}"
        fi
    done
}

# read_ha_resources: prints "SID STATE GROUP" for each resource, as in "vm:100 started -". STATE is the requested one;
# "enabled" is an alias of the default, "started" (checked_resources_config).
read_ha_resources() {
    [ -r /etc/pve/ha/resources.cfg ] || return 0
    run_query awk "$awk_sections"'
        { sid = SectionType ":" SectionId }
        Key == "" { sids[++count] = sid }
        !((sid, Key) in option) { option[sid, Key] = Value }
        END {
            for (number = 1; number <= count; number++) {
                state = option[sids[number], "state"]
                group = option[sids[number], "group"]
                print sids[number], (state ~ /^(enabled)?$/ ? "started" : state), (group == "" ? "-" : group)
            }
        }' /etc/pve/ha/resources.cfg
}

# has_ha: returns whether the cluster has HA resources.
has_ha() {
    [ -n "$(read_ha_resources)" ]
}

# get_requested_ha_state VMID: prints the guest's configured state; nothing if it is not an HA resource.
get_requested_ha_state() {
    read_ha_resources | awk -v id="$1" '$1 == "vm:" id || $1 == "ct:" id { print $2 }'
}

# is_ha_guest VMID: returns whether requests for this guest go through HA (vm_is_ha_managed).
is_ha_guest() {
    case $(get_requested_ha_state "$1") in '' | ignored) false ;; *) [ "$(get_disarm_mode)" != ignore ] ;; esac
}

# list_forbidden_nodes VMID NODE...: prints those of the nodes on which HA must not run the guest. Proxmox VE 9 has
# strict node affinity rules for that, earlier versions have restricted groups. A negative rule lists nodes to avoid.
# Guests that must stay together share their rule (create_implicit_positive_resource_affinity_node_affinity_rules).
list_forbidden_nodes() {
    restricted_guest=$1
    shift
    for ha_file in resources groups rules; do
        read_sections "/etc/pve/ha/$ha_file.cfg"
    done | awk -v id="$restricted_guest" -v candidates="$*" '
        function is_forbidden(node,    rule, is_listed) {
            for (rule in applies) {
                if (strict[rule] != 1 || disabled[rule] == 1) continue
                is_listed = nodes[rule] ~ "(^|,)" node "([:,]|$)"
                if (affinity[rule] == "negative" ? is_listed : !is_listed) return 1
            }
            return 0
        }
        function add_rules_of(guest,    rule, companions, number) {
            if (is_visited[guest]++) return
            for (rule in guests) {
                if (!index("," guests[rule] ",", "," guest ",") || disabled[rule] == 1) continue
                applies[rule] = 1
                if (rule !~ /^resource-affinity/ || affinity[rule] != "positive") continue
                number = split(guests[rule], companions, ",")
                while (number > 0) add_rules_of(companions[number--])
            }
        }
        { name = $1; type = $2; key = $3; value = $4 }
        type ~ /^(vm|ct)$/ && name == id && key == "group" { applies["group", value] = 1 }
        key == "resources" { gsub(/[a-z]+:/, "", value); guests[type, name] = value }
        key == "nodes" { nodes[type, name] = value }
        key == "restricted" || key == "strict" { strict[type, name] = value }
        key == "disable" { disabled[type, name] = value }
        key == "affinity" { affinity[type, name] = value }
        END {
            add_rules_of(id)
            count = split(candidates, names, " ")
            for (number = 1; number <= count; number++) if (is_forbidden(names[number])) print names[number]
        }'
}

# has_failback VMID: returns whether HA keeps the guest on the nodes that its rule prefers, which is the default. The
# option exists from Proxmox VE 9 on (select_service_node in PVE::HA::Manager).
has_failback() {
    ! read_sections /etc/pve/ha/resources.cfg | grep -q -x -E -e "$1 (vm|ct) failback 0"
}

# read_ha_status: prints the manager's status as flatten_json does. It fails if there is none, or it cannot be read.
read_ha_status() {
    read_json /etc/pve/ha/manager_status
}

# get_ha_status PATH: prints a value of the manager's status.
get_ha_status() {
    read_ha_status | select_value "$1"
}

# read_ha_services: prints "SID NODE STATE TARGET UID" for each resource that the manager tracks, with "-" for a value
# that is not set. It fails like read_ha_status.
read_ha_services() {
    ha_status_lines=$(read_ha_status) || return 1
    printf '%s\n' "$ha_status_lines" | awk '
        function get(sid, key) { return (sid, key) in value ? value[sid, key] : "-" }
        split($1, path, "/") == 4 && path[2] == "service_status" && $2 != "null" {
            if (!seen[path[3]]++) sids[++count] = path[3]
            value[path[3], path[4]] = $2
        }
        END {
            for (number = 1; number <= count; number++) {
                sid = sids[number]
                print sid, get(sid, "node"), get(sid, "state"), get(sid, "target"), get(sid, "uid")
            }
        }'
}

# read_ha_nodes: prints "NODE STATE" for each node that the manager knows, as in "pve1 maintenance".
read_ha_nodes() {
    read_ha_status | sed -n 's|^/node_status/||p'
}

# get_disarm_mode: prints "freeze" or "ignore" if HA is disarmed, or about to be.
get_disarm_mode() {
    get_ha_status /disarm/mode
}

# is_ha_disarmed: returns whether all nodes have released their watchdogs (handle_disarm in PVE::HA::Manager).
is_ha_disarmed() {
    [ "$(get_ha_status /disarm/state)" = disarmed ]
}

# get_lrm_state NODE: prints the state of the node's resource manager, which is "active" while it manages guests.
get_lrm_state() {
    read_json "/etc/pve/nodes/$1/lrm_status" | select_value /state
}

# flatten_json: converts the JSON on standard input to one "PATH VALUE" line for each scalar value.
# {"a":{"b":["x y",2]}} becomes "/a/b/0 x y" and "/a/b/1 2". Spaces and slashes in keys become underscores. In strings
# only \", \\ and \/ are unescaped. Text before the first bracket, such as a warning, is ignored. The exit status is 1
# if the input holds no complete object or array.
flatten_json() {
    # Each record ends at a double quote, so records alternate between strings and the text around them.
    awk '
        function current_path(    level, path) {
            for (level = 1; level <= depth; level++) path = path "/" member[level]
            return path
        }
        function print_literal() {
            if (literal != "") print current_path(), literal
            literal = ""
        }
        function read_structure(text,    position, size, character) {
            size = length(text)
            for (position = 1; position <= size && !complete; position++) {
                character = substr(text, position, 1)
                if (character == "{" || character == "[") {
                    member[++depth] = 0
                    expects_key = is_object[depth] = (character == "{")
                } else if (depth == 0) {
                    continue
                } else if (character == "}" || character == "]") {
                    print_literal()
                    complete = (--depth == 0)
                } else if (character == ",") {
                    print_literal()
                    expects_key = is_object[depth]
                    if (!expects_key) member[depth]++
                } else if (character !~ /[: \t\r\n]/) {
                    literal = literal character
                }
            }
        }
        function unescape(text,    result) {
            while (match(text, /\\["\\\/]/)) {
                result = result substr(text, 1, RSTART - 1) substr(text, RSTART + 1, 1)
                text = substr(text, RSTART + 2)
            }
            return result text
        }
        function read_string(text) {
            if (expects_key) {
                gsub(/[ \/]/, "_", text)
                member[depth] = text
                expects_key = 0
            } else {
                print current_path(), text
            }
        }
        BEGIN { RS = "\"" }
        complete { next }
        !in_string {
            read_structure($0)
            in_string = (depth > 0)
            string = ""
            next
        }
        # After an odd number of backslashes the quote belongs to the string.
        match($0, /\\+$/) && RLENGTH % 2 == 1 {
            string = string $0 "\""
            next
        }
        {
            read_string(unescape(string $0))
            in_string = 0
        }
        END { exit !complete }'
}

# read_json FILE: prints the file as flatten_json does, or fails. A missing file is no failed query.
read_json() {
    # One read: in /etc/pve a second one may get the end of a newer version.
    [ -e "$1" ] && run_query dd if="$1" bs=1M count=1 | flatten_json
}

# select_value PATH: prints the values at this path, a basic regular expression, from the output of flatten_json.
select_value() {
    sed -n "s|^$1 ||p"
}

# get_described_parameters: prints the kernel parameters that a node script has configured.
get_described_parameters() {
    sed -n "s/^pvegen_parameters='\(.*\)'\$/\1/p" /etc/default/grub.d/zz-pvegen.cfg /etc/sysconfig/grub2 2>/dev/null
}

# list_missing_words WORDS TEXT: prints each of WORDS that is not a word of TEXT.
list_missing_words() {
    words=$1 text=$2 awk 'BEGIN {
        for (i = split(ENVIRON["text"], word); i; i--) has[word[i]]
        count = split(ENVIRON["words"], word)
        for (i = 1; i <= count; i++) if (!(word[i] in has)) print word[i]
    }'
}

# read_modprobe_settings: prints "FILE MODULE blacklist" and "FILE MODULE OPTION" for modprobe's configuration. A file
# hides those of the same name in later directories (conf_files_insert_sorted in libkmod-config.c).
read_modprobe_settings() {
    find /etc/modprobe.d/ /run/modprobe.d/ /usr/local/lib/modprobe.d/ /lib/modprobe.d/ -maxdepth 1 -name '*.conf' \
        2>/dev/null | awk -F / '
        seen[$NF]++ { next }
        {
            while ((getline line <$0) > 0) {
                while (sub(/\\$/, "", line) && (getline rest <$0) > 0) line = line rest
                count = split(line, word, " ")
                gsub(/-/, "_", word[2])
                if (word[1] == "blacklist") print $0, word[2], "blacklist"
                for (i = 3; word[1] == "options" && i <= count; i++) print $0, word[2], word[i]
            }
            close($0)
        }'
}

# get_module_settings MODULE: prints the module's options, and "blacklist" if it is blacklisted, in one sorted line.
get_module_settings() {
    read_modprobe_settings | awk -v module="$1" '$2 == module { print $3 }' | sort -u | paste -s -d ' ' -
}

# list_reboot_reasons: prints the name of each parameter and module whose change is waiting for a reboot. If
# there is none, it prints /boot if the initramfs or the default boot entry has changed in another way.
list_reboot_reasons() {
    [ -r /run/pvegen/kernel ] || return 0
    boot_kept=$(sed -n 's/^kept //p' /run/pvegen/kernel)
    while read -r boot_note boot_subject boot_settings; do
        case $boot_note in
            parameters)
                # The parameters that are no longer described, except those that the kernel does not have anyway.
                boot_removed=$(list_missing_words "$boot_subject $boot_settings" \
                    "$(get_described_parameters) $boot_kept")
                list_missing_words "$boot_removed" "$(list_missing_words "$boot_removed" "$(cat /proc/cmdline)")"
                ;;
            updated) list_missing_words "$(get_described_parameters)" "$(cat /proc/cmdline)" ;;
            kept) ;;
            interrupted) echo /boot ;;
            entry | initramfs) printf '%s\n' "=$boot_note=$boot_subject" ;;
            *)
                if grep -q -e "^$boot_subject " /proc/modules &&
                    [ "$(get_module_settings "$boot_subject")" != "$boot_settings" ]; then echo "$boot_subject"; fi
                ;;
        esac
    done </run/pvegen/kernel | awk -F = '
        # A line is a reason, NAME[=VALUE], or a note, "=entry=CHECKSUM" or "=initramfs=".
        $1 != "" && !seen[$1]++ { print $1; is_named = 1 }
        $1 == "" && $2 == "initramfs" { is_rebuilt = 1 }
        $1 == "" && $2 == "entry" { last = $3; if (first == "") first = $3 }
        END { if (!is_named && (is_rebuilt || first != last)) print "/boot" }'
}

# get_pinned_kernel: prints the release that is pinned permanently, if any (pin_kernel in proxmox-boot-tool).
get_pinned_kernel() {
    query_file /etc/kernel/proxmox-boot-pin | head -n 1
}

# get_next_boot_pin: prints the release that is pinned for the next boot only, if any. It takes precedence.
get_next_boot_pin() {
    query_file /etc/kernel/next-boot-pin | head -n 1
}

# list_missing_pool_features RELEASE [enabled]: prints the root pool's active features that this kernel's ZFS lacks.
# It could not import the pool for writing (spa_features_check in zfeature.c). With "enabled", it prints those that are
# not active yet.
list_missing_pool_features() {
    root_dataset=$(findmnt -n -v -t zfs -o SOURCE /)
    if [ -z "$root_dataset" ] || [ "$1" = "$(uname -r)" ]; then return 0; fi
    root_pool_features=$(zpool get -H -o property,value all "${root_dataset%%/*}" |
        sed -n "s/^feature@\(.*\)\t${2:-active}\$/\1/p")
    list_missing_words "$root_pool_features" "$(list_kernel_pool_features "$1")"
}

# list_kernel_pool_features RELEASE: prints the pool features that this kernel's ZFS supports, and a few other words.
# The module has the GUID of each, which ends with its name (zpool_feature_init in zfeature_common.c). Before OpenZFS
# 2.2, that code is in the module zcommon.
list_kernel_pool_features() {
    find "/lib/modules/$1/" -name 'zfs.ko*' -o -name 'zcommon.ko*' 2>/dev/null | while read -r zfs_module; do
        case $zfs_module in
            *.xz) xzcat "$zfs_module" ;;
            *.zst) zstdcat "$zfs_module" ;;
            *) cat "$zfs_module" ;;
        esac
    done | grep -a -o -E -e '(com|org)[.][a-z-]+:[a-z0-9_]+' | sed 's/.*://'
}

# format_link_file NAME MATCH: prints a systemd link file that pins the name of a NIC, and the alternative names that
# udev has given it. The network configuration may use either. Fails if those names cannot be read.
# AlternativeNamesPolicy would derive them from the slot at each boot. A moved NIC could then take the pinned name of
# another one, whose renaming would fail (rtnl_set_link_name in systemd).
format_link_file() {
    link_details=$(ip link show dev "$1") || return 1
    printf '%s\n' '[Match]' "$2" 'Type=ether' '' '[Link]' "Name=$1"
    printf '%s\n' "$link_details" | sed -n 's/^ *altname \(en[[:alnum:]]*\)$/AlternativeName=\1/p' | sort
}

# is_pvegen_medium DIRECTORY: returns whether "pvegen medium" has completed a release in it.
is_pvegen_medium() {
    [ -n "$(list_medium_releases "$1")" ]
}

# list_medium_releases DIRECTORY: prints the complete releases. The source file of each is written last.
list_medium_releases() {
    for medium_marker in "$1"/*/pvegen-medium; do
        release_folder=${medium_marker%/*}
        case ${release_folder##*/} in *[!a-z]*) continue ;; *) ;; esac
        if [ -f "$release_folder/update.list" ] && [ ! -L "$release_folder" ]; then echo "${release_folder##*/}"; fi
    done
}

# find_private_folder DIRECTORY APT-OUTPUT: prints the folder that hides a medium from the user _apt, or fails. APT
# itself only says that a file is not found.
find_private_folder() {
    case $2 in *'File not found'*) ;; *) return 1 ;; esac
    tested_folder=$1
    while [ -n "$tested_folder" ]; do
        if find -H "$tested_folder" -prune ! -perm -001 2>/dev/null | grep .; then return 0; fi
        tested_folder=${tested_folder%/*}
    done
    return 1
}

# members: prints /etc/pve/.members on one line, for receipts and reports. Use read_members to decide anything.
members() {
    tr -d ' \t\n' 2>/dev/null </etc/pve/.members
}

# awk_members: defines format_members(TEXT), which returns the records of parse_members. pmxcfs writes one flat object
# for the cluster and one for each node (cfs_create_memberlist_msg in status.c). Their keys distinguish them,
# because a node may be named "cluster". A read that overlaps an update can repeat the last nodes.
awk_members='
    function get_member_field(object, key) {
        if (!match(object, "\"" key "\":[^,{}]+")) return "-"
        object = substr(object, RSTART + length(key) + 3, RLENGTH - length(key) - 3)
        gsub(/"/, "", object)
        return object == "" ? "-" : object
    }
    function format_members(text,    records, object, name, seen) {
        gsub(/[ \t\r\n]/, "", text)
        if (text ~ /^[{][^{]*"version":/) records = "version " get_member_field(text, "version") "\n"
        while (match(text, /"[^"]*":[{][^{}]*[}]/)) {
            object = substr(text, RSTART, RLENGTH)
            text = substr(text, RSTART + RLENGTH)
            name = substr(object, 2, index(object, "\":") - 2)
            object = substr(object, length(name) + 4)
            if (object ~ /"quorate":/)
                records = records "cluster " get_member_field(object, "name") " " \
                    get_member_field(object, "quorate") "\n"
            else if (object ~ /"online":/ && !seen[name]++)
                records = records "node " name " " get_member_field(object, "id") " " \
                    get_member_field(object, "online") " " get_member_field(object, "ip") "\n"
        }
        return records
    }
'

# parse_members <.MEMBERS: prints "version NUMBER", and in a cluster "cluster NAME QUORATE" and, for each member,
# "node NAME ID ONLINE ADDRESS". QUORATE and ONLINE are 1 or 0. A value that is not known is "-".
parse_members() {
    awk "$awk_members"'{ text = text $0 } END { printf "%s", format_members(text) }'
}

# read_members: prints the records of parse_members for this node. It fails if pve-cluster is not running.
read_members() {
    [ -r /etc/pve/.members ] && query_file /etc/pve/.members | parse_members
}

# has_quorum [CLUSTER]: returns whether this node is in a cluster, or in that one, and has quorum.
has_quorum() {
    is_quorate_view "$(read_members)" "${1:-}"
}

# is_quorate_view RECORDS [CLUSTER]: does the same for the records of parse_members from any node. It uses no
# here-document, which bash cannot create on a full disk.
is_quorate_view() {
    view_newline='
'
    view_rest=$view_newline$1
    case $view_rest in *"${view_newline}cluster "*) ;; *) return 1 ;; esac
    view_rest=${view_rest#*"${view_newline}cluster "}
    view_rest=${view_rest%%"$view_newline"*}
    [ "$view_rest" = "${2:-${view_rest% *}} 1" ]
}

# list_member_nodes [online|offline]: prints the names of all members, or of those in this state.
list_member_nodes() {
    read_members | awk -v wanted="${1:-}" '
        $1 == "node" && (wanted == "" || wanted == ($4 == 1 ? "online" : "offline")) { print $2 }'
}

# get_member_address NODE: prints the address that the member has announced, or nothing.
get_member_address() {
    read_members | awk -v name="$1" '$1 == "node" && $2 "" == name && $5 != "-" { print $5 }'
}

# parse_votes <STATUS: reads the output of "corosync-quorumtool -s" or "pvecm status". It prints "expected VOTES",
# "total VOTES", "quorum VOTES", "own VOTES FLAGS" and, if there is one, "qdevice VOTES". FLAGS are those of this node's
# connection to the QDevice, such as A,V,NMW, or "-" (display_nodes_data in corosync-quorumtool.c).
parse_votes() {
    awk '
        /^Expected votes:/ { print "expected", $3 }
        /^Total votes:/ { print "total", $3 }
        /^Quorum:/ { print "quorum", $2 }
        $NF == "(local)" { print "own", $2, ($3 ~ /^(N?A,N?V,N?MW|NR)$/ ? $3 : "-") }
        $1 ~ /^0(x0+)?$/ && $3 == "Qdevice" { print "qdevice", $2 }'
}

# read_votes: prints the records of parse_votes; nothing if corosync is not running. The options are those of pvecm.
read_votes() {
    try_query corosync-quorumtool -siH | parse_votes
}

# get_votes expected|total|quorum|own: prints that number.
get_votes() {
    read_votes | awk -v kind="$1" '$1 == kind { print $2 }'
}

# list_migration_obstacles FILE NODE: prints what affects the move of the VM or container with this configuration file
# to NODE, one line each:
#   local KEY VOLUME      an attached disk is on a storage that is not shared with NODE
#   unused KEY VOLUME     the same for an unused disk
#   absent STORAGE        NODE does not have this storage, or it is disabled
#   cd KEY SOURCE         a local ISO image or drive
#   disk KEY PATH         a VM's raw disk that is not marked as shared
#   bind KEY PATH         a container's bind or device mount point that is not marked as shared
#   raw KEY PATH          a path that a container mounts through lxc.mount.entry; Proxmox VE does not check it
#   device KEY SOURCE     a host device
#   unmapped KEY MAPPING  the resource mapping has no entry for NODE
#   clone KEY VOLUME      a linked clone on a local storage
#   foreign KEY VOLUME    a local volume that belongs to another guest
#   immobile KEY VOLUME   a local volume on a type of storage that Proxmox VE cannot migrate
#   locked REASON         the guest is locked, for example by a backup
#   snapshot NAME VOLUME  a snapshot that cannot be migrated
#   offline REASON        a VM can be migrated only offline
# The rules are those of PVE::QemuMigrate (prepare, scan_local_volumes), PVE::QemuMigrate::Helpers
# (check_local_resources) and PVE::LXC::Migrate (prepare, phase1).
list_migration_obstacles() {
    {
        read_guest_storages "$1" | sed 's/^/storage /'
        read_replication_jobs | sed 's/^/replication /'
        for mapping_kind in pci usb directory; do
            read_sections "/etc/pve/mapping/$mapping_kind.cfg" | sed "s/^/$mapping_kind /"
        done
        print_guest_lines "$1"
    } | awk -v node="$2" "$awk_properties"'
        # The lines are "storage ID TYPE SHARED ENABLED NODES", "replication JOB VMID TARGET",
        # "pci|usb|directory MAPPING TYPE KEY VALUE", and then the configuration of the guest.
        $1 == "storage" {
            type[$2] = $3
            is_on_node = ($6 == "-" || index("," $6 ",", "," node ","))
            if (!$5 || !is_on_node) absent[$2] = 1; else if ($4) shared[$2] = 1
        }
        $1 == "replication" { is_replicated[$3] = has_replica[$3, $4] = 1 }
        $1 ~ /^(pci|usb|directory)$/ && $4 == "map" && get_property($5, "node") == node { mapped[$1, $2] = 1 }
        $1 == "pci" && $4 == "live-migration-capable" && $5 == 1 { migrates_live[$1, $2] = 1 }
    '"$awk_guests$awk_obstacles"
}

# drop_lifted_obstacles NODE ID <OBSTACLES: prints those that apply to the guest as it now runs on NODE. The VNC
# clipboard is one only before machine version 10.1 (migrate_vm_precondition in PVE::API2::Qemu). It stays one if the
# API does not answer.
drop_lifted_obstacles() {
    while IFS= read -r listed_obstacle; do
        if [ "$listed_obstacle" = 'offline vga' ]; then
            case $(try_query pvesh get "/nodes/$1/qemu/$2/migrate" --output-format json </dev/null) in
                *clipboard=vnc*) ;;
                *'"local_resources"'*) continue ;;
                *) ;;
            esac
        fi
        printf '%s\n' "$listed_obstacle"
    done
}

# awk_obstacles: the rules of list_migration_obstacles for each option of the guest. Key is its name, $0 its value, and
# Section its snapshot, or "-" for the current configuration.
# shellcheck disable=SC2016 # awk text
awk_obstacles='
    function report(line) { if (!reported[line]++) print line }
    function report_offline(reason) { if (GuestType != "lxc") report("offline " reason) }
    function is_medium(volume) {
        return volume == "cdrom" || get_property($0, "media") == "cdrom" && volume !~ /^\// && !is_cloudinit(volume)
    }
    function is_foreign(volume) {
        if (!match(volume, /[:\/](vm|subvol|base|basevol)-[0-9]+-[^\/]*$/)) return 0
        return substr(volume, RSTART) !~ ("^.[a-z]+-" GuestId "-")
    }
    function check_mapping(kind, name) {
        if (!mapped[kind, name]) report("unmapped " Key " " name)
        if (!migrates_live[kind, name]) report_offline(Key)
    }
    function check_volume(volume, storage) {
        if (is_medium(volume)) {
            report("cd " Key " " volume)
        } else if (volume ~ /^\//) {
            if (!is_true(get_property($0, "shared"))) report((GuestType == "lxc" ? "bind " : "disk ") Key " " volume)
        } else {
            report((Key ~ /^unused/ ? "unused " : "local ") Key " " volume)
            if (is_foreign(volume)) report("foreign " Key " " volume)
            if (type[storage] !~ /^(dir|btrfs|zfspool|lvm|lvmthin)?$/ && !absent[storage])
                report("immobile " Key " " volume)
            if (volume ~ /base(vol)?-[0-9]+-[^\/]*\//) report("clone " Key " " volume)
        }
    }
    function check_snapshot(volume, storage) {
        if (volume ~ /^\//) return
        if (is_medium(volume) || type[storage] !~ /^(zfspool|btrfs)$/ && volume !~ /[.]qcow2$/)
            report("snapshot " Section " " volume)
        else if (!has_replica[GuestId, node]) report_offline("snapshots")
    }

    { source = get_source($0); storage = substr(source, 1, index(source, ":") - 1) }
    (is_volume_key(Key) || Key == "vmstate") && absent[storage] && !is_medium(source) { report("absent " storage) }
    Section ~ /^(PENDING$|pve:|special:)/ { next }
    is_volume_key(Key) && source != "none" && !is_cloudinit(source) && !shared[storage] {
        if (Section == "-") check_volume(source, storage); else check_snapshot(source, storage)
    }
    Section != "-" { next }
    Key == "lock" { report("locked " $0) }
    Key ~ /^(usb|hostpci)[0-9]+$/ && sub(/^mapping=/, "", source) {
        check_mapping(Key ~ /^usb/ ? "usb" : "pci", source)
        next
    }
    Key ~ /^virtiofs[0-9]+$/ { check_mapping("directory", source) }
    Key ~ /^((usb|hostpci|serial|parallel|dev)[0-9]+|ivshmem)$/ && source !~ /^(spice|socket)$/ {
        report("device " Key " " (source == "" ? $0 : source))
    }
    Key == "lxc.mount.entry" && /^\// { report("raw " Key " " $1) }
    Key ~ /^(amd-sev|intel-tdx)$/ || Key == "vga" && get_property($0, "clipboard") == "vnc" { report_offline(Key) }
    END { if (is_replicated[GuestId] && !has_replica[GuestId, node]) report_offline("replication") }
'

# query_disks COMMAND...: works like try_query, but ends with status 124 after 30 seconds.
query_disks() {
    try_query limit_disk_query "$@"
}

# limit_disk_query COMMAND...: runs the command for at most 30 seconds. A process that a dead disk blocks holds neither
# the pipes of this function, nor the locks and the log of a script (descriptors 7 to 9).
limit_disk_query() {
    # shellcheck disable=SC2016 # for the inner shell
    timeout 30 sh -c '
        message=$(exec 2>&1; text=$("$@" 3>&-); status=$?; printf "%s\n" "$text" >&3; exit "$status")
        status=$?
        printf %s "$message" >&2
        exit "$status"' sh "$@" </dev/null 3>&1 7>&- 8>&- 9>&-
}

# watch_queries: records the failed queries from now on. Call forget_failed_queries before the script exits.
watch_queries() {
    query_log=/run/pvegen-queries.$$
    forget_failed_queries # those of a killed process with the same ID
}

# run_query COMMAND...: runs a read-only program whose answer is needed, and returns its status. If it fails, the script
# shows its message, and neither changes anything nor reports a result that may depend on the answer.
run_query() {
    observe_query needed "$@"
}

# try_query COMMAND...: works like run_query, if the caller deals with a failure, as that of a login to a node that may
# be off. The script goes on, and shows the program's message with the next failure that it reports.
try_query() {
    observe_query optional "$@"
}

# query_file PATH...: prints those of the files that exist. A file in /etc/pve can fail at any time, as while
# pve-cluster restarts, and must not pass for an empty one.
query_file() {
    for queried_file in "$@"; do
        if [ -e "$queried_file" ]; then run_query cat "$queried_file" || return; fi
    done
}

# query_tree PATH [TEST...]: prints the files at or below the path that pass these tests of find, if the path exists.
query_tree() {
    if [ -e "$1" ]; then run_query find "$@" -type f; fi
}

# observe_query needed|optional COMMAND...: the shell replaces its subshell by the program, so this starts no other.
observe_query() {
    { query_message=$(shift && "$@" 2>&1 >&6 6>&-) && return 0; } 6>&1
    record_query "$?" "$query_message" "$@"
}

# hide_messages COMMAND...: put it after run_query or try_query if the program gets a secret, or reads a secret file.
hide_messages() {
    "$@" 2>/dev/null && return 0
    set -- "$?"
    echo 'Its message is hidden, because it may quote a secret. Run the command manually to see it.' >&2
    return "$1"
}

# record_query STATUS MESSAGE needed|optional COMMAND...: records the query unless it has answered no. Returns STATUS.
# A script that records none gets the message of a needed query at once.
record_query() {
    query_status=$1 query_text=$2 query_kind=$3
    shift 3
    while :; do
        case $1 in
            env | *=* | timeout | -k | [0-9]* | hide_messages | limit_disk_query) shift ;;
            *) break ;;
        esac
    done
    if is_negative_answer "$query_status" "$query_text" "$@"; then return "$query_status"; fi
    if [ "$query_status" = 124 ]; then query_text=${query_text:-No answer within the time limit.}; fi
    if [ "$query_kind" = optional ] && ! command -v "$1" >/dev/null; then
        : # the caller does without the program
    elif [ -z "${query_log:-}" ]; then
        if [ "$query_kind" = needed ]; then printf '%s\n' "$query_text" >&2; fi
    else
        # An empty file can be created even if /run is full.
        (
            umask 077
            printf '\001%s\n\002%s\n%s\n' "$*" "$query_status" "$query_text" >>"$query_log.$query_kind"
        ) 2>/dev/null
    fi
    return "$query_status"
}

# is_negative_answer STATUS MESSAGE COMMAND...: returns whether a program that has not succeeded has answered no. A
# missing program has done so only if the objects that it is asked about cannot exist without it.
is_negative_answer() {
    if ! command -v "$3" >/dev/null; then
        case $3 in
            lvs | vgs | pvs | zfs | zpool | zdb | ceph | qm | pct) return 0 ;;
            dpkg* | rpm | udevadm | pveversion | pvesubscription) return 0 ;;
            *) return 1 ;;
        esac
    fi
    case $3:$1:$2 in
        # The reader of its output has found what it needs, and has ended.
        "$3":141:* | "$3":?:*Broken?pipe*) ;;
        # These print no message for a negative answer. The status of the last two says whether there is quorum.
        findmnt:1: | getent:2: | grep:1: | perl:1: | rpm:?: | rpm:??: | zdb:1: | corosync-quorumtool:?: | pvecm:?:) ;;
        # rpm prints these on either output, by version; "-f" also answers for a missing file (rpmQueryVerify).
        rpm:*:package*is?not?installed | rpm:1:file*not?owned?by* | rpm:1:*file?/*:?No?such?file?or?directory) ;;
        systemctl:?:) [ "${4#is-}" != "$4" ] ;;
        systemctl:1:Failed?to?get?unit?file?state*No?such?file?or?directory) ;;
        systemctl:1:*not?a?native?service*) ;; # "is-enabled" for a disabled SysV script
        # ceph exits with the error number: ENOENT, and EAGAIN or EBUSY for "ok-to-stop".
        ceph:2:*ENOENT*) ;;
        ceph:11:* | ceph:16:*) case "$*" in *' ok-to-stop '*) ;; *) return 1 ;; esac ;;
        dpkg-query:1:*) ;; # any other error has status 2
        ip:*does?not?exist* | ip:*Cannot?find?device*) ;;
        lsblk:32:* | lsblk:1:*not?a?block?device) ;;
        ??s:5:*not?found* | ??s:5:*Failed?to?find* | lvs:5:*Invalid?path*) ;; # lvs, vgs and pvs
        # LVM also cannot use a disk whose volume group it skips; see list_disk_users.
        pvs:5:*Cannot?use* | pvs:5:*No?physical?volume?label*) ;;
        openssl:1:*unexpected?eof?while?reading*) ;; # a server has answered, and has closed the connection
        ping:1:* | ping:2:*unreachable* | ping:2:*not?known* | ping:2:*name?resolution*) ;;
        ping:2:*No?route?to?host | ping:2:*No?address?associated*) ;;
        ssh-keyscan:1:getaddrinfo*) ;; # like ping, for a name that does not resolve (tcpconnect in ssh-keyscan.c)
        ssh-keyscan:1: | ssh-keyscan:1:connect* | ssh-keyscan:1:write* | ssh-keyscan:1:read*) ;; # there is no server
        zdb:2: | zdb:2:failed?to?unpack?label*) ;; # the disk has no label (dump_label in zdb.c)
        zfs:1:*does?not?exist* | zpool:1:*no?such?pool* | zpool:1:*no?pools?available*) ;;
        # Without the kernel module, there is no pool (libzfs_error_init).
        z*:1:*ZFS?module* | z*:1:*/dev/zfs?and?/proc/self/mounts*) ;;
        *) return 1 ;;
    esac
}

# has_unanswered_query: returns whether a query has failed whose answer is needed.
has_unanswered_query() {
    [ -n "${query_log:-}" ] && [ -e "$query_log.needed" ]
}

# has_failed_query: returns whether any query has failed.
has_failed_query() {
    [ -n "${query_log:-}" ] && { [ -e "$query_log.needed" ] || [ -e "$query_log.optional" ]; }
}

# accept_failed_queries: lets the script go on, because the caller deals with the failures. Their messages are kept.
accept_failed_queries() {
    if ! has_unanswered_query; then return 0; fi
    (umask 077 && cat "$query_log.needed" >>"$query_log.optional") 2>/dev/null
    rm -f "$query_log.needed"
}

# take_failed_queries: prints each failed query once, with its message, and forgets them. Filter the output for secrets.
take_failed_queries() {
    if ! has_failed_query; then return 0; fi
    # An entry is the command after \001, the status after \002, and the message, of which the last lines are shown.
    cat "$query_log.needed" "$query_log.optional" 2>/dev/null | awk '
        function shorten(text, size) { return length(text) > size ? substr(text, 1, size) " ..." : text }
        function print_entry(    entry, i) {
            entry = command " (exit status " status ")"
            for (i = (count > 8 ? count - 7 : 1); i <= count; i++) entry = entry "\n  " lines[i]
            if (command != "" && !seen[entry]++ && ++shown <= 5) print entry
        }
        /^\001/ { print_entry(); command = shorten(substr($0, 2), 120); status = ""; count = 0; next }
        /^\002/ { status = substr($0, 2); next }
        status != "" && NF { lines[++count] = shorten($0, 400) }
        END { print_entry() }'
    forget_failed_queries
}

forget_failed_queries() {
    if has_failed_query; then rm -f "$query_log.needed" "$query_log.optional"; fi
}

# has_san: returns whether this node has a SAN device or a Fibre Channel adapter. It starts no process.
has_san() {
    for san_file in /sys/block/dm-*/dm/uuid /sys/class/nvme/*/transport /sys/class/fc_host/*/port_name; do
        read -r san_value 2>/dev/null <"$san_file" || continue
        case $san_value in
            mpath-* | tcp | rdma | fc | 0x*) return 0 ;;
            *) ;;
        esac
    done
    return 1
}

# list_san_devices NODE: prints these records about this node, whose name is NODE:
#   device ID NAME WORKING EXPECTED STORAGES FAULTS
#       WORKING and EXPECTED count paths. STORAGES are the enabled storages on the device, with commas, or "-".
#       FAULTS names the failed paths with their states. It lacks those that the kernel has removed or never found.
#       The store has a line "ID COUNT STORAGES" for the most paths that an apply has seen working. They are expected.
#   silent PROGRAM
#       this program has not answered, so the devices of a storage may be missing
list_san_devices() {
    print_san_facts | awk -v Node="$1" "$awk_san_paths$awk_san_users"
}

# print_san_facts: prints the input of awk_san_paths and awk_san_users. Each line begins with its source.
print_san_facts() {
    {
        read_storages | sed 's/^/storage /'
        read_section_files storage.cfg multipath.cfg
        sed 's/^/mount /' /proc/self/mountinfo
        sed 's/^/seen /' "/var/lib/pvegen/$cluster/san-paths"
    } 2>/dev/null
    query_disks grep -H '' /sys/block/dm-*/dm/uuid /sys/block/dm-*/dm/name /sys/block/nvme*/device/subsysnqn \
        /sys/class/nvme/*/transport /sys/class/nvme/*/subsysnqn /sys/class/nvme/*/state | sed 's/^/sysfs /'
    san_answer=$(query_disks lsblk -n -r -p -o KNAME,PKNAME,MAJ:MIN,NAME,FSTYPE,LABEL)
    print_san_answer lsblk "$?" "$san_answer"
    # LVM may be absent, or complain about a disk that no storage uses.
    san_answer=$(query_disks pvs --noheadings -o pv_major,pv_minor,vg_name)
    print_san_answer pvs "$(($? == 124))" "$san_answer"
    # Where multipathd has a socket unit, a query would start it.
    san_answer=$(query_disks systemctl is-active -q multipathd &&
        query_disks multipathd show paths raw format '%m|%w|%d|%t|%T|%n')
    print_san_answer multipathd "$?" "$san_answer"
    query_disks iscsiadm -m node | sed 's/^/portal /'
}

# print_san_answer PROGRAM STATUS OUTPUT
print_san_answer() {
    if [ "$2" -eq 0 ]; then
        printf '%s\n' "$3" | sed -n "s/^./$1 &/p"
    else
        printf 'silent %s\n' "$1"
    fi
}

# awk_san_paths: reads the SAN devices and their paths. Ids[1..IdCount] are the devices, and DeviceOf[BLOCK] is the ID
# for a block device such as /dev/dm-0. Name, Working, Total and Faults have an ID as index. HasTarget[ID, TARGET] is
# set for its iSCSI targets, and UnmappedId[BLOCK] is the WWID of a path that is in no map.
# shellcheck disable=SC2016 # awk text
awk_san_paths='
    function add_device(id, name) {
        if (!(id in Name)) Ids[++IdCount] = id
        Name[id] = name
    }
    function add_path(id, path, state, is_working) {
        Total[id]++
        if (is_working) Working[id]++
        else Faults[id] = Faults[id] (Faults[id] == "" ? " " : ", ") path " (" state ")"
    }
    # The text is FILE:CONTENT. The owner of the file is a block device or a controller.
    function read_sysfs(text,    file, part, count, owner) {
        file = substr(text, 1, index(text, ":") - 1)
        count = split(file, part, "/")
        owner = part[count - 1] ~ /^(dm|device)$/ ? part[count - 2] : part[count - 1]
        if (!IsOwner[owner]++) Owners[++OwnerCount] = owner
        Sysfs[owner, part[count]] = substr(text, length(file) + 2)
    }
    # The states of a controller are in nvme_sysfs_show_state in the kernel. They do not depend on ANA states.
    function add_devices(    number, owner, id) {
        for (number = 1; number <= OwnerCount; number++) {
            owner = Owners[number]
            id = Sysfs[owner, "subsysnqn"] ""
            if (Sysfs[owner, "uuid"] ~ /^mpath-/) {
                id = substr(Sysfs[owner, "uuid"], 7)
                IsMap[id] = 1
                add_device(id, Sysfs[owner, "name"] "")
            } else if (Sysfs[owner, "transport"] ~ /^(tcp|rdma|fc)$/) {
                add_device(id, id)
                add_path(id, owner, Sysfs[owner, "state"] "", Sysfs[owner, "state"] == "live")
            }
            DeviceOf["/dev/" owner] = id
        }
    }
    # The checker calls a standby path "ghost", and a non-optimized one "ready" (path_is_usable in PVE::Multipath).
    # "i/o pending" means that its test is under way (snprint_chk_state in libmultipath).
    # The fields are the map, its WWID, the path, its states in the kernel and by the checker, and its target.
    function read_path(text,    field, is_working) {
        if (split(text, field, "|") != 6) return
        if (field[1] ~ /^\[/) {
            UnmappedCount[UnmappedId["/dev/" field[3]] = field[2]]++
            return
        }
        is_working = field[4] == "active" && field[5] ~ /^(ready|ghost|i.o pending)$/
        add_path(field[2], field[3], field[4] ", " field[5], is_working)
        HasTarget[field[2], field[6]] = 1
    }

    $1 == "sysfs" && NF > 1 { read_sysfs(substr($0, 7)) }
    $1 == "multipathd" { read_path(substr($0, 12)) }
    $1 == "silent" { IsSilent[$2] = 1 }
    END { add_devices() }
'

# awk_san_users: finds the storages that rest on each SAN device, and prints the records of list_san_devices.
# Blocks[HANDLE] lists the block devices with this name or number, or for "pool NAME" those of a ZFS pool. Below[BLOCK]
# lists the block devices that BLOCK is built from, and Users[ID] the storages of a SAN device.
# shellcheck disable=SC2016 # awk text
awk_san_users='
    function add_block(handle, block) { Blocks[handle] = Blocks[handle] " " block }
    # In raw output, a single space separates the columns, even if they are empty.
    function read_block(text,    field) {
        split(text, field, "[ ]")
        Below[field[1]] = Below[field[1]] " " field[2]
        add_block(field[3], field[1])
        add_block(field[4], field[1])
        if (field[5] == "zfs_member") add_block("pool " field[6], field[1])
    }
    # A line of mountinfo is "ID PARENT MAJOR:MINOR ROOT MOUNT-POINT OPTIONS... - TYPE SOURCE OPTIONS"; see proc(5).
    function read_mount(    path, after) {
        split(substr($0, index($0, " - ") + 3), after, " ")
        path = $6 == "/" ? "" : $6
        gsub(/\\040/, " ", path)
        MountNumber[path] = $4
        MountSource[path] = after[1] == "zfs" ? get_pool_handle(after[2]) : after[2]
    }
    function get_pool_handle(dataset) {
        sub(/\/.*/, "", dataset)
        return "pool " dataset
    }
    function is_for_node(nodes) { return nodes ~ /^-?$/ || index("," nodes ",", "," Node ",") }

    function use_device(id, storage) {
        if (!IsUsedBy[id, storage]++) Users[id] = Users[id] (Users[id] == "" ? "" : ",") storage
    }
    function use_blocks(list, storage,    blocks, count) {
        for (count = split(list, blocks, " "); count > 0; count--) {
            if (IsVisited[blocks[count], storage]++) continue
            if (blocks[count] in DeviceOf) use_device(DeviceOf[blocks[count]], storage)
            if (blocks[count] in UnmappedId && IsShared[storage]) use_unmapped_path(blocks[count], storage)
            use_blocks(Below[blocks[count]] "", storage)
        }
    }
    # Before version 9, LVM may activate volumes at boot on one path, which multipath then cannot claim (alloc_image in
    # PVE::Storage::LVMPlugin, bug 4997).
    function use_unmapped_path(block, storage,    id) {
        id = UnmappedId[block]
        if (id == "" || Total[id] + UnmappedCount[id] < 2) return
        if (!(id in Name)) add_device(id, id)
        expect_paths(id, Total[id] + UnmappedCount[id])
        Working[id] = 1
        Faults[id] = " " substr(block, 6) " (used without multipath)"
        use_device(id, storage)
    }
    function use_directory(path, storage) {
        gsub(/\/+/, "/", path)
        while (!(path in MountNumber) && sub(/\/[^\/]*$/, "", path)) continue
        use_blocks(Blocks[MountNumber[path]] " " Blocks[MountSource[path]], storage)
    }
    # LVM cannot read a device without a working path, so a shared group that is missing may be on any such device.
    function use_group(group, storage,    numbers, count, id) {
        count = split(GroupNumbers[group], numbers, " ")
        if (count == 0 && IsShared[storage]) for (id in Name) if (!Working[id]) use_device(id, storage)
        for (; count > 0; count--) use_blocks(Blocks[numbers[count]] "", storage)
    }
    # With content "none", only the LUNs below other storages are used. Proxmox VE expects a path for each portal
    # (multipath_lun_wwids in PVE::Storage::ISCSIPlugin). A LUN may have several targets, and have lost this one.
    function use_target(target, storage,    id) {
        for (id in IsMap) {
            if (!((id, target) in HasTarget) && !index("," SeenUsers[id] ",", "," storage ",")) continue
            if (Option[storage, "content"] != "none") use_device(id, storage)
            if (Option[storage, "managed-multipath"] != 1 || IsCounted[id, target]++) continue
            expect_paths(id, ManagedPaths[id] += PortalCount[target])
        }
    }
    # The same holds for NVMe (namespace_luns in PVE::Multipath::Status).
    function use_subsystem(id, storage,    portals) {
        use_device(id, storage)
        expect_paths(id, split(Option[storage, "portals"], portals, /[,; ]+/))
    }
    function use_storage(storage, type,    path) {
        path = storage == "local" ? "/var/lib/vz" : Option[storage, "path"]
        if (type == "dir" || type == "btrfs") {
            use_directory(path "/images", storage)
            use_directory(path "/dump", storage)
        }
        if (type == "lvm" || type == "lvmthin") use_group(Option[storage, "vgname"] "", storage)
        if (type == "zfspool") use_blocks(Blocks[get_pool_handle(Option[storage, "pool"] "")] "", storage)
        if (type == "iscsi") use_target(Option[storage, "target"] "", storage)
        if (type == "nvmeof") use_subsystem(Option[storage, "subsysnqn"] "", storage)
    }

    function expect_paths(id, count) { if (count > Expected[id]) Expected[id] = count }
    function print_device(id,    nodes) {
        if (id in IsMap && "multipathd" in IsSilent) {
            if (Users[id] != "" && !HasMissedMaps++) print "silent multipathd"
            return
        }
        expect_paths(id, Total[id] ? Total[id] : 1)
        nodes = WwidOption[id, "nodes"]
        gsub(/[ ;]+/, ",", nodes)
        if (is_for_node(nodes)) expect_paths(id, WwidOption[id, "paths-expected"] + 0)
        print "device", id, Name[id], Working[id] + 0, Expected[id], (Users[id] == "" ? "-" : Users[id]) Faults[id]
    }

    # The records are those of read_storages and read_section_files.
    $1 == "storage" && $5 == 1 && is_for_node($6) { Storages[++StorageCount] = $2; Type[$2] = $3; IsShared[$2] = $4 }
    $1 == "storage.cfg" { Option[$2, $4] = substr($0, length($1 $2 $3 $4) + 5) }
    $1 == "multipath.cfg" { WwidOption[$2, $4] = substr($0, length($1 $2 $3 $4) + 5) }
    $1 == "mount" { read_mount() }
    $1 == "lsblk" { read_block(substr($0, 7)) }
    $1 == "pvs" { GroupNumbers[$4] = GroupNumbers[$4] " " $2 ":" $3 }
    $1 == "seen" { expect_paths($2, $3 + 0); SeenUsers[$2] = $4 }
    $1 == "portal" { PortalCount[$3]++ }
    $1 == "silent" && $2 != "multipathd" { print }
    END {
        for (Number = 1; Number <= StorageCount; Number++) use_storage(Storages[Number], Type[Storages[Number]])
        for (Number = 1; Number <= IdCount; Number++) print_device(Ids[Number])
    }
'

# awk_sections: sets SectionId, SectionType, Key and Value for the rules that follow it, and skips all other lines. Key
# is empty on a header. An option without a value is a boolean that is set, and an empty line ends a section
# (parse_config and check_value in PVE::SectionConfig). A header is "TYPE: ID". A mapping has only the ID, and gets the
# type "id"; a metric server may have only "TYPE:" (parse_section_header in PVE::Mapping::PCI and PVE::Status::Plugin).
# shellcheck disable=SC2016 # awk text
awk_sections='
    FNR == 1 || $0 == "" { SectionId = "" }
    { sub(/[ \t\r]+$/, "") }
    /^[ \t]*(#|$)/ || /^[ \t]/ && SectionId == "" { next }
    /^[ \t]/ {
        Key = Value = $0
        sub(/^[ \t]+/, "", Key)
        sub(/[ \t].*/, "", Key)
        sub(/^[ \t]+[^ \t]+[ \t]*/, "", Value)
        if (Value == "") Value = "1"
    }
    /^[^ \t]/ {
        if ($0 !~ /^[^ \t:]+(:[ \t]*[^ \t]*)?$/) next
        # A single word within a section that has a type is a stray line.
        if ($0 !~ /:./ && SectionId != "" && SectionType != "id" && SectionType != SectionId) next
        Key = Value = ""
        SectionType = index($0, ":") ? tolower(substr($0, 1, index($0, ":") - 1)) : "id"
        SectionId = $0 ""
        sub(/^[^:]*:[ \t]*/, "", SectionId)
        if (SectionId == "") SectionId = SectionType
    }
'

# read_sections FILE: prints "ID TYPE" for each section, followed by "ID TYPE KEY VALUE" for each of its options. A
# missing file has no sections.
read_sections() {
    [ -r "$1" ] || return 0
    run_query awk "$awk_sections"'{ print SectionId, SectionType (Key == "" ? "" : " " Key " " Value) }' "$1"
}

# read_section_files NAME...: prints the records of read_sections for these files in /etc/pve, each after its NAME.
read_section_files() {
    # Replace each name by the arguments for awk.
    for section_file in "$@"; do
        shift
        if [ -r "/etc/pve/$section_file" ]; then set -- "$@" "name=$section_file" "/etc/pve/$section_file"; fi
    done
    run_query awk "$awk_sections"'{ print name, SectionId, SectionType (Key == "" ? "" : " " Key " " Value) }' \
        "$@" </dev/null
}

# list_cron_jobs: prints the jobs of vzdump.cron in the section format of the other Proxmox VE files. A job looks like
# "0 21 * * 1,2  root vzdump 100 101 --storage data --quiet 1"; "#vzdump" marks a disabled one.
list_cron_jobs() {
    [ -e /etc/pve/vzdump.cron ] || return 0
    # shellcheck disable=SC2016 # perl text
    run_query perl -ne '
        my ($minute, $hour, $days, $command, $words) =
            m{^(\d+)\s+(\d+)\s+\*\s+\*\s+(\S+)\s+root\s+((?:/\S+/)?#?vzdump)(?:\s+(.*))?$} or next;
        printf "vzdump: %d\n\tstarttime %02d:%02d\n\tdow $days\n\tenabled %d\n",
            ++$jobs, $hour, $minute, $command !~ /#/;
        # What follows the command, such as a call of a monitoring URL, may be secret.
        ($words) = $words =~ /^((?:\047[^\047]*\047|(?!\s\d>)[^;&|<>])*)/;
        print "\t$1 $+\n" while $words =~ s/--(\S+) (?:\047([^\047]*)\047(?!\S)|(\S+))//;
        $words =~ tr/\047//d;
        my @guests = grep { /^\d+$/ } split /[\s,]+/, $words;
        print "\tvmid ", join(",", @guests), "\n" if @guests' /etc/pve/vzdump.cron
}

# list_stops: prints the name of a node that is stopped, and "all_nodes" if the whole cluster is.
list_stops() {
    for stop_file in /etc/pve/pvegen-update/*.stop; do
        if [ -e "$stop_file" ]; then basename "$stop_file" .stop; fi
    done
}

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

# read_replication_jobs [enabled]: prints "JOB VMID TARGET" for each replication job, or only for the enabled ones
# (PVE::ReplicationConfig).
read_replication_jobs() {
    [ -s /etc/pve/replication.cfg ] || return 0
    read_sections /etc/pve/replication.cfg | awk -v only_enabled="${1:-}" '
        $3 == "target" { jobs[++count] = $1; record[$1] = $1 " " substr($1, 1, index($1, "-") - 1) " " $4 }
        $3 == "disable" && $4 ~ /^(1|yes|on|true)$/ && only_enabled != "" { is_omitted[$1] = 1 }
        END { for (i = 1; i <= count; i++) if (!(jobs[i] in is_omitted)) print record[jobs[i]] }'
}

# awk_tap: classifies each line for the rules that follow it, and leaves $0 unchanged. TapKind and TapText are:
#   version  the first line                       subtest  the start of a step, whose name stays in TapStep
#   point    a result within a step               summary  the result of a whole step
#   note     a comment within a step              remark   a comment on the whole run
#   key      the start of the detail TapKey       detail   one line of that detail
#   plan     the line that ends a complete run    bail     the reason why a run has ended early
# For other lines both are empty. A point or summary also sets TapIsOk, TapDirective (TODO, SKIP or empty) and
# TapReason, and a point sets TapId. In TapText "#" and "\" stay escaped; TapResult has the directive too.
# shellcheck disable=SC2016 # awk text
awk_tap='
    function match_tap(kind, prefix) {
        if (!match($0, prefix)) return 0
        TapKind = kind
        TapText = substr($0, RLENGTH + 1)
        return 1
    }
    { TapKind = TapText = TapDirective = TapReason = TapId = "" }
    match_tap("point", "^    (not )?ok [0-9]+ - ") || match_tap("summary", "^(not )?ok [0-9]+ - ") {
        TapIsOk = $0 ~ /^ *ok/
        TapResult = TapText
        if (match(TapResult, / # (TODO|SKIP)( |$)/)) {
            TapText = substr(TapResult, 1, RSTART - 1)
            TapDirective = substr(TapResult, RSTART + 3, 4)
            TapReason = substr(TapResult, RSTART + 8)
        }
        TapId = TapNextId
        TapNextId = ""
    }
    TapKind == "" {
        if (match_tap("subtest", "^# Subtest: ")) TapStep = TapText
        else if (match_tap("note", "^    # ")) { if (TapText ~ /^id: /) TapNextId = substr(TapText, 5) }
        else if (match_tap("key", "^      [a-z]+: ")) TapKey = substr($0, 7, RLENGTH - 8)
        else if (match_tap("detail", "^        ") || match_tap("remark", "^# ")) {}
        else if (match_tap("plan", "^1[.][.]") || match_tap("bail", "^Bail out! ")) {}
        else match_tap("version", "^TAP version ")
    }
'

# is_update_script FILE: returns whether it is the update.sh of any pvegen release.
is_update_script() {
    [ -f "$1" ] && grep -q -e '^cluster=' "$1" && grep -q -x -E -e '(lock_dir|turn)=/etc/pve/pvegen-update' "$1"
}

main "$@"
