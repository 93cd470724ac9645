# --- Output as TAP version 14, for programs, the log and the receipt. convert_tap_to_text converts it to text
#
# Each step is a section ("subtest") of results ("points"). $tap has all output so far, of which $shown lines are on the
# screen. It is printed unchanged unless $text or $quiet is set. Descriptor 8 is the log. $points, $points_bad and
# $points_todo count the results of the section; $top counts the run's sections, and $bad its failures.

# out TEXT [lines]: outputs TEXT as one line, or with its line breaks. The terminal, the log and the receipt get nothing
# but this output, so secrets are hidden here. A closed standard output is not an error.
out() {
    if [ -n "${due_findings:-}" ]; then detail; fi
    case ${2:-}$1 in lines*) ;; *"$line_break"*) set -- "$(printf '%s' "$1" | tr '\n' ' ')" ;; esac
    if may_need_filter "$1"; then set -- "$(printf '%s\n' "$1" | hide_secrets text)"; fi
    tap=$tap$1$line_break
    if [ -n "$log" ]; then printf '%s\n' "$1" 2>/dev/null >&8; fi
    if [ -z "$text$quiet" ]; then printf '%s\n' "$1" 2>/dev/null; fi
    return 0
}

# show: prints the output since the previous call as text, unless the full TAP stream is being printed.
show() {
    if [ -z "$text$quiet" ]; then return 0; fi
    printf '%s' "$tap" | convert_tap_to_text "$shown" 2>/dev/null
    shown=$(printf '%s' "$tap" | wc -l)
}

# skip_earlier_output: lets a background job show its own lines, without those that its parent has yet to show.
skip_earlier_output() {
    tap="# Subtest: $subtest$line_break" shown=1 query_log=''
}

# remark TEXT: outputs a comment on the whole run.
remark() {
    out "# $1"
    show
}

# note TEXT: outputs a comment on the current step.
note() {
    if require_answers; then out "    # $1"; fi
}

# note_warning TEXT: outputs a note that pvegen always shows. It reduces other notes to a count, or omits them.
note_warning() {
    note warning
    note "also: $1"
    note_failed_queries
}

# announce TEXT: outputs a message that the user must see immediately.
announce() {
    if [ -n "$subtest" ]; then note "... $1"; else out "# $1"; fi
    show
}

# announce_progress TEXT: announces a wait or a slow command. After the marker, pvegen shows it only while it lasts.
announce_progress() {
    if [ -n "${PVEGEN_RUN:-}" ]; then note progress; fi
    announce "$1"
}

# say TEXT: prints a message in a command that does not run the steps.
say() {
    if may_need_filter "$1"; then set -- "$(printf '%s\n' "$1" | hide_secrets text)"; fi
    if [ -t 1 ]; then printf '%s\n' "$1" | sed 's/^/# /' | convert_tap_to_text; else printf '%s\n' "$1"; fi
}

# subtest NAME [TITLE]: ends the previous section of the output and starts a new one.
subtest() {
    subtest_end
    subtest=$1 subtest_title=$1${2:+: $2} points=0 points_bad=0 points_todo=0
    out "# Subtest: $1"
}

# subtest_end: completes the records of the current step, and ends its section of the output.
subtest_end() {
    if [ -z "$subtest" ]; then return 0; fi
    end_queries_of_step
    if is_applying; then finish_access_of_step; fi
    if [ -n "${described:-}" ]; then record_applied_keys; fi
    end_guard
    finish_foreign_code
    top=$((top + 1))
    out "    1..$points"
    if [ "$points_bad" != 0 ]; then
        out "not ok $top - $subtest_title"
    elif [ "$points_todo" != 0 ]; then
        out "not ok $top - $subtest_title # TODO ""pending changes: $points_todo"
    else
        out "ok $top - $subtest_title"
    fi
    subtest=''
    show
}

# point 'ok'|'not ok' WHAT [DIRECTIVE]: reports one result. The directive "TODO by hand" marks a change that apply
# leaves to the administrator, and "TODO by plan" one that needs another plan.
point() {
    if [ -n "$stage" ]; then return 0; fi # a staged file is reported when it is installed
    require_answers || return 0
    points=$((points + 1))
    case "$1 ${3:-}" in
        'not ok TODO by '*) points_todo=$((points_todo + 1)) changes_left=$((changes_left + 1)) ;;
        'not ok TODO'*)
            points_todo=$((points_todo + 1))
            if [ "${call:-}" = apply ]; then changes_left=$((changes_left + 1)); fi
            ;;
        'not ok'*) points_bad=$((points_bad + 1)) bad=$((bad + 1)) ;;
    esac
    # In TAP, "#" starts a directive unless it is escaped.
    case $2 in *[\\#]*) set -- "$1" "$(printf '%s\n' "$2" | sed 's/[\\#]/\\&/g')" "${3:-}" ;; esac
    out "    $1 $points - $2${3:+ # $3}"
}

# detail_failure [KEY TEXT]...: works like detail, and adds the messages of failed queries to what was found. A result
# has only one block, so without a KEY they wait for the caller's own detail, or for the next line of output.
detail_failure() {
    if has_failed_query; then due_findings=$(take_failed_queries); fi
    if [ "$#" -gt 0 ]; then detail "$@"; fi
}

# detail KEY TEXT...: adds a YAML block to the previous result. Keys with an empty TEXT are omitted.
detail() {
    if [ -n "${due_findings:-}" ]; then
        if [ "${1:-}" = found ]; then
            due_findings=$due_findings${2:+$line_break$2}
            shift 2
        fi
        set -- found "$due_findings" "$@"
        due_findings=''
    fi
    if [ -n "${unanswered_step:-}" ]; then return 0; fi
    details=''
    while [ "$#" -gt 0 ]; do
        if [ -n "$2" ]; then details="$details      $1: |2$line_break$(margin '        ' "$2")$line_break"; fi
        shift 2
    done
    if [ -n "$details" ]; then out "      ---$line_break$details      ..." lines; fi
}

# margin FIRST TEXT: prints each line of TEXT after the prefix FIRST, with "?" for the control characters that YAML
# forbids.
margin() {
    if is_short_plain_text "$2"; then
        while IFS= read -r margin_line; do printf '%s\n' "$1$margin_line"; done <<END
${2%"$line_break"}
END
    else
        printf '%s\n' "${2%"$line_break"}" | tr '\001-\010\013-\037\177' '?' | sed "s/^/$1/"
    fi
}

# is_short_plain_text TEXT: returns whether TEXT is at most a page of printable ASCII and tabs. The shell handles such
# a text faster than it starts a program.
is_short_plain_text() {
    if [ "${#1}" -gt 4000 ]; then return 1; fi
    # shellcheck disable=SC2101 # the variable hides the outer brackets from ShellCheck
    case $1 in *[![:print:][:blank:]$line_break]*) return 1 ;; esac
}

# same WHAT: reports that WHAT is as described.
same() {
    point ok "$1"
}

# failed [--fault ID] TEXT [KEY TEXT]...: reports a failure; see detail. The ID goes into a comment before the point.
# Programs recognize a failure by it, because the text changes with the version and the translation.
failed() {
    if [ "$1" = --fault ]; then
        note "id: $2"
        # The ID is "KEY|VALUES". An older script must not advise removing the objects of a newer one.
        if [ "${2%%\|*}" = exclusive.undescribed ] && is_superseded_verify; then
            point 'not ok' "$3"
            detail help 'This script is older than the last one applied, which may describe the object.'
            return 0
        fi
        shift 2
    fi
    point 'not ok' "$1"
    shift
    detail_failure "$@"
}

# fail_or_warn jobs|health --fault ID TEXT FOUND ADVICE: reports a fault that no apply can fix, and that therefore holds
# up no change. It fails verify, and is a warning in other runs.
fail_or_warn() {
    if [ "$call" = verify ]; then
        failed "$2" "$3" "$4" found "$5" help "$6"
        return
    fi
    if ! is_word "$1" "${warned_kinds:-}"; then warned_kinds="${warned_kinds:-} $1"; fi
    first_warned_fault=${first_warned_fault:-$4}
    if [ -z "${verify_follows:-}" ]; then note_warning "$4. $6"; fi
}

# print_warned_kinds: prints "KIND failed" for each kind of fault that fail_or_warn has warned of, for the receipt.
print_warned_kinds() {
    for warned_kind in ${warned_kinds:-}; do printf '%s failed\n' "$warned_kind"; done
}

# report_task --fault ID TEXT DIRECTIVE: reports a task for the administrator, with the ID that "failed" would give it.
# A task fails verify too.
report_task() {
    note "id: $2"
    point 'not ok' "$3" "$4"
}

# differs [--fault ID TEXT] WHAT HOW DIFF FUNCTION...: handles a difference from the description. check lists it as a
# change, apply calls the state-changing function, and verify fails with TEXT.
differs() {
    require_answers || return 1
    if [ "$1" = --fault ]; then
        if [ "$call" = verify ]; then failed "$1" "$2" "$3" diff "${6:-}" && return 0; fi
        shift 3
    fi
    differs_what=$1 differs_how=$2 differs_shown=${3:-}
    case $call in
        check)
            point 'not ok' "$1" "TODO $2"
            changes=$((changes + 1))
            record_change "$@"
            ;;
        verify) point 'not ok' "$1: $2" ;;
        *)
            require_planned "$@"
            begin_guard "$@"
            shift 3
            if ! with_commands_allowed "$@"; then
                set -- "$differs_what: $differs_how failed"
                if [ "$call" != rollback ]; then stop "$1" '' "${run_output:-}"; fi
                failed "$1" found "${run_output:-}" # a rollback restores as much as it can
                return 1
            fi
            forget_answers
            # A function that reports its own result clears $differs_how.
            if [ -n "$differs_how" ]; then changed "$differs_what" "$differs_how"; fi
            ;;
    esac
    detail diff "$differs_shown"
}

# changed WHAT HOW: reports a completed change.
changed() {
    point ok "changed: $1: $2"
    changes=$((changes + 1))
}

