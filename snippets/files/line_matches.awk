# Finds the line that a key of lines selects. A refusal is printed as "KIND NUMBERS KEY", with commas between the line
# numbers, and the key in TOML. The kinds are:
#   several    the key matches all of these lines
#   indented   the line has another indentation; KEY is the key that would match it
#   continued  the line continues on the next one
#
# A key is the start of a line, such as "Port ", and Wanted[KEY] is the described line. New has the file's OldCount
# lines, and IsWritten[KEY, TEXT] marks a text that we wrote earlier. A line is free until take_line gives it to a key.

# A line that we have written, or that is as described, needs no key to match.
function find_own_line(key,    i, outdated, equal) {
    for (i = 1; i <= OldCount; i++) {
        if (!is_free(i)) continue
        if (New[i] == Wanted[key]) equal = equal ? equal : i
        else if ((key, New[i]) in IsWritten) outdated = add_number(outdated, i)
    }
    if (has_several(outdated)) refuse("several", outdated, key)
    if (outdated != "") take_line(key, outdated)
    else if (equal) take_line(key, equal)
}

function find_matching_line(key,    numbers, kind, indented) {
    numbers = list_matches(key, 1)
    if (has_several(numbers)) kind = "several"
    else if (numbers != "" && is_continued(numbers + 0, Wanted[key])) kind = "continued"
    else if (numbers == "") {
        numbers = list_matches(key, 0)
        if (numbers != "") kind = "indented"
    }
    if (kind != "" && Overwrite) {
        numbers = list_literal_matches(key)
        kind = has_several(numbers) ? "several" : ""
    }
    if (kind == "indented") {
        indented = New[numbers + 0]
        refuse(kind, numbers + 0, get_indentation(indented) (is_comment(indented) ? unindent(key) : uncomment(key)))
    } else if (kind != "") refuse(kind, numbers, key)
    else if (numbers != "") take_line(key, numbers)
}

# Lists the matching lines that have the key's indentation, or those that have another one.
function list_matches(key, is_aligned,    i, numbers) {
    for (i = 1; i <= OldCount; i++) {
        if (!is_free(i) || (get_indentation(New[i]) == get_indentation(key)) != is_aligned) continue
        if (matches_key(New[i], key)) numbers = add_number(numbers, i)
    }
    return numbers
}

# With Overwrite, a key that would be refused selects the lines that start with it, character for character.
function list_literal_matches(key,    i, numbers) {
    for (i = 1; i <= OldCount; i++) if (is_free(i) && index(New[i], key) == 1) numbers = add_number(numbers, i)
    return numbers
}

# Indentation is not compared. A comment needs the same comment sign, so that "#Port" skips "# Port to listen on".
function matches_key(line, key) {
    if (!starts_with(unindent(line), is_comment(line) ? unindent(key) : uncomment(key))) return 0
    return has_same_name(line, key, key) || has_same_name(line, Wanted[key], key)
}

function has_same_name(line, other, key) {
    return get_name(line) == get_name(other) && get_name_after_key(line, key) == get_name_after_key(other, key)
}

# A colon within the key is a part of the name, as in "shadow:snapdir". A later one ends it, except in APT's "A::B".
function get_name_after_key(line, key,    word, rest) {
    word = get_first_word(line)
    key = get_first_word(key)
    sub(/:+$/, "", key)
    rest = substr(word, length(key) + 1)
    if (word !~ /^[A-Za-z][^:]*(::[^:]+)+$/) sub(/:.*/, "", rest)
    return rest
}

# The space at the end of "name " may be one that is left out before "=".
function starts_with(text, start) {
    if (index(text, start) == 1 || index(squeeze(text), squeeze(start)) == 1) return 1
    return start ~ /[ \t]$/ && index(squeeze(text), squeeze(start "=")) == 1
}

function squeeze(text) {
    gsub(/[ \t]+/, " ", text)
    gsub(/ ?= ?/, "=", text)
    gsub(/ ?: ?/, ":", text)
    return text
}

# A line continues after a backslash, or if it is an assignment and the next line is indented further.
function is_continued(number, new_line,    line, i) {
    line = New[number]
    if (is_comment(line)) return 0
    if (line ~ /\\\r?$/ && new_line !~ /\\$/) return 1
    if (substr(unindent(line), length(get_name(line)) + 1) !~ /^[ \t]*[=:]/) return 0
    for (i = number + 1; i <= OldCount; i++)
        if (i in New && is_active(New[i])) return length(get_indentation(New[i])) > length(get_indentation(line))
    return 0
}

function refuse(kind, numbers, key) {
    print kind, numbers, quote_key(key)
    IsRefused = 1
}

function quote_key(key,    i, character, quoted) {
    for (i = 1; i <= length(key); i++) {
        character = substr(key, i, 1)
        if (character == "\t") character = "\\t"
        else if (character == "\\" || character == "\"") character = "\\" character
        quoted = quoted character
    }
    return "\"" quoted "\""
}

function is_free(number) {
    return number in New && !(number in Owner)
}

function add_number(numbers, number) {
    return numbers (numbers == "" ? "" : ",") number
}

function has_several(numbers) {
    return index(numbers, ",") > 0
}

function get_indentation(line) {
    return substr(line, 1, length(line) - length(unindent(line)))
}

function unindent(line) {
    sub(/^[ \t]+/, "", line)
    return line
}

function is_comment(line) {
    return line ~ /^[ \t]*([#;]|\/\/)/
}

function is_active(line) {
    return !is_comment(line) && line ~ /[^ \t\r]/
}

# Removes the indentation and the comment sign, unless there is nothing else.
function uncomment(line,    rest) {
    rest = line = unindent(line)
    sub(/^([#;]+|\/\/)[ \t]*/, "", rest)
    return rest == "" ? line : rest
}

function get_first_word(line) {
    line = uncomment(line)
    sub(/[ \t\r=].*/, "", line)
    return line
}

function get_name(line) {
    line = get_first_word(line)
    sub(/:.*/, "", line)
    return line
}
