# Prints the error of a backup job's last finished run, unless a later backup has succeeded. The input:
#   /KEY VALUE           the job's state (PVE::Jobs). A run that could not start has a time instead of a upid
#   UPID END STATUS      the node's finished backup tasks, oldest first (active_workers in PVE::RESTEnvironment)
#
# Storage is the job's storage, and Logs is the directory of the task logs.

/^\// { State[substr($1, 2)] = substr($0, length($1) + 2) }
/^UPID:/ { Tasks[++TaskCount] = $1; Status[$1] = substr($0, length($1 $2) + 3) }

function is_success(status) {
    return status ~ /^(OK|WARNINGS: [0-9]+)$/
}

# Returns the eight hexadecimal digits of the start time, as a string.
function get_start(upid,    fields) {
    split(upid, fields, ":")
    return fields[5] ""
}

# Returns the command in a task's log, between spaces, or "" (exec_backup in PVE::VZDump). No log names its job.
function read_command(upid,    path, line, command) {
    path = Logs "/" substr(get_start(upid), 8) "/" upid
    while (command == "" && (getline line < path) > 0)
        if (sub(/^INFO: starting new backup job:/, "", line)) command = line " "
    close(path)
    return command
}

# The order of the options differs from run to run.
function is_same_command(one, other,    options, i) {
    for (i = split(one, options, "--"); i > 0; i--) if (!index(other, options[i])) return 0
    return one != "" && length(one) == length(other)
}

# While a job runs, its state no longer has the previous result.
function find_previous_run(upid,    command, i) {
    command = read_command(upid)
    for (i = TaskCount; i > 0 && command != ""; i--)
        if (is_same_command(command, read_command(Tasks[i]))) return Tasks[i]
    return ""
}

# Such a job would hide the failure every night. The scheduler always adds --quiet (run in PVE::Jobs::VZDump).
function is_job_for_other_storage(upid,    command) {
    command = read_command(upid)
    return index(command, " --quiet 1 ") && !index(command, " --storage " Storage " ")
}

function has_later_success(start,    i) {
    for (i = TaskCount; i > 0; i--)
        if (get_start(Tasks[i]) > start && is_success(Status[Tasks[i]]) && !is_job_for_other_storage(Tasks[i])) return 1
    return 0
}

function print_failure(    upid, status) {
    upid = State["upid"]
    if (State["state"] == "started" && !(upid in Status)) upid = find_previous_run(upid)
    status = State["state"] == "stopped" ? State["msg"] : Status[upid]
    if (status == "" || is_success(status)) return
    sub(/\\n$/, "", status)
    if (!has_later_success(upid == "" ? sprintf("%08X", State["time"]) : get_start(upid))) print status
}

END { print_failure() }
