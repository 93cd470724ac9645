# --- Applying another node. Its script runs detached, because a network change can break the login
# While it runs, $detached_node is that node. Descriptors 5 and 6 keep the temporary key of its join authorized.
{!# $outside_nodes are reached through one shared login each, which needed root's password. #!}

detached_node='' detached_runs=0
# shellcheck disable=SC2016 # for the node's shell
detach_program={{ remote_program("detach") }}

# follow_apply NODE [OPTION...]: applies the node's script, and follows it to its end, also after a lost login.
follow_apply() {
    followed_node=$1
    shift
    # This node's script has no login to lose, and may ask on the terminal.
    if [ "$followed_node" != "$here" ]; then detached_node=$followed_node detached_runs=$((detached_runs + 1)); fi
    follow_script "$followed_node" apply "$@"
    for _ in 1 2 3 4 5; do
        has_lost_login || break
        print_wrapped "The login to $followed_node was lost, but its script goes on." \
            'If a new network does not work, the old one is restored in about three minutes.'
        restore_login "$followed_node" || break
        cat "$results/$followed_node.output" >>"$results/$followed_node.shown"
        follow_script "$followed_node" apply "$@"
    done
    rm -f "$results/$followed_node.shown"
    if has_lost_login; then stop_without_result "$followed_node"; fi
    detached_node=''
    if is_word "$followed_node" "$outside_nodes"; then return 0; fi
    if with_results plan "$followed_node" has_mark keeps-address; then await_member_address "$followed_node"; fi
}

has_lost_login() {
    [ -n "$detached_node" ] && has_status "$detached_node" 255
}

# stop_without_result NODE
stop_without_result() {
    leave_detached_node
    finish 1 "Stopped at $1: the login was lost, so its result is unknown: $(print_last_error)" \
        "Check that node at its console; its logs are in /var/log/pvegen. To finish the job, run here:" \
        "  $(format_same_command)"
}

# leave_detached_node: lets the running script finish, with its files, although this run ends.
leave_detached_node() {
    reached_nodes=$(drop_words "$reached_nodes" "$detached_node")
}

# need_shared_login NODE: this node's own network change may have broken the shared login of a node that has yet to join.
need_shared_login() {
    is_word "$1" "$outside_nodes" || return 0
    restore_login "$1" || fail_on_node "$1" "the login was lost: $(print_last_error)"
}

# restore_login NODE: waits until commands can run there again, or fails with ssh's message in $results/error. A new
# network has 180 seconds for its test, and systemd gives the revert another 300 (write_units in the node's script).
restore_login() {
    wait_for 600 "Waiting up to 10 minutes for $1 ..." does_sshd_answer "$1" || return 1
    is_login_rejected || return 0
    if ! is_word "$1" "$outside_nodes" || ! has_terminal; then return 1; fi
    print_wrapped "$1 answers again, and needs root's password for a new login."
    # sshd drops a login whose prompt has waited for two minutes (LoginGraceTime), and the administrator may be away.
    reopen_shared_login "$1" || reopen_shared_login "$1"
}

# does_sshd_answer NODE: a rejected login counts, because repeating it could get this node banned. Another host key does
# not: without a terminal's answer, ssh accepts only the key that it knows.
does_sshd_answer() {
    if on_node "$1" true </dev/null >/dev/null 2>"$results/error"; then
        true >"$results/error"
    else
        is_login_rejected
    fi
}

# is_login_rejected: the message is from userauth in OpenSSH's sshconnect2.c.
is_login_rejected() {
    grep -q -F -e 'Permission denied (' "$results/error"
}

# reopen_shared_login NODE: lets ssh ask for the password, but not about a host key.
reopen_shared_login() {
    rm -f "$results/$1.socket"
    run_outside_ssh "$1" true -M -o ControlPersist=3600 -o BatchMode=no -o StrictHostKeyChecking=yes \
        </dev/null >/dev/null 2>/dev/tty 5<&- 6>&- 7>&-
}

# await_member_address NODE: a member announces its address a moment after it has got quorum.
await_member_address() {
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        if [ -n "$(get_member_address "$1")" ]; then break; fi
        sleep 1
    done
}
