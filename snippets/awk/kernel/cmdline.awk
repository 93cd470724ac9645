# Merges parameters into /etc/kernel/cmdline, of which only the first line counts (update_esps in zz-proxmox-boot).
#
# A selector is a name, which stands for all words of that name, or one whole word. The environment has:
#   parameters  the described words
#   selectors   the words that they replace
#   gone        a line "SELECTOR WORD..." for each parameter that is no longer described, with the words to put back
#
# The variable "output" selects what is printed:
#   text        the new file
#   changes     "-NAME" for each parameter that leaves, and "+PARAMETERS" if those differ; nothing if the file is right
#   replaced    a line "SELECTOR WORD..." for each selector, with the words that the file has for it

function get_name(word) {
    sub(/=.*/, "", word)
    return word
}

function get_selector(word) {
    if (word in is_described || word in former) return word
    word = get_name(word)
    gsub(/-/, "_", word)
    return word
}

BEGIN {
    selector_count = split(ENVIRON["selectors"], selectors, " ")
    for (i = 1; i <= selector_count; i++) is_described[selectors[i]]
    gone_count = split(ENVIRON["gone"], gone, "\n")
    for (i = 1; i <= gone_count; i++) {
        text = gone[i]
        sub(/ .*/, "", gone[i])
        former[gone[i]] = substr(text, length(gone[i]) + 1)
        sub(/ +$/, "", former[gone[i]])
    }
}

NR > 1 { other_lines = other_lines "\n" $0 }

# Double quotes protect spaces (next_arg in the kernel's cmdline.c).
NR == 1 {
    for (text = $0; match(text, /([^ \t"]|"[^"]*"|"[^"]*$)+/); text = substr(text, RSTART + RLENGTH)) {
        word = substr(text, RSTART, RLENGTH)
        selector = get_selector(word)
        present[selector] = present[selector] " " word
        if (selector in is_described) described = described " " word
        else if (!(selector in former)) line = line " " word
    }
}

END {
    for (i = gone_count; i; i--) {
        line = line former[gone[i]]
        if (present[gone[i]] != former[gone[i]]) changes = changes "-" get_name(gone[i]) "\n"
    }
    if (substr(described, 2) != ENVIRON["parameters"]) changes = changes "+" ENVIRON["parameters"] "\n"
    if (ENVIRON["parameters"] != "") line = line " " ENVIRON["parameters"]
    if (output == "text") print substr(line, 2) other_lines
    if (output == "changes") printf "%s", changes
    for (i = 1; output == "replaced" && i <= selector_count; i++) print selectors[i], substr(present[selectors[i]], 2)
}
