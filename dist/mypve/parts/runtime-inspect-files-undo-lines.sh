# --- Single lines of a file. Setting and restoring them is one edit: FUNCTION prints the described lines, and "true"
# stands for none. The store's lines/PATH has "service NAME", followed by the record that lines.awk explains

# shellcheck disable=SC2016 # awk text
awk_lines='
# --- files/lines.awk
# Sets single lines of a file, and restores those that are no longer described. It reads three parts:
#   wanted   "start TEXT" and "line TEXT" for each described line
#   record   "start TEXT" for each line that we have set, "first TEXT" unless we appended it, and "written TEXT" for
#            each text that we may have given it
#   file     the file
# Output is one of:
#   content  the new file
#   diff     "-OLD" and "+NEW" for each line that changes
#   record   the record for the new file
#   both     a record that is right for the present file and for the new one
# If several lines match one start, it prints only such starts, and exits with 3.

Part == "file" { Old[++Count] = $0 ""; next }
{ Text = substr($0, length($1) + 2) }
$1 == "start" {
    Start = Text
    if (!(Start in History)) Starts[++StartCount] = Start
    History[Start] = History[Start] ""
    if (Part == "record") IsRecorded[Start] = 1
}
$1 == "line" { Wanted[Start] = Text }
$1 == "first" { First[Start] = Text }
$1 == "written" {
    IsWritten[Start, Text] = 1
    History[Start] = History[Start] $0 "\n"
}

END { edit_file() }

function edit_file(    i) {
    for (i = 1; i <= Count; i++) New[i] = Old[i]
    for (i = 1; i <= StartCount; i++) if (!(Starts[i] in Wanted)) restore_line(Starts[i])
    for (i = 1; i <= StartCount; i++) if (Starts[i] in Wanted) set_line(Starts[i])
    if (IsAmbiguous) exit 3
    if (Output == "content") {
        for (i = 1; i <= Count; i++) if (i in New) print New[i]
    } else if (Output == "diff") {
        for (i = 1; i <= Count; i++) print_change(i)
    } else {
        for (i = 1; i <= StartCount; i++) print_record(Starts[i])
    }
}

# A line that someone else has changed is no longer ours, and stays.
function restore_line(start,    i) {
    for (i = 1; i <= Count; i++) {
        if (!(i in New) || !((start, New[i]) in IsWritten)) continue
        if (start in First) New[i] = First[start]
        else delete New[i]
    }
}

# If a package has replaced the file (IsPackaged), its line becomes the original one.
function set_line(start,    i, at, matches) {
    for (i = 1; i <= Count; i++) {
        if (!(i in New)) continue
        if (index(New[i], start) != 1 && New[i] != Wanted[start] && !((start, New[i]) in IsWritten)) continue
        at = i
        matches++
    }
    if (matches > 1) {
        print start
        IsAmbiguous = 1
    }
    if (!(start in IsRecorded) || IsPackaged && !(at && (start, New[at]) in IsWritten)) {
        if (at) First[start] = New[at]
        else delete First[start]
    }
    if (!at) at = ++Count
    New[at] = Wanted[start]
}

function print_change(i) {
    if ((i in Old) && (i in New) && Old[i] == New[i]) return
    if (i in Old) print "-" Old[i]
    if (i in New) print "+" New[i]
}

function print_record(start) {
    if (Output == "record" && !(start in Wanted)) return
    print "start " start
    if (start in First) print "first " First[start]
    if (Output == "both") printf "%s", History[start]
    if (start in Wanted) print "written " Wanted[start]
}
'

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
        if [ "$phase" = want ]; then same "$1 is no longer described, and has no lines to restore"; fi
    elif [ "$phase" = need ]; then
        need_replaceable "$1"
        remember_candidate "$1" print_line_edit content "$1" true
    else
        set -- "$1" "$(sed -n '1s/^service //p' "$state_dir/lines$1")"
        touched="$touched $2"
        differs --fault "undo.path|path=$1" "$1 is no longer described, but has not been restored" "$1" 'restore the original lines: no longer described' \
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

