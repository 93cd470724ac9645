# ---------------------------------------------------------------------------
# Exclusive tables. An object that the description does not list is drift, and only "apply --plan" removes it.
#
# $maker is the node that removes them. find_removals sets $removals, and for_each_removal makes each object in it the
# current one: $removal_name, with its options, the effects and the commands of its removal. $removal_verdict is:
#   remove      it can be removed              unplanned   it could be, but the plan of this run lacks it
#   leaving     Proxmox VE is removing it      waits       other objects must be created or removed first
# Any other verdict names an obstacle that needs a manual step, such as in-use. $removal_cause has the details.
# CHAPTER exclusive ff5ad9563c8bb640d2958e28f07ec47ad6f77c5a87a00569981c47a93f00029b

# want_exclusive: ensures that the exclusive tables have no undescribed objects. Only the first node removes them: its
# history of applied scripts keeps an older script from removing what a newer one has added.
want_exclusive() {
    if [ "$phase" = need ]; then
        need_readable_objects
        return 0
    fi
    in_its_cluster 'no object has to be removed' || return 0
    if is_cluster_state_unknown; then
        point ok 'no object has to be removed' 'SKIP checked when /etc/pve is mounted'
        return 0
    fi
    find_removals || return 0
    if [ -n "$removals" ] && is_step_deferred; then
        for_each_removal defer_removal
        return 0
    fi
    if [ "$call" = apply ] && [ "$node" = "$maker" ]; then remove_planned_objects || return 0; fi
    if [ -z "$removals" ]; then same 'no object has to be removed'; fi
    for_each_removal report_removal
    if [ "$call" != verify ] && [ "$node" = "$maker" ] && ! uses_plan &&
        [ -n "$(list_removals remove)$(list_removals unplanned)" ]; then
        note "also: ""Only a plan removes objects: sh $again plan FILE; sh $again apply --plan FILE"
    fi
}

# defer_removal: skips the current object. During an upgrade it may belong to the description of the other release.
defer_removal() {
    defer_for_upgrade "$removal_name"
}

# need_readable_objects: requires that the cluster's objects can be read.
need_readable_objects() {
    if [ "$call" = verify ] || [ "$node" != "$maker" ] || ! pmxcfs_is_up || is_step_deferred; then return 0; fi
    find_removals || return 0
}

# remove_planned_objects: removes the objects that the plan names, in batches. It decides again after each batch, so
# that the guards see the present state. Fails if an object of a batch is still there afterwards.
remove_planned_objects() {
    while removals_before=$(list_removals remove) && [ -n "$removals_before" ]; do
        removal_batch='' is_batch_over=''
        for_each_removal remove_in_batch
        find_removals || return 1
        # A permission may have gone with its user or group.
        for_each_line report_removed "$(printf '%s\n' "$removals_before" | select_objects gone)"
        not_removed=$(printf '%s' "$removal_batch" | select_objects remaining | tail -n 1)
        if [ -n "$not_removed" ]; then
            failed --fault "exclusive.not_removed|thing=$not_removed" "$not_removed could not be removed, so the remaining removals were skipped" \
                said "$run_output" help 'Fix the cause, then apply the same plan again.'
            return 1
        fi
    done
}

# remove_in_batch: removes the current object if it belongs to the batch. A batch is one object, or consecutive access
# objects of one kind: there may be thousands of those, and no guest can start to use them.
remove_in_batch() {
    if [ "$removal_verdict" != remove ] || [ -n "$is_batch_over" ]; then return 0; fi
    # A name starts with its kind. Another kind waits for the next batch.
    case $removal_batch in '' | "${removal_name%%/*}"/*) ;; *) is_batch_over=1 && return 0 ;; esac
    case ${removal_name%%/*} in acl | member | token | user | group | role) ;; *) is_batch_over=1 ;; esac
    removal_batch=$removal_batch$removal_name$line_break
    stop_without_quorum
    request_removal
}

# request_removal: handles the removal of the current object as a change.
request_removal() {
    irreversible differs "$removal_name" 'remove' "$removal_options$removal_effects" remove_object
}

# select_objects gone|remaining <NAMES: prints the names of the objects that are in this state.
select_objects() {
    { list_remaining_objects | sed 's/^/listed /' && cat; } |
        awk -v state="$1" 'NF == 2 { is_listed[$2]; next } ($0 in is_listed) == (state == "remaining")'
}

# report_removed NAME: reports a completed removal.
report_removed() {
    changed "$1" 'remove'
}

# describe_remove_object: describes the removal of the current object, for a plan.
describe_remove_object() {
    printf 'removal %s\n' "$removal_name"
    print_removal_effect "$removal_name" "${removal_guest_counts:-}"
    case $line_break$removal_effects in *"${line_break}grants "*) printf 'mark grants-access\n' ;; esac
    for_each_line print_removal_command "$removal_commands"
    case $removal_commands in *' <GROUPS>'*) printf 'info %s\n' '<GROUPS> stands for the user'\''s remaining groups, which are read just before the command runs.' ;; esac
    if [ -n "$removal_replica" ]; then printf 'info %s\n' "$removal_replica"; fi
    if [ -n "$removal_options" ]; then printf 'info %s\n' 'The lines with a minus are its present settings.'; fi
    printf '%s' "$removal_options$removal_effects"
}

# print_removal_command COMMAND: prints a command for a plan.
print_removal_command() {
    with_words "$1" print_plan_command run
}

# with_words TEXT COMMAND...: runs the command with the words of TEXT as further arguments.
with_words() {
    words_left="$1 "
    shift
    while [ -n "$words_left" ]; do
        set -- "$@" "${words_left%% *}"
        words_left=${words_left#* }
    done
    "$@"
}

# report_removal: reports the current object, which is still there. apply has already made its removals.
report_removal() {
    explain_removal
    if [ "$removal_verdict" = remove ]; then
        case ${removal_name%%/*} in user | token | group | member | acl) note_revocation "$maker" ;; esac
    fi
    case $removal_verdict in
        remove | unplanned | waits | leaving) ;;
        *) note_blocked_removal "$removal_name" ;;
    esac
    if [ "$removal_verdict" = leaving ]; then
        point ok "$removal_name" 'SKIP Proxmox VE removes it with the job'\''s next run; see: pvesr status'
    elif [ "$call" = verify ]; then
        failed --fault "exclusive.undescribed|thing=$removal_name" "$removal_name is not in the description" \
            found "$removal_effects" diff "$removal_options" help "$removal_help"
    elif [ "$node" != "$maker" ]; then
        point ok "$removal_name" "SKIP not in the description; only the script of $maker removes objects"
        others_changes=$((others_changes + 1))
    elif [ "$removal_verdict" = remove ]; then
        warn_of_lost_recipient "$removal_name" "$removal_targets"
        request_removal
    elif [ "$removal_verdict" = unplanned ] || [ "$removal_verdict" = waits ]; then
        report_waiting_removal "$removal_name" "$removal_todo" --fault "exclusive.undescribed|thing=$removal_name" "$removal_name is not in the description" \
            diff "$removal_options$removal_effects" help "$removal_help"
    elif [ "$removal_verdict" = in-use ]; then
        report_task --fault "exclusive.in_use|thing=$removal_name" "$removal_name is not in the description, but it cannot be removed because it is used by: $removal_cause" \
            "TODO by hand: $removal_todo"
        detail help "Move or remove what uses it first. To keep $removal_name, describe it or add it to except in [exclusive]."
    else
        report_task --fault "exclusive.undescribed|thing=$removal_name" "$removal_name" "TODO by hand: $removal_todo"
        detail diff "$removal_options$removal_effects" help "$removal_help"
    fi
}

# explain_removal: sets $removal_todo and $removal_help for the current object.
explain_removal() {
    case $removal_verdict in
        in-use) removal_todo="remove it when it is no longer used by: $removal_cause" ;;
        ha-replica) removal_todo="remove it manually together with its replica, which an HA failover would otherwise start: pvesr delete ${removal_name#*/} (add --force if the target node is permanently dead)" ;;
        irreplaceable) removal_todo="remove it manually, after you have saved what Proxmox VE deletes with it: $removal_cause" ;;
        orphan) removal_todo="delete it from /etc/pve/user.cfg manually, because $removal_cause does not exist" ;;
        unrecognized) removal_todo='remove it manually, because its guest has no UUID or MAC address to show that it is the one that was described' ;;
        unknown) removal_todo='remove it manually, because pvegen does not know how to remove an object of this name or type safely' ;;
        waits) removal_todo="remove it with a later plan, because it waits for: $removal_cause" ;;
        *) removal_todo='remove' ;;
    esac
    case $removal_verdict in
        remove | unplanned) removal_method="remove it on $maker: sh $maker.sh plan FILE; sh $maker.sh apply --plan FILE" ;;
        *) removal_method=$removal_todo ;;
    esac
    removal_help="To keep it, describe it or add it to except in [exclusive]. Otherwise $removal_method"
}

# for_each_removal FUNCTION: calls the function for each object in $removals, which the $removal_... variables describe.
for_each_removal() {
    removal_options='' removal_effects='' removal_commands='' removal_replica='' removal_targets=''
    while read -r removal_field removal_text; do
        case $removal_field in
            option) removal_options=$removal_options-$removal_text$line_break ;;
            with) removal_effects="${removal_effects}with $removal_text$line_break" ;;
            replica)
                removal_replica="The replica of guest ${removal_text% *} stays on ${removal_text#* }, and is no longer updated. Delete it there before you add the guest to HA."
                ;;
            backs-up) removal_guest_counts=$removal_text ;;
            recipient) removal_targets="$removal_targets $removal_text" ;;
            gains | unblocks) with_words "$removal_text" add_grant "$removal_field" ;;
            run) removal_commands=${removal_commands:+$removal_commands$line_break}$removal_text ;;
            object)
                with_words "$removal_text" set_current_removal
                "$1" </dev/null
                removal_options='' removal_effects='' removal_commands='' removal_replica='' removal_targets=''
                ;;
        esac
    done <<END
$removals
END
}

# add_grant gains|unblocks SUBJECT PATH [ROLE...]: adds the access that a removal grants to $removal_effects.
add_grant() {
    grant_subject=$2 grant_path=$3
    if [ "$1" = unblocks ]; then
        set -- "$grant_subject is no longer blocked by NoAccess on $grant_path"
    else
        shift 3
        set -- "$grant_subject inherits $* on $grant_path"
    fi
    removal_effects="${removal_effects}grants $1$line_break"
}

# set_current_removal VERDICT NAME [CAUSE...]: sets the variables for an object's last line.
set_current_removal() {
    removal_verdict=$1 removal_name=$2
    shift 2
    removal_cause=$*
    case $removal_options in *%*) removal_options=$(decode_escapes "$removal_options")$line_break ;; esac
}

# --- The effect of a removal in words. A plan sorts its removals by a rank, from 1 (most harmful) to 5 (harmless)

# print_removal_effect OBJECT 'COUNT ONLY': prints its detail "effect RANK TEXT". Only a backup job has the numbers.
print_removal_effect() {
    case $1 in
        job/*) with_words "$2" print_backup_effect ;;
        replication.cfg/*) print_effect 1 'the guest'\''s replica is no longer updated' ;;
        user/*) print_effect 3 'can no longer log in' ;;
        token/*) print_effect 3 'programs that use it lose their access' ;;
        realm/*) print_effect 3 'nobody can log in through it' ;;
        storage/*) print_effect 3 'its data stays, but Proxmox VE can no longer use it' ;;
        ha/resources.cfg/*) print_effect 3 'the guest is not restarted after a failure' ;;
        notifications.cfg/*) print_effect 3 'its notifications are no longer sent' ;;
        status.cfg/*) print_effect 3 'the server gets no more metrics' ;;
        sync/*) print_effect 3 'the realm is no longer synchronised' ;;
        group/*) print_effect 4 'its members lose its permissions' ;;
        member/*) print_effect 4 'loses the group'\''s permissions' ;;
        acl/*) print_effect 4 'the holder loses this role' ;;
        ha/*) print_effect 4 'no longer restricts where guests run' ;;
        sdn/*) print_effect 4 'leaves the network of all nodes' ;;
        *) print_effect 5 'nothing that stays uses it' ;;
    esac
}

# print_backup_effect COUNT ONLY: does that for a backup job with COUNT guests, of which ONLY have no other job.
print_backup_effect() {
    case $1:$2 in
        0:0) print_effect 5 'backs up no guest at present' ;;
        1:0) print_effect 3 'a backup job of 1 guest' ;;
        *:0) print_effect 3 "a backup job of $1 guests" ;;
        *:1) print_effect 1 'the only backup job of 1 guest' ;;
        *) print_effect 1 "the only backup job of $2 guests" ;;
    esac
}

# warn_of_lost_recipient USER TARGETS: warns that these notification targets have no recipient without the user.
warn_of_lost_recipient() {
    for abandoned_target in $2; do
        note_warning "Without $1, the notification target ${abandoned_target#*/} has no recipient."
    done
}

# --- The list of undescribed objects. The step sets $exclusive_rules
#
# An awk program decides on each object, from the facts that these functions print. Its result, $removals, has the
# details of each object, followed by "object VERDICT NAME CAUSE". exclusive/verdicts.awk explains the verdicts.

# shellcheck disable=SC1003,SC2016 # awk text
awk_removals='
# --- exclusive/model.awk
# Reads the rules of [exclusive] and the cluster'\''s objects. The program decides what is removed, and changes nothing.
#
# The rules come first (pvegen/pve/removal_rules.py and pvegen/tables/exclusive/plan.py):
#   kind KIND PREFIX FILE TYPES      a kind of object and its known section types, in the order of removal
#   exclusive KIND                   objects of this kind must be described
#   command|nested|also KIND TEXT    see pvegen/pve/removal.toml
#   refers PREFIX KEY PREFIX         this option of the first objects names the second ones
#   locates PREFIX KEY               this option of these objects has paths
#   built-in PREFIX ID...            these objects are never removed
#   described NAME, except PATTERN
#   wanted NAME KEY VALUE            the described value of an option
# The node adds:
#   deleted NAME                     an applied description had the object, and this one lacks it
#   revoked NAME                     likewise, but an earlier step removes it without a plan
#   unrecognized NAME                the guest of this deleted object may be another one by now
#   NAME KEY VALUE                   an option of an existing object, from cluster_values
#   used NAME USER                   a guest, a node or a table of the description uses the object
#   used-path USER PATH              a guest or a node uses this path
#   guest VMID NODE                  the guest exists
#   irreplaceable NAME PATH          Proxmox VE would delete this file with the object
#   planned NAME                     the plan of this run removes the object
#   complete                         the last line: everything could be read
#
# IsApplying is set right before a removal. Otherwise the earlier steps are assumed to make their changes first.
#
# Names[1..NameCount] has the existing and the described objects. The fields of Object[NAME, FIELD] are:
#   kind, type              its kind, if the rules have it, and its section type
#   path, holder, role      the parts of a permission; holder is the name of an object
#   user, group             the user of a token or membership, and the group of a membership
#   options                 its present options, as lines "KEY VALUE"
# Present[NAME, KEY] has the same options by their names in Proxmox VE, such as mountpoint, network, origin, path,
# pool, propagate, realm, remove_job, storage, target, vgname, vmid, vms and vnet.

BEGIN { load_harmless_options(ENVIRON["declared"]) }

{ IsComplete = $0 == "complete" }
$1 == "kind" { Kinds[++KindCount] = $2; Prefix[$2] = $3; Definition[$2, "file"] = $4; KnownTypes[$2] = "," $5 "," }
$1 == "exclusive" { IsExclusive[$2] = 1 }
$1 ~ /^(command|nested|also)$/ { Definition[$2, $1] = substr($0, length($1 $2) + 3) }
$1 == "refers" { RefersFrom[++RefersCount] = $2; RefersKey[RefersCount] = $3; RefersTo[RefersCount] = $4 }
$1 == "locates" { LocatesFrom[++LocatesCount] = $2; LocatesKey[LocatesCount] = $3 }
$1 == "built-in" { for (Field = 3; Field <= NF; Field++) IsBuiltIn[$2 $Field] = 1 }
$1 == "except" && $2 ~ /[*]/ { Patterns[++PatternCount] = $2 }
$1 == "except" && $2 !~ /[*]/ { IsNamedException[$2] = 1 }
$1 == "described" { IsDescribed[$2] = 1; add_object($2) }
$1 == "deleted" { IsDeleted[$2] = 1 }
$1 == "revoked" { IsRevoked[$2] = 1 }
$1 == "unrecognized" { IsUnrecognized[$2] = 1 }
$1 == "wanted" { Wanted[$2, $3] = $4 }
$1 == "used" { ExternalUsers[$2] = add_word(ExternalUsers[$2], $3) }
$1 == "used-path" { PathUsers[++PathCount] = $2; ExternalPaths[PathCount] = substr($0, length($1 $2) + 3) }
$1 == "guest" { GuestNode[$2] = $3 }
$1 == "irreplaceable" { Irreplaceable[$2] = add_word(Irreplaceable[$2], $3) }
$1 == "planned" { IsPlanned[$2] = 1 }
$1 ~ /^acl:/ { read_permission(substr($1, 5), $2, $3); next }
$1 ~ /\// { read_option($1, $2, substr($0, length($1 $2) + 3)) }

function add_word(words, word) {
    if (index(" " words " ", " " word " ")) return words
    return words == "" ? word : words " " word
}

function add_object(name,    part) {
    if (name in IsListed) return
    IsListed[name] = 1
    Names[++NameCount] = name
    # gawk 5.2.1 can crash if an unset element is passed to a function.
    Object[name, "user"] = Object[name, "holder"] = ""
    if (name ~ /^acl\//) {
        split(substr(name, 5), part, ":")
        Object[name, "path"] = part[1]
        Object[name, "holder"] = name_holder(part[2])
        Object[name, "role"] = part[3]
    } else if (name ~ /^member\//) {
        split(substr(name, 8), part, ":")
        Object[name, "group"] = "group/" part[1]
        Object[name, "user"] = "user/" part[2]
    } else if (name ~ /^token\// && match(name, /![^!]*$/)) {
        Object[name, "user"] = "user/" substr(name, 7, RSTART - 7)
    }
}

function read_option(name, key, value,    members, count, i) {
    if (key == "type") {
        if (name in Exists) IsAmbiguous[name] = 1
        Exists[name] = 1
        add_object(name)
        Object[name, "type"] = value
    }
    Present[name, key] = Present[name, key] == "" ? value : Present[name, key] "," value
    Object[name, "options"] = Object[name, "options"] key " " value "\n"
    count = name ~ /^group\// && key == "members" ? split(value, members, /[,; ]+/) : 0
    for (i = 1; i <= count; i++)
        if (members[i] != "") read_option("member/" substr(name, 7) ":" members[i], "type", "member")
}

# Proxmox VE accepts more spellings than it writes. A permission that is misread might hide the use of a role.
function read_permission(path, grant, propagates,    name) {
    name = "acl/" path ":" grant
    if (NF != 3 || grant !~ /^[^:;]+:[A-Za-z0-9._-]+$/) Unreadable = "acl/" path
    if (name in Exists) return
    read_option(name, "type", "acl")
    read_option(name, "propagate", propagates)
}

# Returns the values, separated by commas, that an option has when objects are removed.
function get_value(name, key) {
    if (!((name, key) in Wanted)) return Present[name, key]
    return IsApplying ? Wanted[name, key] "," Present[name, key] : Wanted[name, key]
}

function get_id(name) {
    return substr(name, length(Prefix[Object[name, "kind"]]) + 1)
}

# Several kinds may share a prefix. An object of an unknown type gets the last of them.
function find_kind(name,    i, found) {
    for (i = 1; i <= KindCount; i++) {
        if (!starts_with(name, Prefix[Kinds[i]])) continue
        found = Kinds[i]
        if (index(KnownTypes[found], "," Object[name, "type"] ",")) break
    }
    return found
}

# --- exclusive/undescribed.awk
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

# --- exclusive/verdicts.awk
# Decides what happens to each undescribed object. Verdict[NAME] is one of these, and Cause[NAME] explains it:
#   remove          it is removed
#   unplanned       it would be removed, but the plan of this run does not have it
#   waits           other objects must be created or removed first
#   in-use          objects that stay need it
#   ha-replica      it is the replication job of this HA resource, and a failover would start its outdated replica
#   leaving         Proxmox VE is already removing it
#   irreplaceable   its removal would delete a key
#   orphan          its user or group does not exist, so Proxmox VE'\''s commands reject it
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
    # HA'\''s recovery does not look at replication (select_service_node in PVE::HA::Manager).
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

# --- exclusive/storages.awk
# Finds the users of a storage that do not name it. Proxmox VE neither unmounts a removed storage nor logs out of its
# iSCSI target (delete in PVE::API2::Storage::Config), so such a user fails only after the next reboot.

# Links the paths in the options of a storage, a directory mapping or a backup job.
function link_paths(name,    i, items, count) {
    for (i = 1; i <= LocatesCount; i++) {
        if (!starts_with(name, LocatesFrom[i])) continue
        for (count = split(get_value(name, LocatesKey[i]), items, /[,;]/); count > 0; count--) {
            sub(/^path=/, "", items[count])
            link_path(name, items[count])
        }
    }
}

function link_external_paths(    i) {
    for (i = 1; i <= PathCount; i++) link_path(PathUsers[i], ExternalPaths[i])
}

# A path uses the storage in which it lies. A directory that a guest gets also uses the storages below it.
function link_path(user, path,    storage, roots, count) {
    if (path !~ /^\//) return
    path = normalize_path(path)
    if (!HasStorageRoots++) find_storage_roots()
    for (storage in StorageRoots) {
        if (storage == user) continue
        for (count = split(StorageRoots[storage], roots, "\n"); count > 0; count--) {
            if (!starts_with(path, roots[count]) && !(user ~ /^(guest|mapping)\// && starts_with(roots[count], path)))
                continue
            if (is_present(user)) add_user(storage, user)
            else add_external_user(storage, user)
        }
    }
}

# Sets StorageRoots to the directories of each undescribed storage, one on each line.
function find_storage_roots(    name, type) {
    for (name in IsUndescribed) {
        if (name !~ /^storage\//) continue
        type = Object[name, "type"]
        add_storage_root(name, Present[name, "path"])
        # This is the default of check_config in these plugins.
        if (type ~ /^(nfs|cifs|cephfs|glusterfs)$/ && Present[name, "path"] == "")
            add_storage_root(name, "/mnt/pve/" get_id(name))
        if (type ~ /^lvm/) add_storage_root(name, "/dev/" Present[name, "vgname"])
        if (type != "zfspool") continue
        add_storage_root(name, Present[name, "mountpoint"])
        add_storage_root(name, "/" Present[name, "pool"])
        add_storage_root(name, "/dev/zvol/" Present[name, "pool"])
    }
}

function add_storage_root(name, path) {
    if (path == "") return
    path = normalize_path(path)
    if (name in StorageRoots) path = StorageRoots[name] "\n" path
    StorageRoots[name] = path
}

# Returns the path with one final slash. Non-ASCII text is escaped only in some sources, so it all counts as equal.
function normalize_path(path) {
    path = path "/"
    gsub(/(%[89A-F][0-9A-F]|[^ -~])+/, "?", path)
    while (sub(/\/[.]?\//, "/", path)) continue
    return path
}

# A shared volume group without "base" may be on any SAN storage, as it is when multipath lies in between.
function link_possible_bases(name,    other) {
    if (get_value(name, "type") !~ /^lvm(,|$)/ || !is_enabled(get_value(name, "shared"))) return
    if (get_value(name, "base") ~ /[^,]/) return
    for (other in IsUndescribed)
        if (other ~ /^storage\// && Object[other, "type"] ~ /^(iscsi|nvmeof)$/) add_user(other, name)
}

# --- exclusive/grants.awk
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

# --- exclusive/effects.awk
# Finds the effects of a removal that depend on other objects, as they will be after the whole plan. It prints:
#   backs-up COUNT ONLY   the number of a backup job'\''s guests, and of those that no remaining job has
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

# --- exclusive/print.awk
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
        # Memberships are objects of their own. The others repeat an option, or change without anybody'\''s decision.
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
'

default_content='dir=images,rootdir btrfs=images,rootdir lvm=images lvmthin=images,rootdir zfspool=images,rootdir nfs=images cifs=images iscsi=images iscsidirect=images nvmeof=images zfs=images rbd=images cephfs=backup pbs=backup esxi=import'

# find_removals: sets $removals. If anything cannot be read, it reports that and fails.
find_removals() {
    removes_now=''
    if is_applying; then removes_now=1; fi
    if removals=$(list_removal_facts |
        declared=$harmless_options awk -v IsApplying="$removes_now" -v DefaultContent="$default_content" \
            "$awk_harmless$awk_object_names$awk_removals"); then
        return 0
    fi
    failed --fault 'exclusive.unreadable' 'the cluster'\''s objects and guests cannot be read completely, so nothing is removed' found "$removals" help 'Check that the files in /etc/pve can be read (systemctl status pve-cluster). If a permission is named above, correct its line in /etc/pve/user.cfg.'
    removals=''
    return 1
}

# list_removal_facts: prints the input of that program. The last line is missing if anything cannot be read.
list_removal_facts() {
    printf '%s\n' "${removal_rules:-}" "$exclusive_rules" "${deleted_objects:-}"
    if is_following_plan; then printf '%s\n' "${approved_plan:-}" | sed -n 's/^change exclusive removal /planned /p'; fi
    # While /etc/pve is not mounted, every file seems to be missing.
    pmxcfs_is_up || return 1
    for removal_source in $removal_sources; do
        cluster_values "$removal_source" || return 1
    done
    list_guest_references && list_acme_references && list_backup_defaults && list_storage_keys &&
        pmxcfs_is_up && echo complete
}

# list_guest_references: prints "used OBJECT guest/VMID" for the storages, mappings and VNets of all guests. Their
# snapshots and pending changes count too. It also lists the guests, and the paths that they use.
list_guest_references() {
    printf '%s\n' /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf |
        sed -n 's|.*/\([^/]*\)/[^/]*/\([0-9]*\)[.]conf$|guest \2 \1|p'
    guest_texts=$(print_guest_lines /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf) || return 1
    printf '%s\n' "$guest_texts" | awk "$awk_properties$awk_guests"'
        Key ~ /^net[0-9]+$/ { print "used", "sdn/vnets.cfg/" get_property($0, "bridge"), "guest/" GuestId }
        Key == "vmstatestorage" { print "used", "storage/" $0, "guest/" GuestId }
        Key ~ /^virtiofs[0-9]+$/ { print "used", "mapping/directory.cfg/" get_source($0), "guest/" GuestId }' ||
        return 1
    referenced_disks=$(printf '%s\n' "$guest_texts" | parse_guest_disks) || return 1
    printf '%s\n' "$referenced_disks" | awk '
        function print_use(name) { print "used", name, guest }
        { guest = "guest/" $3; key = $5; source = $6 }
        source ~ /^mapping=/ { print_use("mapping/" (key ~ /^usb/ ? "usb" : "pci") ".cfg/" substr(source, 9)) }
        source ~ /^\// { print "used-path", guest, substr($0, index($0, " /") + 1) }
        match(source, /^[^\/:]+:/) { print_use("storage/" substr(source, 1, RLENGTH - 1)) }'
}

# list_acme_references: prints "used OBJECT node/NAME" for the ACME plugins of all nodes.
list_acme_references() {
    for node_config in /etc/pve/nodes/*/config; do
        if [ ! -e "$node_config" ]; then continue; fi
        config_owner=${node_config%/config}
        sed -n "s|^acmedomain.*plugin=\([^,[:space:]]*\).*|used priv/acme/plugins.cfg/\1 node/${config_owner##*/}|p" \
            "$node_config" || return 1
    done
}

# list_backup_defaults: prints "used OBJECT FILE" for the storages that this node's backups use by default, and
# their paths (read_vzdump_defaults in PVE::VZDump).
list_backup_defaults() {
    if [ ! -e /etc/vzdump.conf ]; then return 0; fi
    awk -F '[: \t\r]+' "$awk_properties"'
        $1 == "storage" { print "used", "storage/" $2, FILENAME }
        $1 ~ /^(dumpdir|tmpdir|script)$/ && index($0, "/") { print "used-path", FILENAME, substr($0, index($0, "/")) }
        $1 == "fleecing" { print "used", "storage/" get_property($2, "storage"), FILENAME }' /etc/vzdump.conf
}

# list_storage_keys: prints "irreplaceable OBJECT PATH" for the files that "pvesm remove" deletes, and that no server
# can issue again (on_delete_hook in PVE::Storage::PBSPlugin and RBDPlugin).
list_storage_keys() {
    for storage_key in /etc/pve/priv/storage/*.enc /etc/pve/priv/storage/*.master.pem /etc/pve/priv/ceph/*.conf; do
        key_owner=${storage_key##*/}
        case $key_owner in *.master.pem) key_owner=${key_owner%.pem} ;; esac
        if [ -e "$storage_key" ]; then printf 'irreplaceable storage/%s %s\n' "${key_owner%.*}" "$storage_key"; fi
    done
}

# list_removals VERDICT: prints the names of the objects with this verdict.
list_removals() {
    printf '%s\n' "$removals" | sed -n "s/^object $1 \([^ ]*\).*/\1/p"
}

# list_remaining_objects: prints the names of all undescribed objects, except those that Proxmox VE is removing.
list_remaining_objects() {
    printf '%s\n' "$removals" | awk '$1 == "object" && $2 != "leaving" { print $3 }'
}

# --- Removing an undescribed object

# remove_object: logs the current object, so that it can be described again, and runs the commands that remove it. Their
# exit status is unreliable, so the caller reads the configuration again and reports the result.
remove_object() {
    note "removing $removal_name:"
    if [ -n "$removal_options$removal_effects" ]; then
        out "$(margin '    #   ' "$removal_options$removal_effects")" lines
    fi
    if [ -n "$removal_replica" ]; then note "also: $removal_replica"; fi
    for_each_line run_removal_command "$removal_commands"
    differs_how='' differs_shown=''
}

# run_removal_command COMMAND: runs one command of a removal. A failure ends the batch, because the later removals may
# depend on this one.
run_removal_command() {
    case $1 in *' <GROUPS>')
        other_groups=$(list_other_groups "${removal_name#member/}") || { is_batch_over=1 && return 0; }
        set -- "${1%<GROUPS>}$other_groups"
        ;;
    esac
    with_words "$1" run "$removal_name" in_utf8 || is_batch_over=1
}

# list_other_groups GROUP:USER: prints the user's other groups, separated by commas. They are read now, because an
# outdated list would restore a membership that has just been removed.
list_other_groups() {
    account_values=$(cluster_values user) && pmxcfs_is_up || return 1
    printf '%s\n' "$account_values" | awk -v group="group/${1%%:*}" -v user="${1#*:}" '
        $1 ~ /^group\// && $1 != group && $2 == "members" {
            gsub(/[,;]/, " ")
            if (index($0 " ", " " user " ")) found = found "," substr($1, 7)
        }
        END { print substr(found, 2) }'
}

