# Finds the effects of a removal that depend on other objects, as they will be after the whole plan. It prints:
#   backs-up COUNT ONLY   the number of a backup job's guests, and of those that no remaining job has
#   recipient TARGET      the user is a recipient of this notification target, which keeps no other

function print_effects(name) {
    if (name ~ /^job\//) print_backed_up_guests(name)
    if (name ~ /^user\//) print_abandoned_targets(get_id(name))
}

function index_remaining_objects(    i, name) {
    for (i = 1; i <= NameCount; i++) {
        name = Names[i]
        if (!is_present(name) || has_verdict(name, "remove")) continue
        if (name ~ /^job\//) IsRemainingJob[name] = 1
        if (name ~ /^notifications[.]cfg\// && !keeps_recipient(name)) AbandonedTargets[++AbandonedCount] = name
    }
}

function get_final_value(name, key) {
    return ((name, key) in Wanted ? Wanted[name, key] : Present[name, key]) ""
}

function has_item(list, item) {
    gsub(/[; ]/, ",", list)
    return index("," list ",", "," item ",") > 0
}

function print_backed_up_guests(job,    guest, count, only) {
    for (guest in GuestNode) {
        if (!backs_up(job, guest)) continue
        count++
        if (!has_remaining_job(guest)) only++
    }
    print "backs-up", count + 0, only + 0
}

# The guests of a job in vzdump.cron are not known, so it may have any.
function has_remaining_job(guest,    job) {
    for (job in IsRemainingJob) if (job ~ /^job\/vzdump[.]cron:/ || backs_up(job, guest)) return 1
    return 0
}

# Follows get_included_guests in PVE::VZDump. A job whose selection is described has a wanted pool, which may be empty.
function backs_up(job, guest,    enabled, node, pool) {
    enabled = get_final_value(job, "enabled")
    node = get_final_value(job, "node")
    pool = get_final_value(job, "pool")
    if (enabled != "" && !is_enabled(enabled)) return 0
    if (node != "" && node != GuestNode[guest]) return 0
    if (pool != "") return has_item(get_final_value("pool/" pool, "vms"), guest)
    if ((job, "vmid") in Wanted) return has_item(Wanted[job, "vmid"], guest)
    if (job in Exists && !((job, "pool") in Wanted) && !is_enabled(get_final_value(job, "all")))
        return has_item(get_final_value(job, "vmid"), guest)
    return !has_item(get_final_value(job, "exclude"), guest)
}

function keeps_recipient(target,    users, count) {
    for (count = split(get_final_value(target, "mailto-user"), users, /[,; ]+/); count > 0; count--)
        if (is_remaining_user("user/" users[count])) return 1
    return get_final_value(target, "mailto") != ""
}

function is_remaining_user(user) {
    return user in IsBuiltIn || is_present(user) && !has_verdict(user, "remove")
}

function print_abandoned_targets(user,    i) {
    for (i = 1; i <= AbandonedCount; i++)
        if (has_item(get_final_value(AbandonedTargets[i], "mailto-user"), user)) print "recipient", AbandonedTargets[i]
}
