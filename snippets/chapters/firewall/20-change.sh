# --- State-changing functions of the firewall

# try_firewall: enables the firewall for a minute, and waits for confirmation from a new login. pve-firewall loads the
# rules: on a node where it does not run, the trial would prove nothing, and the next boot could lock everybody out.
try_firewall() {
    not_running=$(list_failing_nodes 'systemctl is-active pve-firewall' 255)
    if [ -n "$not_running" ]; then stop {{ m("firewall.off", nodes=v("${not_running% }")) }} {{ m("firewall.off_do") }}; fi
    run firewall pvesh set /cluster/firewall/options --enable 2
    # The prompt comes only now: "confirm" accepts no login that is older than the trial.
    read_firewall_state
    if [ "${enabled:-0}" = 0 ]; then return 1; fi
    announce {{ m("firewall.trying", script=v("$again")) }}
    if within 55 is_firewall_enabled; then return 0; fi
    run firewall pvesh set /cluster/firewall/options --delete enable
    run_output={{ m("firewall.not_kept", script=v("$again")) }}
    return 1
}

# keep_firewall: implements "confirm" for a firewall on trial. Established connections always pass, so only a login that
# began during the trial counts.
keep_firewall() {
    if [ "$(id -u)" != 0 ] || is_firewall_enabled; then return 0; fi
    # The login is measured first, so that it cannot seem older than a trial that began just before it.
    login_seconds=$(get_login_age)
    firewall_tried=$(($(date +%s) - ${enabled:-0}))
    if [ "$firewall_tried" -ge 60 ]; then
        end_call 1 {{ m("firewall.too_late", command=v("sh $again apply --only firewall"), script=v("$again")) }}
    elif [ "$login_seconds" -gt "$firewall_tried" ]; then
        end_call 1 {{ m("firewall.old_login", script=v("$again")) }}
    fi
    pvesh set /cluster/firewall/options --enable 1 >/dev/null 2>&1
    is_firewall_enabled || end_call 1 {{ m("firewall.not_confirmed") }}
    say {{ m("firewall.confirmed") }}
    exit 0
}
