# Reads "pve-firewall compile" with its warnings, after a line "@rule TEXT" for each described rule. It prints what is
# wrong, and exits with 0 if the kernel has all chains and IP sets (get_ruleset_status in PVE::Firewall), with 1 if it
# has them but a described rule was skipped, and otherwise with 2. It ignores ebtables, which filters only guests, and
# stays pending if the kernel lacks it. This file must contain no single quote.

/^@rule / { IsDescribed[substr($0, 7)] = 1; next }
IsSkipping && /^  / { print; next }
{ IsSkipping = 0; LastLine = $0 }

# generic_fw_config_parser and parse_fw_rule name the line that they skip. Its comment is not shown.
/^\/[^ ]*\/(cluster|host)[.]fw [(]line [0-9]+[)]/ && (read_rule($1, $3 + 0) in IsDescribed) {
    sub(/[ \t]*#.*/, "")
    print
    HasSkipped = IsSkipping = 1
}
/ cmdlist:$/ { Program = $1 }
/^(create|update|delete) / && Program != "ebtables" {
    if (Program == "ipset" && $1 == "update") read_ipset($2)
    else if (Pending == "") Pending = $1 " " $2
}
/^\tadd / && $2 in Surplus && Pending == "" { compare_member($2, $3, $4) }
/^(no|detected) changes$/ { IsComplete = 1 }

END {
    for (Name in Surplus)
        if (Surplus[Name] && Pending == "") Pending = "update " Name
    if (Pending != "") print "pending: " Pending
    else if (!IsComplete) print LastLine
    exit Pending != "" || !IsComplete ? 2 : HasSkipped + 0
}

function read_rule(path, number,    line) {
    while (number > 0 && (getline line < path) > 0) number--
    close(path)
    sub(/[ \t]*(#.*)?$/, "", line)
    sub(/^[ \t]+/, "", line)
    return line
}

# A loaded IP set also stays pending if a member has host bits, because ipset_get_chains compares the text.
function read_ipset(name,    command, line) {
    command = "ipset save " name
    Surplus[name] = 0
    while ((command | getline line) > 0)
        if (line ~ /^add /) Surplus[name] += IsInKernel[line] = 1
    close(command)
}

function compare_member(name, cidr, flag) {
    Surplus[name]--
    if (substr($0, 2) in IsInKernel) return
    if (cidr !~ /^[0-9a-f.:]+\/[0-9]+$/ || system("ipset -q test " name " " cidr " " flag)) Pending = "update " name
}
