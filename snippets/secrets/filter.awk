# The filter for everything that leaves a script. Form is one of:
#   text       messages, commands and TAP
#   plan       lines of a plan, which also lose their trailing spaces. OwnSigns lists the first words of the lines that
#              come from the description, with "+" for new values
#   quote      lines "PLACE: LINE", or lines of the file $path. Such a line may also be in one of the $files
#   diff       the hunks of a unified diff of the file $path
#   plan-diff  like diff, but own lines and those of the file $files are shown in full, and the others are limited
#
# OwnSigns has the first characters of those diff lines that come from the script and not from the node. So does an
# added line that is a part of $described. A line that has only been moved or disabled still comes from the node.

BEGIN {
    Path = ENVIRON["path"]
    IsQuotation = Form == "quote"
    Count = 0
}

Form == "text" { print hide_in_text($0) }
Form == "plan" { print strip_trailing_spaces(is_safe_in_plan() ? $0 : hide_in_text($0)) }
Form == "quote" { print_quotation($0) }
Form ~ /diff$/ {
    DiffLine[++Count] = $0
    if (/^-/) IsRemoved[strip_comment_sign(substr($0, 2))] = 1
}

END { if (Form == "plan-diff") print_plan_difference(); else print_difference() }

# The diff of a file has already passed this filter.
function is_safe_in_plan() {
    if (/^change /) {
        Kind = $3
        IsInDiff = IsInPrivateKey = 0    # a change must look the same alone and among others
        return 1
    }
    if (Kind == "file" && /^[+][+][+] /) IsInDiff = 1
    return IsInDiff || NF && index(" " OwnSigns " ", " " (/^[+]/ ? "+" : $1) " ")
}

function print_difference(    i) {
    for (i = 1; i <= Count; i++) print hide_in_diff_line(substr(DiffLine[i], 1, 1), substr(DiffLine[i], 2))
}

# The limits are those of the shell function shorten_diff.
function print_plan_difference(    earlier, i, sign, text, others) {
    while (ENVIRON["files"] != "" && (getline text <ENVIRON["files"]) > 0) {
        gsub(/[\001-\010\013-\037\177]/, "?", text)
        earlier[text] = 1
    }
    for (i = 1; i <= Count; i++) {
        sign = substr(DiffLine[i], 1, 1)
        text = substr(DiffLine[i], 2)
        if (sign !~ /[-+ ]/ || index(OwnSigns, sign) || (text in earlier)) {
            print sign text
        } else if (++others <= 500) {
            text = hide_in_diff_line(sign, text)
            print (length(text) > 1000 ? substr(text, 1, 1000) "..." : text)
        }
    }
    if (others > 500) print "\\", ENVIRON["more"], others - 500
}

function hide_in_diff_line(sign, text) {
    if (is_described_line(sign, text)) return sign text
    if (sign ~ /[-+ ]/) text = is_own_line(sign, text) ? hide_named_setting(text) : hide_in_line(Path, text)
    return hide_in_text(sign text)
}

function is_own_line(sign, text) {
    return index(OwnSigns, sign) && (OwnSigns != "+" || !(strip_comment_sign(text) in IsRemoved))
}

function is_described_line(sign, text) {
    sub(/^[ \t]+/, "", text)
    return sign == "+" && text != "" && index(ENVIRON["described"], text)
}

function strip_comment_sign(text) {
    sub(/^[# \t]+/, "", text)
    return text
}

function print_quotation(text,    shown) {
    shown = hide_in_text(hide_in_quotation(text))
    print shown (shown == text ? "" : format_places(text))
}

# A place that is neither a file nor a hook describes the running system (running/references.awk).
function hide_in_quotation(text,    at) {
    if (Path != "") return hide_in_line(Path, text)
    at = index(text, ": ")
    if (text ~ /^a command of [^:]*: ((pre|post)-)?(up|down)[ \t]/)
        return substr(text, 1, at + 1) hide_in_line("/etc/network/interfaces", substr(text, at + 2))
    if (text ~ /^a command of [^:]*: IFACE=[^ ]* \/[^ ]*$/) return text    # a script, without arguments
    if (text ~ /^a command of /) return substr(text, 1, at + 1) hide_in_commands(substr(text, at + 2))
    if (text !~ /^\//) return text
    return substr(text, 1, at + 1) hide_in_line(substr(text, 1, at - 1), substr(text, at + 2))
}

# The regular expression / +$/ would take quadratic time for a long run of spaces inside a line.
function strip_trailing_spaces(text,    size) {
    for (size = length(text); size > 0 && substr(text, size, 1) ~ /[ \t]/; size--) continue
    return substr(text, 1, size)
}
