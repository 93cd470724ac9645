# Merges parameters into /etc/kernel/cmdline, of which only the first line counts (update_esps in zz-proxmox-boot).
#
# A selector is a name, which stands for all words of that name, or one whole word. The environment has:
#   parameters  the described words
#   selectors   the words that they replace
#   gone        a line "SELECTOR WORD..." for each parameter that is no longer described, with the words to put back
#
# Query selects what is printed:
#   text        the new file
#   changes     "-NAME" for each parameter that leaves, and "+PARAMETERS" if those differ; nothing if the file is right
#   replaced    a line "SELECTOR WORD..." for each selector, with the words that the file has for it
#
# Present[SELECTOR] has the file's words, and Former[SELECTOR] those to put back. Each word follows a space.

BEGIN { read_environment() }
NR == 1 { sort_words($0) }
NR > 1 { OtherLines = OtherLines "\n" $0 }
END { print_result() }

function read_environment(    i, line) {
    SelectorCount = split(ENVIRON["selectors"], Selectors, " ")
    for (i = 1; i <= SelectorCount; i++) IsDescribed[Selectors[i]] = 1
    GoneCount = split(ENVIRON["gone"], Gone, "\n")
    for (i = 1; i <= GoneCount; i++) {
        line = Gone[i]
        sub(/ +$/, "", line)
        sub(/ .*/, "", Gone[i])
        Former[Gone[i]] = substr(line, length(Gone[i]) + 1)
    }
}

# Sorts the words into Described and Kept. Double quotes protect spaces (next_arg in the kernel's cmdline.c).
function sort_words(text,    word, selector) {
    while (match(text, /([^ \t"]|"[^"]*"|"[^"]*$)+/)) {
        word = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        selector = get_selector(word)
        Present[selector] = Present[selector] " " word
        if (selector in IsDescribed) Described = Described " " word
        else if (!(selector in Former)) Kept = Kept " " word
    }
}

function get_selector(word) {
    if (word in IsDescribed || word in Former) return word
    word = get_name(word)
    gsub(/-/, "_", word)
    return word
}

function get_name(word) {
    sub(/=.*/, "", word)
    return word
}

function print_result(    i, line, changes) {
    line = Kept
    for (i = GoneCount; i; i--) {
        line = line Former[Gone[i]]
        if (Present[Gone[i]] != Former[Gone[i]]) changes = changes "-" get_name(Gone[i]) "\n"
    }
    if (substr(Described, 2) != ENVIRON["parameters"]) changes = changes "+" ENVIRON["parameters"] "\n"
    if (ENVIRON["parameters"] != "") line = line " " ENVIRON["parameters"]
    if (Query == "text") print substr(line, 2) OtherLines
    if (Query == "changes") printf "%s", changes
    for (i = 1; Query == "replaced" && i <= SelectorCount; i++) print Selectors[i], substr(Present[Selectors[i]], 2)
}
