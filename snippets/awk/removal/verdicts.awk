# Decides what happens to each undescribed object. Verdict[NAME] is one of these, and Cause[NAME] explains it:
#   remove          it is removed
#   unplanned       it would be removed, but the plan of this run does not have it
#   waits           other objects must be created or removed first
#   in-use          objects that stay need it
#   leaving         Proxmox VE is already removing it
#   irreplaceable   its removal would delete a key
#   orphan          its user or group does not exist, so Proxmox VE's commands reject it
#   unknown         its name or type is not known to be safe
#
# Users[NAME] lists the objects that need an object, and Parts[NAME] those that Proxmox VE deletes with it.

function decide_removals(    i, name) {
    for (i = 1; i <= NameCount; i++)
        if (Names[i] in Exists || Names[i] in IsDescribed) link_object(Names[i])
    for (name in IsUndescribed) find_obstacle(name)
    for (i = 1; i <= NameCount; i++) if (is_removable(Names[i])) take_parts_along(Names[i])
    for (i = 1; i <= NameCount; i++) if (is_missing(Names[i])) note_missing(Names[i])
    for (i = 1; i <= NameCount; i++) if (is_removable(Names[i])) judge(Names[i])
    while (hold_linked_objects()) continue
}

function is_removable(name) {
    return name in IsUndescribed && !(name in Verdict)
}

function set_verdict(name, verdict, cause) {
    Verdict[name] = verdict
    Cause[name] = cause
}

# --- The links between objects

function link_object(name,    id) {
    if (name ~ /^acl\//) link_permission(name)
    if (name ~ /^(token|member)\//) add_part(Object[name, "user"], name)
    if (name ~ /^member\//) add_part(Object[name, "group"], name)
    if (name ~ /^sync\//) add_part("realm/" Present[name, "realm"], name)
    if (name ~ /^user\// && match(name, /@[^@]*$/)) add_user("realm/" substr(name, RSTART + 1), name)
    if (name ~ /^group\// && (id = find_directory(name)) != "") add_user("realm/" id, name)
    if (name ~ /^pool\/.*\// && match(name, /\/[^\/]*$/)) add_user(substr(name, 1, RSTART - 1), name)
    if (name ~ /^pool\//) link_pool_members(name)
    link_references(name)
}

function add_user(name, user) {
    if (name in IsUndescribed) Users[name] = add_word(Users[name], user)
}

function add_part(name, part) {
    Parts[name] = Parts[name] " " part
}

# delete_pool_acl and remove_storage_access in PVE::AccessControl delete the permissions on the object and below it.
function link_permission(name,    path) {
    add_part(Object[name, "holder"], name)
    add_user("role/" Object[name, "role"], name)
    for (path = Object[name, "path"]; path ~ /^\/(pool|storage)\/./; sub(/\/[^\/]*$/, "", path))
        add_part(substr(path, 2), name)
}

function link_pool_members(pool,    ids, count, i) {
    count = split(Present[pool, "vms"], ids, /[,; ]+/)
    for (i = 1; i <= count; i++) ExternalUsers[pool] = add_word(ExternalUsers[pool], "guest/" ids[i])
    count = split(Present[pool, "storage"], ids, /[,; ]+/)
    for (i = 1; i <= count; i++) Pools["storage/" ids[i]] = add_word(Pools["storage/" ids[i]], pool)
}

# A value may have more than the ID, as in "vm:100" or "enabled=1,storage=fast".
function link_references(name,    i, ids, count) {
    for (i = 1; i <= RefersCount; i++) {
        if (!starts_with(name, RefersFrom[i])) continue
        for (count = split(get_value(name, RefersKey[i]), ids, /[,; :=]+/); count > 0; count--)
            add_user(RefersTo[i] ids[count], name)
    }
}

# --- Objects that are never removed

function find_obstacle(name,    owner) {
    owner = name ~ /^acl\// ? Object[name, "holder"] : Object[name, "user"]
    if (!is_understood(name)) set_verdict(name, "unknown")
    else if (name in Irreplaceable) set_verdict(name, "irreplaceable", Irreplaceable[name])
    else if (Present[name, "remove_job"] != "") set_verdict(name, "leaving")
    else if (owner != "" && !(owner in Exists || owner in IsDescribed || owner in IsBuiltIn))
        set_verdict(name, "orphan", owner)
}

# Proxmox VE must take the name for this object and no other: it splits lists, normalizes paths and parses options.
function is_understood(name,    kind, id) {
    kind = Object[name, "kind"]
    id = get_id(name)
    if (name in IsAmbiguous || !index(KnownTypes[kind], "," Object[name, "type"] ",")) return 0
    if (id !~ /^[A-Za-z0-9_.@!$%+=:\/\047-]+$/ || id ~ /(^|[:@])-|(^|\/)[.]+([\/:]|$)/) return 0
    if (kind == "acl") return Object[name, "path"] ~ /^(\/|(\/[A-Za-z0-9._-]+)+)$/
    # A backup job in vzdump.cron has no ID, only a position.
    return kind ~ /^(member|sdn[.]subnet)$/ || id !~ /:/
}

# --- Objects that can be removed

# A token needs a command of its own, even if its table is not exclusive: its secret would outlast its user.
function take_parts_along(name,    parts, count) {
    for (count = split(Parts[name], parts, " "); count > 0; count--) {
        if (parts[count] in IsDescribed || parts[count] in IsExcepted) continue
        IsTakenAlong[parts[count]] = 1
        if (parts[count] !~ /^token\// || parts[count] in IsUndescribed) continue
        if (is_understood(parts[count])) IsUndescribed[parts[count]] = IsDependent[parts[count]] = 1
        else set_verdict(name, "unknown")
        take_parts_along(parts[count])
    }
}

# Only the "secret" command creates a token. The earlier steps create all other objects, unless they are skipped.
function is_missing(name) {
    if (!(name in IsDescribed) || name in Exists || is_built_in(name)) return 0
    return IsApplying || name ~ /^token\//
}

function note_missing(name) {
    Missing[get_peers(name)] = add_word(Missing[get_peers(name)], name)
}

# Returns a key that an object shares with those that may replace it.
function get_peers(name) {
    return Prefix[Object[name, "kind"]] Object[name, "user"] Object[name, "holder"]
}

function judge(name,    users) {
    users = list_remaining_users(name)
    # A node stops using an ACME plugin when its own script runs, and that needs the new plugin from this one.
    if (users != "") set_verdict(name, users ~ /^node\// ? "waits" : "in-use", users)
    else if (get_peers(name) in Missing) set_verdict(name, "waits", Missing[get_peers(name)])
    else set_verdict(name, IsApplying && !(name in IsPlanned) ? "unplanned" : "remove")
}

function list_remaining_users(name,    found, names, count, i) {
    found = ExternalUsers[name]
    # The guests on a VNet get their addresses and their gateway from its subnets.
    if (name ~ /^sdn\/subnets[.]cfg\//) found = ExternalUsers["sdn/vnets.cfg/" Present[name, "vnet"]]
    count = split(Users[name], names, " ")
    for (i = 1; i <= count; i++) if (!is_going(names[i])) found = add_word(found, names[i])
    count = split(Parts[name], names, " ")
    for (i = 1; i <= count; i++)
        if (names[i] in IsDescribed || names[i] in IsExcepted) found = add_word(found, names[i])
    return found
}

function is_going(name) {
    return name in IsUndescribed || name in IsTakenAlong
}

# An object that stays for now keeps what it needs, and its parts. Returns whether a verdict has changed.
function hold_linked_objects(    i, name, names, count, has_changed) {
    for (i = 1; i <= NameCount; i++) {
        name = Names[i]
        for (count = split(Users[name], names, " "); count > 0; count--)
            if (has_verdict(names[count], "") && !has_verdict(names[count], "remove"))
                has_changed += hold(name, names[count])
        for (count = split(Parts[name], names, " "); count > 0; count--) {
            if (has_verdict(names[count], "unplanned")) has_changed += hold(name, names[count])
            if (has_verdict(name, "waits") || names[count] in IsDependent && !has_verdict(name, "remove"))
                has_changed += hold(names[count], has_verdict(name, "waits") ? Cause[name] : name)
        }
    }
    return has_changed
}

# An empty VERDICT stands for any.
function has_verdict(name, verdict) {
    return name in Verdict && (verdict == "" || Verdict[name] == verdict)
}

function hold(name, cause) {
    if (!has_verdict(name, "remove")) return 0
    set_verdict(name, "waits", cause)
    return 1
}
