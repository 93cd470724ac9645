# Prints the undescribed objects in the order of their removal. Each has these lines, of which only the last is certain:
#   option KEY=VALUE            what it is; the value is hidden unless it is known to be harmless
#   with TEXT                   what is deleted with it
#   replica VMID NODE           the replica that its removal leaves behind
#   gains, unblocks             see grants.awk
#   backs-up, recipient         see effects.awk
#   run WORD...                 the commands that remove it
#   object VERDICT NAME CAUSE   see verdicts.awk
# If the input is incomplete or not understood, it prints only the reason, and exits with 1.

END {
    if (!IsComplete || Unreadable != "") {
        print Unreadable
        exit 1
    }
    find_undescribed()
    decide_removals()
    index_permissions()
    index_remaining_objects()
    print_removals()
}

# A permission or membership that restricts someone comes after the users and groups. An interrupted run thus never
# leaves a departing user with more access.
function print_removals(    k, i) {
    for (k = 1; k <= KindCount; k++) {
        for (i = 1; i <= NameCount; i++) {
            if (Object[Names[i], "kind"] != Kinds[k] || !(Names[i] in Verdict)) continue
            if (Kinds[k] ~ /^(acl|member)$/ && list_grants(Names[i], 0) != "") Postponed = Postponed " " Names[i]
            else print_object(Names[i])
        }
        if (Kinds[k] == "group") print_objects(Postponed)
    }
    print_objects(Postponed)
}

function print_objects(list,    names, count, i) {
    count = split(list, names, " ")
    for (i = 1; i <= count; i++) if (names[i] in Verdict) print_object(names[i])
}

function print_object(name) {
    if (name in IsPrinted) return
    IsPrinted[name] = 1
    print_objects(Users[name])
    print_options(name)
    print_parts(name)
    printf "%s", list_grants(name, 1)
    if (Verdict[name] == "remove") {
        if (Object[name, "kind"] == "replication") print "replica", get_replicated_guest(name), Present[name, "target"]
        print_effects(name)
        print_commands(name)
        assume_removed(name)
    }
    print "object", Verdict[name], name, Cause[name]
}

function print_options(name,    lines, count, i, key, value) {
    if (name ~ /^acl\//) {
        print "option path=" Object[name, "path"]
        print "option holder=" Object[name, "holder"]
        print "option role=" Object[name, "role"]
    }
    count = split(Object[name, "options"], lines, "\n") - 1
    for (i = 1; i <= count; i++) {
        key = substr(lines[i], 1, index(lines[i], " ") - 1)
        value = substr(lines[i], length(key) + 2)
        # Memberships are objects of their own. The others repeat an option, or change without anybody's decision.
        if (key ~ /^(members|groups|maxfiles|schedule-as-written|order|source)$/) continue
        if (key == "type" && starts_with(name, value "/")) continue
        if (key != "type" && !is_harmless(Definition[Object[name, "kind"], "file"], key, value)) value = "(hidden)"
        # Proxmox VE writes a set in another order each time, which must not make a plan stale.
        if (key ~ /^(content|content-dirs|(exit)?nodes|resources|prune-backups|privs)$/) value = sort_items(value)
        if (key == "content" && is_default_content(name, value)) continue
        print "option " key "=" value
    }
}

# Any change of storage.cfg writes the default content of all storages (parse_config in PVE::Storage::Plugin), and so
# would an earlier removal of the same plan. DefaultContent has a word TYPE=CONTENT for each type.
function is_default_content(name, content) {
    return index(" " DefaultContent " ", " " Object[name, "type"] "=" content " ")
}

function sort_items(list,    items, count, i, at, item) {
    count = split(list, items, ",")
    for (i = 2; i <= count; i++) {
        item = items[i]
        for (at = i; at > 1 && items[at - 1] "" > item ""; at--) items[at] = items[at - 1]
        items[at] = item
    }
    list = items[1]
    for (i = 2; i <= count; i++) list = list "," items[i]
    return list
}

function print_parts(name,    names, count, i) {
    if (Definition[Object[name, "kind"], "also"] != "") print "with", Definition[Object[name, "kind"], "also"]
    count = split(Parts[name], names, " ")
    for (i = 1; i <= count; i++) print "with", names[i] (Present[names[i], "propagate"] == "0" ? " propagate=0" : "")
    count = split(Pools[name], names, " ")
    for (i = 1; i <= count; i++) print "with", names[i], "storage=" get_id(name)
}

function print_commands(name,    kind, command, emptying) {
    kind = Object[name, "kind"]
    command = Definition[kind, get_id(name) ~ /\// && Definition[kind, "nested"] != "" ? "nested" : "command"]
    command = fill_placeholders(command, name)
    # delete_pool in PVE::API2::Pool refuses a pool that contains a storage.
    if (kind == "pool" && Present[name, "storage"] != "") {
        emptying = command
        sub(/ delete /, " set ", emptying)
        print "run", emptying, "--storage", Present[name, "storage"], "--delete 1"
    }
    print "run", command
}

function fill_placeholders(text, name,    done, key) {
    while (match(text, /[{][a-z]+[}]/)) {
        done = done substr(text, 1, RSTART - 1)
        key = substr(text, RSTART + 1, RLENGTH - 2)
        text = substr(text, RSTART + RLENGTH)
        done = done get_placeholder(name, key)
    }
    return done text
}

function get_placeholder(name, key,    holder) {
    holder = Object[name, "holder"]
    if (key == "id") return get_id(name)
    if (key == "user") return substr(Object[name, "user"], 6)
    if (key == "token") return substr(name, length(Object[name, "user"]) + 3)
    if (key == "holders") return substr(holder, 1, index(holder, "/") - 1) "s"
    if (key == "holder") return substr(holder, index(holder, "/") + 1)
    return key == "vnet" ? Present[name, key] : Object[name, key]
}
