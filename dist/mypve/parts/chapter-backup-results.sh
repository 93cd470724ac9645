# ---------------------------------------------------------------------------
# Whether this node's backup jobs can succeed, and their results, from the scheduler's state files and the task logs.
# CHAPTER backup-results f847db08ac98dcbf8431a52b2c60a0cffb1722e12c2774f2fa3ee4c24e0e39f1

# shellcheck disable=SC2016 # awk text
awk_backup_guests='
# --- jobs/backup_guests.awk
# Matches the backup jobs with the guests (get_included_guests in PVE::VZDump). It follows vzdump_defaults.awk.
# The input, in this order:
#   /PATH                    the configuration file of each guest in the cluster
#   pool:NAME:COMMENT:VMIDS  the pools of user.cfg
#   ID vzdump [KEY VALUE]    the jobs, from read_sections
#
# It prints, for the enabled jobs that run on Node:
#   missing ID VMID                   for each guest that a job names, but that does not exist
#   job ID TARGET SELECTION GUESTS    for each job that has guests on Node; backup_failure.awk explains the fields
#   storage STORAGE USE               once for each storage of those jobs. USE is "hooked" if each of them has a hook
#                                     script, and otherwise "used". It is "idle" if only other jobs write to it
#   empty ID                          for each job that selects no guest of the cluster
#   unsaved COUNT GUESTS              once, if Node has guests that none of them saves and no job excludes

function add_guest(path,    parts, depth, guest, i) {
    depth = split(path, parts, "/")
    guest = parts[depth] + 0
    Exists[guest] = 1
    if (parts[depth - 2] != Node) return
    # OwnGuests is in numerical order.
    for (i = ++OwnCount; i > 1 && OwnGuests[i - 1] > guest; i--) OwnGuests[i] = OwnGuests[i - 1]
    OwnGuests[i] = guest
}

function get_option(job, key) {
    return (job, key) in Options ? Options[job, key] : ""
}

function is_listed(guest, list) {
    return index("," list ",", "," guest ",")
}

function runs_here(job) {
    if (get_option(job, "enabled") ~ /^(0|no|off|false)$/) return 0
    return get_option(job, "node") == "" || get_option(job, "node") == Node
}

function get_selection(job) {
    if (get_option(job, "pool") != "") return "pool=" get_option(job, "pool")
    if (get_option(job, "vmid") != "") return "vmid=" get_option(job, "vmid")
    return "exclude=" get_option(job, "exclude")
}

function get_target(job) {
    if (get_option(job, "dumpdir") != "") return "dumpdir=" get_option(job, "dumpdir")
    return get_option(job, "storage") != "" ? "storage=" get_option(job, "storage") : DefaultTarget
}

function is_included(guest, job) {
    if (get_option(job, "pool") != "") return is_listed(guest, PoolGuests[get_option(job, "pool")])
    if (get_option(job, "vmid") != "") return is_listed(guest, get_option(job, "vmid"))
    if (get_option(job, "exclude") != "") return !is_listed(guest, get_option(job, "exclude"))
    return get_option(job, "all") ~ /^(1|yes|on|true)$/
}

# Such a guest fails every run, on every node (vzdump in PVE::API2::VZDump).
function print_missing_guests(job,    guests, count, i) {
    count = split(get_option(job, "vmid"), guests, ",")
    for (i = 1; i <= count; i++) if (!(guests[i] in Exists)) print "missing", JobIds[job], guests[i]
}

# A hook script runs before the job activates its storage, and may start or enable it (new in PVE::VZDump).
function add_storage(job, has_guests,    storage, is_hooked) {
    storage = get_target(job)
    if (!sub(/^storage=/, "", storage)) return
    is_hooked = get_option(job, "script") DefaultScript != ""
    if (is_hooked && !has_guests) return
    if (!(storage in StorageUse)) {
        Storages[++StorageCount] = storage
        StorageUse[storage] = "idle"
    }
    if (has_guests && StorageUse[storage] != "used") StorageUse[storage] = is_hooked ? "hooked" : "used"
}

function selects_any_guest(job,    guest) {
    for (guest in Exists) if (is_included(guest, job)) return 1
    return 0
}

function print_job(job,    guests, i) {
    for (i = 1; i <= OwnCount; i++) {
        if (!is_included(OwnGuests[i], job)) continue
        IsSaved[OwnGuests[i]] = 1
        guests = guests " " OwnGuests[i]
    }
    add_storage(job, guests != "")
    if (guests != "") print "job", JobIds[job], get_target(job), get_selection(job) guests
    else if (!selects_any_guest(job)) print "empty", JobIds[job]
}

# Only the first ten are named.
function print_unsaved_guests(    guests, count, i) {
    for (i = 1; i <= OwnCount; i++) {
        if (OwnGuests[i] in IsSaved || is_listed(OwnGuests[i], Exclusions)) continue
        if (++count <= 11) guests = guests ", " (count <= 10 ? OwnGuests[i] : "...")
    }
    if (count) print "unsaved", count, substr(guests, 3)
}

function add_option(key,    value, i) {
    value = $4
    # Spaces and semicolons also separate the items of a list (split_list in PVE::Tools).
    for (i = 5; i <= NF; i++) value = value "," $i
    gsub(/[,;]+/, ",", value)
    Options[JobCount, key] = value
    if (key == "exclude") Exclusions = Exclusions "," value
}

function print_records(    job, i) {
    for (job = 1; job <= JobCount; job++) {
        if (!runs_here(job)) continue
        print_missing_guests(job)
        print_job(job)
    }
    for (i = 1; i <= StorageCount; i++) print "storage", Storages[i], StorageUse[Storages[i]]
    print_unsaved_guests()
}

/^\/.*\/[0-9]+[.]conf$/ { add_guest($0); next }
/^pool:/ { split($0, PoolFields, ":"); PoolGuests[PoolFields[2]] = PoolFields[4]; next }
$2 == "vzdump" && NF == 2 { JobIds[++JobCount] = $1 }
$2 == "vzdump" && NF > 3 { add_option($3) }
END { print_records() }
'

# shellcheck disable=SC2016 # awk text
awk_vzdump_defaults='
# --- jobs/vzdump_defaults.awk
# Reads the defaults of all backups on this node. Defaults is the path of vzdump.conf.
# It follows read_vzdump_defaults and get_storage_param in PVE::VZDump.

# Sets DefaultTarget to "storage=ID" or "dumpdir=PATH", and DefaultScript to the hook script, if there is one.
function read_defaults(    line, fields, values) {
    while ((getline line < Defaults) > 0) if (split(line, fields, /[: \t]+/) > 1) values[fields[1]] = fields[2]
    close(Defaults)
    DefaultScript = values["script"]
    if ("storage" in values) DefaultTarget = "storage=" values["storage"]
    else DefaultTarget = "dumpdir" in values ? "dumpdir=" values["dumpdir"] : "storage=local"
}

BEGIN { read_defaults() }
'

# shellcheck disable=SC2016 # awk text
awk_backup_failure='
# --- jobs/backup_failure.awk
# Prints "GUESTS|ERROR" if the last finished run of a backup job has failed, and these guests have had no backup since.
# The input:
#   /KEY VALUE           the job'\''s state (PVE::Jobs). A run that could not start has a time instead of a upid
#   UPID END STATUS      the node'\''s finished backup tasks, oldest first (active_workers in PVE::RESTEnvironment)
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

# Returns the arguments of vzdump in a task'\''s log, between spaces, or "" (exec_backup in PVE::VZDump).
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
'

# check_backup_results: reports the enabled jobs that cannot succeed, or have left guests of this node without a backup.
# It starts no process on a node without jobs and guests.
check_backup_results() {
    if [ "$phase" != want ] || ! has_backup_subjects; then return 0; fi
    while read -r backup_record backup_job backup_fields; do
        case $backup_record in
            missing) report_missing_backup_guest "$backup_job" "$backup_fields" ;;
            job)
                # shellcheck disable=SC2086 # split into words
                check_backup_job "$backup_job" $backup_fields
                ;;
            storage) expect_backup_storage "$backup_job" "$backup_fields" ;;
            empty) add_closing_note "Backup job $backup_job selects no guest, and saves nothing." ;;
            unsaved) add_closing_note "Guests that no backup job saves: $backup_job ($backup_fields)." ;;
        esac
    done <<END
$(list_backup_guests)
END
}

# has_backup_subjects: returns whether the cluster has named jobs, or this node has guests.
has_backup_subjects() {
    for backup_subject in /etc/pve/jobs.cfg "/etc/pve/nodes/$node"/*/[1-9]*.conf; do
        if [ -s "$backup_subject" ]; then return 0; fi
    done
    return 1
}

# list_backup_guests: prints records such as "missing ID VMID" and "job ID TARGET SELECTION GUEST...".
list_backup_guests() {
    {
        printf '%s\n' /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf
        read_user_entries | grep -a -e '^pool:'
        read_sections /etc/pve/jobs.cfg
        list_cron_jobs | awk "$awk_sections"'{ print "vzdump.cron", SectionType, Key, Value }'
    } | awk -v Node="$node" -v Defaults=/etc/vzdump.conf "$awk_vzdump_defaults$awk_backup_guests"
}

# report_missing_backup_guest ID VMID: reports a guest that makes each run of the job fail. A described job may name a
# guest that has yet to be created, for which the record of references has the identity "none".
report_missing_backup_guest() {
    if query_file "$guest_record" | grep -q -e "^job/[^ :]* $2 none "; then
        note_warning "backup job $1 names guest $2, which does not exist, so each run ends with an error"". "'Create the guest, or delete its number from the job.'
    else
        report_job_failure --fault "backup.missing_guest|id=$1|guest=$2" "backup job $1 names guest $2, which does not exist, so each run ends with an error" '' 'Create the guest, or delete its number from the job.'
    fi
}

# check_backup_job ID TARGET SELECTION GUEST...: reports the guests that the job has failed to save. The jobs of
# vzdump.cron have no state, and so no result.
check_backup_job() {
    record_tested 'backup jobs'
    report_stalled_backup "$1"
    backup_failure=$(print_backup_failure "$@")
    if [ -z "$backup_failure" ]; then return 0; fi
    report_job_failure --fault "backup.last_run|id=$1|name=$node" "the last scheduled run of backup job $1 on $node has failed; guests without a backup since then: ${backup_failure%%|*}" \
        "${backup_failure#*|}" 'Fix the cause, then back up these guests to the job'\''s storage (Datacenter > Backup > Run now). To find the log: pvenode task list --typefilter vzdump'
}

# report_stalled_backup ID: reports a run whose log has not grown for two days. Nothing else would: the scheduler starts
# no further run, and sends no mail (starting_job in PVE::Jobs).
report_stalled_backup() {
    # A task's log is in the folder named by the last digit of its start time, the fifth field of its UPID.
    running_log=$(read_json "/var/lib/pve-manager/jobs/vzdump-$1.json" | awk '
        { state[$1] = $2 }
        END {
            split(state["/upid"], fields, ":")
            if (state["/state"] == "started") print substr(fields[5], 8) "/" state["/upid"]
        }')
    if [ -z "$running_log" ]; then return 0; fi
    running_log=/var/log/pve/tasks/$running_log
    if [ -z "$(find "$running_log" -prune -type f -mmin +2880 2>/dev/null)" ]; then return 0; fi
    report_job_failure --fault "backup.stalled|id=$1|name=$node" "backup job $1 has stalled on $node: its log has not grown for two days, and no further run starts" "$running_log" 'Check the job'\''s storage, then stop the task in the web interface. To find it: pvenode task list --source active'
}

# print_backup_failure ID TARGET SELECTION GUEST...: prints "GUESTS|ERROR" if the job's last run has failed, and these
# guests have had no backup since. It must run in a subshell.
print_backup_failure() {
    backup_state=/var/lib/pve-manager/jobs/vzdump-$1.json backup_target=$2 backup_selection=$3
    shift 3
    {
        read_json "$backup_state"
        query_file /var/log/pve/tasks/index.1 /var/log/pve/tasks/index | grep -a -F -e :vzdump:
    } | awk -v Target="$backup_target" -v Selection="$backup_selection" -v Guests="$*" \
        -v Logs=/var/log/pve/tasks -v Defaults=/etc/vzdump.conf "$awk_vzdump_defaults$awk_backup_failure"
}

