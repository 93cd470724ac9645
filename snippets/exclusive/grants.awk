# Finds the removals that grant access. The permissions on a path replace the inherited ones, those of a user replace
# those of its groups, and NoAccess cancels all others (roles in PVE::AccessControl).
#
# With IsAfterAll, a removal is judged as if it were the last one. That result does not change while a plan is applied.
# Otherwise it is judged as if it followed those that have been printed.

function index_permissions(    i, name, holder) {
    for (i = 1; i <= NameCount; i++) {
        name = Names[i]
        if (!(name in Exists || name in IsDescribed)) continue
        if (name ~ /^acl\//) {
            holder = Object[name, "holder"]
            PermissionsAt[Object[name, "path"], holder] = PermissionsAt[Object[name, "path"], holder] " " name
            PermissionsOf[holder] = PermissionsOf[holder] " " name
        } else if (name ~ /^member\//) {
            Memberships[Object[name, "user"]] = Memberships[Object[name, "user"]] " " name
            Members[Object[name, "group"]] = Members[Object[name, "group"]] " " Object[name, "user"]
        }
    }
}

# Makes the following removals be judged without this object, because one decision covers a whole batch.
function assume_removed(name) {
    IsRemovedEarlier[name] = 1
    if (name ~ /^member\//) split("", TypicalMembers)
}

# Returns the lines "gains SUBJECT PATH ROLES" and "unblocks SUBJECT PATH" for the removal of an object.
function list_grants(name, is_after_all,    names, count, i, found) {
    IsAfterAll = is_after_all
    if (name ~ /^acl\//) return list_permission_grants(name)
    if (name ~ /^member\//) return list_subject_grants(Object[name, "user"], Object[name, "group"], name)
    count = name ~ /^storage\// ? 0 : split(Parts[name], names, " ")
    for (i = 1; i <= count; i++)
        if (names[i] ~ /^acl\// && !(names[i] in IsUndescribed)) found = found list_permission_grants(names[i])
    return found
}

function list_permission_grants(permission,    holder) {
    holder = Object[permission, "holder"]
    if (holder !~ /^group\//) return list_subject_grants(holder, permission, permission)
    if (list_grants_of(list_typical_members(holder), permission) == "") return ""
    return list_grants_of(Members[holder] "", permission)
}

function list_grants_of(list, permission,    subjects, count, i, found) {
    count = split(list, subjects, " ")
    for (i = 1; i <= count; i++) found = found list_subject_grants(subjects[i], permission, permission)
    return found
}

# Returns one member of the group for each profile.
function list_typical_members(group,    members, count, i, profile, is_seen, found) {
    if ((IsAfterAll, group) in TypicalMembers) return TypicalMembers[IsAfterAll, group]
    count = split(Members[group], members, " ")
    for (i = 1; i <= count; i++) {
        if (is_unaffected(members[i])) continue
        profile = get_profile(members[i])
        if (!(profile in is_seen)) found = found " " members[i]
        is_seen[profile] = 1
    }
    TypicalMembers[IsAfterAll, group] = found ""
    return found ""
}

function is_unaffected(subject) {
    return subject == "user/root@pam" || IsAfterAll && is_going(subject)
}

# Returns the lines for a user or token that loses a permission or a group with the object REMOVED. They are computed
# once for all subjects with the same profile.
function list_subject_grants(subject, lost, removed,    key, parts, count, i, found) {
    if (is_unaffected(subject)) return ""
    key = IsAfterAll SUBSEP lost SUBSEP get_profile(subject)
    if (!(key in Grants)) {
        Removed = removed
        Grants[key] = ""
        count = split(lost ~ /^group\// ? PermissionsOf[lost] : lost, parts, " ")
        for (i = 1; i <= count; i++) Grants[key] = Grants[key] compare_roles(subject, parts[i])
    }
    count = split(Grants[key], parts, "\t")
    for (i = 1; i <= count; i++) found = found (i > 1 ? subject : "") parts[i]
    return found
}

# Returns a text that is equal for subjects with the same groups and no permissions of their own.
function get_profile(subject,    memberships, count, i, profile) {
    Removed = ""
    profile = PermissionsOf[subject] == "" ? "" : subject
    count = split(Memberships[subject], memberships, " ")
    for (i = 1; i <= count; i++) profile = profile " " is_in_effect(memberships[i]) Object[memberships[i], "group"]
    return profile
}

# Compares the roles of a user or token with and without a permission. A tab stands for the subject in the result.
function compare_roles(subject, permission,    path, gained) {
    path = Object[permission, "path"]
    if (Object[permission, "role"] == "NoAccess") return "unblocks \t " path "\n"
    gained = list_gained_roles(subject, permission, path)
    if (gained == "") {
        sub(/\/?$/, "/*", path)
        gained = list_gained_roles(subject, permission, path)
    }
    return gained == "" ? "" : "gains \t " path " " gained "\n"
}

function list_gained_roles(subject, permission, path,    before, after, roles, count, i, gained) {
    before = " " find_roles(subject, path, permission) " "
    after = find_roles(subject, path, "")
    if (before ~ / Administrator / || index(" " after " ", " NoAccess ")) return ""
    count = split(after, roles, " ")
    for (i = 1; i <= count; i++) if (!index(before, " " roles[i] " ")) gained = add_word(gained, roles[i])
    return gained
}

# Returns the roles of a user or token on a path. The permission EXTRA counts in any case.
function find_roles(subject, path, extra,    level, roles, memberships, count, i) {
    count = split(Memberships[subject], memberships, " ")
    for (level = path; level != ""; level = get_parent(level)) {
        roles = add_roles("", subject, level, path, extra, 1)
        if (roles != "") return roles
        for (i = 1; i <= count; i++)
            roles = add_roles(roles, Object[memberships[i], "group"], level, path, extra, is_in_effect(memberships[i]))
        if (roles != "") return roles
    }
    return ""
}

function add_roles(roles, holder, level, path, extra, is_held,    permissions, count, i) {
    count = split(PermissionsAt[level, holder], permissions, " ")
    for (i = 1; i <= count; i++) {
        if (permissions[i] != extra && !(is_held && is_in_effect(permissions[i]))) continue
        if (level != path && get_value(permissions[i], "propagate") ~ /^0/) continue
        roles = add_word(roles, Object[permissions[i], "role"])
    }
    return roles
}

function is_in_effect(name) {
    return name != Removed && !(IsAfterAll ? is_going(name) : name in IsRemovedEarlier)
}

function get_parent(path) {
    if (path == "/" || !sub(/\/[^\/]*$/, "", path)) return ""
    return path == "" ? "/" : path
}
