# Decides which objects are in the record of applied objects, and which of those a plan may remove. A name is no
# identity: it enters the record after its step has run, and leaves it once the object is gone or handed over.

$1 == "described" && $2 == "imported" { Imports[++ImportCount] = $3 }
$1 == "recorded" && $2 == "imported" { IsRecordedImport[$3] = 1 }

# Access that was deleted between an import and its first apply enters the record as found, but only once.
function add_deleted_imports(    i) {
    for (i = 1; i <= ImportCount; i++) {
        if (Imports[i] in IsRecordedImport) continue
        print "record imported", Imports[i]
        add_deleted_import(Imports[i])
    }
}

# The steps that own a key or a firewall entry judge its line.
function add_deleted_import(name) {
    if (sub(/^key\//, "", name) && match(name, /\/[^\/]*$/)) {
        print "record key", substr(name, 1, RSTART - 1), substr(name, RSTART + 1)
    } else if (name ~ /^firewall\/(node\/[^\/]*\/)?option\//) {
        print "record firewall-option", substr(name, 10)
    } else if (sub(/^firewall\/members\//, "", name)) {
        print "record firewall-members ipset/" name
    } else if (sub(/^firewall\//, "", name)) {
        print "record firewall", name
        print "record firewall-found", name
    } else {
        if (!was_applied_earlier(name)) IsRecordedObject[name] = IsRecordedAsFound[name] = 1
        add_name(name)
    }
}

function judge_applied_object(name) {
    if (get_step(name) == "" || !is_applied_object(name)) return
    if (!(name in IsDescribed)) {
        if (is_absent(name)) print "gone", get_step(name), name
        if (IsDisabled[name] && !is_excepted(name)) print "disabled", name
        if (is_absent(name) || is_excepted(name) || name in IsLeftToExceptedUser || is_never_removed(name)) return
        IsDeleted[name] = 1
        print (is_revoked(name) ? "revoked" : "deleted"), get_plan_name(name)
    }
    IsKeptInRecord[name] = 1
    print "record object", name
}

function was_applied_earlier(name) {
    return name in IsRecordedObject || !RecordsObjects && name in IsKnownFromEarlier
}

function is_applied_object(name) {
    if (was_applied_earlier(name) || name in IsHandled) return 1
    return name in IsDescribed && (IsRunFinished || get_step(name) == FinishedStep)
}

# An excepted user keeps its deleted groups with their permissions, and the roles of these and of its own
# permissions. The memberships of other users are still removed.
function find_objects_of_excepted_users(    name, group, holder, role) {
    for (name in Exists) {
        group = get_group(name)
        if (!is_deleted_group(group) || is_revoked(name)) continue
        if (is_excepted(get_owner(name))) IsLeftToExceptedUser[group] = 1
    }
    for (name in Exists) {
        if (name !~ /^acl\// || is_revoked(name)) continue
        holder = get_owner(name)
        role = name
        sub(/.*:/, "role/", role)
        if (holder in IsLeftToExceptedUser) IsLeftToExceptedUser[name] = 1
        if (holder in IsLeftToExceptedUser || is_excepted(holder)) IsLeftToExceptedUser[role] = 1
    }
}

# A group that is handed over leaves the record at the start of a run. Only the last script then still has it.
function is_deleted_group(group) {
    return !(group in IsDescribed) && (was_applied_earlier(group) || group in IsLast)
}

# Returns the step that applies an object, or "" if the name is not that of a removable object.
function get_step(name) {
    if (name ~ /^(acl|group|pool|realm|role|sync|token|user)\//) return "access"
    if (name ~ /^job\//) return "backup"
    if (name ~ /^status[.]cfg\//) return "metrics"
    if (name ~ /^priv\/acme\//) return "acme"
    if (name !~ /^(storage|[a-z\/]+[.]cfg)\//) return ""
    sub(/[.\/].*/, "", name)
    return name
}

# Returns whether a permission or membership belongs to a list that the description has completely.
function is_revoked(name,    list) {
    list = name
    if (name ~ /^acl\//) sub(/[^:]*$/, "", list)
    else if (get_group(name) != "") list = get_owner(name) "/group/"
    return list in IsReplaced
}

# These are the installer's storages, and the objects that is_protected in exclusive/undescribed.awk would keep.
function is_never_removed(name,    realm) {
    if (name ~ /^storage\/local-(btrfs|lvm|zfs)$/) return 1
    if (name !~ /^token\// && get_owner(name) == "user/root@pam") return 1
    if (get_group(name) != "") name = get_group(name)
    if (name ~ /^user\//) return creates_users(get_realm(name))
    for (realm in Realms) {
        if (name !~ /^group\// || !ends_with(name, "-" realm)) continue
        if (creates_users(realm) || assigns_groups(realm)) return 1
    }
    return 0
}

function creates_users(realm) {
    return realm in IsSynced || (realm, "autocreate") in IsRealmOptionSet
}

function assigns_groups(realm) {
    return (realm, "groups-autocreate") in IsRealmOptionSet || (realm, "groups-claim") in IsRealmOptionSet
}
