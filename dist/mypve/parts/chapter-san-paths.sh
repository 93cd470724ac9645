# ---------------------------------------------------------------------------
# The paths to the SAN devices below the enabled storages. Proxmox VE calls a storage active while one path works.
# CHAPTER san-paths f03da66ad47c074ebd2a6d3268ccf0a7c177df414ea249f0ba42e3a7790d28a9

# expect_san_paths: reports each such device that has a failed path, or fewer paths than Proxmox VE expects.
expect_san_paths() {
    if [ "$phase" != want ] || ! has_san; then return 0; fi
    san_devices=$(list_san_devices "$node")
    while read -r san_record san_id san_name working_paths expected_paths san_storages path_faults; do
        if [ "$san_record" = silent ]; then
            fail_or_warn health --fault "health.san_unknown|program=$san_id" "the paths to the SAN cannot be checked, because $san_id does not respond" '' 'Without multipathd, a failed path is never used again. Other programs hang while a device has no working path. See: systemctl status multipathd; multipath -ll'
        elif [ "$san_record" != device ] || [ "$san_storages" = - ]; then
            continue
        elif [ "$working_paths" -lt "$expected_paths" ]; then
            path_count="$working_paths of $expected_paths"
            fail_or_warn health --fault "health.san|device=$san_name" "the SAN device $san_name has $path_count working paths" \
                "$path_faults" "That affects these storages: $san_storages. Check the cables, the switches, and that the array admits this node. See: multipath -ll (for NVMe: nvme list-subsys)"
        else
            same "all known paths to the SAN device $san_name work ($working_paths)"
        fi
    done <<END
$san_devices
END
}

