# Reads the configuration of modprobe, and prints "MODULE NAME" for each module option whose value is neither a number
# (kstrtoull in kstrtox.c of the kernel) nor a list of numbers. The environment has:
#   modules     the modules whose options count, between spaces
#   parameters  kernel parameters, of which modprobe passes each MODULE.OPTION on (kmod_config_parse_kcmdline)
#   running     the running kernel's command line, whose options are known to work

BEGIN {
    Number = "[-+]?(0[xX][0-9a-fA-F]+|0[0-7]*|[1-9][0-9]*)"
    for (Count = split(ENVIRON["running"], Words, " "); Count; Count--) IsKnown[normalize_option(Words[Count])] = 1
    for (Count = split(ENVIRON["parameters"], Words, " "); Count; Count--) report_option(Words[Count])
}
$1 == "options" { for (Count = 3; Count <= NF && $Count !~ /^#/; Count++) report_option($2 "." $Count) }

# Returns "MODULE.NAME=VALUE" without quotes, and with underscores in the names.
function normalize_option(word,    name) {
    gsub(/"/, "", word)
    name = word
    sub(/=.*/, "", name)
    gsub(/-/, "_", name)
    return name "=" substr(word, length(name) + 2)
}

# Prints "MODULE NAME" if the word is a new option MODULE.NAME=VALUE of one of the modules, with text as its value.
function report_option(word,    part, value) {
    word = normalize_option(word)
    if (word in IsKnown) return
    if (word !~ /^[A-Za-z0-9_]+[.][A-Za-z0-9_]+=/) return
    value = substr(word, index(word, "=") + 1)
    if (value ~ "^" Number "(," Number ")*$") return
    split(word, part, /[.=]/)
    if (index(ENVIRON["modules"], " " part[1] " ")) print part[1], part[2]
}
