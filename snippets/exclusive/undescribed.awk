# Finds the deleted objects and the undescribed ones of the exclusive tables, and marks them in IsUndescribed.

function find_undescribed(    i, name) {
    for (i = 1; i <= NameCount; i++) {
        Object[Names[i], "kind"] = find_kind(Names[i])
        if (is_ignored_permission(Names[i]) || is_revoked_first(Names[i])) delete Exists[Names[i]]
    }
    find_directories()
    find_exceptions()
    for (i = 1; i <= NameCount; i++) {
        name = Names[i]
        if (!(name in Exists) || !(is_exclusive(name) || name in IsDeleted)) continue
        if (!is_protected(name)) IsUndescribed[name] = 1
    }
}

function is_exclusive(name) {
    return Object[name, "kind"] in IsExclusive
}

# In an exclusive table, only a plan revokes.
function is_revoked_first(name) {
    return name in IsRevoked && !IsApplying && !is_exclusive(name)
}

function is_protected(name) {
    if (name in IsDescribed || name in IsExcepted || is_in_excepted_group(name)) return 1
    if (name ~ /^sync\//) return is_sync_kept("realm/" Present[name, "realm"])
    return is_built_in(name) || find_directory(name) != ""
}

# A sync job is described by its realm, and may have any ID.
function is_sync_kept(realm) {
    return (realm, "sync") in Wanted || realm in IsExcepted
}

# root@pam has all privileges, whatever its groups and permissions are (roles in PVE::AccessControl).
function is_built_in(name) {
    if (name in IsBuiltIn || Present[name, "origin"] ~ /builtin/) return 1
    return Object[name, "holder"] == "user/root@pam" || name ~ /^member\// && Object[name, "user"] == "user/root@pam"
}

# Proxmox VE ignores the permissions of a missing token or role, and drops them with its next change of the file
# (parse_user_config in PVE::AccessControl).
function is_ignored_permission(name,    role) {
    if (name !~ /^acl\//) return 0
    if (Object[name, "holder"] ~ /^token\// && !(Object[name, "holder"] in Exists)) return 1
    role = "role/" Object[name, "role"]
    return !(role in Exists) && role !~ /^role\/(PVE.*|Administrator|NoAccess)$/
}

# --- Realms that create their own users and groups, by a sync (PVE::API2::Domains) or at login (PVE::API2::OpenId)

function find_directories(    i, name) {
    for (i = 1; i <= NameCount; i++) {
        name = Names[i]
        if (name ~ /^sync\// && name in Exists) ManagesUsers[Present[name, "realm"]] = 1
        if (name ~ /^realm\// && creates_users(name)) ManagesUsers[substr(name, 7)] = 1
        if (name ~ /^realm\// && assigns_groups(name)) IsDirectory[substr(name, 7)] = 1
    }
    for (name in ManagesUsers) IsDirectory[name] = 1
}

# A realm that is synced manually has no job, but the default options of a sync.
function creates_users(realm) {
    if (Present[realm, "sync-defaults-options"] != "" || (realm, "sync-defaults-options") in Wanted) return 1
    if ((realm, "sync") in Wanted) return 1
    return is_enabled(get_value(realm, "autocreate"))
}

# These options manage the groups of a realm and their members, but create no user.
function assigns_groups(realm) {
    return is_enabled(get_value(realm, "groups-autocreate")) || get_value(realm, "groups-claim") ~ /[^,]/
}

function is_enabled(values) {
    return tolower(values) !~ /^(0|no|off|false|,)*$/
}

# Returns the realm that manages a user, a group or a membership, or "".
function find_directory(name,    realm) {
    if (name ~ /^member\//) name = Object[name, "group"]
    if (name !~ /^(user|group)\//) return ""
    for (realm in IsDirectory)
        if (ends_with(name, (name ~ /^user/ ? "@" : "-") realm) && (name ~ /^group/ || realm in ManagesUsers))
            return realm
    return ""
}

# --- Exceptions. Each loop depends on the one before it.

function find_exceptions(    i, name) {
    for (i = 1; i <= NameCount; i++) {
        name = Names[i]
        if (matches_exception(name) || matches_exception(Object[name, "user"])) IsExcepted[name] = 1
    }
    for (name in Exists) if (name ~ /^member\// && name in IsExcepted) leave_to_excepted_user(Object[name, "group"])
    for (name in Exists)
        if (name ~ /^acl\// && Object[name, "holder"] in IsExcepted) IsExcepted[name] = 1
    for (name in Exists) if (name ~ /^acl\// && name in IsExcepted) leave_to_excepted_user("role/" Object[name, "role"])
}

# A group or role that is described stays ours. A deleted one counts as in use, unless objects/applied.awk has already
# handed it over with its user.
function leave_to_excepted_user(name) {
    if (!(name in IsDescribed || name in IsDeleted)) IsExcepted[name] = 1
}

function matches_exception(name,    i) {
    if (name in IsNamedException) return 1
    for (i = 1; i <= PatternCount && name != ""; i++) if (matches_pattern(name, Patterns[i])) return 1
    return 0
}

# The tool that manages an excepted group also manages its members. They leave it only with their user.
function is_in_excepted_group(name) {
    return name ~ /^member\// && matches_exception(Object[name, "group"])
}
