# --- Single lines of a file. Setting and restoring them is one edit: FUNCTION prints the described lines, and "true"
# stands for none. The store's lines/PATH has "service NAME", followed by the record that lines.awk explains.
# Twins are identical lines, of which any may be ours. They are never restored.

# shellcheck disable=SC2016 # awk text
awk_lines='
# --- files/lines.awk
# Sets single lines of a file, and restores those that are no longer described. It reads three parts:
#   wanted   "start KEY" and "line TEXT" for each described line, in the order of the description
#   record   "start KEY" for each line that we have set, "first TEXT" unless we appended it, and "written TEXT" for
#            each text that we may have given it
#   file     the file
# Output is one of:
#   content   the new file
#   diff      "-OLD" and "+NEW" for each line that changes
#   record    the record for the new file
#   both      a record that is right for the present file and for the new one
#   findings  what the edit cannot correct; see line_findings.awk
# If a line is refused, it prints only the refusals, and exits with 3; see line_matches.awk.
#
# Old and New have the lines by their present number. An appended line has a number above OldCount, and Order lists the
# numbers of the new file. Place[KEY] is the number of a key'\''s line, and Owner is the reverse.

Part == "file" { Old[++OldCount] = $0 ""; next }
{ Text = substr($0, length($1) + 2) }
$1 == "start" {
    Key = Text
    if (!(Key in History)) Keys[++KeyCount] = Key
    History[Key] = History[Key] "" # creates the element, which collects the "written" lines of the key
    if (Part == "record") IsRecorded[Key] = 1
}
$1 == "line" { Wanted[Key] = Text; WantedCount++ }
$1 == "first" { First[Key] = Text }
$1 == "written" {
    IsWritten[Key, Text] = 1
    History[Key] = History[Key] $0 "\n"
}

END {
    edit_file()
    if (IsRefused) exit 3
    print_output()
}

# The described keys come first in Keys.
function edit_file(    i) {
    for (Count = 0; Count < OldCount; Count++) New[Count + 1] = Old[Count + 1]
    for (i = WantedCount + 1; i <= KeyCount; i++) restore_line(Keys[i])
    for (i = 1; i <= WantedCount; i++) find_own_line(Keys[i])
    for (i = 1; i <= WantedCount; i++) if (!(Keys[i] in Place)) find_matching_line(Keys[i])
    for (i = 1; i <= WantedCount; i++) remember_original(Keys[i])
    for (i = 1; i <= WantedCount; i++) if (!(Keys[i] in Place)) keep_vacated_place(Keys[i])
    for (i = 1; i <= WantedCount; i++) if (!(Keys[i] in Place)) append_line(i)
    for (i = 1; i <= WantedCount; i++) New[Place[Keys[i]]] = Wanted[Keys[i]]
    for (i = 1; i <= OldCount; i++) {
        order_appended_lines(i)
        Order[++OrderCount] = i
    }
    order_appended_lines(0)
}

# A line that someone else has changed is no longer ours, and stays. So do identical lines: any of them may be ours.
function restore_line(key,    i, found) {
    for (i = 1; i <= OldCount; i++)
        if ((key, Old[i]) in IsWritten && !(key in First && First[key] == Old[i])) found = add_number(found, i)
    if (has_several(found)) Twins[key] = found
    else if (found != "" && key in First) New[found] = First[key]
    else if (found != "") {
        delete New[found]
        Vacated[Old[found]] = found
    }
}

function take_line(key, number) {
    Place[key] = number + 0
    Owner[number] = key
}

# If a package has replaced the file (IsPackaged), its line becomes the original one.
function remember_original(key) {
    if (key in IsRecorded && !IsPackaged) return
    if (key in IsRecorded && key in Place && (key, New[Place[key]]) in IsWritten) return
    if (key in Place) First[key] = New[Place[key]]
    else delete First[key]
}

# An appended line does not move if only its key has changed.
function keep_vacated_place(key) {
    if (Wanted[key] in Vacated) take_line(key, Vacated[Wanted[key]])
}

# The line goes before those that the description has after it, if we have appended them. Otherwise it goes at the end.
function append_line(position,    key, i, later, before) {
    key = Keys[position]
    before = 0
    for (i = position + 1; i <= WantedCount; i++) {
        later = Keys[i]
        if (later in Place && !(later in First) && (!before || Place[later] < before)) before = Place[later]
    }
    take_line(key, ++Count)
    Before[Count] = before
}

function order_appended_lines(before,    i) {
    for (i = OldCount + 1; i <= Count; i++) if (Before[i] == before) Order[++OrderCount] = i
}

function print_output(    i) {
    if (Output == "content") {
        for (i = 1; i <= OrderCount; i++) if (Order[i] in New) print New[Order[i]]
    } else if (Output == "diff") {
        for (i = 1; i <= OrderCount; i++) print_change(Order[i])
    } else if (Output == "findings") {
        print_findings()
    } else {
        for (i = 1; i <= (Output == "both" ? KeyCount : WantedCount); i++) print_record(Keys[i])
    }
}

function print_change(i) {
    if ((i in Old) && (i in New) && Old[i] == New[i]) return
    if (i in Old) print "-" Old[i]
    if (i in New) print "+" New[i]
}

function print_record(key) {
    print "start " key
    if (key in First) print "first " First[key]
    if (Output == "both") printf "%s", History[key]
    if (key in Wanted) print "written " Wanted[key]
}

# --- files/line_matches.awk
# Finds the line that a key of lines selects. A refusal is printed as "KIND NUMBERS KEY", with commas between the line
# numbers, and the key in TOML. The kinds are:
#   several    the key matches all of these lines
#   indented   the line has another indentation; KEY is the key that would match it
#   continued  the line continues on the next one
#
# A key is the start of a line, such as "Port ", and Wanted[KEY] is the described line. New has the file'\''s OldCount
# lines, and IsWritten[KEY, TEXT] marks a text that we wrote earlier. A line is free until take_line gives it to a key.

# A line that we have written, or that is as described, needs no key to match.
function find_own_line(key,    i, outdated, equal) {
    for (i = 1; i <= OldCount; i++) {
        if (!is_free(i)) continue
        if (New[i] == Wanted[key]) equal = equal ? equal : i
        else if ((key, New[i]) in IsWritten) outdated = add_number(outdated, i)
    }
    if (has_several(outdated)) refuse("several", outdated, key)
    if (outdated != "") take_line(key, outdated)
    else if (equal) take_line(key, equal)
}

function find_matching_line(key,    numbers, kind, indented) {
    numbers = list_matches(key, 1)
    if (has_several(numbers)) kind = "several"
    else if (numbers != "" && is_continued(numbers + 0, Wanted[key])) kind = "continued"
    else if (numbers == "") {
        numbers = list_matches(key, 0)
        if (numbers != "") kind = "indented"
    }
    if (kind != "" && Overwrite) {
        numbers = list_literal_matches(key)
        kind = has_several(numbers) ? "several" : ""
    }
    if (kind == "indented") {
        indented = New[numbers + 0]
        refuse(kind, numbers + 0, get_indentation(indented) (is_comment(indented) ? unindent(key) : uncomment(key)))
    } else if (kind != "") refuse(kind, numbers, key)
    else if (numbers != "") take_line(key, numbers)
}

# Lists the matching lines that have the key'\''s indentation, or those that have another one.
function list_matches(key, is_aligned,    i, numbers) {
    for (i = 1; i <= OldCount; i++) {
        if (!is_free(i) || (get_indentation(New[i]) == get_indentation(key)) != is_aligned) continue
        if (matches_key(New[i], key)) numbers = add_number(numbers, i)
    }
    return numbers
}

# With Overwrite, a key that would be refused selects the lines that start with it, character for character.
function list_literal_matches(key,    i, numbers) {
    for (i = 1; i <= OldCount; i++) if (is_free(i) && index(New[i], key) == 1) numbers = add_number(numbers, i)
    return numbers
}

# Indentation is not compared. A comment needs the same comment sign, so that "#Port" skips "# Port to listen on".
function matches_key(line, key) {
    if (!starts_with(unindent(line), is_comment(line) ? unindent(key) : uncomment(key))) return 0
    return has_same_name(line, key, key) || has_same_name(line, Wanted[key], key)
}

function has_same_name(line, other, key) {
    return get_name(line) == get_name(other) && get_name_after_key(line, key) == get_name_after_key(other, key)
}

# A colon within the key is a part of the name, as in "shadow:snapdir". A later one ends it, except in APT'\''s "A::B".
function get_name_after_key(line, key,    word, rest) {
    word = get_first_word(line)
    key = get_first_word(key)
    sub(/:+$/, "", key)
    rest = substr(word, length(key) + 1)
    if (word !~ /^[A-Za-z][^:]*(::[^:]+)+$/) sub(/:.*/, "", rest)
    return rest
}

# The space at the end of "name " may be one that is left out before "=".
function starts_with(text, start) {
    if (index(text, start) == 1 || index(squeeze(text), squeeze(start)) == 1) return 1
    return start ~ /[ \t]$/ && index(squeeze(text), squeeze(start "=")) == 1
}

function squeeze(text) {
    gsub(/[ \t]+/, " ", text)
    gsub(/ ?= ?/, "=", text)
    gsub(/ ?: ?/, ":", text)
    return text
}

# A line continues after a backslash, or if it is an assignment and the next line is indented further.
function is_continued(number, new_line,    line, i) {
    line = New[number]
    if (is_comment(line)) return 0
    if (line ~ /\\\r?$/ && new_line !~ /\\$/) return 1
    if (substr(unindent(line), length(get_name(line)) + 1) !~ /^[ \t]*[=:]/) return 0
    for (i = number + 1; i <= OldCount; i++)
        if (i in New && is_active(New[i])) return length(get_indentation(New[i])) > length(get_indentation(line))
    return 0
}

function refuse(kind, numbers, key) {
    print kind, numbers, quote_key(key)
    IsRefused = 1
}

function quote_key(key,    i, character, quoted) {
    for (i = 1; i <= length(key); i++) {
        character = substr(key, i, 1)
        if (character == "\t") character = "\\t"
        else if (character == "\\" || character == "\"") character = "\\" character
        quoted = quoted character
    }
    return "\"" quoted "\""
}

function is_free(number) {
    return number in New && !(number in Owner)
}

function add_number(numbers, number) {
    return numbers (numbers == "" ? "" : ",") number
}

function has_several(numbers) {
    return index(numbers, ",") > 0
}

function get_indentation(line) {
    return substr(line, 1, length(line) - length(unindent(line)))
}

function unindent(line) {
    sub(/^[ \t]+/, "", line)
    return line
}

function is_comment(line) {
    return line ~ /^[ \t]*([#;]|\/\/)/
}

function is_active(line) {
    return !is_comment(line) && line ~ /[^ \t\r]/
}

# Removes the indentation and the comment sign, unless there is nothing else.
function uncomment(line,    rest) {
    rest = line = unindent(line)
    sub(/^([#;]+|\/\/)[ \t]*/, "", rest)
    return rest == "" ? line : rest
}

function get_first_word(line) {
    line = uncomment(line)
    sub(/[ \t\r=].*/, "", line)
    return line
}

function get_name(line) {
    line = get_first_word(line)
    sub(/:.*/, "", line)
    return line
}

# --- files/line_findings.awk
# Prints what an edit of lines cannot correct, in the form of the refusals in line_matches.awk. The kinds are:
#   twins       the key is no longer described, and its line is one of these identical ones
#   overridden  our line, and another one that sets the same key
#   order       two of our lines, which the description has in the opposite order
# The numbers are those in the present file. With IsChanging, and for "order", they are those in the new file.
#
# It runs after the edit in lines.awk. Keys has the WantedCount described keys, and then those no longer described.
# Wanted[KEY] is a key'\''s described line, Place[KEY] its number in New, and First[KEY] the line that it has replaced.
# Appended lines have numbers above OldCount. Order has all numbers in the new order, and Owner those that have a key.

function print_findings(    i, number) {
    for (i = 1; i <= OrderCount; i++) if (Order[i] in New) NewNumber[Order[i]] = ++number
    for (i = WantedCount + 1; i <= KeyCount; i++) if (Keys[i] in Twins) print_finding("twins", Twins[Keys[i]], Keys[i])
    for (i = 1; i <= WantedCount; i++) if (Place[Keys[i]] <= OldCount) print_overriding_line(Keys[i])
    print_wrong_order()
}

function print_finding(kind, numbers, key,    count, list, i, shown) {
    count = split(numbers, list, ",")
    for (i = 1; i <= count; i++) shown = add_number(shown, IsChanging || kind == "order" ? NewNumber[list[i]] : list[i])
    print kind, shown, quote_key(key)
}

# Most programs use the last of several lines. If ours only disables the key, an earlier line is in effect as well.
function print_overriding_line(key,    ours, other) {
    ours = Place[key]
    other = find_in_section(key, 1)
    if (other) {
        print_finding("overridden", ours "," other, key)
    } else if (!is_active(New[ours]) || !matches_key(New[ours], key)) {
        other = find_in_section(key, -1)
        if (other) print_finding("overridden", other "," ours, key)
    }
}

# Returns the number of the nearest active line in that direction that has the key and differs from ours, or 0.
function find_in_section(key, direction,    i, indentation) {
    indentation = get_indentation(Wanted[key])
    for (i = Place[key] + direction; i >= 1 && i <= OldCount; i += direction) {
        if (!(i in New) || !is_active(New[i])) continue
        if (is_section_header(New[i]) || length(get_indentation(New[i])) < length(indentation)) return 0
        if (i in Owner || get_indentation(New[i]) != indentation || squeeze(New[i]) == squeeze(Wanted[key])) continue
        if (matches_key(New[i], key)) return i
    }
    return 0
}

# The forms are those of INI files, Apache, blocks in braces, and OpenSSH.
function is_section_header(line) {
    return line ~ /^[ \t]*(\[.*\]|<.*>|.*[{])[ \t\r]*([#;].*)?$/ || line ~ /^(Host|Match)[ \t]/
}

# A replaced line has its place from the file, not from us. It counts only while a line is appended after it.
function print_wrong_order(    i, j, early, late) {
    for (i = 1; i <= WantedCount; i++) {
        if (Keys[i] in First) continue
        for (j = i + 1; j <= WantedCount; j++) {
            early = Place[Keys[i]]
            late = Place[Keys[j]]
            if (NewNumber[early] < NewNumber[late] || Keys[j] in First && early <= OldCount) continue
            print_finding("order", late "," early, Keys[i])
            return
        }
    }
}
'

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
    actual="key $4: line $3"
    case $2 in
        twins)
            if is_changing; then record_twins "$1" "${3%%,*}"; fi
            report_twins "$1"
            ;;
        overridden)
            leave_to_people --fault "files.overridden_line|path=$1|numbers=$3" "lines $3 of $1 set the same key, so the described one may have no effect" "$1" \
                'delete one of them' 'Delete one of the two lines. If the file needs both, make the key longer, so that it matches only the described one.' false
            ;;
        *) if [ "$call" = check ]; then note_warning "the description has lines $3 of $1 in the opposite order. No line is moved; if the order matters, move it manually"; fi ;;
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
    leave_to_people --fault "files.twin_lines|path=$1" "a line of $1 is no longer described, but stays, because the file has an identical one" "$1" 'undo it manually' \
        "After apply, delete or correct the line that the description had set. The script cannot tell which one that is. To keep both, add \"file$1\" to except in [exclusive]." false
}

# undo_twins_entry KEY DATA: returns whether the entry is for twins that are fewer now, or that the description keeps.
# Other twins stay a task.
undo_twins_entry() {
    case $1 in *'|twins-'*) ;; *) return 1 ;; esac
    if [ "$call" = rollback ] || is_path_excepted "${1%'|'*}"; then return 0; fi
    twin_numbers=$(find_identical_lines "${1%'|'*}" "${2#* }") || stop_for_records
    if [ "$(printf '%s\n' "$twin_numbers" | wc -w)" -lt "${2%% *}" ]; then return 0; fi
    actual="line $twin_numbers"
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
        differs --fault "undo.path|path=$1" "$1 is no longer described, but has not been restored" "$1" 'restore the original lines: no longer described' \
            "$(printf '%s\n' "$restored_lines" | hide_in_line_diff "$1" true)" \
            restore_lines "$1" "$lines_service" || return 1
    elif [ -n "$twin_lines" ]; then
        # The record must go before someone removes our line, or a later undo would take its twin.
        differs --fault "undo.path|path=$1" "$1 is no longer described, but has not been restored" "$1" 'stop managing its lines: no longer described' '' write_record "$1" true
    else
        same "$1 is no longer described, and has no lines to restore"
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

