# Prints the lines that refer to an interface or address and would stop working once
# another one takes its place. A line is harmless if the same line exists for the
# new one, or if it only configures the device, which stays.
#
# Variables Old and New: both are interfaces, or both are addresses.
# Each input line is "PLACE: TEXT". PLACE is the path of a file, or one of these:
#   in use     a running interface or program that depends on Old
#   in force   a firewall or routing rule in the kernel
#   to come    a rule that the new network files will add

BEGIN { Count = 0 }

/^to come:/ { ComingRule[normalize_rule(substr($0, length("to come:") + 1))] = 1; next }
{ read_reference($0) }

END { print_broken_references() }

function read_reference(line,    at) {
    at = index(line, ": ")
    Reference[++Count] = line
    Place[Count] = substr(line, 1, at - 1)
    Meaning[Count] = get_meaning(Place[Count], substr(line, at + 1))
    Exists[Place[Count], Meaning[Count]] = 1
}

# Returns TEXT without the parts that make no difference.
function get_meaning(place, text) {
    if (place == "in force") return expand_wildcards(expand_wildcards(text, Old, New), New, Old)
    if (text ~ / -j /) {
        gsub(/#/, "_", text)    # in an iptables rule it is part of a --comment
    } else {
        sub(/[ \t]#.*/, "", text)
        gsub(/[ \t\/=](logger|vnstat|tcpdump|iftop)[ \t][^;&|]*/, "", text)    # these only observe the link
    }
    sub(/^ Exec[A-Za-z]*=[-+!@]*/, " ", text)    # a command in a systemd unit
    return text
}

# Replaces each wildcard, such as "eth+", that matches NAME but not OTHER, with NAME.
function expand_wildcards(rule, name, other,    word, count, i, prefix, expanded) {
    count = split(rule, word, " ")
    expanded = ""
    for (i = 1; i <= count; i++) {
        prefix = word[i]
        if (sub(/[+*],?$/, "", prefix) && prefix != "" && index(name, prefix) == 1 && index(other, prefix) != 1)
            word[i] = name
        expanded = expanded " " word[i]
    }
    return expanded
}

function print_broken_references(    i) {
    for (i = 1; i <= Count; i++)
        if (is_broken(Place[i], Meaning[i])) print Reference[i]
}

# The place counts too: etcnet runs a hook for the interface in whose directory it is.
function is_broken(place, text,    new_place, new_text) {
    if (parse_address(Old) != "" || place ~ /^in (use|force)$/) {
        new_text = replace_everywhere(text)
    } else {
        if (has_only_link_commands(text) || is_link_script(place)) return 0
        new_text = move_commands(text, Old, New)
    }
    new_place = replace_everywhere(place)
    if (new_place == place && new_text == text) return 0
    return !((new_place, new_text) in Exists) && !is_rule_among(new_text, ComingRule)
}

# Unlike replace_name, this also replaces Old in a path, and before a prefix length.
function replace_everywhere(text,    at, done) {
    done = ""
    while ((at = index(text, Old)) > 0) {
        done = done substr(text, 1, at - 1)
        text = substr(text, at + length(Old))
        done = done (done ~ /[A-Za-z0-9_-]$/ || text ~ /^([A-Za-z0-9_-]|[.][0-9])/ ? Old : New)
    }
    return done text
}

# A script that only calls ethtool or the like may name the interface anywhere, for example in a test.
function is_link_script(path) {
    if (!(path in IsLinkScript)) IsLinkScript[path] = path ~ /^\// && count_link_commands_in_script(path) > 0
    return IsLinkScript[path]
}

# Returns -1 if the file is no script, or has another command that matters.
function count_link_commands_in_script(path,    line, count, total) {
    total = (getline line <path) > 0 && line ~ /^#!/ ? 0 : -1
    while (total >= 0 && (getline line <path) > 0) {
        count = count_link_commands(line)
        total = count < 0 ? -1 : total + count
    }
    close(path)
    return total
}
