# Foreign rules, and their effect on a new TCP or UDP connection between two ports of a bridge. The forward hook sees
# the bridge as both interfaces (br_nf_forward_ip in the kernel). Addresses and ports are unknown.
#   Chain[TABLE " " NAME, FIELD]  policy: accept or drop, for a chain at the forward hook; versions: its IP versions;
#                                 count: the number of its rules; a number: the RULE at that position
#   Hooks[NUMBER]                 the chains at the forward hook. Each of them must accept a packet
#   Rule[RULE, FIELD]             action: accept, drop, return, jump, goto, unknown, or nothing; target: a chain;
#                                 count: the number of its conditions
#   Condition[RULE, NUMBER, FIELD]  kind: see match_value; values: separated by commas; is_negated

BEGIN {
    NEVER = 0
    MAYBE = 1
    ALWAYS = 2
}

function add_hook(chain, policy, versions) {
    Hooks[++HookCount] = chain
    Chain[chain, "policy"] = policy
    Chain[chain, "versions"] = versions
}

function add_rule(chain,    position) {
    position = ++Chain[chain, "count"]
    Chain[chain, position] = ++RuleCount
    return RuleCount
}

function add_condition(rule, kind, values, is_negated,    number) {
    number = ++Rule[rule, "count"]
    Condition[rule, number, "kind"] = kind
    Condition[rule, number, "values"] = values
    Condition[rule, number, "is_negated"] = is_negated
}

# Returns NEVER, MAYBE or ALWAYS, like the next two functions.
function match_value(kind, value, bridge, version) {
    if (value ~ /^@/) return MAYBE # a named set
    if (kind == "bridged") return ALWAYS
    if (kind == "mark") return match_mark(value)
    if (kind == "version") return value == "ipv" version ? ALWAYS : NEVER
    if (kind == "protocol" && value ~ /icmp/) return NEVER
    if (kind == "state" && value == "new") return ALWAYS
    if (kind == "state" && value ~ /^(established|related|invalid|dnat|snat)$/) return NEVER
    if (kind != "interface") return MAYBE
    if (value ~ /[+*]$/) bridge = substr(bridge, 1, length(value) - 1) substr(value, length(value))
    return value == bridge ? ALWAYS : NEVER
}

function match_condition(rule, number, bridge, version,    values, position, result, best) {
    best = NEVER
    for (position = split(Condition[rule, number, "values"], values, ","); position > 0; position--) {
        result = match_value(Condition[rule, number, "kind"], values[position], bridge, version)
        if (result > best) best = result
    }
    return Condition[rule, number, "is_negated"] ? ALWAYS - best : best
}

function match_rule(rule, bridge, version,    number, result, worst) {
    worst = ALWAYS
    for (number = 1; number <= Rule[rule, "count"] && worst != NEVER; number++) {
        result = match_condition(rule, number, bridge, version)
        if (result < worst) worst = result
    }
    return worst
}

# Returns whether a packet may return from the chain, and sets IsPossible["accept"] and IsPossible["drop"].
function walk_chain(chain, bridge, version,    position, rule, action, matched, may_return, may_continue) {
    if (chain in MayReturn) return MayReturn[chain]
    for (position = 1; position <= Chain[chain, "count"]; position++) {
        rule = Chain[chain, position]
        action = Rule[rule, "action"]
        matched = match_rule(rule, bridge, version)
        if (action == "" || matched == NEVER) continue

        may_continue = 0
        if (action == "jump") may_continue = walk_chain(Rule[rule, "target"], bridge, version)
        else if (action == "goto") may_return += walk_chain(Rule[rule, "target"], bridge, version)
        else if (action == "return") may_return = 1
        else if (action == "unknown") IsPossible["accept"] = IsPossible["drop"] = 1
        else IsPossible[action] = 1
        if (matched == ALWAYS && !may_continue) break
    }
    MayReturn[chain] = may_return || position > Chain[chain, "count"]
    return MayReturn[chain]
}

# Returns whether a chain at the forward hook drops the connection: NEVER, MAYBE or ALWAYS.
function judge_hook(chain, bridge, version) {
    split("", IsPossible)
    split("", MayReturn)
    if (walk_chain(chain, bridge, version)) IsPossible[Chain[chain, "policy"]] = 1
    if (!IsPossible["drop"]) return NEVER
    return IsPossible["accept"] ? MAYBE : ALWAYS
}
