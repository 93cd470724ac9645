# The actions of a node's update, in their order: guests, packages, reboot and back. Each records its changes as notes,
# the lines of the lock file, so that "back" can revert them. $kind is what the node needs: "small" updates keep the
# guests running, "upgrade" is the next release, and "repair" an unfinished installation; see describe_packages.
# "refuse" exits before any change, and "fail" after one.
{!# $here is this node, and $state is $kind followed by its explanation. $force is "yes" with "back force". The file
    $upgrade_started exists once a major upgrade has begun to install. "add_notes KEY LINES" gets '' for notes
    without a key, and "fail CAUSE ADVICE ALTERNATIVE..." gets '' for no advice. print_marker reports progress to
    "pvegen update". #!}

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
{% if not by_rpm %}
    check_upgraded_node
{% endif %}
    warnings=$(
        list_pending_network_changes
        list_dkms_warnings "$(get_next_kernel)"
    )
    require_answers
    confirm_warnings "$warnings"
{% if leaves_etcnet %}
    leave_etcnet
{% endif %}
    rename_old_link_files
{% if not by_rpm %}
    add_link_files_to_initramfs
{% endif %}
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
{% if kernel_removers %}
    remove_old_kernels
{% endif %}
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
