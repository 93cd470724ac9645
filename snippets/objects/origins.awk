# Distinguishes the objects that pvegen has found from those that it has created. An apply records the missing objects
# as new before its first step, so that the run after an interrupted one does not take them for found ones.

function judge_origin(name) {
    if (get_step(name) == "" || is_never_removed(name)) return
    if (name in IsKeptInRecord) {
        if (is_found(name)) print "record found", name
        if (is_found(name) && name in IsDeleted && !is_revoked(name)) print "found", get_plan_name(name)
    } else if (name in IsDescribed) {
        if (!is_found(name)) print "record new", name
        else if (!is_excepted(name)) print "takeover", get_step(name), get_plan_name(name)
    }
}

# A found object that has vanished is created again, and is then ours.
function is_found(name) {
    if (was_applied_earlier(name)) return name in IsRecordedAsFound && !is_absent(name)
    return name in Exists && !(name in IsRecordedAsNew)
}
