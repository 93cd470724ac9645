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
