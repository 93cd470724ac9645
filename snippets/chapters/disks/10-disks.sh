# ---------------------------------------------------------------------------
# Requirements of storages on local disks.
# CHAPTER disks {{ digest }}

# has_thin_pool GROUP POOL: returns whether the LVM volume group has this thin pool.
has_thin_pool() {
    [ "$(lvs --noheadings -o segtype "$1/$2" 2>/dev/null | tr -d ' ')" = thin-pool ]
}

# has_zfs NAME: returns whether the ZFS pool or dataset exists or can be imported. Proxmox VE imports pools on demand.
has_zfs() {
    if works zfs list -H -o name "$1"; then return 0; fi
    zpool import 2>/dev/null | grep -q -x -e " *pool: ${1%%/*}"
}

# is_mounted DIRECTORY: returns whether the directory is a mount point.
is_mounted() {
    awk -v wanted="$1" '$2 == wanted { found = 1 } END { exit !found }' /proc/self/mounts
}
