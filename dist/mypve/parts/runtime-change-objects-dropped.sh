# --- The record of described objects

# record_described_objects [FINISHED-STEP [all]]: updates the objects in the cluster's record. Those of a step that has
# just finished, or of all steps, now count as applied.
record_described_objects() {
    if ! has_described_objects || stays_older; then return 0; fi
    # The "secret" command handles one object, and an upgrade defers the steps.
    if [ -n "${secret:-}" ] || { [ -z "${only:-}" ] && is_upgrade_under_way; }; then set --; fi
    access_verdicts=$(judge_dropped_objects "$@") || cannot_write
    if [ -z "$access_verdicts" ] && ! has_described_record; then return 0; fi
    case $access_verdicts in *"${line_break}gone "*)
        record_cluster_removals "$(printf '%s\n' "$access_verdicts" | sed -n 's/^gone //p')"
        ;;
    esac
    case $access_verdicts in *"${line_break}disabled "*)
        record_cluster_removals "$(printf '%s\n' "$access_verdicts" | select_unlisted_disabled_users)"
        ;;
    esac
    save_described_record "$(
        print_described_record | sed -E '/ /!d; /^(cluster|found|new|object) /d'
        if [ -n "$access_verdicts" ]; then printf 'cluster %s\n' "$cluster"; fi
        printf '%s\n' "$access_verdicts" | sed -n 's/^record //p'
    )"
}

