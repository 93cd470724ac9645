# Reads the output of "nft list ruleset" into the arrays of rules.awk.

Source == "nft" {
    if (/^table /) read_nft_table($2, $3)
    else if (/^\tflags .*dormant/) TableVersions = ""
    else if (/^\tchain /) ChainName = $2
    else if (/^\t}/) ChainName = ""
    else if (ChainName != "" && TableVersions != "") read_nft_line(Table " " ChainName)
    if (/meta mark set / && !is_saved_nft_chain()) read_nft_mark_setter(simplify_nft_rule($0))
}

function read_nft_table(family, name) {
    Table = "nft " family " " name
    SavedTable = family "tables-nft -t " name
    TableVersions = ""
    if (family == "ip") TableVersions = "4"
    if (family == "ip6") TableVersions = "6"
    if (family == "inet" && name != "proxmox-firewall") TableVersions = "4 6"
}

# nft also lists the chains of iptables-nft, but cannot show all of their conditions.
function is_saved_nft_chain() {
    return (SavedTable " " ChainName, "count") in Chain
}

# The value is a constant, or the old mark combined with one, as in "meta mark & 0xff04ffff | 0x00040000".
function read_nft_mark_setter(text,    rule, value) {
    rule = add_rule("mark setters")
    # In the families bridge and netdev, an interface is a bridge port.
    if (TableVersions != "") read_nft_rule(rule, substr(text, 1, index(text, "meta mark set ") - 1))
    sub(/.*meta mark set (meta mark (& 0x[0-9a-f]+ )?[|^] )?/, "", text)
    value = get_first_word(text)
    add_mark_setter(rule, value)
}

function read_nft_line(chain) {
    if ($1 != "type") {
        expand_nft_rule(chain, simplify_nft_rule($0))
    } else if (/ hook forward / && !is_saved_nft_chain()) {
        add_hook(chain, $0 ~ /policy drop/ ? "drop" : "accept", TableVersions)
    }
}

# Removes quotes and statements without an effect, and makes one word of each list of values.
function simplify_nft_rule(text) {
    gsub(/(comment|prefix) "[^"]*"|counter packets [0-9]+ bytes [0-9]+/, "", text)
    gsub(/["{}]/, "", text)
    gsub(/, /, ",", text)
    gsub(/meta mark & 0x[0-9a-f]+ == /, "meta mark ", text)
    return text
}

# Adds the rule, or one rule for each element of its verdict map.
function expand_nft_rule(chain, text,    parts, elements, count, number) {
    if (split(text, parts, / vmap /) != 2 || parts[2] ~ /^@/) return read_nft_rule(add_rule(chain), text)
    count = split(parts[2], elements, ",")
    for (number = 1; number <= count; number++) {
        sub(/ : /, " ", elements[number])
        read_nft_rule(add_rule(chain), parts[1] " " elements[number])
    }
}

function read_nft_rule(rule, text,    words, count, position, word, kind, is_negated) {
    count = split(text, words, " ")
    for (position = 1; position <= count; position++) {
        word = words[position]
        Rule[rule, "action"] = get_nft_action(word)
        if (Rule[rule, "action"] != "") break

        # A concatenation, a mask, a map or a route lookup gives the same words another meaning.
        kind = text ~ / [.&|\/!] |map |fib / ? "unknown" : get_nft_condition_kind(word)
        if (kind == "mark" && (words[position - 1] != "meta" || words[position + 1] == "set")) kind = "unknown"
        if (kind != "unknown") {
            is_negated = words[position + 1] == "!="
            position += 1 + is_negated
            add_condition(rule, kind, words[position], is_negated)
        } else if (word ~ /^icmp(v6)?$/ && words[position + 1] == "type") {
            add_condition(rule, "protocol", word)
        } else if (word !~ /^(meta|ct|log)$/) {
            add_condition(rule, "unknown", "-")
        }
    }
    Rule[rule, "target"] = Table " " words[position + 1]
}

function get_nft_condition_kind(word) {
    if (word ~ /^[io]if(name)?$/) return "interface"
    if (word == "state" || word == "status") return "state"
    if (word ~ /^(l4proto|protocol|nexthdr)$/) return "protocol"
    if (word == "mark") return "mark"
    return word == "nfproto" ? "version" : "unknown"
}

function get_nft_action(word) {
    if (word ~ /^(accept|drop|return|jump|goto)$/) return word
    if (word == "reject") return "drop"
    return word ~ /^(vmap|queue|xt)$/ ? "unknown" : ""
}
