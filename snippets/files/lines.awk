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
