# --- What a change means. Only a saved plan has these marks, so they reach neither TAP nor the comparison with a plan

# shellcheck disable=SC2016 # awk text
awk_plan_marks={{ awk("engine/plans/marks") }}

# mark_changes <CHANGES: prints the changes as a plan has them, each with its marks.
mark_changes() {
    awk -v HostSteps="$undo_steps" "$awk_plan_marks"
}
