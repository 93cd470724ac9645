# Prints the names of up to twenty undescribed objects, and the number of the others. The first input line lists the
# described objects. The rest are lines "OBJECT KEY VALUE" of cluster_values, in which each object has the key "type".
# Exclusive lists the kinds to leave out, between spaces.

NR == 1 {
    for (Field = 1; Field <= NF; Field++) Described[$Field] = 1
    next
}

# A permission is not listed beside its undescribed user, group or token. Its key is "HOLDER:ROLE".
$1 ~ /^acl:/ {
    if (!(name_holder($2) in Undescribed)) add_object("acl/" substr($1, 5) ":" $2)
    next
}

# Nor is a token listed beside its undescribed user.
$1 ~ /^token/ && (name_token_owner($1) in Undescribed) {
    Undescribed[$1] = 1
    next
}

# Each datacenter option counts as an object.
$1 == "options" {
    add_object("options/" $2)
    next
}

$2 == "type" { add_object($1) }

END {
    if (Count > 20) Names = Names " (+" (Count - 20) ")"
    print substr(Names, 2)
}

function add_object(name) {
    if (name in Described || name in Undescribed) return
    Undescribed[name] = 1
    if (index(Exclusive, " " get_kind(name) " ")) return
    if (++Count <= 20) Names = Names " " name
}

# The kind is the path of a configuration file, or else the first part of the name.
function get_kind(name) {
    if (!sub(/[.]cfg\/.*/, ".cfg", name)) sub(/\/.*/, "", name)
    return name
}

function name_holder(holder) {
    sub(/:[^:]*$/, "", holder)
    if (holder ~ /^@/) return "group/" substr(holder, 2)
    if (holder ~ /!/) return "token/" holder
    return "user/" holder
}

function name_token_owner(token) {
    sub(/^token/, "user", token)
    sub(/!.*/, "", token)
    return token
}
