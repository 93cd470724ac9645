# Finds the file and line of a quotation, so that the reader can look up what is hidden.
#
# A quotation is not a copy: it may be one command of a line, without quotes, and with the name of an interface in place
# of $IFACE. Its line is the one that has most of its text, and the fewest other words.

# Returns " at FILE:LINE", with each place if several are equally good. TEXT is as for the form "quote" of filter.awk.
function format_places(text,    path, at, files, count, i) {
    path = Path
    if (path == "") {
        at = index(text, ": ")
        path = substr(text, 1, at - 1)
        text = substr(text, at + 2)
        if (path !~ /^(\/|a command of )/) return ""
    }
    Places = ""
    BestScore = 0
    if (path ~ /^\//) search_file(path, text)
    count = split(ENVIRON["files"], files, "\n")
    for (i = 1; i <= count; i++)
        if (files[i] != path && files[i] != "") search_file(files[i], text)
    return Places == "" ? "" : " at " substr(Places, 3)
}

# A line that ends in a backslash is also compared together with its continuation.
function search_file(path, text,    line, number, joined, first) {
    joined = ""
    while ((getline line <path) > 0) {
        number++
        if (joined == "") first = number
        compare_line(path ":" number, line, text)
        joined = joined " " line
        if (line ~ /\\[ \t\r]*$/) continue
        if (first != number) compare_line(path ":" first, joined, text)
        joined = ""
    }
    close(path)
}

function compare_line(place, line, text,    words, has, i, total, score) {
    total = split_into_words(line, words)
    for (i = 1; i <= total; i++) has[words[i]] = 1
    for (i = split_into_words(text, words); i > 0; i--)
        if (words[i] in has) score += length(words[i])
    if (!score) return
    score -= total / (total + 1)
    if (score > BestScore) Places = ""
    if (score < BestScore) return
    BestScore = score
    Places = Places ", " place
}

function split_into_words(text, words) {
    gsub(/["']/, "", text)
    gsub(/[\001-\037?;&|\\]/, " ", text)
    return split(text, words, " ")
}
