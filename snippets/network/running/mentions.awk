# Which addresses and names a set of configuration files mentions. This needs no
# knowledge of their format, so it serves ifupdown, etcnet and keepalived alike.
#
#   Mentioned[SOURCE, WORD]          some line has the word; addresses are in canonical form
#   Mentioned[SOURCE, "port", NAME]  some line lists the interface as a port

function record_mentions(source, line,    word, i, lists_ports, address) {
    line = strip_trailing_comment(line)
    lists_ports = line ~ /(bridge[-_]ports|slaves|HOST)[ \t=]/
    for (i = split(line, word, /[^0-9A-Za-z.:_-]+/); i > 0; i--) {
        address = word[i] ~ /[.:]/ ? parse_address(word[i]) : ""
        Mentioned[source, address != "" ? address : word[i]] = 1
        if (lists_ports) Mentioned[source, "port", word[i]] = 1
    }
}

function is_mentioned(source, word) {
    return word != "" && ((source, word) in Mentioned)
}

function is_mentioned_as_port(source, name) {
    return (source, "port", name) in Mentioned
}

function strip_trailing_comment(line) {
    sub(/(^|[ \t])#.*/, "", line)
    return line
}

# Returns the word by which a configuration file would mention a state item.
function get_identifying_word(item) {
    if (item["kind"] == "link") return item["interface"]
    if (item["is_gateway"]) return item["router"] != "" ? item["router"] : item["interface"]
    return item["address"]
}
