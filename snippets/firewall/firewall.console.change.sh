# --- Confirming a firewall change at a real console. A second login there would always pass, so the script tests the
# other members itself, and then asks on the same terminal. Meanwhile it keeps the guards waiting
{!# A LOGIN is a word of list_node_logins. $guarded_nodes are the members that take part in the trial. $run_output is
    the message that a failure shows, and $undo the function that runs if the script is interrupted. #!}

firewall_answer_minutes=5

# is_firewall_confirmed_here: returns whether this run asks for the confirmation on its own terminal.
is_firewall_confirmed_here() {
    ! is_run_from_workstation && can_confirm_firewall && is_real_console
}

# find_member_logins: sets $member_logins to the logins to and from the other members that work before the change.
find_member_logins() {
    member_logins=''
    for online_member in $(list_peers online); do
        for member_login in $(list_node_logins "$online_member"); do
            if try_node_login "$member_login"; then member_logins="$member_logins $member_login"; fi
        done
    done
}

# confirm_firewall_at_console: keeps the change if the members still work together, and the administrator agrees.
confirm_firewall_at_console() {
    undo=request_firewall_revert
    if [ -n "$member_logins" ]; then announce {{ m("firewall.testing") }}; fi
    # A member can lose its quorum while the question waits.
    if test_member_logins && test_member_quorum && ask_to_keep_firewall && test_member_quorum; then
        run_output={{ m("firewall.not_confirmed") }}
        end_firewall_trial
    fi
    undo=''
}

# extend_firewall_trial: restarts the guards' time limit. Fails if the trial has ended, or this node has no quorum.
extend_firewall_trial() {
    run_output={{ m("firewall.no_quorum") }}
    [ -e "$firewall_trial/pending" ] || return 1
    cat /proc/uptime >"$firewall_trial/asking"
} 2>/dev/null

# test_member_logins: makes each of $member_logins once more, and fails at the first that no longer works.
test_member_logins() {
    for member_login in $member_logins; do
        extend_firewall_trial || return 1
        member_messages=$(run_node_login "$member_login" 2>&1 | tr -d '\r')
        if printf '%s\n' "$member_messages" 2>/dev/null | grep -q -e 'pvegen-login$'; then continue; fi
        member_fault="$(describe_node_login "$member_login"): $(printf '%s\n' "$member_messages" | print_ssh_error)"
        run_output={{ m("firewall.login_lost", fault=v("$member_fault")) }}
        return 1
    done
}

# test_member_quorum: fails unless this node and each other member of the trial have quorum.
test_member_quorum() {
    extend_firewall_trial || return 1
    for tested_member in $(list_trial_members); do
        run_output={{ m("firewall.member_lost", node=v("${tested_member%%=*}")) }}
        has_member_quorum "$tested_member" && extend_firewall_trial || return 1
    done
}

# ask_to_keep_firewall: returns whether the answer is "yes". It writes to the terminal itself, because all_nodes.sh
# reads this script's output.
ask_to_keep_firewall() {
    # An answer that was typed ahead is not meant for this question.
    dd if=/dev/tty iflag=nonblock >/dev/null 2>&1
    print_wrapped '' {{ m("firewall.try_outside", minutes=v("$firewall_answer_minutes")) }} >/dev/tty
    answer_deadline=$(($(cut -d . -f 1 /proc/uptime) + firewall_answer_minutes * 60))
    while read_firewall_answer "$answer_deadline"; do
        case $firewall_answer in
            '') ;;
            [Yy][Ee][Ss]) return 0 ;;
            [Nn] | [Nn][Oo] | [Qq]) return 1 ;;
            *) print_wrapped {{ m("console.unclear_answer") }} >/dev/tty ;;
        esac
    done
    printf '\n' >/dev/tty
    return 1
}

# read_firewall_answer DEADLINE: prompts, and reads a line into $firewall_answer. Fails at the end of the input, at that
# uptime, or once the trial has ended, for example by "confirm" in a new login.
read_firewall_answer() {
    printf '%s ' {{ m("firewall.question") }} >/dev/tty
    while extend_firewall_trial; do
        run_output={{ m("firewall.declined") }}
        [ "$(cut -d . -f 1 /proc/uptime)" -lt "$1" ] || return 1
        # The terminal keeps an unfinished line for the next reader.
        # shellcheck disable=SC2016 # for that shell
        firewall_answer=$(timeout --foreground 5 sh -c 'read -r line && printf %s "$line"' </dev/tty 8>&- 9>&-)
        case $? in
            0) return 0 ;;
            124) ;; # no line yet
            *) return 1 ;;
        esac
    done
    return 1
}
