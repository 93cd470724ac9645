# Packet marks. A rule that tests a mark cannot match if no rule that sets one of its bits matches guest traffic.
# A mark that no known rule sets stays unknown, because ebtables or tc may set it.
#   MarkSetters[NUMBER]  the rules that set a mark; Rule[RULE, "mark"] has its bits, and "reaches_guests" the result

# VALUE is "0xHEX[/MASK]". Anything else, such as a copy of the connection's mark, can set any bit.
function add_mark_setter(rule, value) {
    MarkSetters[++MarkSetterCount] = rule
    Rule[rule, "mark"] = format_mark_bits(value ~ /^0x/ ? value : "0xffffffff")
    Rule[rule, "reaches_guests"] = 1
}

function format_mark_bits(value) {
    sub(/\/.*/, "", value)
    return format_binary(parse_hex(substr(value, 3)), 32)
}

# A packet keeps its mark from one bridge to the next, so each guest bridge counts.
function judge_mark_setters(    setter, rule, number, may_match) {
    for (setter = 1; setter <= MarkSetterCount; setter++) {
        rule = MarkSetters[setter]
        may_match = 0
        for (number = 1; number <= BridgeCount; number++)
            if (match_rule(rule, Bridges[number], 4) || match_rule(rule, Bridges[number], 6)) may_match = 1
        Rule[rule, "reaches_guests"] = may_match
    }
}

# Returns NEVER or MAYBE.
function match_mark(value,    setter, rule, is_set_elsewhere) {
    if (value !~ /^0x[0-9a-f]+(\/|$)/) return MAYBE
    for (setter = 1; setter <= MarkSetterCount; setter++) {
        rule = MarkSetters[setter]
        if (!share_bit(Rule[rule, "mark"], format_mark_bits(value))) continue
        if (Rule[rule, "reaches_guests"]) return MAYBE
        is_set_elsewhere = 1
    }
    return is_set_elsewhere ? NEVER : MAYBE
}

function share_bit(bits, other_bits,    position) {
    for (position = 1; position <= 32; position++)
        if (substr(bits, position, 1) substr(other_bits, position, 1) == "11") return 1
    return 0
}
