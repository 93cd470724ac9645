# Finds the removals that grant access. The permissions on a path replace the inherited ones, those of a user replace
# those of its groups, and NoAccess cancels all others (roles in PVE::AccessControl).
#
# With IsAfterAll, a removal is judged as if it were the last one. That result does not change while a plan is applied.
# Otherwise it is judged as if it were the next one.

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

# Returns the lines "gains SUBJECT PATH ROLES" and "unblocks SUBJECT PATH" for the removal of an object.
function list_grants(name, is_after_all,    names, count, i, found) {
    IsAfterAll = is_after_all
    if (name ~ /^acl\//) return list_permission_grants(name)
    count = split(name ~ /^member\// ? PermissionsOf[Object[name, "group"]] : Parts[name], names, " ")
    for (i = 1; i <= count; i++) {
        if (name ~ /^member\//) found = found compare_roles(Object[name, "user"], names[i], name)
        else if (name !~ /^storage\// && names[i] ~ /^acl\// && !(names[i] in IsUndescribed))
            found = found list_permission_grants(names[i])
    }
    return found
}

function list_permission_grants(permission,    holder, subjects, count, i, found) {
    holder = Object[permission, "holder"]
    count = split(holder ~ /^group\// ? Members[holder] : holder, subjects, " ")
    for (i = 1; i <= count; i++) found = found compare_roles(subjects[i], permission, permission)
    return found
}

# Compares the roles of a user or token with and without a permission, which it loses with the object REMOVED.
function compare_roles(subject, permission, removed,    path, gained) {
    if (subject == "user/root@pam" || IsAfterAll && is_going(subject)) return ""
    Removed = removed
    path = Object[permission, "path"]
    if (Object[permission, "role"] == "NoAccess") return "unblocks " subject " " path "\n"
    gained = list_gained_roles(subject, permission, path)
    if (gained == "") {
        sub(/\/?$/, "/*", path)
        gained = list_gained_roles(subject, permission, path)
    }
    return gained == "" ? "" : "gains " subject " " path " " gained "\n"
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
    return name != Removed && !(IsAfterAll && is_going(name))
}

function get_parent(path) {
    if (path == "/" || !sub(/\/[^\/]*$/, "", path)) return ""
    return path == "" ? "/" : path
}
