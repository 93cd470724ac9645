# All runs on a node use the same paths for the script and the plan. The lock keeps an upload and a start apart.
lock_runs() {
    mkdir -p /run/pvegen/desk 2>/dev/null || return 0
    exec 8</run/pvegen/desk
    flock 8 2>/dev/null
}

is_any_run_active() {
    for pid_file in $(find /run/pvegen/desk -name '*.pid' 2>/dev/null | sed 's|.*/||'); do
        [ ! -e "/run/pvegen/desk/${pid_file%.pid}.status" ] || continue
        if kill -0 "$(cat "/run/pvegen/desk/$pid_file")" 2>/dev/null; then return 0; fi
    done
    return 1
}
