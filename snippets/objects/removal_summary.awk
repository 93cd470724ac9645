# Lists the removals of a plan, the most harmful first, and the line of [exclusive] that keeps the found objects.
#
# The input has "except PATTERN" for each present exception, "found NAME" for each deleted object that pvegen has found,
# and then the plan's changes. A removal may have the detail "effect RANK TEXT". Its rank is one of these:
#   1   data is deleted, or no longer protected
#   2   somebody gains access
#   3   a login or a service ends; this is the default
#   4   a permission or another setting is lost
#   5   the object is unused

$1 == "change" { IsInChanges = 1; IsRemoval = $3 == "removal" }
!IsInChanges && $1 == "except" { add_exception($2) }
!IsInChanges && $1 == "found" { IsFound[$2] = 1; add_exception($2) }
!IsRemoval { next }
$1 == "change" { Names[++Count] = substr($0, length($1 $2 $3) + 4); Rank[Count] = 3; IsRemoved[Names[Count]] = 1 }
$1 == "effect" && $2 ~ /^[1-5]$/ { Rank[Count] = $2 + 0; Effect[Count] = substr($0, length($1 $2) + 3) }
$0 == "mark grants-access" { GrantsAccess[Count] = 1 }

END {
    for (Level = 1; Level <= 5; Level++) {
        print_removals(Level, 1)
        print_removals(Level, 0)
    }
    except_access_of_found_tokens()
    if (RemovesFoundObject) print "keep " ENVIRON["keep"] "\nexcept = [" Exceptions "]"
}

# "*" replaces the characters that a description cannot contain.
function add_exception(pattern) {
    gsub(/[$`"\047\\]|[^ -~]/, "*", pattern)
    if (!(pattern in IsException)) Exceptions = Exceptions (Exceptions == "" ? "" : ", ") "\"" pattern "\""
    IsException[pattern] = 1
}

# A token never has more permissions than its user, with or without privilege separation (permissions in
# PVE::RPCEnvironment). An exception for a user covers its groups and roles.
function except_access_of_found_tokens(    i, user) {
    for (i = 1; i <= Count; i++) {
        if (Names[i] !~ /^token\// || !(Names[i] in IsFound)) continue
        user = substr(Names[i], length("token/") + 1)
        sub(/![^!]*$/, "", user)
        if (loses_access(user)) add_exception("user/" user)
    }
}

# Returns whether the plan removes the user, or one of its permissions or memberships.
function loses_access(user,    name) {
    for (name in IsRemoved) if (name ~ /^(acl|member)\// && index(name ":", ":" user ":")) return 1
    return ("user/" user) in IsRemoved
}

function get_rank(number) {
    return number in GrantsAccess && Rank[number] > 2 ? 2 : Rank[number]
}

function print_removals(rank, are_found,    i, text) {
    for (i = 1; i <= Count; i++) {
        if (get_rank(i) != rank || (Names[i] in IsFound) != are_found) continue
        text = Effect[i]
        if (are_found) {
            text = text (text == "" ? "" : "; ") ENVIRON["found"]
            RemovesFoundObject = 1
        }
        print "removal", Names[i] (text == "" ? "" : ": " text)
    }
}
