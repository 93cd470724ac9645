# ---------------------------------------------------------------------------
# CHAPTER shared-format_replica_age 8920717471141884cc7589808bc06c220903da0497772b3455f121b2c96e96f7

# format_replica_age VMID NODE TIME: prints a sentence about the replica on NODE. TIME is from get_replica_time.
format_replica_age() {
    if [ -z "$3" ]; then
        printf '%s' "No replication snapshot was found on $2, so the replica may be missing"
    else
        replica_minutes=$((($(date +%s) - $3) / 60))
        if [ "$replica_minutes" -lt 120 ]; then
            printf '%s' "The replica on $2 is $((replica_minutes > 0 ? replica_minutes : 0)) min old"
        elif [ "$replica_minutes" -lt 2880 ]; then
            printf '%s' "The replica on $2 is $((replica_minutes / 60)) hours old"
        else
            printf '%s' "The replica on $2 is $((replica_minutes / 1440)) days old"
        fi
    fi
    if is_replication_disabled "$1" "$2"; then printf '%s' ', and its job is disabled'; fi
    printf '.\n'
}

