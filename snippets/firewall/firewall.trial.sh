# --- Whether a firewall change is on trial, and who can confirm it

# This directory exists while a change is on trial. See print_firewall_guard.
firewall_trial=/etc/pve/pvegen-firewall

# need_no_firewall_trial: requires that no earlier change is still on trial.
need_no_firewall_trial() {
    if is_firewall_trial_over; then return 0; fi
    need_failed {{ fault("firewall.on_trial") }} {{ m("firewall.on_trial_do", script=v("$again")) }}
}

# is_firewall_trial_over: returns whether no change waits for its confirmation or is being reverted.
is_firewall_trial_over() {
    [ ! -e "$firewall_trial/pending" ] && [ ! -e "$firewall_trial/reverting" ]
}

# needs_firewall_trial: returns whether the merged files can lock somebody out.
needs_firewall_trial() {
    [ "${new_enable:-${enabled:-}}" = 1 ] && printf '%s\n' "$firewall_records" | grep -q -x -e risky
}

# can_confirm_firewall: returns whether a person or "pvegen run" follows this run, and can open a new login.
can_confirm_firewall() {
    is_run_from_workstation || { true </dev/tty; } 2>/dev/null
}

# is_run_from_workstation: returns whether "pvegen run" has started this script, and reads its output.
is_run_from_workstation() {
    case $first_output in /run/pvegen/desk/*.lines) ;; *) return 1 ;; esac
}

# get_login_age: prints the age of this login in seconds; without sshd, that of the session leader. A window of tmux or
# a similar program counts as old as that program, which outlives logins.
get_login_age() {
    ps -A -o pid= -o ppid= -o sid= -o etimes= -o comm= | awk -v pid=$$ '
        { above[$1] = $2; leader[$1] = $3; age[$1] = $4; is_login[$1] = $5 ~ /^(sshd|tmux|screen|zellij|dtach|mosh)/ }
        END {
            for (up = pid; up > 1 && !is_login[up];) up = above[up]
            if (up <= 1) up = leader[pid]
            print age[up] + 0
        }'
}
