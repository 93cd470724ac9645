# Combines a user's described groups with those that the realm manages. Such a membership is added once when it
# enters the description, and removed once when it leaves it.
#
# Word is the described "groups=LIST" or "groups+=LIST", or empty. If Output is "word", it prints the word to apply. If
# it is "record", it prints the whole new record, unsorted. The input:
#   user/NAME, user/NAME/group/GROUP    the record
#   user/NAME KEY VALUE                 the user's present options
#   complete                            all of this could be read

BEGIN {
    User = Suffix = ENVIRON["user"]
    sub(/.*@/, "-", Suffix)
    Prefix = User "/group/"
    add_groups(substr(Word, index(Word, "=") + 1), IsDescribed)
}
$0 == "complete" { IsComplete = 1; next }
NF == 1 && index($0, Prefix) == 1 { IsApplied[substr($0, length(Prefix) + 1)] = 1; next }
Output == "record" && (NF == 1 || $2 == "type") { print $1 }
$2 == "groups" { add_groups($3, IsPresent) }

function add_groups(list, set,    names, count, i) {
    count = split(list, names, ",")
    for (i = 1; i <= count; i++) {
        if (!(names[i] in IsDescribed)) Groups[++GroupCount] = names[i]
        set[names[i]] = 1
    }
}

function is_managed(group) {
    return length(group) > length(Suffix) && substr(group, length(group) - length(Suffix) + 1) == Suffix
}

function is_wanted(group) {
    if (!is_managed(group)) return group in IsDescribed || Word ~ /^groups[+]/
    return !(group in IsApplied) || group in IsDescribed && group in IsPresent
}

# If groups are exclusive, "groups+=" leaves the other memberships to a plan. It cannot remove one of the realm.
function print_word(    all, described, is_exact, i) {
    is_exact = Word ~ /^groups=/
    for (i = 1; i <= GroupCount; i++) {
        if (is_wanted(Groups[i])) all = all "," Groups[i]
        else if (Groups[i] in IsPresent) is_exact = 1
        if (is_wanted(Groups[i]) && Groups[i] in IsDescribed) described = described "," Groups[i]
    }
    print is_exact ? "groups=" substr(all, 2) : "groups+=" substr(described, 2)
}

# A membership that could not be added stays unrecorded, and one that could not be removed stays recorded.
function print_memberships(    group, i) {
    for (i = 1; i <= GroupCount; i++) {
        group = Groups[i]
        if (is_managed(group) && (group in IsApplied || group in IsDescribed && group in IsPresent)) print Prefix group
    }
}

END {
    if (!IsComplete) exit 1
    if (Output == "word") print_word()
    else print_memberships()
}
