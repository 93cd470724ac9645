# The value of bridge-ports and bond-slaves: names, "none", and patterns after the words "regex" and "glob"
# (bridge-utils-interfaces(5); parse_port_list in ifupdownaddons/modulebase.py of ifupdown2).

function has_port_pattern(ports) {
    return ports ~ /(^| )(all|regex|noregex|glob|noglob)( |$)/
}

# Returns the ports that the list gives by name or by a simple glob.
function list_named_ports(ports,    word, names) {
    for (; ports != ""; ports = drop_first_word(ports)) {
        word = get_first_word(ports)
        if (word == "regex" || word == "glob") ports = drop_first_word(ports)
        if (word == "glob") names = names " " expand_glob(get_first_word(ports))
        else if (!has_word("none all regex noregex noglob", word)) names = names " " word
    }
    return squeeze_spaces(names)
}

# Expands eth0-3, eth[0-3] and eth0-3.100. Returns "" for any other form.
function expand_glob(glob,    bounds, number, names) {
    if (!match(glob, /\[[0-9]+-[0-9]+\]/) && !match(glob, /[0-9]+-[0-9]+/)) return ""
    split(substr(glob, RSTART, RLENGTH), bounds, /[^0-9]+/)
    if (bounds[1] == "") {
        bounds[1] = bounds[2]
        bounds[2] = bounds[3]
    }
    if (bounds[2] - bounds[1] > 4096 || bounds[2] + 0 > 99999) return ""
    for (number = bounds[1] + 0; number <= bounds[2] + 0; number++)
        names = append_word(names, substr(glob, 1, RSTART - 1) number substr(glob, RSTART + RLENGTH))
    return names
}

function lists_port(ports, name,    pattern) {
    if (has_word(list_named_ports(ports), name)) return 1
    for (; has_word(ports, "regex"); ports = drop_pair(ports, "regex")) {
        pattern = find_word_after(ports, "regex")
        gsub(/\\d/, "[0-9]", pattern)
        if (!is_simple_regex(pattern)) continue
        sub(/^\^/, "", pattern)
        if (name ~ ("^(" pattern ")")) return 1
    }
    return 0
}

# The pattern is written for Python or grep. awk aborts on one that it cannot compile, so only a common subset is used.
function is_simple_regex(pattern) {
    while (match(pattern, /\[[0-9a-z]-[0-9a-z]\]/)) {
        if (substr(pattern, RSTART + 1, 1) > substr(pattern, RSTART + 3, 1)) return 0
        pattern = substr(pattern, 1, RSTART - 1) "x" substr(pattern, RSTART + RLENGTH)
    }
    gsub(/\[[0-9A-Za-z]+\]|\\[.]/, "x", pattern)
    gsub(/[A-Za-z0-9_.-][*+?]?/, "x", pattern)
    gsub(/[(]x+([|]x+)*[)][*+?]?/, "x", pattern)
    return pattern ~ /^\^?x+([|]x+)*[$]?$/
}
