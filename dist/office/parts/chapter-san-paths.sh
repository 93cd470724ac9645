# ---------------------------------------------------------------------------
# The paths to the SAN devices below the enabled storages. Proxmox VE calls a storage active while one path works.
# CHAPTER san-paths 62a9e0ea674bdacb9ef30db5473146368f068b7401e1ea109b78d06e6e4273db

# expect_san_paths: reports each such device that has a failed path, or fewer paths than it had or should have.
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
                "$path_faults" "$(print_path_advice)"
        else
            same "all known paths to the SAN device $san_name work ($working_paths)"
        fi
    done <<END
$san_devices
END
    record_tested 'SAN paths'
    if is_applying; then record_san_paths "$san_devices"; fi
}

# print_path_advice: prints the advice for the current device. A path that is absent has no fault to name.
print_path_advice() {
    case $path_faults in *'without multipath'*)
        printf '%s\n' "LVM has activated volumes of $san_storages on a single path, before multipath could claim it. Follow \"Fibre Channel\" in docs/storage.md, check that /etc/multipath.conf admits the LUN, and reboot the node."
        return 0
        ;;
    esac
    printf '%s' "That affects these storages: $san_storages. Check the cables, the switches, and that the array admits this node. See: multipath -ll (for NVMe: nvme list-subsys)"
    if [ -z "$path_faults" ] && grep -q -s -F -e "$san_id $expected_paths " "$state_dir/san-paths"; then
        forgetting_command=$(as_typed sed -i "\\|^$san_id |d" "$state_dir/san-paths")
        printf '. %s' "If you have retired a path on purpose, accept the present number: $forgetting_command"
    fi
}

# --- The record of the paths that have worked; see list_san_devices

# record_san_paths DEVICES: raises the recorded number of each device to that of its working paths.
record_san_paths() {
    old_path_counts=$(cat "$(existing "$state_dir/san-paths")") || return 0
    new_path_counts=$(printf '%s\n' "$old_path_counts" "$1" | awk '
        NF == 3 { count[$1] = $2; line[$1] = $0 }
        $1 == "device" && $4 > 1 && $4 >= count[$2] + 0 { line[$2] = $2 " " $4 " " $6 }
        END { for (id in line) print line[id] }' | sort)
    if [ -z "$new_path_counts" ] || [ "$new_path_counts" = "$old_path_counts" ]; then return 0; fi
    save "$state_dir/san-paths" "$new_path_counts$line_break"
}

