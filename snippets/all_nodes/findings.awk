# Prints the failures, tasks, warnings and closing notes in the files NODE.output, which have the TAP output of node
# scripts. A finding that several nodes share is printed once. It follows awk_tap.

FNR == 1 {
    end_finding()
    Node = get_stem(FILENAME)
    HasFailure = 0
    split("", IsFailure)
}
TapKind == "key" { DetailLines = 0 }
TapKind == "detail" && Finding != "" { add_detail() }
/^      / { next }
{ end_finding() }
TapKind == "point" && !TapIsOk { begin_result() }
TapKind == "note" && IsWarning && sub(/^also: /, "", TapText) && !repeats_failure(TapText) {
    Finding = "WARNING " TapText
}
TapKind == "note" && sub(/^closing: /, "", TapText) { Finding = TapText; IsClosing[Finding] = 1 }
{ IsWarning = TapKind == "note" && TapText == "warning" }
TapKind == "bail" && !HasFailure { Finding = "FAILED " TapText }
# Usage errors, and the errors of ssh and of the shell, are no TAP.
TapKind == "" && /^[^ ]/ { Finding = $0 }
END {
    end_finding()
    print_findings(0)
    if (TemporaryScript != "") print "Take scripts such as " TemporaryScript " from this bundle, not from /root."
    print_findings(1)
}

function print_findings(are_closing,    i) {
    for (i = 1; i <= Count; i++)
        if ((Findings[i] in IsClosing) == are_closing) print substr(NodesOf[Findings[i]], 3) ": " Findings[i]
}

function begin_result() {
    gsub(/\\#/, "#", TapText)
    sub(/^by (hand|plan): /, "", TapReason)
    if (TapDirective == "TODO") Finding = "TO DO " TapText ": " TapReason
    else {
        Finding = "FAILED " TapText
        HasFailure = IsFailure[TapText] = 1
    }
}

# The warnings of apply follow the output of verify, which fails on the same faults.
function repeats_failure(warning,    failure) {
    for (failure in IsFailure) if (index(warning, failure ". ") == 1) return 1
    return 0
}

function add_detail() {
    # The finding of an outdated plan already has the content of its diff.
    if (TapKey == "diff" && (TapText !~ /^[-+]/ || Finding ~ /^FAILED plan: /)) return
    if (++DetailLines <= 6 || TapKey == "help") Finding = Finding "\n  " TapText
    else if (DetailLines == 7) Finding = Finding "\n  ..."
}

function end_finding() {
    if (Finding == "") return
    Finding = convert_commands(Finding)
    if (!(Finding in NodesOf)) Findings[++Count] = Finding
    if (!IsListed[Finding, Node]++) NodesOf[Finding] = NodesOf[Finding] ", " Node
    Finding = ""
}

# Returns TEXT with commands that work at this console, or that say where to run them.
function convert_commands(text,    converted, command) {
    # apply finds the medium itself, and makes its own plans.
    gsub(/ --medium \/[^ ;,\n]+/, "", text)
    if (gsub(/sh [^ ]+[.]sh plan [^;\n]*; sh /, "sh ", text)) gsub(/ --plan [^ ;,\n]+/, "", text)
    while (match(text, /sh [^ ]+[.]sh [a-z]+( FILE| --only [a-z0-9_-]+| --[a-z-]+)*/)) {
        converted = converted substr(text, 1, RSTART - 1)
        command = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        converted = converted convert_command(command)
    }
    return converted text
}

function convert_command(command,    words, path, node, is_member, arguments) {
    split(command, words, " ")
    path = words[2]
    node = get_stem(path)
    is_member = index(" " ENVIRON["members"] " ", " " node " ")
    if (!is_member && !index(" " ENVIRON["joining"] " ", " " node " ")) return command
    arguments = substr(command, length("sh " path " ") + 1)
    if (is_member && arguments ~ /^(check|plan FILE|apply|verify)( --only [^ ]+| --overwrite| --take-back| --ask)*$/) {
        gsub(/ (FILE|--ask)/, "", arguments)
        # The manual edits of other nodes must not be discarded too.
        return ENVIRON["own_command"] " " arguments (arguments ~ /--overwrite/ ? " --node " node : "")
    }
    if (path ~ /^\/run\//) TemporaryScript = path = node ".sh"
    return "(on " node ") sh " path " " arguments
}

function get_stem(path) {
    sub(/.*\//, "", path)
    sub(/[.][a-z]+$/, "", path)
    return path
}
