# Reads the rules of [exclusive] and the cluster's objects. The program decides what is removed, and changes nothing.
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
