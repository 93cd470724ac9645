# ---------------------------------------------------------------------------
# The special, log, cache and spare devices of ZFS pools. Only empty disks are added, without "zpool add -f". No device
# is ever removed, and those that are not described are ignored.
# want_zfs_pool has set $pool_name, the described $zfs_ashift, and $pool_differs if the pool is not as described.
# CHAPTER zfs-devices {{ digest }}
{!# need_empty_disks and the other functions of local-pools.sh work on $pool_disks. The file $pool_record exists
    while these disks are being added, so that a later run recognizes an interruption. create_local_pool takes a
    test of success before its command; "true" stands for no further test. #!}

# want_zfs_vdev CLASS DISK...: adds a disk, or a mirror of several, to the preceding ZFS pool.
want_zfs_vdev() {
    vdev_class=$1
    shift
    pool_disks=$* pool_record=$state_dir/creating.zfs-$vdev_class.$pool_name
    if is_root_pool "$pool_name"; then
        if [ "$phase" = need ]; then
            need_failed {{ fault("disks.root_vdev", name=v("$pool_name"), role=v("$vdev_class")) }} {{ m("disks.root_vdev_do") }}
        fi
        return 0
    fi
    vdev_members='' vdev_ashift=${zfs_ashift:-12}
    if has_zfs_pool; then
        read_zfs_pool "$pool_name"
        # want_zfs_pool reports a pool that needs a repair, or that may be another one than described.
        if [ "$zfs_health" != ONLINE ] || [ -n "$pool_differs$(query_zfs_status spares)" ]; then return 0; fi
        vdev_members=$(list_vdev_members) vdev_ashift=$(get_zfs_ashift)
        # A former device keeps the pool's label, which must not lead to the advice to import the pool.
        pool_kind=zfs-device
    fi
    if [ -n "$vdev_members" ]; then
        if [ "$phase" = want ]; then compare_zfs_vdev; fi
    elif [ "$phase" = need ]; then
        need_empty_disks
    else
        if [ "$#" -gt 1 ]; then set -- mirror "$@"; fi
        # ZFS would choose the ashift for each new disk, and a pool with several values cannot remove a special device.
        set -- zpool add ${vdev_ashift:+-o "ashift=$vdev_ashift"} "$pool_name" "$vdev_class" "$@"
        conditionally finish_pool_creation
        irreversible differs {{ fault("disks.no_vdev", name=v("$pool_name"), role=v("$vdev_class"), disks=v("$pool_disks")) }} \
            "zfs/$pool_name" {{ m("unit.to_run", command=v("$*")) }} "$(list_formatted_disks)" \
            create_local_pool "zfs/$pool_name" "$pool_record" "$pool_disks" true "$@"
    fi
}

# list_vdev_members: prints "DISK CLASS VDEV STATE" for each use that the pool makes of one of the described disks.
list_vdev_members() {
    vdev_devices=$(query_zfs_status devices | while read -r vdev_role vdev_name vdev_device vdev_state; do
        # A missing disk is known only by its path, to which ZFS has added the partition.
        vdev_disk=$(get_disk_name "$vdev_device")
        printf '%s\n' "${vdev_disk%-part1} $vdev_role $vdev_name $vdev_state"
    done)
    for disk in $pool_disks; do
        printf '%s\n' "$vdev_devices" | awk -v name="$(get_disk_name "$disk")" -v disk="$disk" '$1 == name { $1 = disk; print }'
    done
}

# compare_zfs_vdev: tests that the described disks form one working vdev of their class. It may have further disks.
compare_zfs_vdev() {
    actual=$vdev_members
    leave_to_people {{ check("disks.vdev", name=v("$pool_name"), role=v("$vdev_class"), disks=v("$pool_disks")) }} \
        {{ m("disks.property_todo") }} {{ m("disks.vdev_do", name=v("$pool_name")) }} is_zfs_vdev_complete
    if was_creation_interrupted; then finish_pool_creation; fi
}

# is_zfs_vdev_complete: returns whether $vdev_members has a vdev of the class in which all described disks work.
is_zfs_vdev_complete() {
    printf '%s\n' "$vdev_members" | awk -v class="$vdev_class" -v disks="$pool_disks" '
        { disk_class = $2; vdev = $3; state = $4 }
        disk_class != class || state !~ /^(ONLINE|AVAIL|INUSE)$/ { next }
        { working[vdev]++ }
        working[vdev] == split(disks, names, " ") { is_complete = 1 }
        END { exit !is_complete }'
}
