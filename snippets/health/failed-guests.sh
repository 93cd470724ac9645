# ---------------------------------------------------------------------------
# Guests that should have started at boot. Proxmox VE tries each one once, and its task "startall" ends with OK even if
# a start has failed. If that task loses quorum or is stopped, the remaining guests are never tried (startall in
# PVE::API2::Nodes).
# CHAPTER failed-guests {{ digest }}

# shellcheck disable=SC2016 # for awk
awk_failed_starts={{ awk("health/failed_starts") }}

# report_failed_guests: reports each guest with the option onboot whose start has failed, and that is still off.
report_failed_guests() {
    if [ "$phase" != want ] || ! has_guests "$node"; then return 0; fi
    while read -r failed_guest start_error; do
        if [ -z "$failed_guest" ]; then continue; fi
        failed_config=$(list_guest_configs "$node" | grep -e "/${failed_guest}[.]conf\$") || continue
        if ! has_onboot_option "$failed_config" || is_ha_guest "$failed_guest"; then continue; fi
        if is_word "$failed_guest" "$(list_guests_with_process)"; then continue; fi
        failed_tool=$(get_guest_tool "$failed_config")
        fail_or_warn health {{ fault("health.guest_start", guest=v("$failed_guest"), error=v("$start_error"), not_in_id="error") }} '' \
            {{ m("health.guest_start_do", guest=v("$failed_guest"), tool=v("$failed_tool")) }}
    done <<END
$(list_failed_starts)
END
}

# list_failed_starts: prints the result of the awk program above.
list_failed_starts() {
    set -- /proc/stat
    for task_list in /var/log/pve/tasks/index.1 /var/log/pve/tasks/index /var/log/pve/tasks/active; do
        if [ -r "$task_list" ]; then set -- "$@" "$task_list"; fi
    done
    local_guest_ids=$(list_guest_configs "$node" | sed -n 's|.*/\([0-9]*\)[.]conf$|\1|p' | tr '\n' ' ')
    awk -v Guests="$local_guest_ids" "$awk_failed_starts" "$@" | sort -n
}
