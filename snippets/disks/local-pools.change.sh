# --- Creating a local pool

# create_local_pool POOL RECORD DISKS TEST COMMAND...: runs the API command; the function TEST then decides on success.
# The file RECORD lets a later run tell the remains of an interrupted creation from somebody's data.
create_local_pool() {
    created_pool=$1 created_record=$2 created_disks=$3 created_test=$4
    shift 4
    for disk in $created_disks; do stop_unless_disk_is_empty "$disk" "$created_pool"; done
    save "$created_record" "$created_disks"
    run "$created_pool" "$@"
    created_status=$?
    udevadm settle
    if [ "$created_status" = 0 ] && "$created_test"; then
        remove_pool_record "$created_record"
        return
    fi
    if are_disks_empty "$created_disks"; then rm -f "$created_record"; fi
    return 1
}

# are_disks_empty DISKS: returns whether all of these disks are empty.
are_disks_empty() {
    for tested_disk in $1; do
        [ -z "$(list_disk_contents "$tested_disk")" ] || return 1
    done
}

# remove_pool_record RECORD: removes it, after the pool's units and ZFS's cache file have reached the disk.
remove_pool_record() {
    flush_all
    rm -f "$1" && flush "${1%/*}/"
}
