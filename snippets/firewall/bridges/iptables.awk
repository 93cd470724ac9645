# Reads the output of iptables-save and ip6tables-save into the arrays of rules.awk.

Source ~ /^ip6?tables/ {
    if (/^[*]/) Table = Source " -t " substr($1, 2)
    if (/^:/) Chain[Table " " substr($1, 2), "count"] = 0
    if ($1 == ":FORWARD") add_hook(Table " FORWARD", tolower($2), Source ~ /^ip6/ ? 6 : 4)
    if ($1 == "-A") read_iptables_rule(add_rule(Table " " $2))
}

function read_iptables_rule(rule,    field, option, module, is_negated) {
    gsub(/\\./, "")
    gsub(/"[^"]*"/, "TEXT")
    for (field = 3; field <= NF; field++) {
        option = $field
        if (option == "-j" || option == "-g") break
        if (option == "-m") module = $(++field)
        else if (option == "--comment") field++
        else if (option == "--mark" && module == "mark") add_condition(rule, "mark", $(++field), is_negated)
        else if (option == "-i" || option == "-o") add_condition(rule, "interface", $(++field), is_negated)
        else if (option == "-p") add_condition(rule, "protocol", $(++field), is_negated)
        else if (option ~ /^--(ct)?state$/) add_condition(rule, "state", tolower($(++field)), is_negated)
        else if (option == "--physdev-is-bridged") add_condition(rule, "bridged", option, is_negated)
        else if (option != "!") add_condition(rule, "unknown", "-")
        is_negated = option == "!"
    }
    Rule[rule, "target"] = Table " " $(field + 1)
    Rule[rule, "action"] = get_iptables_action(option, $(field + 1))
    if (/ -j (H?MARK|NFQUEUE|TPROXY)( |$)| --restore-mark/) add_mark_setter(rule, find_word_after($0, "--set-xmark"))
}

function get_iptables_action(option, target) {
    # This chain accepts no connection that a guest opens (generate_tap_rules_direction in PVE::Firewall).
    if (target == "" || target == "PVEFW-FORWARD") return ""
    if ((Table " " target, "count") in Chain) return option == "-g" ? "goto" : "jump"
    if (target ~ /^(ACCEPT|DROP|RETURN)$/) return tolower(target)
    if (target == "REJECT") return "drop"
    if (target ~ /^(LOG|NFLOG|MARK|CONNMARK|TCPMSS|CHECKSUM|CLASSIFY|DSCP|TOS|TTL|HL|SET)$/) return ""
    return "unknown"
}
