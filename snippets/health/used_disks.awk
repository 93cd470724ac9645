# Finds the disks below the system and the enabled storages of Node. The input is the output of read_storages, an empty
# line, and the output of read_sections for storage.cfg. Prints each of these lines once, with tabs between the fields:
#   system MOUNT-POINT                  a file system of the system disk
#   root-pool NAME, zfs NAME            a ZFS pool
#   thin GROUP/NAME, group NAME         a thin pool, a volume group
#   btrfs MOUNT-POINT, device PATH      a Btrfs file system; the device of any other file system
#   unmounted ID DIRECTORY MOUNT-POINT  the storage would write to the system disk, because nothing is mounted there.
#                                       A further field has the path without which it stays inactive
#
# MountInfo, Fstab and CommandLine are file names. $mount_units has those of systemd's mount units, one on each line.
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

# Returns the storage's path unless Proxmox VE creates it (config_aware_base_mkdir in PVE::Storage::Plugin).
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
