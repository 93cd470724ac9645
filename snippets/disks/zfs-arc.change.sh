# --- Changing the ARC limit of the running kernel

# set_arc_max BYTES: sets the limit; fails if ZFS has not taken it. ZFS silently ignores a limit that is not above the
# ARC's minimum (arc_tuning_update in arc.c). The minimum is then lowered to half of the limit, as at boot (arc_init).
set_arc_max() {
    if awk -v limit="$1" -v minimum="$(get_arc_statistic c_min)" 'BEGIN { exit !(limit + 0 <= minimum + 0) }'; then
        set_zfs_parameter zfs_arc_min "$(awk -v limit="$1" 'BEGIN { printf "%.0f", limit / 2 }')" || return 1
    fi
    set_zfs_parameter zfs_arc_max "$1" && [ "$(get_arc_statistic c_max)" = "$1" ]
}

# set_zfs_parameter NAME VALUE: sets a parameter of the loaded module.
set_zfs_parameter() {
    run "$1" sh -c "echo $2 >/sys/module/zfs/parameters/$1"
}
