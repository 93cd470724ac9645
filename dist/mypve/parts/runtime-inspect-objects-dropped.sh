# --- Objects that an applied script has described, and this one does not. "git revert" also reverts the built scripts,
# so only the nodes know them: the first node has its last script, and the cluster has a record
#
# objects/dropped.awk compares those with $described_objects, and prints lines "VERDICT NAME". This file uses:
#   deleted   it was applied, and is no longer described      access   such an object still gives access
#   stays     any other dropped object that remains           takeover, found   it existed before it was described

# shellcheck disable=SC2016 # awk text
awk_object_names='
# --- shared/object_names.awk
# The names of cluster-wide objects in plans, and the patterns of "except" in [exclusive].

function starts_with(text, start) {
    return substr(text, 1, length(start)) == start
}

function ends_with(text, end) {
    return length(text) > length(end) && substr(text, length(text) - length(end) + 1) == end
}

# "*" matches any text. No other character is special.
function matches_pattern(text, pattern,    parts, count, i, at) {
    count = split(pattern, parts, "[*]")
    if (count == 1) return text == pattern
    if (!starts_with(text, parts[1])) return 0
    text = substr(text, length(parts[1]) + 1)
    for (i = 2; i < count; i++) {
        if (parts[i] == "") continue
        at = index(text, parts[i])
        if (!at) return 0
        text = substr(text, at + length(parts[i]))
    }
    return ends_with(" " text, parts[count])
}

# Returns the name of the group, token or user that holds a permission. A user name may contain "@" and "!", but a realm
# may not (user_regex and realm_regex in PVE::Auth::Plugin).
function name_holder(holder) {
    if (holder ~ /^@[^@]*$/) return "group/" substr(holder, 2)
    return (holder ~ /![^@]*$/ ? "token/" : "user/") holder
}
'
# shellcheck disable=SC2016 # awk text
awk_dropped_objects='
# --- objects/dropped.awk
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
#   described NAME, described all PREFIX, described except PATTERN    this script'\''s lines of set_described_objects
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

# A membership in a group of the user'\''s realm comes from a sync or a login, unless the description has added it and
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

# The firewall'\''s step reports its own deleted objects.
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

# --- objects/applied.awk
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

# These are the installer'\''s storages, and the objects that is_protected in exclusive/undescribed.awk would keep.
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

# --- objects/origins.awk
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
'
# shellcheck disable=SC2016,SC2034 # awk text; used by the chapters that record applied values
awk_checksum='
# --- shared/checksum.awk
# A checksum that shows whether a setting has been edited. It is not cryptographic.

# All intermediate results are below 2^53, so every awk computes them exactly.
function compute_checksum(text,    i, sum) {
    if (!("a" in ByteValue)) for (i = 1; i < 256; i++) ByteValue[sprintf("%c", i)] = i
    sum = 0
    for (i = 1; i <= length(text); i++) sum = (sum * 1000003 + ByteValue[substr(text, i, 1)]) % 2147483647
    return sprintf("%d", sum)
}
'

# set_described_objects <<END: reads the names of this script's cluster-wide objects. A line "all PREFIX" says that
# apply removes the other objects with this prefix, and "except PATTERN" leaves objects to another tool.
set_described_objects() {
    described_objects=$(cat)
    # apply replaces the last script before its first step.
    last_objects=$(list_script_objects "$(existing "$state_dir/newest.sh")")
}

# has_described_objects: returns whether this script lists its objects, which only the first node's does.
has_described_objects() {
    [ -n "${described_objects+set}" ]
}

# judge_dropped_objects [FINISHED-STEP [all]]: prints the verdicts. The objects of that step, or of all, count as
# applied. Each line of awk's input starts with its source, such as "last" or "planned".
judge_dropped_objects() {
    if ! has_described_objects; then return 0; fi
    if [ "$#" = 0 ] && has_answer verdicts; then
        printf '%s' "${prefetched_verdicts:+$prefetched_verdicts$line_break}"
        return 0
    fi
    recorded_objects=''
    if has_described_record; then recorded_objects=$(print_described_record); fi
    if [ -z "$described_objects$last_objects$recorded_objects" ]; then return 0; fi
    judged_in_check=''
    if [ "$call" = check ]; then judged_in_check=1; fi
    {
        printf '= %s\n%s\n' described "$described_objects" last "$last_objects" recorded "$recorded_objects" |
            awk '$1 == "=" { source = $2; next } { print source, $0 }'
        if [ "${1:-}" = access ]; then printf '%s\n' "${described:-}" | tr ' ' '\n' | sed -n 's|^sync/|handled &|p'; fi
        if is_applying && [ -n "${secret:-}" ]; then printf 'handled %s\n' "$secret"; fi
        read_realm_user_record | sed 's/^/applied /'
        if [ -n "$planned_changes${approved_plan:-}" ]; then
            printf '%s\n' "$planned_changes" "${approved_plan:-}" | sed -n 's/^change [^ ]* removal /planned /p'
        fi
        if list_present_objects; then echo complete; fi
    } | awk -v Now="$(date +%s)" -v IsChecking="$judged_in_check" -v FinishedStep="${1:-}" \
        -v IsRunFinished="${2:-}" "$awk_object_names$awk_dropped_objects"
}

# prefetch_dropped_verdicts: lets verify judge the objects once. In other runs, the verdicts change with each step.
prefetch_dropped_verdicts() {
    if [ "$call" != verify ] || has_answer verdicts; then return 0; fi
    if prefetched_verdicts=$(judge_dropped_objects); then remember_answer verdicts; fi
}

# has_deleted_imports: returns whether the description has lost some cluster-wide access since its import.
has_deleted_imports() {
    case $line_break${described_objects:-} in *"${line_break}imported "*) ;; *) return 1 ;; esac
}

# list_imminent_records: prints the lines that apply adds to the record before its first step, so that a plan sees them
# too: those of deleted imports, and of a last script that has recorded no objects.
list_imminent_records() {
    if has_deleted_imports || [ -z "$(read_described_lines version)" ]; then
        judge_dropped_objects | sed -n 's/^record //p'
    fi
}

# list_present_objects: prints the entries of user.cfg, and the sections of other files. Fails unless all could be read.
list_present_objects() {
    # While /etc/pve is not mounted, every file seems to be missing.
    pmxcfs_is_up || return 1
    print_encoded_user_entries || return 1
    named_files=$(printf '%s\n' "$described_objects" "$last_objects" "$recorded_objects" |
        awk '{ sub(/^object /, "") } sub(/[.]cfg\/.*/, ".cfg") && /^[a-z\/]+[.]cfg$/ && !seen[$0]++')
    # shellcheck disable=SC2086 # split into words
    read_section_files storage.cfg domains.cfg jobs.cfg $named_files || return 1
    case $named_files in *sdn/*) if has_unapplied_sdn_files; then echo sdn-pending; fi ;; esac
    pmxcfs_is_up
}

# print_encoded_user_entries: prints the entries of user.cfg. The described names are percent-encoded UTF-8, whereas
# Proxmox VE stores them in Latin-1.
print_encoded_user_entries() {
    user_entries=$(read_user_entries) || return 1
    printf '%s\n' "$user_entries" |
        perl -pe 'utf8::decode($_); utf8::encode($_); s/([^\n -~])/sprintf "%%%02X", ord $1/ge'
}

# has_unapplied_sdn_files: returns whether an SDN configuration file has changed since the last activation.
has_unapplied_sdn_files() {
    [ -e /etc/pve/sdn/.running-config ] || return 1
    [ -n "$(query_tree /etc/pve/sdn -name '*.cfg' ! -name ipams.cfg ! -name dns.cfg \
        -newer /etc/pve/sdn/.running-config)" ]
}

# find_dropped_objects: sets $dropped_objects to the verdicts "access NAME" and "stays NAME", for the output, the plan
# and the receipt. They are no results of a step.
find_dropped_objects() {
    dropped_objects='' dropped_verdicts=''
    # A node that has missed a change would take the objects of the newer build for deleted ones.
    if [ -z "${is_other_build:-}" ]; then dropped_verdicts=$(judge_dropped_objects); fi
    if [ -z "$dropped_verdicts" ]; then return 0; fi
    dropped_objects=$(printf '%s\n' "$dropped_verdicts" | sed -n '/^access /p; /^stays /p')
}

# list_dropped_objects: prints those verdicts.
list_dropped_objects() {
    printf '%s\n' "${dropped_objects:-}"
}

# list_deleted_access: prints the deleted users, tokens, memberships and permissions that still give access.
list_deleted_access() {
    if [ -n "${dropped_objects:-}" ]; then list_dropped_objects | sed -n 's/^access //p'; fi
}

# explain_dropped_objects: prints one warning with up to twenty that give access, and one for each of the others.
explain_dropped_objects() {
    set -- "$(printf '%s\n' "$dropped_objects" | awk '
        $1 == "access" && ++count <= 20 { names = names ", " $2 }
        END { print substr(names, 3) (count > 20 ? " (+" count - 20 ")" : "") }')"
    if [ -n "$1" ]; then printf '%s\n' "No longer described, but still giving access: $1. Remove them, or add them to except in [exclusive]."; fi
    printf '%s\n' "$dropped_objects" | sed -n 's/^stays //p' | while read -r dropped_name; do
        printf '%s\n' "$dropped_name is no longer described. If it still exists, it stays active until you remove it in the web interface."
    done
}

# warn_of_dropped_objects: outputs those warnings after the steps, and the takeovers, unless --quiet is given.
warn_of_dropped_objects() {
    if [ -n "$quiet" ] || [ -z "$dropped_verdicts" ]; then return 0; fi
    if [ "$call" = check ]; then for_each_line remark "$(explain_takeovers)"; fi
    if [ -n "$dropped_objects" ]; then for_each_line remark "$(explain_dropped_objects)"; fi
}

