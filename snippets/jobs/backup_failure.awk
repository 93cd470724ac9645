# Prints "GUESTS|ERROR" if the last finished run of a backup job has failed, and these guests have had no backup since.
# The input:
#   /KEY VALUE           the job's state (PVE::Jobs). A run that could not start has a time instead of a upid
#   UPID END STATUS      the node's finished backup tasks, oldest first (active_workers in PVE::RESTEnvironment)
#
# The variables:
#   Target      where the job saves: "dumpdir=PATH", "storage=ID", or "storage=" for the default
#   Selection   which guests it saves: "pool=NAME", "vmid=LIST", or "exclude=LIST" for all others
#   Guests      those of them that are on this node, separated by spaces. A log need not name them
#   Logs        the directory of the task logs
#
# It follows vzdump_defaults.awk.

/^\// { State[substr($1, 2)] = substr($0, length($1) + 2) }
/^UPID:/ { Tasks[++TaskCount] = $1; Status[$1] = substr($0, length($1 $2) + 3) }

function is_success(status) {
    return status ~ /^(OK|WARNINGS: [0-9]+)$/
}

# Returns the start time in seconds. A UPID has it as eight hexadecimal digits.
function get_start(upid,    fields, seconds, i) {
    split(upid, fields, ":")
    for (i = 1; i <= 8; i++) seconds = seconds * 16 + index("123456789ABCDEF", substr(fields[5], i, 1))
    return seconds
}

function get_log_path(upid,    fields) {
    split(upid, fields, ":")
    return Logs "/" substr(fields[5], 8) "/" upid
}

# Returns the arguments of vzdump in a task's log, between spaces, or "" (exec_backup in PVE::VZDump).
# No log names its job.
function read_command(upid,    path, line, command) {
    path = get_log_path(upid)
    while (command == "" && (getline line < path) > 0)
        if (sub(/^INFO: starting new backup job: vzdump/, "", line)) command = line " "
    close(path)
    gsub(/\047/, "", command)
    return command
}

function get_argument(command, option) {
    if (!match(command, " --" option " [^ ]+")) return ""
    return substr(command, RSTART + length(option) + 4, RLENGTH - length(option) - 4)
}

function get_target(command) {
    if (get_argument(command, "dumpdir") != "") return "dumpdir=" get_argument(command, "dumpdir")
    if (get_argument(command, "storage") != "") return "storage=" get_argument(command, "storage")
    return DefaultTarget
}

function get_selection(command,    guests) {
    if (get_argument(command, "pool") != "") return "pool=" get_argument(command, "pool")
    if (!match(command, /^( [0-9]+)+/)) return "exclude=" get_argument(command, "exclude")
    guests = substr(command, 2, RLENGTH - 1)
    gsub(/ /, ",", guests)
    return "vmid=" guests
}

# Returns whether a finished task was a scheduled run of this job, which is running again since `start`.
function is_earlier_run(upid, start,    command) {
    command = read_command(upid)
    # A task that could not reach its storage logs only that error (new in PVE::VZDump). Unlike a manual one, a
    # scheduled one has started at the same minute of the hour.
    if (command == "") {
        if (!index(Status[upid], "storage \047" substr(Target, length("storage=") + 1) "\047")) return 0
        return (start - get_start(upid) + 60) % 3600 < 120
    }
    # The scheduler always adds --quiet (run in PVE::Jobs::VZDump).
    return index(command, " --quiet 1 ") && get_target(command) == Target && get_selection(command) == Selection
}

# While a job runs, its state no longer has the previous result.
function find_previous_run(start,    i) {
    for (i = TaskCount; i > 0; i--) if (is_earlier_run(Tasks[i], start)) return Tasks[i]
    return ""
}

# Adds the guests that a task has saved to IsSaved (exec_backup_task in PVE::VZDump).
function read_saved_guests(upid,    path, line) {
    path = get_log_path(upid)
    while ((getline line < path) > 0) if (sub(/^INFO: Finished Backup of VM /, "", line)) IsSaved[line + 0] = 1
    close(path)
}

function read_later_backups(start,    i) {
    for (i = TaskCount; i > 0; i--)
        if (get_start(Tasks[i]) > start && get_target(read_command(Tasks[i])) == Target) read_saved_guests(Tasks[i])
}

function list_unsaved_guests(    guests, count, unsaved, i) {
    count = split(Guests, guests, " ")
    for (i = 1; i <= count; i++) if (!(guests[i] in IsSaved)) unsaved = unsaved ", " guests[i]
    return substr(unsaved, 3)
}

function print_failure(    upid, status) {
    upid = State["upid"]
    if (State["state"] == "starting") upid = find_previous_run(State["time"])
    if (State["state"] == "started" && !(upid in Status)) {
        read_saved_guests(upid)
        upid = find_previous_run(get_start(upid))
    }
    status = State["state"] == "stopped" ? State["msg"] : Status[upid]
    if (status == "" || is_success(status)) return
    sub(/\\n$/, "", status)
    if (upid != "") read_saved_guests(upid)
    read_later_backups(upid == "" ? State["time"] + 0 : get_start(upid))
    if (list_unsaved_guests() != "") print list_unsaved_guests() "|" status
}

END { print_failure() }
