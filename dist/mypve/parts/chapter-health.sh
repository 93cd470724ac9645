# ---------------------------------------------------------------------------
# The disks below the system and the enabled storages, whether or not they are described. Proxmox VE calls a storage
# active even if its pool is degraded or its disk is not mounted (status in PVE::Storage::ZFSPoolPlugin and DirPlugin).
# CHAPTER health 36542ca2d55184091aeba385c160542dcd16b435f910e29785ce568033ecaf47

# shellcheck disable=SC2016 # for awk
awk_used_disks='
# --- health/used_disks.awk
# Finds the disks below the system and the enabled storages of Node. The input is the output of read_storages, an empty
# line, and the output of read_sections for storage.cfg. Prints each of these lines once, with tabs between the fields:
#   system MOUNT-POINT                  a file system of the system disk
#   root-pool NAME, zfs NAME            a ZFS pool
#   thin GROUP/NAME, group NAME         a thin pool, a volume group
#   btrfs MOUNT-POINT, device PATH      a Btrfs file system; the device of any other file system
#   unmounted ID DIRECTORY MOUNT-POINT  the storage would write to the system disk, because nothing is mounted there.
#                                       A further field has the path without which it stays inactive
#
# MountInfo, Fstab and CommandLine are file names. $mount_units has those of systemd'\''s mount units, one on each line.
# Option[ID, KEY] has the options of the storages, such as path, is_mountpoint, mkdir, pool, vgname and thinpool.
# PoolMountPoints lists the mount points of the pools that only other nodes have.

function print_once(line) {
    if (!IsPrinted[line]++) print line
}

# Returns the path without escaped blanks, repeated slashes and a final slash. The root directory becomes "".
function normalize(path) {
    gsub(/\\040/, " ", path)
    gsub(/\/+/, "/", path)
    sub(/\/$/, "", path)
    return path
}

function contains(directory, path) {
    return index(path "/", directory "/") == 1
}

function get_pool(dataset) {
    sub(/\/.*/, "", dataset)
    return normalize(dataset)
}

# A line is "ID PARENT MAJOR:MINOR ROOT MOUNT-POINT OPTIONS... - TYPE SOURCE OPTIONS"; see proc(5).
function read_mounts(    line, field, after) {
    while ((getline line <MountInfo) > 0) {
        split(line, field, " ")
        split(substr(line, index(line, " - ") + 3), after, " ")
        MountPoint[++Mounts] = normalize(field[5])
        MountType[Mounts] = after[1]
        Disk[Mounts] = after[2]
        if (after[1] == "zfs") Disk[Mounts] = get_pool(after[2])
        if (after[2] == "/dev/root") Disk[Mounts] = "/dev/block/" field[3]
    }
}

function expect_mount(path) {
    if (path ~ /^\//) IsExpected[normalize(path)] = 1
}

function read_expected_mounts(    line, field, list, number) {
    while ((getline line <Fstab) > 0) {
        split(line, field, " ")
        if (field[1] !~ /^#/) expect_mount(field[2])
    }
    for (number = split(ENVIRON["mount_units"], list, "\n"); number > 0; number--) {
        while ((getline line <list[number]) > 0) {
            if (sub(/^Where *= */, "", line)) expect_mount(line)
        }
        close(list[number])
    }
    for (number = split(PoolMountPoints, list, " "); number > 0; number--) IsOtherPool[list[number]] = 1
}

# Returns the number of the mount that holds the path. An automount has a line even while it is idle.
function find_mount(path,    number, found) {
    found = 0
    for (number = 1; number <= Mounts; number++) {
        if (!contains(MountPoint[number], path)) continue
        if (length(MountPoint[number]) >= length(MountPoint[found])) found = number
    }
    return found
}

function format_mount_point(mount) {
    return MountPoint[mount] == "" ? "/" : MountPoint[mount]
}

function print_zfs_pool(name) {
    if (name != RootPool) print_once("zfs\t" name)
}

function print_disk(mount) {
    if (IsListed[Disk[mount]]++) return
    if (MountType[mount] == "zfs") print_zfs_pool(Disk[mount])
    else if (MountType[mount] == "btrfs") print "btrfs\t" format_mount_point(mount)
    else if (Disk[mount] ~ /^\/dev\//) print "device\t" Disk[mount]
}

function print_system_disks(    line, root, paths, count, number, mount) {
    root = find_mount("")
    if (MountType[root] == "zfs") RootPool = Disk[root]
    else if ((getline line <CommandLine) > 0 && sub(/^(.* )?root=ZFS=/, "", line)) RootPool = get_pool(line)
    if (RootPool != "") print "root-pool\t" RootPool
    count = split("/ /boot /var/lib /var/log", paths, " ")
    for (number = 1; number <= count; number++) {
        mount = find_mount(normalize(paths[number]))
        if (MountType[mount] == "autofs" || IsSystemDisk[Disk[mount]]++) continue
        print "system\t" format_mount_point(mount)
        print_disk(mount)
    }
}

# Returns the longest of these mount points that contains the directory and lies deeper than its actual mount.
function find_missing_mount(mount_points, directory, mount,    path, found) {
    found = ""
    for (path in mount_points) {
        if (!contains(path, directory) || length(path) <= length(MountPoint[mount])) continue
        if (length(path) > length(found)) found = path
    }
    return found
}

# Returns the storage'\''s path unless Proxmox VE creates it (config_aware_base_mkdir in PVE::Storage::Plugin).
function get_required_path(id,    creates) {
    creates = Option[id, "create-base-path"]
    if (creates == "") creates = Option[id, "mkdir"]
    return tolower(creates) ~ /^(0|no|off|false)$/ ? Option[id, "path"] : ""
}

# Proxmox VE creates a missing directory, unless is_mountpoint is true or a path (activate_storage in
# PVE::Storage::DirPlugin). If it is false, the storage is meant for nodes without the pool too.
function print_directory(id, directory,    mount, guard, missing) {
    mount = find_mount(directory)
    print_disk(mount)
    guard = tolower(Option[id, "is_mountpoint"])
    if (!IsSystemDisk[Disk[mount]] || guard !~ /^(0|no|off|false)?$/) return
    missing = find_missing_mount(IsExpected, directory, mount)
    if (missing == "" && guard == "") missing = find_missing_mount(IsOtherPool, directory, mount)
    if (missing == "" || IsReported[id, missing]++) return
    print "unmounted\t" id "\t" directory "\t" missing "\t" get_required_path(id)
}

function print_storage(id, type,    path) {
    if (type == "zfspool") print_zfs_pool(get_pool(Option[id, "pool"]))
    if (type == "lvmthin") print_once("thin\t" Option[id, "vgname"] "/" Option[id, "thinpool"])
    if (type == "lvmthin" || type == "lvm") print_once("group\t" Option[id, "vgname"])
    if (type != "dir" && type != "btrfs") return
    # Backups and guest disks may have mounts of their own (get_subdir in PVE::Storage::Plugin).
    path = normalize(id == "local" ? "/var/lib/vz" : Option[id, "path"])
    print_directory(id, path "/dump")
    print_directory(id, path "/images")
}

# A storage is "ID TYPE SHARED ENABLED NODES", with "-" for all nodes. An option is "ID TYPE KEY VALUE".
NF == 0 { HasOptions = 1 }
!HasOptions && $4 == 1 && ($5 == "-" || index("," $5 ",", "," Node ",")) {
    Storage[++Storages] = $1
    StorageType[Storages] = $2
}
HasOptions && NF > 3 { Option[$1, $3] = substr($0, length($1 $2 $3) + 4) }
HasOptions && $2 == "zfspool" && $3 == "mountpoint" { expect_mount(Option[$1, $3]) }

END {
    read_mounts()
    read_expected_mounts()
    print_system_disks()
    for (Number = 1; Number <= Storages; Number++) print_storage(Storage[Number], StorageType[Number])
}
'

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
    record_tested 'disks'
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
            fail_or_warn health --fault "health.space|subject=$1" "$1 is $2% full" '' "$3"
            ;;
        *) same "$1 has enough free space" ;;
    esac
}

# expect_system_space MOUNT-POINT: tests the free space of one of the system's file systems.
expect_system_space() {
    system_usage=$(try_query df -P -k "$1")
    system_usage=${system_usage%\%*}
    expect_free_space "the system's file system $1" "${system_usage##* }" "See what uses the space: du -xm $1 | sort -n | tail"
}

# expect_used_zfs_pool NAME: tests the pool. Fails if it is not imported, which shows as an inactive storage.
expect_used_zfs_pool() {
    read_zfs_pool "$1" || return 1
    if ! is_word "zfs/$1" "$described_pools"; then expect_healthy_zfs_pool "$1"; fi
    if [ -z "$zfs_status" ]; then return 0; fi
    if is_zfs_pool_reserved "$1"; then
        fail_or_warn health --fault "health.reserved|name=$1" "zfs/$1 has almost no space available, counting reservations" '' "Snapshots, replication and the writes of containers fail. Thick volumes reserve their full size. Free some space, or extend the pool. See: zfs list -r -o space $1"
    else
        expect_free_space "zfs/$1" "$zfs_capacity" "Guests stop when the pool is full. See what uses the space: zfs list -r -o space $1" rounded-down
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
    expect_free_space "lvmthin/$1" "$thin_data" "Guests stop when the pool is full. Delete or move guest disks and snapshots, or extend the pool: lvextend -L +SIZE $1"
    expect_free_space "the metadata of lvmthin/$1" "$thin_metadata" "Full metadata can damage the pool. Extend it: lvextend --poolmetadatasize +1G $1"
}

# report_unmounted_storage ID DIRECTORY MOUNT-POINT REQUIRED-PATH: reports a storage that lacks its disk. The mount
# table has resolved paths, so it says nothing about a directory with a symbolic link in its path.
report_unmounted_storage() {
    if has_link_in_path "$2"; then return 0; fi
    if [ -n "$4" ] && [ ! -d "$4" ]; then return 0; fi
    fail_or_warn health --fault "health.unmounted|id=$1|path=$3" "storage $1 would write to the system disk: $3 is not mounted" '' "If this node should have that disk or pool, mount it. To have Proxmox VE deactivate the storage wherever it is missing: pvesm set $1 --is_mountpoint $3"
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

# --- Redundancy outside ZFS pools: boot partitions, Btrfs and mdraid.
# $used_devices collects the block devices below the system and the storages.

# expect_boot_partitions POOL: tests that the node still boots after one disk of its redundant root pool has failed.
# Call read_zfs_pool first.
expect_boot_partitions() {
    missing_partitions=$(list_boot_partitions missing | paste -s -d ' ' -)
    partition_count=$(list_boot_partitions | wc -l)
    # Without any entry, proxmox-boot-tool does not manage the boot.
    if [ "$partition_count" -eq 0 ] && [ -z "$missing_partitions" ]; then return 0; fi
    if [ "$partition_count" -ge 2 ]; then
        same 'the node can boot from more than one disk'
    elif is_zfs_pool_redundant; then
        fail_or_warn health --fault "health.boot_partitions|pool=$1|count=$partition_count" "the root pool $1 is redundant, but the number of boot partitions is only $partition_count" '' 'The loss of one disk can leave the node unable to boot. Set up the boot partition of each disk, as in "Changing a failed bootable device" in the Proxmox VE manual. See: proxmox-boot-tool status'
        return 0
    fi
    # Proxmox's procedure for replacing a boot disk leaves such an entry.
    if [ -n "$missing_partitions" ]; then note "also: ""proxmox-boot-tool lists boot partitions that do not exist: $missing_partitions. If their disks were replaced, run: proxmox-boot-tool clean"; fi
}

# is_zfs_pool_redundant: returns whether $zfs_status shows only mirrors and RAIDZ as data vdevs.
is_zfs_pool_redundant() {
    case $(query_zfs_status '') in '' | single-* | *"${line_break}single-"*) return 1 ;; esac
}

# expect_complete_btrfs MOUNT-POINT: tests that the file system has all its devices. The kernel does not notice a disk
# that disappears while it is mounted, but btrfs tries to open each one (print_one_fs in cmds/filesystem.c).
expect_complete_btrfs() {
    actual=$(query_disks btrfs filesystem show "$1")
    case $?:$actual in
        124:* | *'devices missing'* | *' MISSING'*)
            fail_or_warn health --fault "health.btrfs|path=$1" "the Btrfs file system on $1 has a missing or unresponsive disk" "$actual" "Reconnect or replace the disk. See: btrfs filesystem show $1"
            ;;
        0:*) same "the Btrfs file system on $1 has all its disks" ;;
    esac
    used_devices="$used_devices $(printf '%s\n' "$actual" | awk '$1 == "devid" { print $8 }')"
}

# report_degraded_arrays VOLUME-GROUPS: reports the arrays below these groups and $used_devices. The host also assembles
# arrays that it finds on guests' disks, and these may well be incomplete.
report_degraded_arrays() {
    if [ ! -e /proc/mdstat ]; then return 0; fi
    degraded_arrays=$(list_degraded_arrays </proc/mdstat)
    if [ -z "$degraded_arrays" ]; then return 0; fi
    for used_group in $1; do
        used_devices="$used_devices $(query_disks vgs --noheadings -o pv_name "$used_group")"
    done
    lower_devices=$(for used_device in $used_devices; do
        try_query lsblk --inverse -n -r -o KNAME "$used_device"
    done | paste -s -d ' ' -)
    for degraded_array in $degraded_arrays; do
        if ! is_word "$degraded_array" "$lower_devices"; then continue; fi
        fail_or_warn health --fault "health.array|name=$degraded_array" "the RAID array /dev/$degraded_array is degraded" '' "Add the missing disk again, or replace it. See: mdadm --detail /dev/$degraded_array"
    done
}

# list_degraded_arrays <MDSTAT: prints each array with a missing disk, as in "[2/1] [U_]" (raid1_status in raid1.c).
list_degraded_arrays() {
    awk '/^md/ { name = $1 } $NF ~ /^\[U*_[U_]*\]$/ { print name }'
}

