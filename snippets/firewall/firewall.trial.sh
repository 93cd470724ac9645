# --- Whether a firewall change is on trial, and who can confirm it
{!# A change "on trial" is reverted unless the administrator confirms it, at a real console or from a new login.
    An older login proves nothing, because established connections always pass the firewall. #!}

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

# needs_firewall_trial: returns whether the merged files can lock somebody out, which merge.awk calls "risky".
needs_firewall_trial() {
    is_merged_firewall_enabled || return 1
    printf '%s\n' "$firewall_records" 2>/dev/null | grep -q -x -e risky
}

# warn_of_firewall_trial: gives check, and so a plan, the limits of the trial of the merged files.
warn_of_firewall_trial() {
    if ! is_checking || is_cluster_state_unknown || ! needs_firewall_trial; then return 0; fi
    report_nftables_risk
    offline_peers=$(list_member_nodes offline | paste -s -d ' ' -)
    if [ -n "$offline_peers" ]; then note_warning {{ m("firewall.unguarded", nodes=v("$offline_peers")) }}; fi
}

# report_nftables_risk: names the nodes whose guard could not let corosync past the new rules.
report_nftables_risk() {
    nftables=$(list_nftables_nodes)
    if [ -z "$nftables" ]; then return 0; fi
    set -- {{ m("firewall.nftables", nodes=v("$nftables")) }}' '{{ m("firewall.nftables_do") }}
    if is_checking; then note_warning "$1"; else note "also: $1"; fi
}

# can_confirm_firewall: returns whether a person or "pvegen run" follows this run, and can open a new login.
can_confirm_firewall() {
    if is_run_from_workstation; then return 0; fi
    # Only a process with a terminal can open this device.
    { true </dev/tty; } 2>/dev/null
}

# is_run_from_workstation: returns whether "pvegen run" has started this script, and reads its output.
is_run_from_workstation() {
    # $first_output is the file that was the script's standard output at its start.
    case $first_output in
        /run/pvegen/desk/*.lines) return 0 ;;
        *) return 1 ;;
    esac
}

# is_login_newer_than SECONDS: returns whether this login is known to have begun after that time since 1970.
is_login_newer_than() {
    [ -n "$1" ] || return 1
    login_ticks=$(print_start_ticks "$(find_login_process)")
    [ -n "$login_ticks" ] || return 1
    # The clock is read last, so that the login cannot seem older than a trial that began just before it.
    read -r uptime_seconds _ </proc/uptime
    awk -v since="$1" -v ticks="$login_ticks" -v uptime="$uptime_seconds" -v now="$(date +%s.%N)" 'BEGIN {
        boot_time = now - uptime
        # The kernel rounds the ticks down.
        latest_login_time = boot_time + (ticks + 1) / 100
        if (latest_login_time < since + 0) exit 1
    }'
}

# find_login_process: prints the ID of the process with which this login began, or "none" if that has ended. It is the
# nearest parent that is sshd or a program like tmux, whose windows outlive logins. Otherwise it is the session leader.
find_login_process() {
    ps -A -o pid= -o ppid= -o sid= -o comm= | awk -v script=$$ '
        function find_login(    process, oldest_visible) {
            for (process = script; process > 1; process = parent[process]) {
                if (program[process] ~ /^(sshd|tmux|screen|zellij|dtach|mosh)/) return process
                oldest_visible = process
            }
            if (session_leader[script]) return session_leader[script]
            # In a container, ps shows 0 for a parent or a session leader that is outside.
            if (!process) return oldest_visible
            return "none"
        }
        {
            parent[$1] = $2
            session_leader[$1] = $3
            program[$1] = $4
        }
        END {
            login = find_login()
            print((login in parent) ? login : "none")
        }'
}
