# Finds the components and the backports that the repositories of the base system lack. Each input line is a
# record of classify_apt_sources. Each output line is "PATH FIRST LAST SUITE COMPONENT...": a copy of that entry,
# with this suite and these components, would add them. The exit status is 1 if the node has no such repository.
#
# Release and Security are the system's suites. Components and Backports (a suite, or empty) are the described ones.

BEGIN {
    FS = "\t"
    Count = 0
}

{ Lines = $1 " " $2 " " $3; Types = $4; EntryUri = $5; EntrySuite = $6; EntryComponents = $7; Kind = $8 }
# The copy of a stanza has all its URIs.
Types ~ /(^| )(deb|rpm)( |$)/ && Kind ~ /^(system|security)$/ && !Seen[Lines, EntrySuite]++ { add_entry() }

END { exit !print_additions() }

function add_entry() {
    if (!((EntryUri, EntrySuite) in Offered)) {
        Place[++Count] = Lines
        Uri[Count] = EntryUri
        Suite[Count] = EntrySuite
        Offered[EntryUri, EntrySuite] = ""
    }
    Offered[EntryUri, EntrySuite] = Offered[EntryUri, EntrySuite] " " EntryComponents
}

function is_base_system(uri, suite) {
    # ALT's further components, such as gostcrypto, exist only for this architecture.
    if ((uri "/" suite) ~ /\/branch\/x86_64$/) return has_word(Offered[uri, suite], "classic")
    if (!has_word(Offered[uri, suite], "main")) return 0
    return has_word(Release " " Security " " Release "-updates " Release "-backports", suite)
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
