# ---------------------------------------------------------------------------
# The disks below the system and the enabled storages, whether or not they are described. Proxmox VE calls a storage
# active even if its pool is degraded or its disk is not mounted (status in PVE::Storage::ZFSPoolPlugin and DirPlugin).
# CHAPTER health {{ digest }}

# shellcheck disable=SC2016 # for awk
awk_used_disks={{ awk("health/used_disks") }}

# expect_healthy_disks OWN-POOLS MOUNT-POINTS: tests the disks below the system and the storages. OWN-POOLS, such as
# zfs/tank, are described for this node, so only their free space is tested here. MOUNT-POINTS are other nodes' pools.
expect_healthy_disks() {
    if [ "$phase" != want ]; then return 0; fi
    described_pools=$1 used_devices='' used_groups=''
    used_disks=$(list_used_disks "$2")
    while IFS='	' read -r used_kind used_name used_path missing_mount required_path; do
        case $used_kind in
            system) expect_system_space "$used_name" ;;
            root-pool) expect_used_zfs_pool "$used_name" && expect_boot_partitions "$used_name" ;;
            zfs) expect_used_zfs_pool "$used_name" ;;
            thin) expect_used_thin_pool "$used_name" ;;
            btrfs) expect_complete_btrfs "$used_name" ;;
            group) used_groups="$used_groups $used_name" ;;
            device) used_devices="$used_devices $used_name" ;;
            unmounted) report_unmounted_storage "$used_name" "$used_path" "$missing_mount" "$required_path" ;;
        esac
    done <<END
$used_disks
END
    report_degraded_arrays "$used_groups"
    record_tested {{ m("area.disks") }}
}

# list_used_disks MOUNT-POINTS: prints the records of $awk_used_disks, "KIND NAME...". It accesses no storage.
list_used_disks() {
    pool_mount_points=$1
    # Only an enabled mount unit counts.
    set -- /etc/systemd/system/*.wants/*.*mount /etc/systemd/system/*.requires/*.*mount
    {
        read_storages
        echo
        read_sections /etc/pve/storage.cfg
    } | mount_units=$(printf '%s\n' "$@") awk -v Node="$node" -v PoolMountPoints="$pool_mount_points" \
        -v MountInfo=/proc/self/mountinfo -v Fstab=/etc/fstab -v CommandLine=/proc/cmdline "$awk_used_disks"
}

# expect_free_space SUBJECT PERCENTAGE ADVICE [rounded-down]: reports a disk or pool that is over 95% full. df rounds
# the percentage up, zpool rounds it down, and lvs prints two decimals.
expect_free_space() {
    case $2:${4:-} in
        95:rounded-down | 95.*[1-9]* | 9[6-9]* | 100*)
            fail_or_warn health {{ fault("health.space", subject=v("$1"), percent=v("$2"), not_in_id="percent") }} '' "$3"
            ;;
        *) same {{ m("health.space", subject=v("$1")) }} ;;
    esac
}

# expect_system_space MOUNT-POINT: tests the free space of one of the system's file systems.
expect_system_space() {
    system_usage=$(try_query df -P -k "$1")
    system_usage=${system_usage%\%*}
    expect_free_space {{ m("health.system_disk", path=v("$1")) }} "${system_usage##* }" {{ m("health.system_space_do", path=v("$1")) }}
}

{!# read_zfs_pool sets $zfs_status and the percentage $zfs_capacity if zpool responds. The empty query selects the
    data vdevs, whose devices are collected for the test of mdraid arrays. #!}
# expect_used_zfs_pool NAME: tests the pool. Fails if it is not imported, which shows as an inactive storage.
expect_used_zfs_pool() {
    read_zfs_pool "$1" || return 1
    if ! is_word "zfs/$1" "$described_pools"; then expect_healthy_zfs_pool "$1"; fi
    if [ -z "$zfs_status" ]; then return 0; fi
    if is_zfs_pool_reserved "$1"; then
        fail_or_warn health {{ fault("health.reserved", name=v("$1")) }} '' {{ m("health.reserved_do", name=v("$1")) }}
    else
        expect_free_space "zfs/$1" "$zfs_capacity" {{ m("health.zfs_space_do", name=v("$1")) }} rounded-down
    fi
    used_devices="$used_devices $(query_zfs_status '' | cut -d ' ' -f 2)"
}

# is_zfs_pool_reserved NAME: returns whether a pool that is not full has less than 1 GiB and less than 1% available.
# Unlike zpool, zfs counts the reservations of thick volumes (zfs_get_pool_stats in PVE::Storage::ZFSPoolPlugin).
is_zfs_pool_reserved() {
    case $zfs_capacity in 9[5-9] | 100) return 1 ;; esac
    # Not every shell can calculate with these numbers.
    query_disks zfs get -H -p -o value available,used "$1" | awk '
        NR == 1 { available = $1 }
        NR == 2 { is_reserved = available < 1024 * 1024 * 1024 && available * 100 < available + $1 }
        END { exit !is_reserved }'
}

{!# read_thin_pool sets $thin_data and $thin_metadata to the percentages in use. #!}
# expect_used_thin_pool GROUP/NAME: tests the thin pool, if it exists.
expect_used_thin_pool() {
    read_thin_pool "$1" || return 0
    thin_group=${1%/*} thin_name=${1#*/}
    # The step "disks" tests a described pool, which has the name of its group.
    if [ "$thin_group" != "$thin_name" ] || ! is_word "lvmthin/$thin_name" "$described_pools"; then
        expect_healthy_thin_pool "lvmthin/$1" "$thin_group"
    fi
    # An inactive pool has no percentages.
    if [ -z "$thin_data" ]; then return 0; fi
    expect_free_space "lvmthin/$1" "$thin_data" {{ m("health.thin_space_do", name=v("$1")) }}
    expect_free_space {{ m("health.thin_metadata", name=v("$1")) }} "$thin_metadata" {{ m("health.thin_metadata_do", name=v("$1")) }}
}

# report_unmounted_storage ID DIRECTORY MOUNT-POINT REQUIRED-PATH: reports a storage that lacks its disk. The mount
# table has resolved paths, so it says nothing about a directory with a symbolic link in its path.
report_unmounted_storage() {
    if has_link_in_path "$2"; then return 0; fi
    if [ -n "$4" ] && [ ! -d "$4" ]; then return 0; fi
    fail_or_warn health {{ fault("health.unmounted", id=v("$1"), path=v("$3")) }} '' {{ m("health.unmounted_do", id=v("$1"), path=v("$3")) }}
}

# has_link_in_path PATH: returns whether a part of the path is a symbolic link. It follows no link, because that could
# lead to a dead server.
has_link_in_path() {
    path_start='' path_rest=${1#/}/
    while [ -n "$path_rest" ]; do
        path_start=$path_start/${path_rest%%/*} path_rest=${path_rest#*/}
        if [ -L "$path_start" ]; then return 0; fi
    done
    return 1
}
