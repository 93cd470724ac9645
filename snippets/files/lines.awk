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
# numbers of the new file. Place[KEY] is the number of a key's line, and Owner is the reverse.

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
