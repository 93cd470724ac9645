# --- Plans and questions on a console without scrollback. This part needs no other function or variable of the script
#
# In a plan file, each change is a line "change STEP KIND OBJECT", followed by details such as "mark irreversible". The
# last line is "code CHECKSUM". The reader may skip the routine changes, but not the decisions, such as removals.

# shellcheck disable=SC2016 # awk text
awk_console_plans={{ awk("console/plans") }}

# shellcheck disable=SC2016 # awk text
awk_console_wrap={{ awk("console/wrap") }}

# has_terminal: returns whether somebody can read a plan and answer a question.
has_terminal() {
    [ -t 0 ] && [ -t 1 ] && { true </dev/tty; } 2>/dev/null
}

# get_screen_size rows|columns: prints that size of the terminal. A serial console reports 0, and counts as 80x24.
get_screen_size() {
    stty size 2>/dev/null </dev/tty | awk -v wanted="$1" '
        BEGIN { size["rows"] = 24; size["columns"] = 80 }
        $1 >= 5 && $2 >= 20 { size["rows"] = $1; size["columns"] = $2 }
        END { print size[wanted] }'
}

# wrap_for_screen <TEXT: prints the text in lines that fit the terminal.
wrap_for_screen() {
    awk -v Width="$(($(get_screen_size columns) - 1))" "$awk_console_wrap"
}

# print_wrapped TEXT...: prints each text as a paragraph that fits the terminal.
print_wrapped() {
    printf '%s\n' "$@" | wrap_for_screen
}

# format_plans routine|decisions PLAN...: prints that part of the plan files, wrapped. Fails if they cannot be read.
format_plans() {
    format_plans_with '' "$@"
}

# format_plans_with RULES PART PLAN...: does the same, with further awk rules before those for the plans.
format_plans_with() {
    formatting_rules=$1 formatted_part=$2
    shift 2
    formatted_plans=$(
        text_routine={{ m("console.routine") }} \
            text_note={{ m("console.notes") }} \
            text_manual={{ m("console.manual") }} \
            text_secret={{ m("console.secrets") }} \
            text_interruption={{ m("console.interruptions") }} \
            text_reboot={{ m("console.reboots") }} \
            text_access={{ m("console.access") }} \
            text_irreversible={{ m("console.irreversible") }} \
            text_removal={{ m("console.removals") }} \
            text_warning={{ m("console.warnings") }} \
            text_total={{ m("console.total") }} \
            text_nothing={{ m("console.nothing") }} \
            text_conditional={{ m("console.conditional") }} \
            text_may_run={{ m("console.conditional") }}: \
            text_needs_secret={{ m("console.needs_secret") }} \
            text_stops_guest={{ m("console.stops_guest") }} \
            text_interrupts={{ m("console.interrupts") }} \
            text_needs_reboot={{ m("console.needs_reboot") }} \
            text_grants_access={{ m("console.grants") }} \
            text_grants={{ m("console.grants") }}: \
            text_remove={{ m("exclusive.remove") }} \
            text_disk={{ m("console.disk") }} \
            text_down={{ m("console.down") }} \
            text_member={{ m("console.member") }} \
            text_state={{ m("console.state") }} \
            text_with={{ m("console.with") }} \
            awk -v Part="$formatted_part" "$formatting_rules$awk_console_plans" "$@" </dev/null
    ) || return 1
    if [ -n "$formatted_plans" ]; then print_wrapped "$formatted_plans"; fi
}

# print_plans PLAN...: prints the plan files without a pause.
print_plans() {
    format_plans routine "$@" && format_plans decisions "$@"
}

# confirm_plans NOTICE PLAN...: pages the plan files and the notice, and returns whether the user approves them.
confirm_plans() {
    plan_notice=$1
    shift
    routine_rows=$(format_plans routine "$@") || return 1
    decision_rows=$(format_plans decisions "$@" && if [ -n "$plan_notice" ]; then print_wrapped "$plan_notice"; fi) ||
        return 1
    page_rows "$routine_rows" "$decision_rows" && ask_yes "$(format_plan_question "$@")"
}

# format_plan_question PLAN...: prints the question, after the number of irreversible removals.
format_plan_question() {
    plan_question={{ m("console.question") }}
    removal_count=$(count_irreversible_removals "$@")
    if [ "$removal_count" != 0 ]; then
        plan_question={{ m("console.final_removals", count=v("$removal_count")) }}" $plan_question"
    fi
    printf '%s\n' "$plan_question"
}

# page_rows SKIPPABLE REQUIRED [FREE-ROWS]: prints both texts, and pauses before an unread row would leave the screen.
# The second starts a new page unless it fits on the present one. Fails if the user cancels.
page_rows() {
    page_size=$(($(get_screen_size rows) - ${3:-1}))
    required_count=$(printf '%s\n' "$2" | wc -l)
    unread_rows=$1
    while [ -n "$unread_rows" ]; do
        printf '%s\n' "$unread_rows" | sed -n "1,${page_size}p"
        unread_count=$(printf '%s\n' "$unread_rows" | wc -l)
        if [ $((unread_count + required_count)) -le "$page_size" ]; then break; fi
        ask_for_next_page {{ m("console.more_or_skip") }} || return 1
        if [ "$typed_answer" = s ]; then break; fi
        unread_rows=$(printf '%s\n' "$unread_rows" | sed "1,${page_size}d")
    done
    # The first page is the short one, so that as much as possible is on the screen with the question.
    next_count=$(((required_count - 1) % page_size + 1))
    unread_rows=$2
    while true; do
        printf '%s\n' "$unread_rows" | sed -n "1,${next_count}p"
        unread_rows=$(printf '%s\n' "$unread_rows" | sed "1,${next_count}d")
        if [ -z "$unread_rows" ]; then return 0; fi
        ask_for_next_page {{ m("console.more") }} || return 1
        next_count=$page_size
    done
}

# ask_for_next_page PROMPT: waits for a line, and fails if the user cancels.
ask_for_next_page() {
    read_typed_answer "$1" && [ "$typed_answer" != q ]
}

# read_typed_answer PROMPT: reads a line from the terminal into $typed_answer. Fails at the end of the input.
read_typed_answer() {
    printf '%s ' "$(print_wrapped "${1% }")"
    if read -r typed_answer </dev/tty; then return 0; fi
    printf '\n'
    return 1
}

# ask_yes QUESTION [WORD]: returns whether the answer is "yes". Any but that, "no" and WORD asks again, also "y".
ask_yes() {
    while read_typed_answer "$1"; do
        case $typed_answer in
            '') ;;
            [Yy][Ee][Ss]) return 0 ;;
            [Nn] | [Nn][Oo] | [Qq] | "${2:-}") return 1 ;;
            *) print_wrapped {{ m("console.unclear_answer") }} ;;
        esac
    done
    return 1
}

# has_planned_changes PLAN...: returns whether one of the plan files has a change.
has_planned_changes() {
    grep -q -e '^change ' "$@" </dev/null
}

# has_planned_removals PLAN...: returns whether one of the plan files has a removal, which only "apply --plan" makes.
has_planned_removals() {
    grep -q -e '^change [^ ]* removal ' "$@" </dev/null
}

# count_irreversible_removals PLAN...: prints the number of objects that the plan files remove for good.
count_irreversible_removals() {
    awk '
        /^change / { is_removal = $3 == "removal"; change = $0 }
        is_removal && $0 == "mark irreversible" && !seen[change]++ { count++ }
        END { print count + 0 }' "$@" </dev/null
}

# has_mark NAME PLAN...: returns whether a change in one of the plan files has the mark.
has_mark() {
    wanted_mark=$1
    shift
    grep -q -E -e "^mark $wanted_mark( |\$)" "$@" </dev/null
}

# is_plan_covered NEW APPROVED: returns whether the approved plan has each change of the new one, if only as a
# conditional change, or without the earlier state that was still unknown.
is_plan_covered() {
    awk '
        # Such a line ends the previous change, whose lines are in "change". The first file is the approved plan.
        /^(change|code) / {
            if (FILENAME == ARGV[1]) approved[change]
            else if (change ~ /^change / && !(change in approved)) exit 1
            change = ""
            heading = $0
        }
        FILENAME == ARGV[1] && $0 == "mark unknown" { is_unknown[heading] }
        /^before / && heading in is_unknown { next }
        /^mark / && !/^mark (irreversible|grants-access|stops-guest)$/ { next }
        $0 != "" { change = change $0 "\n" }' "$2" "$1"
}
