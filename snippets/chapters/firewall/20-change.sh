# --- What turns the firewall on

# try_firewall: turns it on for a minute, and asks for a new login meanwhile. It is pve-firewall that shuts and opens:
# where that does not run, the trial would prove nothing, and the next boot shut everybody out.
try_firewall() {
    not_running=$(nodes_without 'systemctl is-active pve-firewall' 255)
    if [ -n "$not_running" ]; then stop {{ m("firewall.off", nodes=v("${not_running% }")) }} {{ m("firewall.off_do") }}; fi
    run firewall pvesh set /cluster/firewall/options --enable 2
    # The prompt comes only now: "confirm" accepts no login that is older than the trial.
    look_firewall
    if [ "${enabled:-0}" = 0 ]; then return 1; fi
    announce {{ m("firewall.trying", script=v("$again")) }}
    if within 55 is_turned_on; then return 0; fi
    run firewall pvesh set /cluster/firewall/options --delete enable
    run_output={{ m("firewall.not_kept", script=v("$again")) }}
    return 1
}

# keep_firewall: the call "confirm" where no network waits for it: leaves the firewall on that is on trial. Connections
# that were there before pass in any case: only a login that began after it proves anything.
keep_firewall() {
    if [ "$(id -u)" != 0 ] || is_turned_on; then return 0; fi
    # The login is measured first, so that it cannot seem older than a trial that began just before it.
    login_seconds=$(login_age)
    firewall_tried=$(($(date +%s) - ${enabled:-0}))
    if [ "$firewall_tried" -ge 60 ]; then
        end_call 1 {{ m("firewall.too_late", command=v("sh $again apply --only firewall"), script=v("$again")) }}
    elif [ "$login_seconds" -gt "$firewall_tried" ]; then
        end_call 1 {{ m("firewall.old_login", script=v("$again")) }}
    fi
    pvesh set /cluster/firewall/options --enable 1 >/dev/null 2>&1
    is_turned_on || end_call 1 {{ m("firewall.not_confirmed") }}
    say {{ m("firewall.confirmed") }}
    exit 0
}
