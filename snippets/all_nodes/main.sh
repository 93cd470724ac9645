# --- The start and the end of a run
{!# all_nodes.sh runs on one member, $here, and runs the node scripts in $folder on all members. $reached_nodes have got
    their script, in $run_folder, and $exposed_nodes a change that can lock the administrator out. variables.toml
    defines the other variables. Descriptor 7 holds the lock, and 4 is a copy of the standard output. #!}

main() {
    reached_nodes='' applied_nodes='' has_started='' console_node='' exposed_nodes='' has_changed_logins=''
    is_interrupted='' is_other_site='' signed_commit='' site_notice='' medium_folder='' keeps_medium=''
    parse_arguments "$@"
    [ "$(id -u)" = 0 ] || refuse 'Run this script as root.'
    need_intact_scripts
    find_members
    need_own_site
    begin_run
    check_bundle_date
    if [ "$call" = update ]; then prepare_update; fi # it ends the run
    stop_for_manual_steps
    if can_reach_new_nodes; then reach_new_nodes; fi
    reach_selected_nodes
    if [ "$call" != verify ]; then supply_missing_packages; fi
    case $call in
        check | plan) show_plans ;;
        apply) apply_and_verify ;;
        verify) verify_nodes ;;
    esac
}

# need_intact_scripts: requires that the scripts beside this one are complete, and from one build.
need_intact_scripts() {
    is_bundled all_nodes.sh || refuse "$folder has no SHA256SUMS for this script. Run it in its unpacked bundle."
    checksum_errors=$(cd "$folder" && grep -e '[.]sh$' SHA256SUMS | sha256sum -c --quiet 2>&1) ||
        refuse "The scripts in $folder are damaged or incomplete. Unpack the bundle again." "$checksum_errors"
}

# is_bundled FILE: returns whether the file belongs to this build, and is no node's script. The folder may still have
# files of an earlier bundle.
is_bundled() {
    ! is_word "${1%.sh}" "$described_nodes" && cut -c 67- "$folder/SHA256SUMS" 2>/dev/null | grep -q -x -F -e "$1"
}

# begin_run: takes this script's lock, and prepares $results. From here on, every run ends through "finish".
begin_run() {
    mkdir -p /run/pvegen || refuse 'Cannot write to /run/pvegen.'
    exec 7>>"$results.lock"
    if ! flock -n 7; then
        print_wrapped "Waiting for an earlier run of all_nodes.sh on $here ..."
        flock -w 300 7 || refuse 'The earlier run has not ended. It may wait for an answer on another terminal.'
    fi
    close_outside_logins
    rm -rf "$results"
    mkdir -p "$results/reviewed" "$results/approved" "$results/applied" || refuse 'Cannot write to /run/pvegen.'
    trap 'close_outside_logins; rm -rf "$results"' EXIT
    if [ -n "$reviewed_report" ]; then extract_reviewed_plans; fi
    withdraw_earlier_results
    own_login=$(print_login)
    exec 4>&1
    trap : PIPE # the report is written even if nobody reads the output
    trap 'interrupt 129 HUP' HUP # a network change may drop the login, and ignores this signal
    trap 'interrupt 130 TERM' INT
    trap 'interrupt 143 TERM' TERM
}

# refuse LINE...: ends a run before it has contacted any node.
refuse() {
    withdraw_earlier_results >&2
    print_wrapped "$@" 'Nothing was changed.' >&2
    exit 1
}

# interrupt STATUS SIGNAL: stops the node scripts, which leave no file partly written, and ends the run.
interrupt() {
    trap '' HUP INT TERM
    # The trap may run inside a function whose output is redirected.
    exec >&4 2>&4
    is_interrupted=yes
    print_wrapped '' 'Stopping ...'
    if [ "$2" = HUP ]; then leave_detached_node; fi
    for stopped_node in $reached_nodes; do stop_script "$stopped_node" "$2"; done
    wait
    finish "$1" "Interrupted. To continue, run:" "  $(format_same_command)"
}

# finish STATUS LINE...: writes the report, prints the lines and the remaining access, and exits.
finish() {
    trap '' HUP INT TERM
    exit_status=$1
    shift
    revoke_admitted_key 3
    remaining_access=$(describe_remaining_access)
    if [ -n "$remaining_access" ] && [ "$exit_status" = 0 ]; then exit_status=4; fi
    if [ -n "$exposed_nodes" ]; then
        print_wrapped "Access from outside is untested. Try a new login to: $(join_words "$exposed_nodes")."
    fi
    if writes_report; then write_report_once || exit_status=1; fi
    for cleaned_node in $reached_nodes; do
        on_node "$cleaned_node" rm -rf "$run_folder" </dev/null 2>/dev/null
        release_medium "$cleaned_node"
    done
    if [ "$#" -gt 0 ]; then print_wrapped "$@" ${remaining_access:+"$remaining_access"}; fi
    exit "$exit_status"
}
