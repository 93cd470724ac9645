# --- The record of described access

# record_described_access: updates the cluster's record of users, tokens and permissions. While /etc/pve is read-only or
# not mounted, the store keeps their names for the next attempt.
record_described_access() {
    if stays_older || ! has_described_objects; then return 0; fi
    access_verdicts=$(judge_dropped_objects) || cannot_write
    set -- "$(printf '%s\n' "$access_verdicts" | sed -n 's/^record //p' | sort)"
    if [ "$1" = "$(cat "$(existing "$access_record")")" ] || write_cluster_record "$access_record" "$1"; then
        rm -f "$state_dir/described"
    else
        save "$state_dir/described" "$1$line_break"
    fi
}

# write_cluster_record PATH LINES: replaces a record in /etc/pve, if it differs. Fails without pmxcfs or without quorum.
write_cluster_record() {
    if [ -e "$1" ] && [ "$2" = "$(cat "$1")" ]; then return 0; fi
    pmxcfs_is_up && printf '%s\n' "$2" 2>/dev/null >"$1.new" && mv -f "$1.new" "$1"
}

