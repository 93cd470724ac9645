# Wraps each line to at most Width bytes, so that one line of output is one row of the terminal. Control characters
# become "?", because they could overwrite other rows.

{
    gsub(/\t/, "  ")
    gsub(/[\001-\037\177]/, "?")
    # This line is TOML, which allows no line break within a string.
    Separator = ($0 ~ /^except = /) ? "\", " : " "
    wrap_line($0)
}

# The further rows of an indented line are indented more.
function wrap_line(text,    margin, at) {
    if (match(text, /^ +/)) margin = substr(substr(text, 1, RLENGTH) "    ", 1, 10)
    while (length(text) > Width) {
        at = find_break(text, length(margin))
        print substr(text, 1, at)
        text = substr(text, at + 1)
        sub(/^ /, "", text)
        text = margin text
    }
    print text
}

# Returns the length of the first row. Only a word that fills a row is broken, and not within a UTF-8 character.
function find_break(text, margin_size,    at) {
    for (at = Width; at > margin_size; at--)
        if (substr(text, at + 2 - length(Separator), length(Separator)) == Separator) return at
    for (at = Width; at > Width - 3 && substr(text, at + 1, 1) ~ "[\200-\277]";) at--
    return at
}
