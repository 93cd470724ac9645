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
