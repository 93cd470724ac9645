# ---------------------------------------------------------------------------
# The single lines of [[file]]. The rest of such a file belongs to a package, so the store has only these lines.
# print_line_edit prints one view of the edit: the new content, its diff, the record for the store, or the findings,
# which are faults that it cannot correct. If it refuses a line, it prints the refusals instead, and fails.
# CHAPTER host-lines {{ digest }}

# want_host_lines PATH FUNCTION: ensures that the file has each "line TEXT" that FUNCTION prints, in place of the line
# that begins with the preceding "start TEXT".
want_host_lines() {
    if report_line_obstacle "$1" "$2"; then return 0; fi
    line_findings=''
    if [ "$phase" = want ]; then line_findings=$(print_line_edit findings "$1" "$2"); fi
    if [ -z "$changed_lines" ]; then want_line_record "$1" "$2"; else want_line_edit "$1" "$2"; fi
    for_each_line_finding report_line_finding "$1" "$line_findings"
}

# want_line_edit PATH FUNCTION: handles the difference in $changed_lines.
want_line_edit() {
    require_twice need_editable_file "$1"
    provide change "$1"
    if [ "$phase" = need ]; then
        if [ -f "$1" ]; then remember_candidate "$1" print_line_edit content "$1" "$2"; fi
        return 0
    fi
    path_differs "$1" {{ m("files.change_lines") }} "$(printf '%s\n' "$changed_lines" | hide_in_line_diff "$1" "$2")" \
        write_host_lines "$1" "$2"
    if [ "$call" = check ]; then provide_content "$1" "$(print_line_edit content "$1" "$2")$line_break"; fi
}

# report_line_obstacle PATH FUNCTION: returns whether the lines cannot be set, and reports that. Otherwise it sets
# $changed_lines to the diff.
report_line_obstacle() {
    # The list "paths" has the files that an earlier description has written as a whole.
    if grep -q -s -e "^\(apt-\)\{0,1\}files .*$(print_path_pattern "$1")" "$state_dir/paths"; then
        require_twice need_failed {{ fault("files.other_form", path=v("$1")) }} {{ m("files.other_form_do") }}
    elif ! is_there "$1" && ! may_be_created_earlier "$1"; then
        report_obstacle "$1" {{ fault("files.no_file", path=v("$1")) }} {{ m("files.no_file_do") }}
    elif [ -L "$1" ]; then
        link_target=$(readlink -m "$1")
        report_obstacle "$1" {{ fault("files.linked", path=v("$1"), real=v("$link_target")) }} {{ m("files.linked_do", real=v("$link_target")) }}
    elif [ -e "$1" ] && [ ! -f "$1" ]; then
        found_kind=$(stat -c %F "$1")
        report_obstacle "$1" {{ fault("file.not_plain", path=v("$1"), kind=v("$found_kind")) }} {{ m("file.not_plain_do") }}
    elif ! is_text <"$(existing "$1")"; then
        report_obstacle "$1" {{ fault("files.not_text", path=v("$1")) }} {{ m("files.not_text_do") }}
    elif ! changed_lines=$(print_line_edit diff "$1" "$2"); then
        if [ -z "$changed_lines" ]; then stop_for_records; fi
        for_each_line_finding report_line_refusal "$1" "$changed_lines"
    elif [ -n "$changed_lines" ] && [ -z "$overwrite" ] && [ -n "$(find "$1" -prune -links +1 2>/dev/null)" ]; then
        report_obstacle "$1" {{ fault("file.hard_links", path=v("$1")) }} {{ m("file.hard_links_do", path=v("$1"), again=v("$again")) }}
    else
        return 1
    fi
    return 0
}

# report_line_refusal PATH KIND NUMBERS KEY: reports a line that cannot be set safely; see line_matches.awk.
report_line_refusal() {
    refused_lines={{ m("files.lines_found", numbers=v("$3"), key=v("$4")) }}
    case $2 in
        several)
            report_obstacle "$1" {{ fault("files.several_lines", path=v("$1")) }} {{ m("files.several_lines_do") }} "$refused_lines"
            ;;
        indented)
            report_obstacle "$1" {{ fault("files.indented_line", path=v("$1"), number=v("$3")) }} \
                {{ m("files.indented_line_do", key=v("$4"), again=v("$again")) }}
            ;;
        *)
            report_obstacle "$1" {{ fault("files.continued_line", path=v("$1"), number=v("$3")) }} \
                {{ m("files.continued_line_do", again=v("$again")) }} "$refused_lines"
            ;;
    esac
}

# need_editable_file PATH: requires that the file can be replaced, and that its validator exists.
need_editable_file() {
    if need_real_path "$1"; then need_replaceable "$1"; fi
    call_validator need_file_program
}

# want_line_record PATH FUNCTION: works like want_entry for a file that has the described lines.
want_line_record() {
    if [ "$phase" != want ]; then return 0; fi
    # The order of the keys is no part of the record.
    if has_entry "$1|lines" &&
        [ "$(print_line_edit record "$1" "$2" | sort)" = "$(sort "$(existing "$state_dir/lines$1")")" ]; then
        same "$1"
    else
        report_takeover "$1" record_lines record "$1" "$2"
    fi
}

# describe_write_host_lines PATH FUNCTION: describes the edit, for a plan.
describe_write_host_lines() {
    printf 'file %s\n' "$1"
    if ! is_there "$1"; then printf 'mark unknown\n'; fi
    call_validator describe_validator
    describe_line_edit "$1" "$2"
}
