# Decides what happens to each undescribed object. Verdict[NAME] is one of these, and Cause[NAME] explains it:
#   remove          it is removed
#   unplanned       it would be removed, but the plan of this run does not have it
#   waits           other objects must be created or removed first
#   in-use          objects that stay need it
#   ha-replica      it is the replication job of this HA resource, and a failover would start its outdated replica
#   leaving         Proxmox VE is already removing it
#   irreplaceable   its removal would delete a key
#   orphan          its user or group does not exist, so Proxmox VE's commands reject it
#   unrecognized    its guest may be a later one with the same number
#   unknown         its name or type is not known to be safe
#
# Users[NAME] lists the objects that need an object, and Parts[NAME] those that Proxmox VE deletes with it.

function decide_removals(    i, name) {
    for (i = 1; i <= NameCount; i++)
        if (is_present(Names[i])) link_object(Names[i])
    link_external_paths()
    for (name in IsUndescribed) find_obstacle(name)
    # An object that a guest or a node uses stays in any case, and takes nothing along.
    for (name in IsUndescribed) if (is_removable(name) && ExternalUsers[name] != "") judge(name)
    for (i = 1; i <= NameCount; i++) if (is_removable(Names[i])) take_parts_along(Names[i])
    for (i = 1; i <= NameCount; i++) if (is_missing(Names[i])) note_missing(Names[i])
    for (i = 1; i <= NameCount; i++) if (is_removable(Names[i])) judge(Names[i])
    while (hold_linked_objects()) continue
    while (block_waiting_objects()) continue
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
    # HA's recovery does not look at replication (select_service_node in PVE::HA::Manager).
    if (name ~ /^replication[.]cfg\// && is_present(id = "ha/resources.cfg/" get_replicated_guest(name)))
        add_user(name, id)
    link_references(name)
    link_paths(name)
    if (name ~ /^storage\//) link_possible_bases(name)
}

function is_present(name) {
    return name in Exists || name in IsDescribed
}

function get_replicated_guest(job) {
    sub(/^.*\//, "", job)
    sub(/-.*/, "", job)
    return job
}

function add_user(name, user) {
    if (name in IsUndescribed) Users[name] = add_word(Users[name], user)
}

function add_external_user(name, user) {
    ExternalUsers[name] = add_word(ExternalUsers[name], user)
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

# delete_pool in PVE::API2::Pool ignores the IDs of destroyed guests, but no network resource. That is
# vnet/ZONE/VNET[/TAG], from Proxmox VE 9.3 on.
function link_pool_members(pool,    ids, count, i) {
    count = split(Present[pool, "vms"], ids, /[,; ]+/)
    for (i = 1; i <= count; i++) if (ids[i] in GuestNode) add_external_user(pool, "guest/" ids[i])
    count = split(Present[pool, "network"], ids, /[,; ]+/)
    for (i = 1; i <= count; i++) if (ids[i] != "") add_external_user(pool, ids[i])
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
    else if (name in IsUnrecognized && !is_exclusive(name)) set_verdict(name, "unrecognized")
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

# A token needs a command of its own, even if its table is not exclusive: its secret would outlast its user. So does a
# permission on a nested pool, which delete_pool_acl in PVE::AccessControl looks for under the wrong key.
function take_parts_along(name,    parts, count, part) {
    for (count = split(Parts[name], parts, " "); count > 0; count--) {
        part = parts[count]
        if (part in IsDescribed || part in IsExcepted) continue
        TakenBy[part] = add_word(TakenBy[part], name)
        if (name ~ /^pool\/.*\//) remove_permission_before(name, part)
        if (part !~ /^token\// || part in IsUndescribed) continue
        if (is_understood(part)) IsUndescribed[part] = IsDependent[part] = 1
        else set_verdict(name, "unknown")
        take_parts_along(part)
    }
}

function remove_permission_before(pool, permission) {
    add_user(pool, permission)
    if (permission in IsUndescribed) return
    IsUndescribed[permission] = IsDependent[permission] = 1
    find_obstacle(permission)
}

# Only the "secret" command creates a token. The earlier steps create all other objects, unless they are skipped.
function is_missing(name) {
    if (!(name in IsDescribed) || name in Exists || is_built_in(name)) return 0
    # No step creates these while their guest is missing, or after their realm has removed them.
    if (name ~ /^(ha\/(resources|rules)|replication)[.]cfg\/|^acl\/\/vms\/[0-9]+:/) return 0
    if (name ~ /^user\// && name !~ /@(pam|pve)$/) return 0
    return IsApplying || name ~ /^token\//
}

function note_missing(name) {
    Missing[get_peers(name)] = add_word(Missing[get_peers(name)], name)
}

# Returns a key that an object shares with those that may replace it.
function get_peers(name) {
    # A new storage may wait for its secret, for Ceph or for another node, which must not hold up unrelated ones.
    if (name ~ /^storage\// && !is_exclusive(name)) return "storage/" get_final_value(name, "type")
    return Prefix[Object[name, "kind"]] Object[name, "user"] Object[name, "holder"]
}

function judge(name,    users) {
    users = list_remaining_users(name)
    # A node stops using an ACME plugin when its own script runs, and that needs the new plugin from this one.
    if (users ~ /^node\//) set_verdict(name, "waits", users)
    else if (users != "") set_verdict(name, name ~ /^replication[.]cfg\// ? "ha-replica" : "in-use", users)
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
    return name in IsUndescribed || name in TakenBy
}

# An object that stays for now keeps what it needs, and its parts. A pool or storage never delays the removal of a
# permission that is itself undescribed. Returns whether a verdict has changed.
function hold_linked_objects(    i, name, names, count, is_waiting, has_changed) {
    for (i = 1; i <= NameCount; i++) {
        name = Names[i]
        for (count = split(Users[name], names, " "); count > 0; count--)
            if (is_going(names[count]) && !is_removed_now(names[count])) has_changed += hold(name, names[count])
        is_waiting = has_verdict(name, "waits") && name !~ /^(pool|storage)\//
        for (count = split(Parts[name], names, " "); count > 0; count--) {
            if (has_verdict(names[count], "unplanned")) has_changed += hold(name, names[count])
            if (is_waiting || is_dependent_on(names[count], name) && !has_verdict(name, "remove"))
                has_changed += hold(names[count], is_waiting ? Cause[name] : name)
        }
    }
    return has_changed
}

# No later plan removes an object that waits for a manual task. Returns whether a verdict has changed.
function block_waiting_objects(    name, has_changed) {
    for (name in Verdict) {
        if (Verdict[name] != "waits" || !is_blocked(Cause[name])) continue
        Verdict[name] = "in-use"
        has_changed = 1
    }
    return has_changed
}

# A part without a verdict of its own is blocked if all objects that would take it along are.
function is_blocked(name,    owners, count) {
    if (name in Verdict) return Verdict[name] !~ /^(remove|unplanned|waits|leaving)$/
    if (!(name in TakenBy)) return 0
    for (count = split(TakenBy[name], owners, " "); count > 0; count--) if (!is_blocked(owners[count])) return 0
    return 1
}

# Returns whether the object is removed, by its own command or together with another one.
function is_removed_now(name,    owners, count) {
    if (name in Verdict) return Verdict[name] == "remove"
    for (count = split(TakenBy[name], owners, " "); count > 0; count--)
        if (has_verdict(owners[count], "remove")) return 1
    return 0
}

# Returns whether the part is removed only because of this object.
function is_dependent_on(part, name) {
    return part in IsDependent && (part !~ /^acl\// || index(" " Users[name] " ", " " part " "))
}

function has_verdict(name, verdict) {
    return name in Verdict && Verdict[name] == verdict
}

function hold(name, cause) {
    if (!has_verdict(name, "remove")) return 0
    set_verdict(name, "waits", cause)
    return 1
}
