# Finds the pruning that a change of Object, a backup job or storage, adds. After its own backup, a job prunes all
# backups of its guests on its storage, even manual ones, with its own retention, or else that of the storage, or else
# that of the node's vzdump.conf (new and exec_backup_task in PVE::VZDump). The input, in this order:
#   storage ID TYPE SHARED ENABLED NODES  from read_storages
#   /PATH                                 the configuration file of each guest in the cluster
#   pool:NAME:COMMENT:VMIDS               the pools of user.cfg
#   OBJECT KEY VALUE                      today's options of the jobs, the storages and "defaults/NODE"
#   earlier, then more options            the earlier changes of the run; no VALUE unsets the option
#   change, then more options             the change
#   later, then more options              the described options of the jobs that the run has yet to handle
#
# It prints "NODE STORAGE lower|other RETENTION TODAY GUEST..." for each question to ask. TODAY has the retentions that
# these guests have today, each followed by ";", or is "-". With "lower", backups are deleted sooner than today:
# RETENTION has a lower number than each, or more runs use up its numbers in less time.
# NODE is "-" if the storage gets another folder, which cannot be listed yet.
#
# Options[OBJECT, KEY] has the values so far. A job has enabled, remove, storage, dumpdir, pool, vmid and exclude. A
# storage has type, namespace, subdir and content-dirs. Both have prune-backups.
# A group is the backups of one guest in one folder. Retentions[STAGE, GROUP] and Events[STAGE, GROUP] have the
# retentions and the schedules of its enabled jobs, each followed by ";".

BEGIN { KeyCount = split("keep-last keep-hourly keep-daily keep-weekly keep-monthly keep-yearly", KeepKeys, " ") }
/^\/.*\/[0-9]+[.]conf$/ { add_guest($0); next }
/^pool:/ { split($0, PoolFields, ":"); PoolGuests[PoolFields[2]] = PoolFields[4]; next }
$1 == "storage" { IsShared[$2] = $4; StorageNodes[$2] = $6; next }
$0 == "earlier" { add_manual_job(); visit_jobs("today"); next }
$0 == "change" { visit_jobs("earlier"); next }
$0 == "later" { visit_jobs("change"); next }
Stage == "change" && !($1 in IsJob) { next }
$1 ~ /^(job\/[^:]*|(cron|storage|defaults)\/.*)$/ { set_option($1, $2, substr($0, length($1 $2) + 3)) }
END {
    visit_jobs("later")
    for (Group in ChangedGroups) ask_about_runs(Group)
    for (Question in Questions) print Question Questions[Question]
}

function add_guest(path,    parts, depth) {
    depth = split(path, parts, "/")
    GuestNode[parts[depth] + 0] = parts[depth - 2]
    GuestType[parts[depth] + 0] = parts[depth - 1] == "lxc" ? "lxc" : "qemu"
}

# "maxfiles" is the retention of versions before 9. One selection replaces the others (update_job in PVE::API2::Backup).
function set_option(object, key, value) {
    if (object ~ /^(job|cron)\//) IsJob[object] = 1
    if (key == "maxfiles") {
        if (object ~ /^defaults/ && (Version + 0 >= 9 || Options[object, "prune-backups"] != "")) return
        key = "prune-backups"
        if (value != "") value = "keep-last=" value
    }
    if (key == "vmid" && value != "") Options[object, "pool"] = ""
    if (key == "all" && value == "1" && Stage != "") Options[object, "vmid"] = Options[object, "pool"] = ""
    if (key ~ /^(vmid|exclude)$/) gsub(/[; ]+/, ",", value)
    if (object == "storage/local" && key == "prune-backups") HasLocalRetention = 1
    Options[object, key] = value
}

# A manual vzdump prunes with the storage's retention. It counts like a disabled job for all guests.
function add_manual_job() {
    if (Object !~ /^storage\// || !(substr(Object, 9) in IsShared)) return
    if (get_option(Object, "content", "backup") !~ /backup/) return
    set_option("job/:manual", "storage", substr(Object, 9))
    set_option("job/:manual", "all", "1")
    set_option("job/:manual", "enabled", "0")
}

function get_option(object, key, fallback) {
    return Options[object, key] != "" ? Options[object, key] : fallback
}

function is_listed(item, list) {
    return index("," list ",", "," item ",")
}

function is_off(value) {
    return value ~ /^(0|no|off|false)$/
}

function get_count(retention, key) {
    return match(retention, key "=[0-9]+") ? substr(retention, RSTART + length(key) + 1) + 0 : 0
}

# Returns the retention in one spelling, or "" if the job deletes nothing. While storage.cfg lacks the storage "local",
# that keeps all backups, unless this run changes or unsets its retention.
function get_retention(job, storage, defaults,    text, i, retention) {
    if (is_off(get_option(job, "remove", Options[defaults, "remove"]))) return ""
    text = get_option(defaults, "prune-backups", Version + 0 < 7 ? "keep-last=1" : "")
    if (storage == "local" && Options["storage/local", "type"] == "" && !HasLocalRetention) text = ""
    text = get_option(job, "prune-backups", get_option("storage/" storage, "prune-backups", text))
    for (i = 1; i <= KeyCount; i++)
        if (get_count(text, KeepKeys[i])) retention = retention "," KeepKeys[i] "=" get_count(text, KeepKeys[i])
    return substr(retention, 2)
}

function get_folder(storage,    object, folder) {
    object = "storage/" storage
    folder = Options[object, "content-dirs"]
    folder = match(folder, /backup=[^,]*/) ? substr(folder, RSTART, RLENGTH) : "backup=dump"
    return Options[object, "namespace"] ":" Options[object, "subdir"] ":" folder
}

function is_included(guest, job) {
    if (get_option(job, "node", GuestNode[guest]) != GuestNode[guest]) return 0
    if (Options[job, "pool"] != "") return is_listed(guest, PoolGuests[Options[job, "pool"]])
    if (Options[job, "vmid"] != "") return is_listed(guest, Options[job, "vmid"])
    if (Options[job, "exclude"] != "") return !is_listed(guest, Options[job, "exclude"])
    return !is_off(get_option(job, "all", "0"))
}

# Returns the nodes to ask. A guest that moves back to a node prunes the backups that it has left there.
function list_nodes(job, storage,    nodes, count, i, found) {
    if (!(storage in IsShared)) return Node
    count = split(IsShared[storage] ? Node " " Members : get_option(job, "node", Members), nodes, " ")
    for (i = 1; i <= count; i++) {
        if (StorageNodes[storage] != "-" && !is_listed(nodes[i], StorageNodes[storage])) continue
        if (IsShared[storage]) return nodes[i]
        found = found " " nodes[i]
    }
    return found
}

function visit_jobs(stage,    job, storage, guest) {
    Stage = stage
    for (storage in IsShared)
        if (Stage == "today" && Options["storage/" storage, "type"] != "") TodaysFolder[storage] = get_folder(storage)
    for (job in IsJob)
        for (guest in GuestNode)
            if (is_included(guest, job)) visit_guest(job, guest)
}

function visit_guest(job, guest,    defaults, storage, nodes, i, group, retention) {
    defaults = "defaults/" GuestNode[guest]
    storage = get_option(job, "storage", Options[job, "dumpdir"] ? "" : get_option(defaults, "storage", "local"))
    if (storage == "") return
    for (i = split(list_nodes(job, storage), nodes, " "); i > 0; i--) {
        if (storage in IsShared && !IsShared[storage]) defaults = "defaults/" nodes[i]
        group = nodes[i] SUBSEP storage SUBSEP get_folder(storage) SUBSEP guest
        retention = get_retention(job, storage, defaults)
        if (retention != "" && Stage != "later") ask_about_retention(job, group, retention)
        if (!is_off(Options[job, "enabled"])) add_runs(job, group, retention)
    }
}

# A retention does not count protected backups. A job of vzdump.cron has dow and starttime in place of a schedule.
function add_runs(job, group, retention,    event) {
    if (Stage == "change") ChangedGroups[group] = 1
    if (retention != "" && !index(";" Retentions[Stage, group], ";" retention ";"))
        Retentions[Stage, group] = Retentions[Stage, group] retention ";"
    event = get_option(job, "schedule", Options[job, "dow"] " " Options[job, "starttime"])
    if (is_off(get_option(job, "protected", "0"))) Events[Stage, group] = Events[Stage, group] event ";"
}

# A disabled job may be enabled at any time, so its changes count too. Its retention excuses no other job.
function ask_about_retention(job, group, retention,    owner, today) {
    if ((group, "", retention) in IsPruned) return
    owner = is_off(Options[job, "enabled"]) ? job : ""
    if ((group, owner, retention) in IsPruned) return
    IsPruned[group, owner, retention] = 1
    if (Stage == "today" && owner != "") PausedRetention[group, owner] = retention ";"
    if (Stage != "change") return
    today = Retentions["today", group] PausedRetention[group, owner]
    ask(group, is_lower(retention, "daily;", today, "daily;") ? "lower" : "other", retention, today)
}

# A later change may make up for this one, as when a guest moves to another job.
function ask_about_runs(group,    retention) {
    if (IsAsked[group, "lower"]) return
    retention = find_shorter_retention(group, "change", "earlier")
    if (retention != "" && find_shorter_retention(group, "later", "today") != "")
        ask(group, "lower", retention, Retentions["today", group])
}

function ask(group, comparison, retention, today,    parts, node, storage, folder, guest, question) {
    IsAsked[group, comparison] = 1
    split(group, parts, SUBSEP)
    node = parts[1]
    storage = parts[2]
    folder = parts[3]
    guest = parts[4]
    if (storage in TodaysFolder && TodaysFolder[storage] != folder) node = "-"
    question = node " " storage " " comparison " " retention " " (today ? today : "-")
    Questions[question] = Questions[question] " " GuestType[guest] "/" guest
}

# Returns a retention of the new stage that keeps the group's backups for less time than the old stage does, or "".
function find_shorter_retention(group, new, old,    retentions, i) {
    for (i = split(Retentions[new, group], retentions, ";") - 1; i > 0; i--)
        if (is_lower(retentions[i], Events[new, group], Retentions[old, group], Events[old, group]))
            return retentions[i]
    return ""
}

# Returns whether, compared with each old retention, the new one has a number that its runs use up in less time.
function is_lower(retention, events, old_retentions, old_events,    others, i, k, key, has_lower_number) {
    for (i = split(old_retentions, others, ";") - 1; i > 0; i--) {
        has_lower_number = 0
        for (k = 1; k <= KeyCount; k++) {
            key = KeepKeys[k]
            if (get_count(retention, key) * count_periods(old_events, key) < \
                get_count(others[i], key) * count_periods(events, key)) has_lower_number = 1
        }
        if (!has_lower_number) return 0
    }
    return 1
}
