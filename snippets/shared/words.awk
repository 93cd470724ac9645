# Lists of words. awk cannot return an array, so a short list is a string
# with one space between its words.

# Turns any text into such a list. A backslash at the end of a line counts as a space.
function squeeze_spaces(text) {
    gsub(/\\[ \t\r]*(\n|$)|[ \t\r\n]/, " ", text)
    gsub(/  +/, " ", text)
    sub(/^ /, "", text)
    sub(/ $/, "", text)
    return text
}

function get_first_word(words) {
    return substr(words, 1, index(words " ", " ") - 1)
}

function drop_first_word(words) {
    return substr(words, index(words " ", " ") + 1)
}

function append_word(words, word) {
    return words == "" ? word : words " " word
}

function has_word(words, word) {
    return word != "" && index(" " words " ", " " word " ") > 0
}

function count_words(words,    word) {
    return split(words, word, " ")
}

# Returns "" if KEYWORD is missing.
function find_word_after(words, keyword,    at) {
    at = index(" " words " ", " " keyword " ")
    return at ? get_first_word(substr(words, at + length(keyword) + 1)) : ""
}

# Removes the first KEYWORD and the word after it.
function drop_pair(words, keyword,    at) {
    at = index(" " words " ", " " keyword " ")
    if (!at) return words
    return squeeze_spaces(substr(words, 1, at - 1) drop_first_word(drop_first_word(substr(words, at))))
}

# Replaces the first word of TEXT that equals OLD, and keeps the spacing. TEXT need not be a list.
function replace_word(text, old, new,    done, word) {
    while (match(text, /[^ \t\r\n\\"\047]+/)) {
        done = done substr(text, 1, RSTART - 1)
        word = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        if (word == old) return done new text
        done = done word
    }
    return done text
}

# Returns true if whatever follows TEXT is part of the name of a file on disk. A path below
# /proc/sys/net does not count: it names an interface.
function ends_in_file_path(text) {
    return text ~ /(^|[ \t\n"\047=<>(.}])\/[^ \t\n]*$/ && text !~ /net\/[a-z0-9]+\/(conf|neigh)\/["\047]?$/
}
