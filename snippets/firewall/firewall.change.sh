# --- State-changing functions of the firewall
# A change "on trial" is reverted unless it is kept in time. A systemd service on each member, the "guard", does that.
# The script and the guards communicate through files in $firewall_trial, a directory in /etc/pve:
#   1. The script stages old.FILE and new.FILE, and creates "pending". Each guard answers with before.NODE.
#   2. The script installs the new files, and creates "written". Each guard answers with loaded.NODE or error.NODE.
#   3. If the change needs a confirmation, the script creates "ready". At a real console, it keeps rewriting "asking".
#   4. "pending" is renamed to "kept" or to "reverting". Only one of these renames can succeed.
# $run_output is the message that a failure shows, so it is set before the commands that can fail.
{!# The "merge" has computed the new files in memory, and list_firewall_records reads its result. A FILE is "cluster" or
    "node/NAME". $enabled is the option "enable" before the change. #!}

# change_firewall: replaces the changed files, on trial unless the firewall is disabled afterwards.
change_firewall() {
    record_firewall_objects # only now can new objects be distinguished from found ones
    if is_merged_firewall_enabled; then
        try_firewall
    else
        stage_firewall_files && install_firewall_files && rm -r "$firewall_trial"
    fi
}

{!# An empty $differs_how keeps the caller, "differs", from reporting a change of its own. #!}
# log_firewall_removal NAME: logs an object that change_firewall is about to remove.
log_firewall_removal() {
    note {{ m("exclusive.record", thing=v("$1")) }}
    # The record has no "|" before a disabled rule.
    logged_name=$(printf '%s\n' "$1" | sed 's:/|:/:')
    if read_described_lines firewall | grep -q -x -F -e "${logged_name#firewall/}"; then
        record_cluster_removals "firewall $logged_name"
    fi
    differs_how=''
}

# record_firewall_objects: updates the firewall's lines in the cluster's record of what was described.
record_firewall_objects() {
    if stays_older; then return 0; fi
    # Since the last merge, this run may have changed the files.
    record_lines=$(new_enable='' is_removing='' && merge_firewall && list_firewall_records record) || return 0
    save_described_record "$record_lines$line_break$(print_described_record | sed '/^firewall[^ ]* /d')"
}

# stage_firewall_files: saves the present and the new text of each changed file. An empty text stands for no file.
stage_firewall_files() {
    run_output={{ m("firewall.not_written") }}
    if ! is_firewall_trial_over; then return 1; fi
    rm -rf "$firewall_trial"
    mkdir "$firewall_trial" && mkdir -p /etc/pve/firewall || return 1
    for staged_file in $(list_changed_firewall_files); do
        staged_path=/etc/pve/$(get_firewall_path "$staged_file")
        staged_name=$(echo "$staged_file" | tr / .)
        cat "$(existing "$staged_path")" >"$firewall_trial/old.$staged_name" || return 1
        list_firewall_records "text $staged_file" >"$firewall_trial/new.$staged_name" || return 1
    done
}

# install_firewall_files: moves the staged files into place, unless somebody has edited the firewall since the merge.
install_firewall_files() {
    if is_firewall_edited_since_merge; then
        rm -rf "$firewall_trial"
        run_output={{ m("firewall.edited") }}
        return 1
    fi
    staged_files=$(list_changed_firewall_files)
    # A node must have its option "nftables" before the firewall is enabled, or bridge filtering stays on.
    if [ "$enabled" != 1 ]; then staged_files=$(printf '%s\n' "$staged_files" | sort -r); fi
    for staged_file in $staged_files; do
        staged_path=/etc/pve/$(get_firewall_path "$staged_file")
        mv -f "$firewall_trial/new.$(echo "$staged_file" | tr / .)" "$staged_path" || return 1
    done
}

# try_firewall: installs the files under the protection of a guard on each member. They stay if the nodes load them,
# and, if they can lock somebody out, the administrator confirms them.
try_firewall() {
    stop_if_guests_are_cut_off
    if needs_firewall_trial; then prepare_firewall_login_test; fi
    stage_firewall_files || return 1
    if ! start_firewall_guards || ! wait_for_previous_rules; then
        rm -rf "$firewall_trial"
        return 1
    fi
    if install_firewall_files && wait_for_new_rules; then
        if needs_firewall_trial; then
            wait_for_firewall_confirmation
        elif end_firewall_trial; then
            return 0
        fi
    fi
    lost_members=$(print_lost_members) # after the revert they may be back
    # After a confirmation, "pending" is gone. This then does nothing, and the merged files stay.
    request_firewall_revert
    if ! wait_for {{ m("firewall.reverted") }} 120 is_firewall_trial_over; then
        run_output=$lost_members{{ m("firewall.not_reverted") }}
        return 1
    fi
    if has_merged_firewall_files; then return 0; fi
    # "pvegen run" needs a new login to fetch the receipt.
    within 30 has_loaded_rules
    run_output=$lost_members$run_output
    return 1
}

# print_lost_members: prints a sentence and a space if members have gone offline since the trial began.
print_lost_members() {
    lost_names=$(list_member_nodes offline | while read -r offline_peer; do
        if is_word "$offline_peer" "$guarded_nodes"; then printf '%s\n' "$offline_peer"; fi
    done | paste -s -d ' ' -)
    if [ -n "$lost_names" ]; then printf '%s ' {{ m("firewall.went_offline", nodes=v("$lost_names")) }}; fi
}

{!# With makes=yes, all members are asked. The status 255, an unreachable member, does not count as a failure. #!}
# prepare_firewall_login_test: stops unless pve-firewall runs on each member. Otherwise a login would prove nothing,
# and the next boot could lock everybody out.
prepare_firewall_login_test() {
    not_running=$(makes=yes list_failing_nodes 'systemctl is-active pve-firewall' 255)
    if [ -n "$not_running" ]; then stop {{ m("firewall.off", nodes=v("${not_running% }")) }} {{ m("firewall.off_do") }}; fi
    report_nftables_risk
    if is_firewall_confirmed_here; then find_member_logins; fi
}

# wait_for_firewall_confirmation: asks at a real console, or waits for a new login. "confirm" accepts no earlier login.
wait_for_firewall_confirmation() {
    run_output={{ m("firewall.not_written") }}
    date +%s.%N >"$firewall_trial/ready" || return 1
    if is_firewall_confirmed_here; then
        confirm_firewall_at_console
        return 0
    elif is_run_from_workstation; then
        announce {{ m("firewall.trying_remote") }}
        # pvegen/remote/firewall.py reads this line.
        echo "pvegen-firewall-trial $guarded_nodes"
        run_output={{ m("firewall.not_kept_remote") }}
    else
        announce {{ m("firewall.trying", script=v("$again")) }}
        run_output={{ m("firewall.not_kept", script=v("$again")) }}
    fi
    within 60 is_firewall_trial_over
}

# end_firewall_trial: keeps the new files. Fails if a guard has begun to revert them.
end_firewall_trial() {
    mv "$firewall_trial/pending" "$firewall_trial/kept" 2>/dev/null || return 1
    rm -rf "$firewall_trial"
    return 0
}

# request_firewall_revert: has the guards restore the previous files, unless the trial is already decided.
request_firewall_revert() {
    mv "$firewall_trial/pending" "$firewall_trial/reverting" 2>/dev/null
}

# start_firewall_guards: begins the trial, and sets $guarded_nodes. It skips members that are down.
start_firewall_guards() {
    print_firewall_guard >"$firewall_trial/guard.sh" || return 1
    print_firewall_guard_unit >"$firewall_trial/guard.service" || return 1
    print_firewall_probe >"$firewall_trial/probe.sh" || return 1
    # A firewall that is being enabled has no previous rules to compare with.
    if [ "$enabled" = 1 ]; then touch "$firewall_trial/was-enabled" || return 1; fi
    touch "$firewall_trial/pending" || return 1
    start_guard="systemctl stop pvegen-firewall 2>/dev/null
        cp $firewall_trial/guard.sh /etc/pvegen-firewall.sh &&
        install -m 644 $firewall_trial/guard.service /etc/systemd/system/pvegen-firewall.service &&
        ln -sf ../pvegen-firewall.service /etc/systemd/system/multi-user.target.wants/ &&
        systemctl daemon-reload && systemctl start pvegen-firewall"
    run_output={{ m("firewall.no_guard", node=v("$node")) }}
    sh -c "$start_guard" </dev/null >/dev/null 2>&1 8>&- 9>&- || return 1
    guarded_nodes=$node unguarded_nodes=''
    look_member
    for other in $other_nodes; do
        if ! is_word "${other%%=*}" "$member_nodes"; then continue; fi
        run_output={{ m("firewall.no_guard", node=v("${other%%=*}")) }}
        try_query ssh_to "$other" "$start_guard" >/dev/null
        case $? in
            0) guarded_nodes="$guarded_nodes ${other%%=*}" ;;
            255) unguarded_nodes="$unguarded_nodes ${other%%=*}" ;; # ssh has failed
            *) return 1 ;;
        esac
    done
    if [ -n "$unguarded_nodes" ]; then note "also: "{{ m("firewall.unguarded", nodes=v("${unguarded_nodes# }")) }}; fi
    run_output={{ m("firewall.not_written") }}
}

# wait_for_previous_rules: waits until each guard has recorded whether its node has loaded the present files.
wait_for_previous_rules() {
    within 60 have_guards_reported before && [ -e "$firewall_trial/pending" ] && return 0
    run_output={{ m("firewall.no_report") }}
    return 1
}

# wait_for_new_rules: waits until each guard has accepted the new rules. Fails with the errors if one has not.
wait_for_new_rules() {
    touch "$firewall_trial/written" || return 1
    wait_for {{ m("firewall.loaded") }} 90 have_guards_reported loaded
    load_errors=$(cd "$firewall_trial" 2>/dev/null && grep -s -e . /dev/null error.* | sed 's/^error[.]//; s/:/: /')
    run_output={{ m("firewall.not_loaded") }}${load_errors:+$line_break$load_errors}
    [ -e "$firewall_trial/pending" ] && have_guards_reported loaded || return 1
    if [ -n "$load_errors" ]; then note "also: "{{ m("firewall.still_broken", errors=v("$load_errors")) }}; fi
}

# have_guards_reported before|loaded: returns whether each guard has written that file, or one has ended the trial.
have_guards_reported() {
    for guarded_node in $guarded_nodes; do
        if [ -e "$firewall_trial/pending" ] && [ ! -e "$firewall_trial/$1.$guarded_node" ]; then return 1; fi
    done
}

# has_merged_firewall_files: returns whether each changed file has its new text.
has_merged_firewall_files() {
    for staged_file in $(list_changed_firewall_files); do
        list_firewall_records "text $staged_file" | cmp -s - "/etc/pve/$(get_firewall_path "$staged_file")" || return 1
    done
}

# keep_firewall: implements "confirm" for a firewall change on trial. Established connections always pass, so only a
# login that began after the rules were loaded counts.
keep_firewall() {
    if [ "$(id -u)" != 0 ]; then return 0; fi
    if [ ! -e "$firewall_trial/pending" ]; then
        end_call 1 {{ m("firewall.too_late", command=v("sh $again apply --only firewall"), script=v("$again")) }}
    fi
    if ! is_login_newer_than "$(cat "$firewall_trial/ready" 2>/dev/null)"; then
        end_call 1 {{ m("firewall.old_login", script=v("$again")) }}
    fi
    for other in $(list_trial_members); do
        has_member_quorum "$other" || end_call 1 {{ m("firewall.cut_off", node=v("${other%%=*}")) }}
    done
    end_firewall_trial || end_call 1 {{ m("firewall.not_confirmed") }}
    say {{ m("firewall.confirmed") }}
    exit 0
}

# list_trial_members: prints NAME=ADDRESS for each other member that has loaded the new rules.
list_trial_members() {
    for trial_member in $other_nodes; do
        if [ -e "$firewall_trial/loaded.${trial_member%%=*}" ]; then printf '%s\n' "$trial_member"; fi
    done
}

# has_member_quorum NAME=ADDRESS: returns whether the member accepts a login, and its /etc/pve is writable.
has_member_quorum() {
    try_query ssh_to "$1" 'find /etc/pve/local -prune -perm -200 | grep -q .' >/dev/null
}
