# Finds the SDN objects that differ from the active configuration (pending_config in PVE::Network::SDN). The input:
#   described NAME OPTION...    an object of the description, and its described options
#   applied NAME                an object that an applied description has had
#   exclusive FILE              the description lists all objects of this file
#   except PATTERN              objects that are left to another tool
#   file FILE                   a file that may have changed since the activation, followed by
#   section ID TYPE [KEY VALUE] its records from read_sections
#   /KIND/ids/ID/KEY VALUE      the active configuration, from flatten_json
#
# It prints "own NAME" for an object whose change the description asks for, and "draft NAME" for any other.
# IsDescribed[NAME, OPTION] has the described options. Every described object has the option type.

# Values are compared as sets of words, because Proxmox VE reorders lists.
function add_value(side, name, key, value,    words, count) {
    HasOption[side, name, key] = 1
    for (count = split(value, words, /[,; ]+/); count > 0; count--) HasWord[side, name, key, words[count]] = 1
}

# A list of nodes is stored as the keys of an object (decode_value in PVE::Network::SDN::Zones::Plugin).
function add_active_value(    path, depth, file, value) {
    depth = split($1, path, "/")
    file = "sdn/" path[2] ".cfg"
    if (depth < 5 || path[3] != "ids" || !(file in IsCompared)) return
    value = substr($0, length($1) + 2)
    if (depth > 5 && path[5] ~ /^(exit)?nodes$/) value = path[6]
    add_value("active", file "/" path[4], path[5], value)
}

function is_own_removal(name,    pattern, file) {
    if (("file", name, "type") in HasOption) return 0
    for (pattern in IsException) if (matches_pattern(name, pattern)) return 0
    file = name
    sub(/[.]cfg\/.*/, ".cfg", file)
    return name in IsApplied || file in IsExclusive
}

function is_own_change(name, key) {
    if (!((name, "type") in IsDescribed)) return is_own_removal(name)
    # The alias is the only option that is unset when its key is deleted.
    if (key == "alias" && !(("file", name, key) in HasOption)) return 1
    return (name, key) in IsDescribed
}

function print_changes(    item, part, other_side, owner, name) {
    for (item in HasWord) {
        split(item, part, SUBSEP)
        name = part[2]
        other_side = part[1] == "file" ? "active" : "file"
        if ((other_side, name, part[3], part[4]) in HasWord) continue
        if (is_own_change(name, part[3])) owner[name] = "own"
        else if (!(name in owner)) owner[name] = "draft"
    }
    for (name in owner) print owner[name], name
}

$1 == "described" { for (Field = 3; Field <= NF; Field++) IsDescribed[$2, $Field] = 1 }
$1 == "described" { IsDescribed[$2, "type"] = 1 }
$1 == "applied" { IsApplied[$2] = 1 }
$1 == "exclusive" { IsExclusive[$2] = 1 }
$1 == "except" { IsException[$2] = 1 }
$1 == "file" { File = $2; IsCompared[File] = 1 }
$1 == "section" && NF == 3 { add_value("file", File "/" $2, "type", $3) }
$1 == "section" && NF > 4 { add_value("file", File "/" $2, $4, substr($0, length($1 $2 $3 $4) + 5)) }
/^\// { add_active_value() }
END { print_changes() }
