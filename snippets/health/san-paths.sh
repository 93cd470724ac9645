# ---------------------------------------------------------------------------
# The paths to the SAN devices below the enabled storages. Proxmox VE calls a storage active while one path works.
# CHAPTER san-paths {{ digest }}

# expect_san_paths: reports each such device that has a failed path, or fewer paths than it had or should have.
expect_san_paths() {
    if [ "$phase" != want ] || ! has_san; then return 0; fi
    san_devices=$(list_san_devices "$node")
    while read -r san_record san_id san_name working_paths expected_paths san_storages path_faults; do
        if [ "$san_record" = silent ]; then
            fail_or_warn health {{ fault("health.san_unknown", program=v("$san_id")) }} '' {{ m("health.san_unknown_do") }}
        elif [ "$san_record" != device ] || [ "$san_storages" = - ]; then
            continue
        elif [ "$working_paths" -lt "$expected_paths" ]; then
            path_count="$working_paths of $expected_paths"
            fail_or_warn health {{ fault("health.san", device=v("$san_name"), count=v("$path_count"), not_in_id="count") }} \
                "$path_faults" "$(print_path_advice)"
        else
            same {{ m("health.san", device=v("$san_name"), count=v("$working_paths")) }}
        fi
    done <<END
$san_devices
END
    record_tested {{ m("area.san") }}
    if is_applying; then record_san_paths "$san_devices"; fi
}

# print_path_advice: prints the advice for the current device. A path that is absent has no fault to name.
print_path_advice() {
    case $path_faults in *'without multipath'*)
        printf '%s\n' {{ m("health.san_bypassed_do", storages=v("$san_storages")) }}
        return 0
        ;;
    esac
    printf '%s' {{ m("health.san_do", storages=v("$san_storages")) }}
    if [ -z "$path_faults" ] && grep -q -s -F -e "$san_id $expected_paths " "$state_dir/san-paths"; then
        forgetting_command=$(as_typed sed -i "\\|^$san_id |d" "$state_dir/san-paths")
        printf '. %s' {{ m("health.san_retired_do", command=v("$forgetting_command")) }}
    fi
}
