# The elementary changes that the edits are made of. Those that alter a stanza
# record its interface as changed.

# Classic ifupdown brings interfaces up in file order and skips ports that do not
# exist yet, so a new port goes before its bridge or bond.
function create_stanza(name, text,    upper_line) {
    upper_line = find_first_upper_line(name)
    if (!upper_line) return append_stanza(text)
    while (is_lead_in(Line[upper_line, "previous"])) upper_line = Line[upper_line, "previous"]
    return insert_stanza_before(upper_line, text)
}

function find_first_upper_line(name,    lines, count, i, upper) {
    count = select_lines(File, "auto iface", lines)
    for (i = 1; i <= count; i++)
        for (upper = Interface[name, "upper"]; upper != ""; upper = Interface[upper, "upper"])
            if (has_word(Line[lines[i], "words"], upper)) return lines[i]
    return 0
}

# Returns true for a line that introduces the stanza below it: an auto line or a comment.
function is_lead_in(line) {
    return Line[line, "keyword"] == "auto" || Line[line, "keyword"] ~ /^#/
}

# A new stanza comes with a blank line, which is below it here and above it in append_stanza.
function insert_stanza_before(line, text,    stanza) {
    stanza = insert_line(Line[line, "previous"], text)
    insert_line(stanza, "")
    return stanza
}

function append_stanza(text) {
    append_line(File, "")
    return append_line(File, text)
}

function delete_new_stanza(stanza) {
    unlink_line(Line[stanza, Line[stanza, "next"] == File ? "previous" : "next"])
    unlink_line(stanza)
}

# Adds at the top: the web interface takes comments at the end of a stanza for its description.
function add_line(stanza, text,    previous) {
    previous = Stanza[stanza, "last_added"] ? Stanza[stanza, "last_added"] : stanza
    Stanza[stanza, "last_added"] = add_line_after(previous, text)
}

function add_line_after(previous, text) {
    mark_changed(previous)
    return insert_line(previous, text)
}

function rewrite_line(line, text) {
    if (text != Line[line, "text"]) touch_line(line)
    parse_line(line, text)
}

function delete_line(line) {
    touch_line(line)
    unlink_line(line)
    if (Stanza[Line[line, "stanza"], "last_added"] == line) Stanza[Line[line, "stanza"], "last_added"] = 0
}

function touch_line(line) {
    if (Line[line, "unclear"]) refuse_line(line)
    mark_changed(line)
}

# Replaces the whole line of SETTING.
function replace_setting(setting, text) {
    if (is_whole_line(setting)) rewrite_line(Setting[setting, "line"], text)
    else refuse_line(Setting[setting, "line"])
}

function delete_setting(setting) {
    if (is_whole_line(setting)) delete_line(Setting[setting, "line"])
    else refuse_line(Setting[setting, "line"])
}

# Replaces only the share that SETTING has in its line.
function rewrite_setting(setting, text,    line, settings, count, i, whole) {
    line = Setting[setting, "line"]
    count = select_line_settings(line, settings)
    for (i = 1; i <= count; i++) whole = whole (settings[i] == setting ? text : Setting[settings[i], "text"])
    rewrite_line(line, whole)
}

# Returns true if nothing else that matters would be lost with the line of SETTING.
function is_whole_line(setting) {
    return Setting[setting, "rest"] == "" && is_alone_in_line(setting)
}

function is_alone_in_line(setting,    line, settings) {
    line = Setting[setting, "line"]
    return select_line_settings(line, settings) - count_in_scope(line, "neutral") == 1
}

function is_first_in_line(setting,    settings, i) {
    select_line_settings(Setting[setting, "line"], settings)
    for (i = 1; settings[i] != setting; i++)
        if (Setting[settings[i], "scope"] != "neutral") return 0
    return 1
}

function mark_changed(line) {
    if (Line[line, "stanza"]) Interface[get_interface(line), "changed"] = 1
}

function is_file_edited(    line) {
    for (line = Line[File, "next"]; line != File; line = Line[line, "next"])
        if (Line[line, "text"] != Line[line, "original"] || Interface[get_interface(line), "changed"]) return 1
    return 0
}

function refuse_line(line,    text) {
    text = Line[line, is_added(line) ? "text" : "original"]
    refuse(squeeze_spaces(text) (text ~ /\\[ \t\r\n]*$/ ? " \\" : ""))
}

function refuse(text) {
    text = "unclear: " text
    if (!index(Refusals "\n", text "\n")) Refusals = Refusals (Refusals == "" ? "" : "\n") text
}
