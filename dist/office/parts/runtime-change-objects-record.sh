# --- Writing the cluster's records

# save_described_record LINES: replaces the record of what was described. While /etc/pve is read-only or not mounted,
# the store keeps the lines for the next attempt.
save_described_record() {
    set -- "$(printf '%s\n' "$1" | sed '/^$/d' | sort -u)"
    if [ "$1" = "$(cat "$(existing "$described_record")")" ] || write_cluster_record "$described_record" "$1"; then
        if [ -e "$state_dir/described" ]; then rm -f "$state_dir/described"; fi
    else
        save "$state_dir/described" "$1$line_break"
    fi
}

# write_cluster_record PATH LINES: replaces a record in /etc/pve, if it differs. Fails without pmxcfs or without quorum.
write_cluster_record() {
    if [ -e "$1" ] && [ "$2" = "$(cat "$1")" ]; then return 0; fi
    pmxcfs_is_up && printf '%s\n' "$2" 2>/dev/null >"$1.new" && mv -f "$1.new" "$1"
}

