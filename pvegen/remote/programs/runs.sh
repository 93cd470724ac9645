# Several runs may use the same paths for the script and the plan. The lock keeps an upload and a start apart.
lock_runs() {
    mkdir -p /run/pvegen/desk 2>/dev/null || return 0
    exec 8</run/pvegen/desk
    flock 8 2>/dev/null
}

# is_folder_in_use FILE: whether a script from the folder of FILE is running. Released versions record no folder.
is_folder_in_use() {
    for pid_file in $(find /run/pvegen/desk -name '*.pid' 2>/dev/null | sed 's|.*/||'); do
        [ ! -e "/run/pvegen/desk/${pid_file%.pid}.status" ] || continue
        case $(cat "/run/pvegen/desk/${pid_file%.pid}.folder" 2>/dev/null) in '' | "${1%/*}") ;; *) continue ;; esac
        if kill -0 "$(cat "/run/pvegen/desk/$pid_file")" 2>/dev/null; then return 0; fi
    done
    return 1
}
