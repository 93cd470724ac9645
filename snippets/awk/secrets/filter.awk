# The filter for everything that leaves a script. Each input line gives one output line. Form is one of:
#   text    messages, commands and TAP
#   plan    lines of a plan, which also lose their trailing spaces
#   quote   lines "PLACE: LINE", or lines of the file $path
#   diff    the hunks of a unified diff of the file $path
#
# OwnSigns has the first characters of those diff lines that come from the script and not from the node. So does an
# added line that is a part of $described. A line that has only been moved or disabled still comes from the node.

BEGIN {
    Path = ENVIRON["path"]
    IsQuotation = Form == "quote"
    Count = 0
}

Form == "text" { print hide_in_text($0) }
Form == "plan" { print strip_trailing_spaces(/^change / ? $0 : hide_in_text($0)) }
Form == "quote" { print hide_in_text(hide_in_quotation($0)) }
Form == "diff" {
    DiffLine[++Count] = $0
    if (/^-/) IsRemoved[strip_comment_sign(substr($0, 2))] = 1
}

END { print_difference() }

function print_difference(    i, sign, text) {
    for (i = 1; i <= Count; i++) {
        sign = substr(DiffLine[i], 1, 1)
        text = substr(DiffLine[i], 2)
        if (sign ~ /[-+ ]/) text = is_own_line(sign, text) ? hide_named_setting(text) : hide_in_line(Path, text)
        print hide_in_text(sign text)
    }
}

function is_own_line(sign, text) {
    if (index(OwnSigns, sign)) return OwnSigns != "+" || !(strip_comment_sign(text) in IsRemoved)
    sub(/^[ \t]+/, "", text)
    return sign == "+" && text != "" && index(ENVIRON["described"], text)
}

function strip_comment_sign(text) {
    sub(/^[# \t]+/, "", text)
    return text
}

# A place that is neither a file nor a hook describes the running system (running/references.awk).
function hide_in_quotation(text,    at) {
    if (Path != "") return hide_in_line(Path, text)
    at = index(text, ": ")
    if (text ~ /^a command of [^:]*: ((pre|post)-)?(up|down)[ \t]/)
        return substr(text, 1, at + 1) hide_in_line("/etc/network/interfaces", substr(text, at + 2))
    if (text ~ /^a command of /) return substr(text, 1, at + 1) hide_in_commands(substr(text, at + 2))
    if (text !~ /^\//) return text
    return substr(text, 1, at + 1) hide_in_line(substr(text, 1, at - 1), substr(text, at + 2))
}

# The regular expression / +$/ would take quadratic time for a long run of spaces inside a line.
function strip_trailing_spaces(text,    size) {
    for (size = length(text); size > 0 && substr(text, size, 1) ~ /[ \t]/; size--) continue
    return substr(text, 1, size)
}
