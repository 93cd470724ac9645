# --- Running "pvecm add", which waits for quorum without a limit (finish_join in PVE::Cluster::Setup)
# A watcher runs beside it for as long as $join_pid_file exists. The join's state is "fine", "waiting" (this node has no
# quorum), "member-frozen" (the member has none) or "removed". $wrong and $wrong_do are the fault and its fix.

{!# copy_cluster backs up /etc/pve. The watcher closes descriptor 9, so that it does not hold the run's lock.
    $removed_do is the advice for a node that has been removed from its cluster. #!}
# run_watched_join [OPTION...]: runs pvecm add like run_pvecm, and watches the quorum meanwhile. Stops the run if the
# time has run out while this node waits for quorum.
run_watched_join() {
    copy_cluster
    join_pid_file=/run/pvegen/join.pid
    true >"$join_pid_file" || cannot_write /run/pvegen
    (exec 9>&- && watch_join) &
    run pvecm with_join_pid timeout -k 10 "$limit_join" pvecm add "$join_address" "$@"
    join_status=$?
    rm -f "$join_pid_file"
    # These are the statuses of timeout.
    if is_word "$join_status" '124 137' && is_member && ! within 5 has_quorum; then
        explain_join_state "$(get_join_state)"
        stop "$wrong" "$wrong_do. $removed_do"
    fi
}

# with_join_pid COMMAND...: runs the command, with the password if there is one, and records its process ID.
with_join_pid() {
    # shellcheck disable=SC2016 # for the inner shell
    ${password:+with_password} sh -c 'echo "$$" >"$0"; exec "$@"' "$join_pid_file" "$@"
}

{!# forget_answers clears cached results, so that each round sees the current membership. #!}
# watch_join: announces that the member has lacked quorum for 20 s; HA fences it after 60 s. The join may still succeed,
# so pvecm is ended only after limits.quorum more seconds, or once this node is removed. It must run in a subshell.
watch_join() {
    skip_earlier_output
    stalled_since='' is_announced=''
    while does_join_continue; do
        forget_answers
        join_state=$(get_join_state)
        if [ "$join_state" = fine ]; then
            stalled_since=''
            continue
        fi
        IFS=. read -r watch_time _ </proc/uptime
        stalled_since=${stalled_since:-$watch_time}
        stalled_seconds=$((watch_time - stalled_since))
        if [ "$join_state" = member-frozen ] && [ "$stalled_seconds" -ge 20 ] && [ -z "$is_announced" ]; then
            explain_join_state "$join_state"
            announce "$wrong. $wrong_do"
            is_announced=yes
        fi
        if [ "$join_state" = removed ] || [ "$stalled_seconds" -ge $((20 + limit_quorum)) ]; then
            # For timeout, this signal means that the time has run out (cleanup in timeout.c).
            kill -s ALRM "$(cat "$join_pid_file" 2>/dev/null)" 2>/dev/null
            return 0
        fi
    done
}

# does_join_continue: waits for three seconds, and returns whether pvecm and this script are still running.
does_join_continue() {
    for _ in 1 2 3; do
        sleep 1
        [ -e "$join_pid_file" ] || return 1
    done
    [ -d "/proc/$$" ]
}
