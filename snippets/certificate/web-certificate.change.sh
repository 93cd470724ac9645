# --- State-changing functions for the web interface's certificate

# load_web_certificate ADDRESS: reloads pveproxy, and fails unless it then presents the custom certificate. A reload
# keeps open connections, such as consoles.
load_web_certificate() {
    find_old_workers
    run pveproxy systemctl reload-or-restart pveproxy &&
        wait_for {{ m("certificate.served", file=v("$web_certificate")) }} "$limit_api" is_reload_complete "$1"
}

# find_old_workers: sets $old_workers to the processes of pveproxy that the next reload will replace.
find_old_workers() {
    old_workers=$(ps -o pid= --ppid "$(cat /run/pveproxy/pveproxy.pid 2>/dev/null)" 2>/dev/null)
}

# is_reload_complete ADDRESS: returns whether only new workers answer, with the custom certificate. After a reload, the
# old ones accept connections for five more seconds (terminate_old_workers in PVE/Daemon.pm).
is_reload_complete() {
    for old_worker in $old_workers; do
        if [ -e "/proc/$old_worker" ]; then return 1; fi
    done
    serves_web_certificate "$1"
}
