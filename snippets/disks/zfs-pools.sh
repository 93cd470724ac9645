# ---------------------------------------------------------------------------
# ZFS pools on this node's own disks. The API partitions the disks, creates the pool, sets its compression and enables
# its import unit, in this order (PVE::API2::Disks::ZFS, create). A power cut may end it anywhere.
# CHAPTER zfs-pools {{ digest }}

# shellcheck disable=SC2016 # for awk
awk_zfs_vdevs={{ awk("disks/vdevs") }}

# want_zfs_pool NAME RAIDLEVEL [ashift=N] [compression=ALGORITHM] DISK...: creates the pool on empty disks.
want_zfs_pool() {
    zfs_name=$1 zfs_level=$2 zfs_ashift='' zfs_compression=''
    shift 2
    case $1 in ashift=*) zfs_ashift=${1#*=} && shift ;; esac
    case $1 in compression=*) zfs_compression=${1#*=} && shift ;; esac
    select_local_pool zfs "$zfs_name" "$*"
    if [ "$phase" = need ]; then
        if ! zfs_error=$(zpool list -H -o name 2>&1); then
            need_failed {{ fault("disks.no_zfs", error=v("$zfs_error"), not_in_id="error") }} {{ m("disks.no_zfs_do") }}
        elif ! has_zfs_pool; then
            # zpool tests the mount point only after it has partitioned the disks (zpool_do_create).
            need_free_mount_point "/$pool_name"
            if need_empty_disks && zpool import 2>/dev/null | grep -q -x -e " *pool: $pool_name"; then
                need_failed {{ fault("disks.zfs_name", name=v("$pool_name")) }} {{ m("disks.zfs_name_do") }}
            fi
        fi
        return 0
    fi
    if ! has_zfs_pool; then conditionally finish_zfs_pool; fi
    want_pool_created has_zfs_pool --raidlevel "$zfs_level" --devices "$(printf '%s\n' "$@" | paste -s -d , -)" \
        ${zfs_ashift:+--ashift "$zfs_ashift"} ${zfs_compression:+--compression "$zfs_compression"} || return 0
    zfs_status=$(zpool status -P "$pool_name" 2>&1) zfs_health=$(zpool list -H -o health "$pool_name" 2>&1)
    expect_pool_state ONLINE "$zfs_health" {{ m("disks.zfs_healthy_do", name=v("$pool_name")) }} "$zfs_status"
    expect_intact_zfs_data
    zfs_spares=$(query_zfs_status spares | paste -s -d ' ' -)
    expect_idle_zfs_spares "$zfs_spares"
    # A missing or replaced disk changes the layout too, so the pool is repaired first.
    if [ "$zfs_health" = ONLINE ] && [ -z "$zfs_spares" ]; then compare_zfs_layout; fi
    if [ -n "$pool_differs" ]; then return 0; fi
    if was_creation_interrupted; then
        finish_zfs_pool
    elif [ -n "$zfs_compression" ]; then
        want_zfs_compression "$zfs_compression"
    fi
    want_creation_finished
}

# query_zfs_status QUERY: prints a part of $zfs_status. The queries are explained in vdevs.awk above.
query_zfs_status() {
    printf '%s\n' "$zfs_status" | awk -v Query="$1" "$awk_zfs_vdevs"
}

# expect_intact_zfs_data: reports data that ZFS could not repair. Such a pool stays ONLINE.
expect_intact_zfs_data() {
    actual=$(query_zfs_status errors)
    leave_to_people {{ check("disks.zfs_data", pool=v("$pool_id")) }} {{ m("disks.healthy_todo") }} \
        {{ m("disks.zfs_data_do", name=v("$pool_name")) }} test -z "$actual"
}

# expect_idle_zfs_spares SPARES: reports these hot spares, which are in use. The pool may be ONLINE nevertheless.
expect_idle_zfs_spares() {
    actual=''
    leave_to_people {{ check("disks.zfs_spares", pool=v("$pool_id"), spares=v("$1")) }} {{ m("disks.healthy_todo") }} \
        {{ m("disks.zfs_spares_do", name=v("$pool_name")) }} test -z "$1"
}

# finish_zfs_pool: does what the API does after "zpool create", if an interruption has prevented that.
finish_zfs_pool() {
    want_zfs_import_unit
    want_zfs_compression "${zfs_compression:-on}"
}

# has_zfs_pool: returns whether the pool is imported.
has_zfs_pool() {
    works zpool list -H -o name "$pool_name"
}

# compare_zfs_layout: compares the pool's data vdevs and its ashift with the description.
compare_zfs_layout() {
    zfs_vdevs=$(query_zfs_status '')
    compare_pool_property layout "$(list_described_vdevs | format_zfs_layout)" "$(printf '%s\n' "$zfs_vdevs" | format_zfs_layout)"
    if [ -z "$zfs_ashift" ]; then return 0; fi
    # The pool property is only the default for new vdevs, and 0 if ZFS chose the value. A label has the real one.
    compare_pool_property ashift "$zfs_ashift" "$(zdb -l "${zfs_vdevs##* }" 2>/dev/null | awk '$1 == "ashift:" { print $2; exit }')"
}

# list_described_vdevs: prints "VDEV DISK" for each described disk, with the vdev that the API puts it in.
list_described_vdevs() {
    zfs_count=0
    for disk in $pool_disks; do
        case $zfs_level in
            raid10) zfs_vdev=mirror-$((zfs_count / 2)) ;;
            raidz) zfs_vdev=raidz1-0 ;;
            *) zfs_vdev=$zfs_level-0 ;;
        esac
        printf '%s %s\n' "$zfs_vdev" "$disk"
        zfs_count=$((zfs_count + 1))
    done
}

# format_zfs_layout <LINES: prints lines of "VDEV DEVICE" as "mirror sdb sdc, mirror sdd sde", whatever their order.
format_zfs_layout() {
    while read -r zfs_vdev disk; do printf '%s %s\n' "$zfs_vdev" "$(get_disk_name "$disk")"; done | sort |
        awk '{ disks[$1] = disks[$1] " " $2 } END { for (vdev in disks) print substr(vdev, 1, index(vdev, "-") - 1) disks[vdev] }' |
        sort | paste -s -d , - | sed 's/,/, /g'
}

# want_zfs_compression ALGORITHM: sets it for the pool. It applies to data that is written from now on.
want_zfs_compression() {
    zfs_found=$(zfs get -H -o value compression "$pool_name" 2>/dev/null)
    if [ "$zfs_found" = "$1" ]; then
        same {{ m("disks.property", pool=v("$pool_id"), property="compression", value=v("$1"), found="") }}
        return 0
    fi
    differs {{ fault("disks.property", pool=v("$pool_id"), property="compression", value=v("$1"), found=v("$zfs_found")) }} \
        "$pool_id" {{ m("unit.to_run", command=v("zfs set compression=$1 $pool_name")) }} \
        "compression: ${zfs_found:--} -> $1" run "$pool_id" zfs set "compression=$1" "$pool_name"
}

# want_zfs_import_unit: enables the unit that imports the pool at boot. Only Proxmox's build of ZFS has it.
want_zfs_import_unit() {
    zfs_unit=zfs-import@$(escape_unit_name "$pool_name").service
    if [ ! -e /lib/systemd/system/zfs-import@.service ] || works systemctl is-enabled "$zfs_unit"; then return 0; fi
    differs {{ fault("unit.not_enabled", unit=v("$zfs_unit")) }} \
        "$pool_id" {{ m("unit.to_run", command=v("systemctl enable $zfs_unit")) }} '' run "$pool_id" systemctl enable "$zfs_unit"
}
