# Comparing firewall and routing rules. An administrator writes the options of a
# rule in another order and spelling than the kernel prints them.

# RULES is a set of rules in the form that normalize_rule() returns.
function is_rule_among(rule, rules,    other) {
    rule = normalize_rule(rule)
    for (other in rules)
        if (has_every_word(other, rule) && has_every_word(rule, other)) return 1
    return 0
}

function has_every_word(text, words,    word, i) {
    for (i = split(words, word, " "); i > 0; i--)
        if (!has_word(text, word[i])) return 0
    return 1
}

# Returns the rule in one spelling, with each option and its value joined into one word.
function normalize_rule(rule,    word, count, i, normalized) {
    rule = " " rule
    sub(/ [0-9]?[|&;>].*/, "", rule)    # the rest of a shell command
    gsub(/["']| -[mt] [a-z]+| from all| pr[ie][a-z]* [0-9]+/, "", rule)
    sub(/ table /, " lookup ", rule)
    sub(/ --to-[a-z]+/, " --to", rule)
    count = split(rule, word, " ")
    normalized = ""
    for (i = 1; i <= count; i++)
        normalized = normalized normalize_rule_word(word[i]) (word[i] ~ /^(!|-[^=]*|from|to|[io]if)$/ ? "=" : " ")
    return squeeze_spaces(normalized)
}

# An address gets its canonical form, with a prefix length.
function normalize_rule_word(word,    cidr) {
    cidr = word ~ /[.:]/ ? parse_cidr(word, "") : ""
    return cidr != "" ? cidr : word
}
