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

# is_login_newer_than SECONDS: returns whether this login is known to have begun after that time since 1970.
is_login_newer_than() {
    login_ticks=$(sed 's/.*) //' "/proc/$(find_login_process)/stat" 2>/dev/null | cut -s -d ' ' -f 20)
    [ -n "$1" ] && [ -n "$login_ticks" ] || return 1
    # The clock is read last, so that the login cannot seem older than a trial that began just before it.
    read -r uptime_seconds _ </proc/uptime
    awk -v since="$1" -v ticks="$login_ticks" -v uptime="$uptime_seconds" -v now="$(date +%s.%N)" \
        'BEGIN { exit now - uptime + (ticks + 1) / 100 < since + 0 }'
}

# find_login_process: prints the ID of this login's sshd; without one, that of the session leader, or "none" if that has
# ended. For a window of tmux or a similar program it is that program, which outlives logins. In a container the leader
# may be outside, and then the first visible process counts.
find_login_process() {
    ps -A -o pid= -o ppid= -o sid= -o comm= | awk -v pid=$$ '
        { above[$1] = $2; leader[$1] = $3; is_login[$1] = $4 ~ /^(sshd|tmux|screen|zellij|dtach|mosh)/ }
        END {
            for (up = pid; up > 1 && !is_login[up]; up = above[up]) first = up
            if (up <= 1) up = leader[pid] ? leader[pid] : up ? "none" : first
            print((up in above) ? up : "none")
        }'
}
