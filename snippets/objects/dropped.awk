# Judges the objects that earlier scripts have described. For each, it prints those of these lines that apply:
#   record NAME          a user, token, membership or permission that a later script must know
#   record object NAME   an object that a step has applied, and that a plan may have to remove
#   record firewall NAME likewise, from a last script that has recorded none; the step "firewall" then takes over
#   record KEYWORD TEXT  a key or a firewall entry of an import, in the form that its step records
#   record found NAME    such an object existed before it was first applied
#   record new NAME      a described object that was missing, and that no step has applied yet
#   takeover STEP NAME   a described object exists, and this step has yet to apply it
#   deleted NAME         an applied object is no longer described, and may still exist
#   gone STEP NAME       such an object no longer exists, and leaves the record
#   disabled NAME        such a user still exists, but is disabled
#   found NAME           that deleted object is recorded as found
#   revoked NAME         like "deleted", but any apply removes it
#   access NAME          it is no longer described, and still gives access
#   stays NAME           any other object that the last script has described, that this one does not, and that stays
#
# The input:
#   described NAME, described all PREFIX, described except PATTERN    this script's lines of set_described_objects
#   described imported NAME     an import has found this object, which is no longer described
#   recorded imported NAME      that name has entered the record before
#   last NAME, recorded NAME    the objects of the last script, in sorted order, and those of the record
#   recorded object NAME        an applied object. Without "recorded version 2", all of the above count as applied
#   recorded firewall NAME      an applied object of the firewall
#   recorded found|new NAME     see above
#   handled NAME                this run has applied the object of a secret, or a sync job, which may have any ID
#   applied NAME                a line of the record of the users of realms
#   planned NAME                the plan removes this object
#   TYPE:FIELD:...              an entry of user.cfg
#   FILE ID TYPE [KEY VALUE]    a section of a file in /etc/pve
#   sdn-pending                 the SDN configuration has changes that are not active yet
#   complete                    these files could be read
#
# Now is the time in seconds. IsChecking is set if apply has yet to make its changes. FinishedStep has just been
# applied, and IsRunFinished is set if all steps have.

$1 == "described" && $2 == "all" { IsReplaced[$3] = 1 }
$1 == "described" && $2 == "except" { Patterns[++PatternCount] = $3 }
$1 == "described" && NF == 2 { IsDescribed[$2] = 1 }
$1 == "last" { IsLast[$2] = 1 }
$1 ~ /^(described|last|recorded)$/ && NF == 2 { add_name($2) }
$1 ~ /^(last|recorded)$/ && NF == 2 { IsKnownFromEarlier[$2] = 1 }
$1 == "recorded" && $2 == "object" { IsRecordedObject[$3] = 1; add_name($3) }
$1 == "recorded" && $2 == "firewall" { IsLeftToFirewall["firewall/" $3] = 1 }
$1 == "recorded" && $2 == "found" { IsRecordedAsFound[$3] = 1 }
$1 == "recorded" && $2 == "new" { IsRecordedAsNew[$3] = 1 }
$1 == "recorded" && $2 == "version" { RecordsObjects = 1 }
$1 == "handled" && ($2 in IsDescribed || $2 ~ /^sync\//) { IsHandled[$2] = 1; add_name($2) }
$1 == "applied" { IsApplied[$2] = 1 }
$1 == "planned" { sub(/\/[|]/, "/"); IsPlanned[$2] = IsReplaced[$2 "/"] = 1 }
$1 ~ /^[a-z]+:/ { read_entry($0) }
$1 == "storage.cfg" { Exists["storage/" $2] = 1 }
$1 == "domains.cfg" { Exists["realm/" $2] = Realms[$2] = 1 }
$1 == "jobs.cfg" { Exists[($3 == "realm-sync" ? "sync/" : "job/") $2] = HasNamedJobs = 1 }
$1 ~ /[.]cfg$/ { Exists[$1 "/" $2] = 1 }
$1 == "domains.cfg" && $4 == "sync-defaults-options" { IsSynced[$2] = 1 }
$1 == "domains.cfg" && ($3 ~ /^(ad|ldap)$/ || $4 == "groups-claim") { SetsGroups[$2] = 1 }
$1 == "jobs.cfg" && $3 == "realm-sync" && $4 == "realm" { IsSynced[$5] = 1 }
$1 == "domains.cfg" && $5 !~ /^(0|no|off|false)$/ { IsRealmOptionSet[$2, $4] = 1 }
$0 == "sdn-pending" { IsSdnPending = 1 }
$0 == "complete" { IsComplete = 1 }

function add_name(name) {
    if (!(name in IsListed)) Names[++NameCount] = name
    IsListed[name] = 1
}

# Follows parse_user_config in PVE::AccessControl.
function read_entry(line,    field, name, items, count, i) {
    split(line, field, ":")
    name = field[1] "/" field[2]
    Exists[name] = 1
    if (field[1] == "user") {
        IsDisabled[name] = field[3] ~ /^0?$/
        IsEnabled[name] = !IsDisabled[name] && !has_expired(field[4])
    }
    if (field[1] == "token") {
        IsEnabled[name] = !has_expired(field[3])
        HasOwnPermissions[name] = field[4] !~ /^0?$/
    }
    if (field[1] == "group") Members[name] = field[3]
    count = split(field[1] == "group" ? field[3] : field[1] == "acl" ? field[4] : "", items, /[,; ]+/)
    for (i = 1; i <= count; i++) {
        if (field[1] == "group") Exists["user/" items[i] "/" name] = 1
        else add_permissions(field[3], items[i], field[5])
    }
}

function add_permissions(path, holder, role_list,    roles, name, i) {
    for (i = split(role_list, roles, /[,; ]+/); i > 0; i--) {
        name = "acl/" path ":" holder ":" roles[i]
        Exists[name] = 1
        if (roles[i] != "NoAccess" && !(IsChecking && name in IsPlanned)) HasRole[name_holder(holder)] = 1
    }
}

function has_expired(time) {
    return time + 0 > 0 && time + 0 < Now + 0
}

function is_access_object(name) {
    return name ~ /^(user|token|acl)\//
}

# Returns the group of a membership, "user/USER/group/GROUP", or else "". A user name contains no "/".
function get_group(name) {
    return sub(/^user\/[^\/]*\//, "", name) ? name : ""
}

# Returns the name that plans and exceptions use.
function get_plan_name(name) {
    return get_group(name) == "" ? name : "member/" substr(get_group(name), 7) ":" substr(get_owner(name), 6)
}

function get_realm(user) {
    sub(/.*@/, "", user)
    return user
}

# Returns the user of a token or membership, the holder of a permission, or "".
function get_owner(name,    parts) {
    if (get_group(name) != "") return substr(name, 1, length(name) - length(get_group(name)) - 1)
    if (name ~ /^token\// && match(name, /![^!]*$/)) return "user/" substr(name, 7, RSTART - 7)
    return name ~ /^acl\// && split(name, parts, ":") == 3 ? name_holder(parts[2]) : ""
}

function is_excepted(name,    i) {
    if (name == "") return 0
    for (i = 1; i <= PatternCount; i++) if (matches_pattern(get_plan_name(name), Patterns[i])) return 1
    return is_excepted(get_owner(name)) || is_excepted(get_group(name))
}

# Before Proxmox VE 7.1, a backup job is in another file.
function is_gone(name) {
    return is_absent(name) && (name !~ /^job\// || HasNamedJobs)
}

# A removed SDN object stays in effect until the configuration is activated.
function is_absent(name) {
    return IsComplete && get_step(name) != "" && !(name in Exists) && !(name ~ /^sdn\// && IsSdnPending)
}

function has_prefix(name, prefixes,    prefix) {
    for (prefix in prefixes) if (starts_with(name, prefix)) return 1
    return 0
}

function is_removed_by_apply(name) {
    return get_plan_name(name) in IsPlanned || get_group(name) in IsPlanned || has_prefix(name, IsReplaced)
}

# A membership in a group of the user's realm comes from a sync or a login, unless the description has added it and
# apply has yet to remove it.
function is_set_by_realm(membership,    user) {
    user = get_owner(membership)
    if (!(get_realm(user) in SetsGroups) || !ends_with(membership, "-" get_realm(user))) return 0
    return !(membership in IsApplied)
}

# Follows check_user_enabled and verify_token in PVE::AccessControl. root@pam exists even without an entry.
function can_log_in(name,    members, i) {
    if (name ~ /^group\//) {
        for (i = split(Members[name], members, /[,; ]+/); i > 0; i--) if (can_log_in("user/" members[i])) return 1
        return 0
    }
    if (!(name in Exists)) return name == "user/root@pam"
    return IsEnabled[name] && (name ~ /^user\// || can_log_in(get_owner(name)))
}

# root@pam has all privileges anyway, and a token without privilege separation has those of its user.
function gives_access(name,    holder) {
    holder = get_owner(name)
    if (get_group(name) != "") return get_group(name) in HasRole && can_log_in(holder) && !is_set_by_realm(name)
    if (name ~ /^acl\//) {
        if (name ~ /:NoAccess$/ || holder == "user/root@pam") return 0
        return can_log_in(holder) && (holder !~ /^token\// || HasOwnPermissions[holder])
    }
    return can_log_in(name) && !(name ~ /^user\// && get_realm(name) in IsSynced)
}

function is_remaining_access(name) {
    if (!(name in IsListed) || name in IsDescribed || !is_access_object(name) || !(name in Exists)) return 0
    return gives_access(name)
}

# A user or token stands for its tokens, memberships and permissions, because they go with it.
function goes_with_owner(name,    owner) {
    owner = get_owner(name)
    return owner != "" && (owner in IsPlanned || is_remaining_access(owner) || goes_with_owner(owner))
}

function judge(name) {
    judge_applied_object(name)
    judge_origin(name)
    if (!RecordsObjects && name in IsLast && name ~ /^firewall\// && name !~ /^firewall\/group\/pvegen\//) {
        IsLeftToFirewall[name] = 1
        print "record firewall", substr(name, 10)
    }
    if (name in IsDescribed) {
        if (is_access_object(name)) print "record", name
        return
    }
    if (is_gone(name)) return
    if (is_excepted(name)) {
        IsCovered[name "/"] = 1
        return
    }
    if (name in IsLeftToExceptedUser) {
        if (name in IsLast) print "stays", name
        return
    }
    if (is_access_object(name)) print "record", name
    if (goes_with_owner(name) || IsChecking && is_removed_by_apply(name)) return
    if (is_remaining_access(name)) print "access", get_plan_name(name)
    else if (name in IsLast && stays(name)) print "stays", name
    # An object stands for its parts, such as the rules of a firewall group, or the groups of a user. They follow it.
    if (name !~ /^(acl|pool)\//) IsCovered[name "/"] = 1
}

# The firewall's step reports its own deleted objects.
function stays(name) {
    if (name in IsDeleted || name in IsLeftToFirewall) return 0
    return !is_removed_by_apply(name) && !has_prefix(name, IsCovered)
}

END {
    print "record version 2"
    add_deleted_imports()
    if (PatternCount) find_objects_of_excepted_users()
    for (Number = 1; Number <= NameCount; Number++) judge(Names[Number])
}
