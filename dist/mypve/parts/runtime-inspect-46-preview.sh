# --- The preview: before anything is changed, the conditions are judged with the files that the host steps would write

# remember_candidate PATH [COMMAND...]: notes that the step would give PATH the content that the command prints, or
# would remove PATH. $candidates has a line "PATH|BASE64" or "PATH|-" for each input of a condition.
remember_candidate() {
    if [ "$phase" != need ] || [ "$call" = verify ] || ! is_host_step "$step"; then return 0; fi
    condition_inputs=${condition_inputs:-$(list_condition_inputs)}
    for input in $condition_inputs; do
        case $1 in "$input" | "$input"/*) ;; *) continue ;; esac
        candidates=${candidates:-}$1'|'$(shift && print_candidate "$@")$line_break
        return 0
    done
}

# print_candidate [COMMAND...]: prints the command's output in Base64, or "-" without a command.
print_candidate() {
    if [ "$#" -gt 0 ]; then "$@" | base64 -w 0; else printf '%s' -; fi
}

# remember_restored_candidate PATH: notes that the undo would restore the original of PATH.
remember_restored_candidate() {
    if [ -f "$state_dir/first$1" ]; then
        remember_candidate "$1" cat "$state_dir/first$1"
    elif ! is_there "$state_dir/first$1"; then
        remember_candidate "$1"
    fi
}

# need_harmless_candidates: requires that these files break no subject. If no preview can be made, the guard remains.
need_harmless_candidates() {
    if [ -z "${candidates:-}" ]; then return 0; fi
    judge_conditions
    preview_losses=$(with_preview "$candidates" list_preview_losses)
    if [ -z "$preview_losses" ]; then return 0; fi
    candidate_paths=$(printf '%s' "$candidates" | sed 's/|[^|]*$//' | sort -u | paste -s -d ' ' -)
    need_failed --fault 'condition.foreseen' 'the changes of this run would break something that works now' "The cause is among the changes to these files: $candidate_paths. Correct the description, and build again. If a change only needs another step first, apply that step with --only." \
        '' "$(print_without_names "$preview_losses")"
}

# list_preview_losses: prints the subjects that are worse in the preview, as list_lost_subjects does.
list_preview_losses() {
    list_lost_subjects "$verdicts" "$(for condition in $condition_names; do print_verdicts "$condition"; done)"
}

