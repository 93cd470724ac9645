# ---------------------------------------------------------------------------
# The health of ZFS pools and LVM thin pools.
# CHAPTER pool-health {{ digest }}

# shellcheck disable=SC2016 # for awk
awk_zfs_vdevs={{ awk("disks/vdevs") }}

{!# read_fault sets $fault_id and $fault_text, and $fault_words to the number of arguments that it has used. The
    caller puts the details of the fault into $actual. #!}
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
        124: | *:ONLINE) zfs_health={{ m("disks.no_state", program="zpool") }} ;;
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
    expect_of_pool {{ check("disks.healthy", pool=v("zfs/$1"), state=v("$zfs_health")) }} \
        {{ m("disks.zfs_healthy_do", name=v("$1")) }} test "$zfs_health" = ONLINE
    if [ -z "$zfs_status" ]; then return 0; fi
    actual=$(query_zfs_status errors)
    expect_of_pool {{ check("disks.zfs_data", pool=v("zfs/$1")) }} {{ m("disks.zfs_data_do", name=v("$1")) }} test -z "$actual"
    actual='' zfs_spares=$(query_zfs_status spares | paste -s -d ' ' -)
    expect_of_pool {{ check("disks.zfs_spares", pool=v("zfs/$1"), spares=v("$zfs_spares")) }} \
        {{ m("disks.zfs_spares_do", name=v("$1")) }} test -z "$zfs_spares"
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
        124:*) thin_health={{ m("disks.no_state", program="lvs") }} ;;
        *)
            thin_health={{ m("disks.no_state", program="lvs") }}
            return 1
            ;;
    esac
}

# expect_healthy_thin_pool POOL GROUP: tests what read_thin_pool has read.
expect_healthy_thin_pool() {
    actual=''
    expect_of_pool {{ check("disks.healthy", pool=v("$1"), state=v("$thin_health")) }} \
        {{ m("disks.thin_healthy_do", name=v("$2")) }} test -z "$thin_health"
}
