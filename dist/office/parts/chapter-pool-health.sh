# ---------------------------------------------------------------------------
# The health of ZFS pools and LVM thin pools.
# CHAPTER pool-health f9e08f371ce156e8adf5acd53572f739c3e3d6d1ff86e3cb116bbcf288f5c9de

# shellcheck disable=SC2016 # for awk
awk_zfs_vdevs='
# --- disks/vdevs.awk
# Reads the output of "zpool status -P POOL". Query selects what is printed:
#   (empty)  "VDEV DEVICE" for each device that holds the pool'\''s data, as in "mirror-0 /dev/sdb1". A device outside
#            any mirror or RAIDZ is in the vdev "single-N"
#   devices  "CLASS VDEV DEVICE STATE" for each device. CLASS is data, special, log, cache, spare or dedup
#   faults   each device that does not work, with its state and error counters
#   spares   each hot spare that is in use
#   errors   the summary of the data errors, unless there are none
#
# Each line of the table begins with a tab, followed by two blanks per level (print_status_config in zpool_main.c).
# Level 0 has the pool, and then the sections logs, cache, spares, special and dedup.

/^config:/ { InTable = 1 }
sub(/^errors: */, "") {
    InTable = 0
    if (Query == "errors" && $0 != "No known data errors") print
}
!InTable || !/^\t/ { next }

{ IsDevice = $1 ~ /^(\/|[0-9]+$)/ }
Query == "faults" && IsDevice && $2 !~ /^(ONLINE|AVAIL|INUSE)$/ { $1 = $1; print; next }
Query == "spares" && $2 == "INUSE" && /currently in use/ { print $1 }

# The heading is section 1, the pool is section 2.
/^\t[^ ]/ {
    Section++
    Class = Section == 2 ? "data" : $1
    sub(/s$/, "", Class)
}
!(Query == "devices" || Query == "" && Class == "data") { next }

# "spare-N" and "replacing-N" take the place of one disk. Their first device is that disk, the others are its
# substitutes (spa_vdev_attach in spa.c).
{
    Indent = match($0, /[^ \t]/)
    IsSubstitution = $1 ~ /^(spare|replacing)-[0-9]+$/
    if (Indent <= SubstitutionIndent) SubstitutionIndent = HasOriginal = 0
    if (IsSubstitution && !SubstitutionIndent) SubstitutionIndent = Indent
}

# Level 1 has the vdevs.
/^\t  [^ ]/ {
    if ($1 ~ /^[a-z].*-[0-9]+$/ && !IsSubstitution) Vdev = $1
    else Vdev = "single-" Singles++
}

# A missing device is shown by its GUID, with "was PATH" at the end of the line.
IsDevice {
    if (SubstitutionIndent && HasOriginal) next
    if (SubstitutionIndent) HasOriginal = 1
    Device = $1 ~ /^\// ? $1 : $NF
    if (Query == "devices") print Class, Vdev, Device, $2
    else print Vdev, Device
}
'

# expect_of_pool [--fault ID TEXT] CONDITION ADVICE COMMAND...: reports a fault of a pool unless the command succeeds.
expect_of_pool() {
    read_fault "$@"
    shift "$fault_words"
    pool_condition=$1 pool_advice=$2
    shift 2
    if "$@"; then
        same "$pool_condition"
    else
        fail_or_warn health --fault "$fault_id" "$fault_text" "$actual" "$pool_advice"
    fi
}

# read_kernel_pool_state NAME: sets $zfs_health to the state of an imported pool, or to nothing before ZFS 0.8. Unlike
# zpool, this file takes no lock (spa_state_init in spa_stats.c).
read_kernel_pool_state() {
    zfs_health=''
    if [ -r "/proc/spl/kstat/zfs/$1/state" ]; then read -r zfs_health <"/proc/spl/kstat/zfs/$1/state"; fi
}

# read_zfs_pool NAME: sets $zfs_health, and $zfs_capacity and $zfs_status if zpool responds. Fails if the pool is not
# imported.
read_zfs_pool() {
    zfs_capacity='' zfs_status=''
    read_kernel_pool_state "$1"
    if [ "$zfs_health" = SUSPENDED ]; then return 0; fi
    zfs_row=$(query_disks zpool list -H -o health,capacity "$1") && zfs_status=$(query_disks zpool status -P "$1")
    # If zpool fails, a fault that the kernel has named is kept. 124 is a timeout.
    case $?:$zfs_health in
        0:*)
            zfs_health=${zfs_row%%[[:blank:]]*}
            zfs_capacity=${zfs_row##*[[:blank:]]}
            zfs_capacity=${zfs_capacity%\%}
            ;;
        124: | *:ONLINE) zfs_health='unknown, because zpool does not respond' ;;
        *:) return 1 ;;
    esac
}

# query_zfs_status QUERY: prints a part of $zfs_status. QUERY is devices, faults, spares, errors, or '' for data vdevs.
query_zfs_status() {
    printf '%s\n' "$zfs_status" | awk -v Query="$1" "$awk_zfs_vdevs"
}

# expect_healthy_zfs_pool NAME: tests what read_zfs_pool has read, and sets $zfs_spares to the hot spares in use. A pool
# stays ONLINE with those, and with data that ZFS could not repair.
expect_healthy_zfs_pool() {
    actual=$(query_zfs_status faults) zfs_spares=''
    expect_of_pool --fault "disks.healthy|pool=zfs/$1|state=$zfs_health" "zfs/$1 is not healthy: its state is $zfs_health" \
        "zfs/$1 is healthy" \
        "See: zpool status -v $1. Reconnect the disk (zpool online), or replace it (zpool replace). A boot disk needs its boot partition too: follow \"Replace one disk of a ZFS boot mirror\" in the pvegen manual instead. If the description lists the old disk, put the new one there." test "$zfs_health" = ONLINE
    if [ -z "$zfs_status" ]; then return 0; fi
    actual=$(query_zfs_status errors)
    expect_of_pool --fault "disks.zfs_data|pool=zfs/$1" "zfs/$1 has data errors" \
        "zfs/$1 has no known data errors" "List the damaged files and volumes: zpool status -v $1. Restore them from a backup, or delete them and their snapshots. Then run: zpool scrub $1" test -z "$actual"
    actual='' zfs_spares=$(query_zfs_status spares | paste -s -d ' ' -)
    expect_of_pool --fault "disks.zfs_spares|pool=zfs/$1|spares=$zfs_spares" "zfs/$1 has a hot spare in use: $zfs_spares" \
        "zfs/$1 has no hot spare in use" \
        "A disk has failed. See: zpool status $1. When the resilver has finished, replace that disk (zpool replace), or keep the spare in its place (zpool detach $1 FAILED-DISK). A boot disk needs its boot partition too: follow \"Replace one disk of a ZFS boot mirror\" in the pvegen manual instead. If the description lists the old disk, put the new one there. If the disk is healthy, release the spare: zpool detach $1 SPARE" test -z "$zfs_spares"
}

# read_thin_pool GROUP/NAME: sets $thin_health, which is empty for a healthy pool, and the percentages $thin_data and
# $thin_metadata. Fails if the pool does not exist.
read_thin_pool() {
    thin_health='' thin_data='' thin_metadata=''
    thin_row=$(query_disks lvs --noheadings --separator : -o lv_health_status,data_percent,metadata_percent "$1")
    case $?:$thin_row in
        0:*:*:*)
            IFS=': ' read -r thin_health thin_data thin_metadata <<END
$thin_row
END
            ;;
        124:*) thin_health='unknown, because lvs does not respond' ;;
        *)
            thin_health='unknown, because lvs does not respond'
            return 1
            ;;
    esac
}

# expect_healthy_thin_pool POOL GROUP: tests what read_thin_pool has read.
expect_healthy_thin_pool() {
    actual=''
    expect_of_pool --fault "disks.healthy|pool=$1|state=$thin_health" "$1 is not healthy: its state is $thin_health" \
        "$1 is healthy" \
        "See: lvs -a -o +lv_health_status,devices $2. Reconnect a missing disk, or free space in a full pool." test -z "$thin_health"
}

