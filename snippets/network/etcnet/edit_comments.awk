# Comments that etcnet passes on to ip or sysctl, which then reject the line. A described line gets its
# comment on a line of its own. Any other such line stays as it is: without effect.

function separate_comments(name,    files, i, lines, count, j) {
    for (i = split(Files, files, " "); i > 0; i--) {
        count = select_lines(name, files[i], "", lines)
        for (j = 1; j <= count; j++) {
            if (!Line[lines[j], "is_rejected"]) continue
            if (blocks_later_line(lines, j, count)) refuse_line(lines[j])
            else if (Line[lines[j], "is_described"] && !has_working_copy(lines[j])) separate_comment(lines[j])
        }
    }
}

# etcnet feeds these files to xargs, which stops at the first line that ip rejects (xargise_file in its functions).
# Returns true if LINES[AT] would disable a line that must work, or if its repair would enable an undescribed one.
function blocks_later_line(lines, at, count,    line, later) {
    line = lines[at]
    if (!has_word("iplink ipneigh ipv6address", Line[line, "file"])) return 0
    while (++at <= count) {
        later = lines[at]
        if (Line[later, "key"] == "") continue
        if (!Line[later, "is_described"] != !Line[line, "is_described"]) return 1
        if (!Line[line, "is_described"] && Line[line, "is_moved"] && !Line[later, "is_moved"]) return 1
    }
    return 0
}

function has_working_copy(line,    lines, i) {
    for (i = select_lines(Line[line, "interface"], Line[line, "file"], Line[line, "key"], lines); i > 0; i--)
        if (!Line[lines[i], "is_rejected"] && get_meaning(lines[i]) == get_meaning(line)) return 1
    return 0
}

function separate_comment(line,    text, size, comment) {
    text = Line[line, "text"]
    size = measure_code(text)
    comment = substr(text, size + 1)
    sub(/^[ \t]+/, "", comment)
    parse_line(line, substr(text, 1, size))
    link_before(create_line(Line[line, "interface"], Line[line, "file"], comment), line)
}
