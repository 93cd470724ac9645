# --- Single lines of a file. Setting and restoring them is one edit: FUNCTION prints the described lines, and "true"
# stands for none. The store's lines/PATH has "service NAME", followed by the record that lines.awk explains.
# Twins are identical lines, of which any may be ours. They are never restored.
{!# An undo is the same edit with no described lines, so it passes the command "true", which prints nothing, as
    FUNCTION. A finding is a line "KIND NUMBERS KEY", where NUMBERS are line numbers, separated by commas.
    $change_difference is the diff that is being reported. #!}

# shellcheck disable=SC2016 # awk text
awk_lines={{ awk("files/lines", "files/line_matches", "files/line_findings") }}

# print_line_edit content|diff|record|both|findings PATH FUNCTION [COPY [IS-PACKAGED]]: prints the result of the edit
# for the file, or for a copy of it.
print_line_edit() {
    case $1 in record | both) printf 'service %s\n' "${on_change:--}" ;; esac
    "$3" | awk -v Output="$1" -v IsPackaged="${5:-}" -v Overwrite="$overwrite" \
        -v IsChanging="$(if is_changing; then echo 1; fi)" "$awk_lines" \
        Part=wanted - Part=record "$(existing "$state_dir/lines$2")" Part=file "$(existing "${4:-$2}")"
}

# for_each_line_finding FUNCTION PATH FINDINGS: calls "FUNCTION PATH KIND NUMBERS KEY" for each refusal or finding.
for_each_line_finding() {
    if [ -z "$3" ]; then return 0; fi
    while read -r finding_kind finding_numbers finding_key; do
        "$1" "$2" "$finding_kind" "$(printf '%s' "$finding_numbers" | sed 's/,/, /g')" "$finding_key"
    done <<END
$3
END
}

# report_line_finding PATH KIND NUMBERS KEY: reports what an edit cannot correct; see line_findings.awk.
report_line_finding() {
    actual={{ m("files.lines_found", numbers=v("$3"), key=v("$4")) }}
    case $2 in
        twins)
            if is_changing; then record_twins "$1" "${3%%,*}"; fi
            report_twins "$1"
            ;;
        overridden)
            leave_to_people {{ fault("files.overridden_line", path=v("$1"), numbers=v("$3")) }} "$1" \
                {{ m("files.overridden_line_todo") }} {{ m("files.overridden_line_do") }} false
            ;;
        *) if [ "$call" = check ]; then note_warning {{ m("files.line_order", path=v("$1"), numbers=v("$3")) }}; fi ;;
    esac
}

# record_twins PATH NUMBER: records the text of that line, and how many lines have it.
record_twins() {
    twin_text=$(sed -n "$2p" "$1")
    record_entry "$1|twins-$(printf '%s' "$twin_text" | sha256sum | cut -c -12)" \
        "$(find_identical_lines "$1" "$twin_text" | wc -w) $twin_text"
}

# report_twins PATH: reports twins as a manual task.
report_twins() {
    leave_to_people {{ fault("files.twin_lines", path=v("$1")) }} "$1" {{ m("files.undo_manually") }} \
        {{ m("files.twin_lines_do", name=v("file$1")) }} false
}

# undo_twins_entry KEY DATA: returns whether the entry is for twins that are fewer now, or that the description keeps.
# Other twins stay a task.
undo_twins_entry() {
    case $1 in *'|twins-'*) ;; *) return 1 ;; esac
    if [ "$call" = rollback ] || is_path_excepted "${1%'|'*}"; then return 0; fi
    twin_numbers=$(find_identical_lines "${1%'|'*}" "${2#* }") || stop_for_records
    if [ "$(printf '%s\n' "$twin_numbers" | wc -w)" -lt "${2%% *}" ]; then return 0; fi
    actual={{ m("files.twins_found", numbers=v("$twin_numbers")) }}
    report_twins "${1%'|'*}"
    return 1
}

# find_identical_lines PATH TEXT: prints the numbers of the lines with this text, as in "2, 4".
find_identical_lines() {
    text=$2 awk '$0 "" == ENVIRON["text"] "" { printf "%s%d", (count++ ? ", " : ""), NR }' "$(existing "$1")"
}

# hide_in_line_diff PATH FUNCTION <DIFF: filters the diff of the edit. It shows the lines that a description has given.
hide_in_line_diff() {
    hide_secrets plan-diff "$1" '' /proc/self/fd/5 5<<END
$({ "$2" && cat "$(existing "$state_dir/lines$1")"; } | sed -n 's/^line //p; s/^written //p')
END
}

# undo_other_lines KEPT-KEY...: restores the lines of each file that has no "PATH|lines" among these keys.
undo_other_lines() {
    undo_entries undo_twins_entry
    for edited_path in $(list_files_with_lines); do
        if is_word "$edited_path|lines" "$*" || is_path_excepted "$edited_path"; then continue; fi
        undo_lines "$edited_path"
    done
}

# undo_lines PATH: restores the original lines of the file, as far as it still has ours.
undo_lines() {
    restored_lines='' twin_lines=''
    if [ -f "$1" ] && [ ! -L "$1" ]; then
        restored_lines=$(print_line_edit diff "$1" true) || stop_for_records
        twin_lines=$(print_line_edit findings "$1" true)
    fi
    if [ "$phase" = need ]; then
        if [ -z "$restored_lines" ]; then return 0; fi
        need_replaceable "$1"
        remember_candidate "$1" print_line_edit content "$1" true
        return 0
    elif [ -n "$restored_lines" ]; then
        lines_service=$(sed -n '1s/^service //p' "$state_dir/lines$1")
        touched="$touched $lines_service"
        differs {{ fault("undo.path", path=v("$1")) }} "$1" {{ m("files.restore_lines") }} \
            "$(printf '%s\n' "$restored_lines" | hide_in_line_diff "$1" true)" \
            restore_lines "$1" "$lines_service" || return 1
    elif [ -n "$twin_lines" ]; then
        # The record must go before someone removes our line, or a later undo would take its twin.
        differs {{ fault("undo.path", path=v("$1")) }} "$1" {{ m("files.forget_lines") }} '' write_record "$1" true
    else
        same {{ m("files.lines_gone", path=v("$1")) }}
    fi
    for_each_line_finding report_line_finding "$1" "$twin_lines"
    forget_lines "$1"
}

# describe_restore_lines PATH SERVICE: describes the return to the original lines, for a plan.
describe_restore_lines() {
    printf 'file %s\n' "$1"
    describe_line_edit "$1" true
}

# describe_line_edit PATH FUNCTION: prints the details of the edit. Those that bind apply do not depend on the file's
# other lines. The number of a hidden line is only for the reader.
describe_line_edit() {
    print_line_edit diff "$1" "$2" | sed -n '/^-/p' | print_value_checksums
    printf '%s\n' "--- $1" "+++ $1"
    if is_following_plan; then printf '%s\n' "$change_difference"; else number_hidden_lines "$@"; fi
}

# number_hidden_lines PATH FUNCTION: prints $change_difference, with a hunk header before each hidden line of the file.
number_hidden_lines() {
    # awk reads the file, the plain diff, a line "filtered", and the same diff with its secrets hidden.
    { print_line_edit diff "$1" "$2" && printf '%s\n' filtered "$change_difference"; } | awk '
        Part == "file" { if (!(("-" $0) in number)) number["-" $0] = FNR; next }
        !is_filtered && $0 == "filtered" { is_filtered = 1; next }
        !is_filtered { if (/^-/) removed[++count] = $0; next }
        /^-/ { at = number[removed[++seen]] }
        /^-/ && at && index($0, "(hidden)") { print "@@ -" at " +" at ",0 @@" }
        { print }' Part=file "$(existing "$1")" Part=diff -
}
