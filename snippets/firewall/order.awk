# Finds the rules that may block what the groups pvegen and pvegen-allow accept. It precedes model.awk, and runs twice:
# on the present files, and then on the merged ones. Each run prints, for the file of each node:
#   state blocks FILE NAME RULE    the rule with this name takes effect before that rule of the groups
#   state closes FILE RULE         a rule blocks all that this one would accept on a needed port
#   closed FILE NAME RULE          the named rule blocks all sources of that rule of the group pvegen-allow
# The second run gets the lines "state" as input, and prints what has changed:
#   blocks NAME RULES    the named rule now takes effect before these rules of the groups
#   yields NAME RULES    it no longer does
#   closes RULE          this rule would keep a needed port open
# NeededPorts has words "NODE:PORT" for TCP ports, where NODE may be "*".

/^state / { WasState[substr($0, 7)] = 1; next }

END {
    for (Number = 1; Number <= FileCount; Number++) parse_file(Files[Number])
    for (Number = 1; Number <= FileCount; Number++) {
        if (Files[Number] == "cluster" || get_option(Files[Number], "enable") == "0") continue
        judge_chain(Files[Number], "IN")
        judge_chain(Files[Number], "OUT")
    }
    for (Number = 1; Number <= ChangeCount; Number++) print Changes[Number], ChangedRules[Changes[Number]]
}

function judge_chain(file, direction,    i, part, is_judged) {
    build_chain(file, direction)
    for (i = 1; i <= ChainSize; i++) Chain[i, "iface"] = ChainInterface[i]
    for (i = 1; i <= ChainSize; i++) {
        split(Chain[i], part, SUBSEP)
        # A node's rules and the cluster's may use the same group.
        if (!is_own_group(part[3]) || !is_accepting(Chain[i]) || is_judged[Value[Chain[i]]]++) continue
        judge_rule(file, i)
        judge_needed_ports(file, i)
        if (part[3] == "group pvegen-allow") judge_allowed_port(file, i)
    }
}

# Compares Chain[NUMBER] with each rule that may block its connections.
function judge_rule(file, number,    i, coverage, is_accepted, name, state, is_blocking) {
    for (i = 1; i <= ChainSize; i++) {
        coverage = cover_rule(Chain, i, Chain, number)
        if (i == number || coverage == ALL && is_accepting(Chain[i])) is_accepted = 1
        if (coverage == NONE || is_accepting(Chain[i])) continue
        name = format_entry_name(Chain[i])
        state = "blocks " file " " name " " Value[Chain[number]]
        if (!is_accepted) {
            is_blocking[name] = 1
            print "state", state
            if (!(state in WasState)) add_change("blocks " name, Value[Chain[number]])
        } else if (state in WasState && !(name in is_blocking)) {
            add_change("yields " name, Value[Chain[number]])
        }
    }
}

# An earlier rule keeps the port open even if it is limited to an interface or a destination.
function judge_allowed_port(file, number,    i, has_source) {
    for (i = 1; i < number; i++) {
        if (is_accepting(Chain[i])) {
            has_source = cover_address_text(Rule[Chain[i], "source"], Rule[Chain[number], "source"]) == ALL
            if (has_source && cover_services(Chain[i], Chain[number]) == ALL) return
        } else if (cover_rule(Chain, i, Chain, number) == ALL) {
            print "closed", file, format_entry_name(Chain[i]), Value[Chain[number]]
            return
        }
    }
}

function add_change(change, rule) {
    if (IsChanged[change, rule]++) return
    if (change in ChangedRules) rule = ChangedRules[change] "; " rule
    else Changes[++ChangeCount] = change
    ChangedRules[change] = rule
}

function judge_needed_ports(file, number,    words, i, part, source, rule) {
    source = Rule[Chain[number], "source"]
    for (i = split(NeededPorts, words, " "); i > 0; i--) {
        split(words[i], part, ":")
        if (part[1] != "*" && "node/" part[1] != file || cover_service(Chain[number], "tcp", part[2]) == NONE) continue
        if (!is_closed_before(number, source == "" ? "0.0.0.0/0" : source, part[2])) continue
        rule = "IN ACCEPT" (source == "" ? "" : " -source " source) " -p tcp -dport " part[2]
        print "state closes", file, rule
        if (!(("closes " file " " rule) in WasState) && !IsClosed[rule]++) print "closes", rule
    }
}

# Returns whether a rule before Chain[NUMBER] blocks the port for the whole source. To block a part of it is deliberate.
function is_closed_before(number, source, port,    needed, i) {
    needed[1] = "needed"
    needed[1, "iface"] = ChainInterface[number]
    parse_rule("needed", "IN ACCEPT -source " source " -p tcp -dport " port)
    for (i = 1; i < number; i++)
        if (cover_rule(Chain, i, needed, 1) == ALL) return !is_accepting(Chain[i])
    return 0
}
