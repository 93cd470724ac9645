# Finds the components and the backports that the repositories of the base system lack. Each input line is a path and a
# record of read_apt_sources. Each output line is "PATH FIRST LAST SUITE COMPONENT...": a copy of that entry, with this
# suite and these components, would add them. The exit status is 1 if the node has no such repository.
#
# Release and Security are the system's suites. Components and Backports (a suite, or empty) are the described ones.

BEGIN {
    FS = "\t"
    Count = 0
    HasMirror = 0
}

$4 ~ /(^| )(deb|rpm)( |$)/ { add_entry() }

END { exit !print_additions() }

function add_entry(    uri, suites, i, total) {
    uri = $5
    sub(/\/+$/, "", uri)
    total = split($6, suites, " ")
    for (i = 1; i <= total; i++) {
        if (!((uri, suites[i]) in Offered)) {
            Place[++Count] = $1 " " $2 " " $3
            Uri[Count] = uri
            Suite[Count] = suites[i]
            Offered[uri, suites[i]] = ""
        }
        Offered[uri, suites[i]] = Offered[uri, suites[i]] " " $7
        if (suites[i] == Release "-updates") HasMirror = 1
    }
}

# Vendors also use the suite "trixie" and the component "main", but only Debian has a suite for updates.
function is_base_system(uri, suite) {
    # ALT's further components, such as gostcrypto, exist only for this architecture.
    if ((uri "/" suite) ~ /\/branch\/x86_64$/) return has_word(Offered[uri, suite], "classic")
    if (!has_word(Offered[uri, suite], "main")) return 0
    if (has_word(Security " " Release "-updates " Release "-backports", suite)) return 1
    if (suite != Release) return 0
    return HasMirror ? (uri, Release "-updates") in Offered : uri ~ /^[a-z+]+:\/\/[^\/]*\/debian$/
}

function print_additions(    i, first, has_backports, lacking, offered) {
    first = has_backports = 0
    for (i = 1; i <= Count; i++) {
        if (!is_base_system(Uri[i], Suite[i])) continue
        if (Suite[i] == Backports) has_backports = 1
        if (!first && (Suite[i] == Release || Suite[i] ~ /x86_64$/)) first = i
        lacking = subtract(Components, Offered[Uri[i], Suite[i]])
        if (lacking != "") print Place[i], Suite[i] lacking
    }
    if (first && Backports != "" && !has_backports) {
        offered = Offered[Uri[first], Release]
        print Place[first], Backports subtract(offered " " Components, "")
    }
    return first
}

# Returns the words that the second list lacks, each once and after a space.
function subtract(words, others,    list, total, i, result) {
    result = ""
    total = split(words, list, " ")
    for (i = 1; i <= total; i++) if (!has_word(others result, list[i])) result = result " " list[i]
    return result
}

function has_word(words, word) {
    return index(" " words " ", " " word " ") > 0
}
