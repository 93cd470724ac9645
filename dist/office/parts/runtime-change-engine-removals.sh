# --- The lists of what applies at a console have removed. The workstation has no record of such an apply, and reads
# them to keep a stale clone from restoring it. A line is "SCRIPT STEP NAME", with the name that the records had

# record_cluster_removals LINES: lists objects in /etc/pve, because any node can create them again. Each line is
# "STEP NAME". Writing needs quorum, like the removal itself.
record_cluster_removals() {
    is_console_apply || return 0
    removal_list=$(printf '%s\n' "$1" | extend_removal_list /etc/pve/pvegen-removals) || return 0
    write_cluster_record /etc/pve/pvegen-removals "$removal_list" || return 0
}

# is_console_apply: returns whether this is an apply that the pvegen command has not started.
is_console_apply() {
    [ "$call" = apply ] && [ -z "${PVEGEN_RUN:-}" ]
}

# extend_removal_list PATH <LINES: prints the last 1000 different lines of the list and this script's new ones.
extend_removal_list() {
    awk -v script="$digest" '
        is_new { $0 = substr(script, 1, 16) " " $0 }
        !seen[$0]++ { lines[++count] = $0 }
        END { for (i = 1; i <= count; i++) if (i > count - 1000) print lines[i] }' "$(existing "$1")" is_new=1 -
}

