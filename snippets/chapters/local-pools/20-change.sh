# --- Creating a local pool

# create_local_pool POOL RECORD DISKS TEST COMMAND...: runs the API command; the function TEST then decides on success.
# The file RECORD lets a later run tell the remains of an interrupted creation from somebody's data.
create_local_pool() {
    created_pool=$1 created_record=$2 created_disks=$3 created_test=$4
    shift 4
    # The earlier steps may have taken minutes since the requirements were tested.
    if used_disk=$(find_used_disk "$created_disks"); then
        stop {{ m("disks.used_since", disk=v("$used_disk"), pool=v("$created_pool")) }} {{ m("disks.used_since_do") }} "$(list_disk_contents "$used_disk")"
    fi
    save "$created_record" "$created_disks"
    run "$created_pool" "$@"
    created_status=$?
    udevadm settle
    if [ "$created_status" = 0 ] && "$created_test"; then
        remove_pool_record "$created_record"
        return
    fi
    if ! works find_used_disk "$created_disks"; then rm -f "$created_record"; fi
    return 1
}

# find_used_disk DISKS: prints the first of these disks that is not empty; fails if all are empty.
find_used_disk() {
    for disk in $1; do
        if [ -n "$(list_disk_contents "$disk")" ]; then
            printf '%s\n' "$disk"
            return 0
        fi
    done
    return 1
}

# remove_pool_record RECORD: removes it, after the pool's units and ZFS's cache file have reached the disk.
remove_pool_record() {
    flush_all
    rm -f "$1" && flush "${1%/*}/"
}
