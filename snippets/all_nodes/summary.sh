# --- The summary of the plans. It shares one screen with the question, because a console cannot scroll back
{!# format_plans, confirm_plans and page_rows are those of "apply --ask". ask_yes leaves the answer in
    $typed_answer. #!}

# shellcheck disable=SC2016 # awk text
awk_summary={{ awk("all_nodes/summary") }}

# confirm_summary NOTICE PLAN...: shows the summary and the notice, and the complete plans on request. Returns whether
# the administrator approves them.
confirm_summary() {
    summary_notice=$1
    shift
    summary_question=$(format_plan_question "$@")
    summary_rows=$(fit_summary "$summary_notice" "$summary_question" "$@") || return 1
    # It pauses only if even the shortest form is too long, so that no irreversible change leaves the screen unread.
    page_rows '' "$summary_rows" || return 1
    if ask_yes "$summary_question" details; then return 0; fi
    [ "$typed_answer" = details ] && confirm_plans "$summary_notice" "$@"
}

# fit_summary NOTICE QUESTION PLAN...: prints the longest form of the summary that fits on the screen with both texts,
# or else the shortest. The notice follows it.
fit_summary() {
    closing_rows=$(print_wrapped ${1:+"$1"} 'To see every command, file and note first, type details.')
    free_rows=$(($(get_screen_size rows) - $(print_wrapped "$closing_rows" "$2" | wc -l)))
    shift 2
    for summary_form in long short shortest; do
        fitted_rows=$(format_plans_with "$awk_summary" "$summary_form" "$@") || return 1
        if [ "$(printf '%s\n' "$fitted_rows" | wc -l)" -le "$free_rows" ]; then break; fi
    done
    printf '%s\n' "$fitted_rows" "$closing_rows"
}
