# --- Entry point and main loop. engine/modes.runtime.sh explains $call and $phase. $copy is the path of this script's
# text, and $again its name in advice. $bad counts the failures, and $top the sections of the output.

# main WORD...: runs the command given on the command line.
main() {
    trap - EXIT # the script has been read completely
    line_break='
'
    state_dir=/var/lib/pvegen/$cluster
    case $copy in /*) script_file=$copy ;; *) script_file=$PWD/${copy#./} ;; esac
    again=$node.sh # the default, for a script that is read from a pipe
    if [ "$copy" = "$0" ]; then again=$(as_typed "$script_file"); fi
    phase='' step='' subtest='' log='' undo='' stage='' touched='' on_change=''
    receipt_to='' tap='' shown=0 top=0 bad=0 changes=0 changes_left=0 others_changes=0 deferred_changes=0
    awaited_tasks=0
    is_planning='' planned_changes='' change_marks='' allows_commands=''
    new_membership='' future_addresses='' is_network_reloaded=''
    forget_answers
    find_recorded_steps
    read_call "$@"
    if [ -n "$asks" ]; then apply_interactively "$@"; fi # its prompts take relative paths
    cd /
    umask 022
    case $call in
        # Print the comment at the top of the script. A pipe cannot be read a second time.
        help) if [ -f "$script_file" ]; then sed -n '3,/^[^#]/s/^# \{0,1\}//p' "$script_file"; else say 'The comment at the top of the script lists all commands and options.'; fi ;;
        steps) phase=list && run_steps ;;
        check | apply | verify) run_call true ;;
        rollback) confirm_rollback; run_call true ;;
        plan) call=check is_planning=yes && run_call true ;;
        confirm) confirm_switch ;;
        copy-scripts) need_this_host && [ -f "$script_file" ] && copy_scripts "$node.sh" ;;
        copy-for-update) need_this_host && [ -f "$script_file" ] && copy_scripts_for_update ;;
        network-*) switch_part ;;
        *) "call_$call" ;; # defined in a chapter
    esac
}

# run_call FUNCTION: runs all steps twice: first to test their requirements without any change, then for their desired
# state. FUNCTION follows the last step.
run_call() {
    trap '' PIPE # continue if the reader disconnects: the log and receipt are still written
    out 'TAP version 14'
    remark "Node $node, cluster $cluster: $call"
    need_this_host
    watch_queries
    receipt_begin # before all other refusals, so that they replace an earlier result
    # Older shells store a here-document in a file below /run, and skip the command if /run is full.
    read -r _ 2>/dev/null <<END || refuse '/run is full, so the shell cannot create temporary files. See: df /run; du -xm /run | sort -n | tail'
yes
END
    first_output=$(readlink "/proc/$$/fd/1")
    trap 'interrupted 129' HUP
    trap 'interrupted 130' INT
    trap 'interrupted 143' TERM
    if [ -n "$plan_to" ]; then need_plan_path; fi
    need_pve_answers
    if [ -n "$password_fd" ]; then read_password; fi
    if [ "$call" = apply ] || [ "$call" = rollback ]; then
        take_lock 0
        end_earlier_network_change
    fi
    if [ "$call" = rollback ]; then roll_back; fi # this exits
    prefetch_described_record
    test_requirements
    run_described_state "$1"
    finish
}

# test_requirements: runs the phase "need". If a requirement fails, it refuses any run but verify.
test_requirements() {
    subtest requirements
    phase=need
    need_same_cluster
    run_steps
    end_queries_of_step
    step=host # this applies to every run, whichever steps it selects
    need_database_log
    need_own_store
    need_newest
    need_no_returns
    warn_of_ending_timers
    need_conditions
    need_confirmed_format_change
    if is_following_plan; then need_plan; fi
    if [ "$bad" -gt 0 ]; then report_pending_revocations; fi
    subtest_end
    if [ "$bad" -gt 0 ] && [ "$call" != verify ]; then
        # Repeat the advice at the end, where it cannot scroll out of sight.
        if [ -z "$text$quiet" ]; then out "$(printf '%s' "$tap" | convert_tap_to_text | grep '^#  ')" lines; fi
        refuse "requirements not met: $bad; nothing was changed"
    fi
}

# run_described_state FUNCTION: runs the phase "want" and FUNCTION, then handles the objects that have left the
# description.
run_described_state() {
    if [ "$call" = apply ]; then begin_changes; fi
    phase=want
    run_steps
    print_closing_notes
    subtest_end
    "$1"
    out "1..$top"
    if [ "$call" = apply ]; then
        # The objects that this run has removed leave the record.
        if [ -n "$only$from" ]; then record_described_objects "$step"; else record_described_objects "$step" all; fi
        forget_deleted_references
        forget_undescribed_keys
    fi
    if [ -n "$plan_to" ]; then
        save_plan
    elif is_superseded_verify; then
        find_dropped_objects && name_access_of_newer_script
    else
        find_dropped_objects && warn_of_dropped_objects
    fi
}

# step NAME TITLE: returns whether this step is to run now, and starts it if so.
step() {
    if [ "$phase" = list ]; then
        printf '%-12s %s\n' "$1" "$2"
        return 1
    fi
    end_queries_of_step
    # The host's requirements are always tested.
    if [ "$phase" != need ] || [ "$1" != host ]; then comes_to "$1" || return 1; fi
    if is_applying; then
        forget_answers
        need_pve_answers
        if [ -n "${build_to_record:-}" ]; then record_cluster_build "$build_to_record"; fi
        # $step is still the previous step. If it had cluster objects, they now count as applied.
        if [ "${last_cluster_step:-}" = "$step" ]; then record_described_objects "$step"; fi
    fi
    if [ "$phase" = want ]; then subtest "$1" "$2"; fi
    step=$1 touched='' on_change='' changes_of_earlier_steps=${changes:-0}
    load_removed_access
    case $1 in site-*) guard_site_code ;; esac
}

# can_leave_test_to_verify: returns whether verify follows this apply, and the current step has changed nothing. Use it
# only for a test on which no change depends.
can_leave_test_to_verify() {
    [ "$call" = apply ] || return 1
    [ -n "${verify_follows:-}" ] || return 1
    [ "$changes" = "$changes_of_earlier_steps" ]
}

# comes_to STEP: returns whether --only or --from select this step.
comes_to() {
    steps_after_from=" $step_names "
    steps_after_from=${steps_after_from#*" $from "} # all steps, without --from
    is_word "$1" "${only:-$from $steps_after_from} ${further_step:-}"
}

# begin_call NAME: prepares a command that does not run the steps.
begin_call() {
    need_this_host
    if [ "$call" != confirm ]; then need_pve_answers; fi
    step=$1 call=apply phase=want quiet=yes
    subtest "$1"
}

# need_this_host: refuses to run as any user but root, or on any node but the one that the script was built for.
need_this_host() {
    if [ "$(id -u)" != 0 ]; then refuse 'this script must be run as root'; fi
    read -r here </proc/sys/kernel/hostname
    here=${here%%.*}
    if [ "$here" = "$node" ]; then return 0; fi
    wrong_host="this script is for $node, but this host is $here"
    # A new Debian server still has the name that its provider chose.
    if [ "$target" = pve-9 ] && ! command -v pveversion >/dev/null; then
        refuse "$wrong_host. "'Proxmox VE is not installed''. ''Install it first. On Debian 13, set proxmox and proxmox_key in [packages], and run: pvegen apply'
    fi
    case " $other_nodes" in
        *" $here="*) refuse "$wrong_host. ""Use $here.sh on this host. Over SSH, check the address of $node. If this machine is meant to be $node, rename it (docs/cluster.md)." ;;
        *) refuse "$wrong_host. ""If this is the right machine, change the node's name to $here in the description and build again. Or, if it has no guests and is in no cluster, rename it: replace the host name $here with $node in /etc/hostname and /etc/hosts, and reboot." ;;
    esac
}

# stop_exporting_tmpdir: lets all further programs use their own temporary directories. Until the first change, TMPDIR
# keeps them off the disks, but /run is too small for an initramfs, and noexec. The shell still has the variable, so
# its here-documents, which can hold secrets, stay in memory.
stop_exporting_tmpdir() {
    unset TMPDIR
    TMPDIR=/run
}

