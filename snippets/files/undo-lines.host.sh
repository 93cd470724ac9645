# --- Single lines of a file. Setting and restoring them is one edit: FUNCTION prints the described lines, and "true"
# stands for none. The store's lines/PATH has "service NAME", followed by the record that lines.awk explains

# shellcheck disable=SC2016 # awk text
awk_lines={{ awk("files/lines") }}

# print_line_edit content|diff|record|both PATH FUNCTION [COPY [IS-PACKAGED]]: prints the result of the edit for the
# file, or for a copy of it.
print_line_edit() {
    case $1 in record | both) printf 'service %s\n' "${on_change:--}" ;; esac
    "$3" | awk -v Output="$1" -v IsPackaged="${5:-}" "$awk_lines" \
        Part=wanted - Part=record "$(existing "$state_dir/lines$2")" Part=file "$(existing "${4:-$2}")"
}

# hide_in_line_diff PATH FUNCTION <DIFF: filters the diff of the edit. It shows the lines that a description has given.
hide_in_line_diff() {
    hide_secrets plan-diff "$1" '' /proc/self/fd/5 5<<END
$({ "$2" && cat "$(existing "$state_dir/lines$1")"; } | sed -n 's/^line //p; s/^written //p')
END
}

# undo_lines PATH: restores the original lines of the file, as far as it still has ours.
undo_lines() {
    restored_lines=''
    if [ -f "$1" ] && [ ! -L "$1" ]; then restored_lines=$(print_line_edit diff "$1" true) || stop_for_records; fi
    if [ -z "$restored_lines" ]; then
        if [ "$phase" = want ]; then same {{ m("files.lines_gone", path=v("$1")) }}; fi
    elif [ "$phase" = need ]; then
        need_replaceable "$1"
        remember_candidate "$1" print_line_edit content "$1" true
    else
        set -- "$1" "$(sed -n '1s/^service //p' "$state_dir/lines$1")"
        touched="$touched $2"
        differs {{ fault("undo.path", path=v("$1")) }} "$1" {{ m("files.restore_lines") }} \
            "$(printf '%s\n' "$restored_lines" | hide_in_line_diff "$1" true)" restore_lines "$1" "$2" || return 1
    fi
    forget_lines "$1"
}

# describe_restore_lines PATH SERVICE: describes the return to the original lines, for a plan.
describe_restore_lines() {
    printf 'file %s\n' "$1"
    describe_line_edit "$1" true
}

# describe_line_edit PATH FUNCTION: prints the details of the edit. They do not depend on the file's other lines.
describe_line_edit() {
    print_line_edit diff "$1" "$2" | sed -n '/^-/p' | print_value_checksums
    printf '%s\n' "--- $1" "+++ $1" "$change_difference"
}
