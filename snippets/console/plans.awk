# Formats plan files (docs/reference/formats.md) for the console. A change or remark that reads the same on several
# nodes is printed once. Part is "routine", or "decisions" for all that belongs directly above the question.
# The environment has the texts, as text_NAME, and as automated_command the command of a manual task that the caller
# will do itself. Only the marks of a change decide its section.
#
# Item[number, FIELD] is a change or a remark, with the fields section, step, text and nodes.

FNR == 1 { finish_plan(); PlanCount++ }
/^(change|code) / { finish_change() }
/^change / { begin_change(); next }
Step != "" { read_detail(); next }
/^node / { Node = $2; AllNodes = AllNodes ", " Node }
/^manual / && ENVIRON["automated_command"] != "" && index($0, ENVIRON["automated_command"]) { next }
# A prompt takes the place of this command.
/^manual / && sub(/.* sh [^ ]+[.]sh secret /, "") { add_item("secret", "", $1); next }
/^(note|manual|warning) / { add_item($1, "", drop_words($0, 1)) }
/^removal / { read_removal_effect(drop_words($0, 1)) }
/^keep / { KeepAdvice = drop_words($0, 1) }
/^except = / { read_exceptions() }

END {
    finish_plan()
    if (Part == "routine") print_sections("routine note manual secret")
    else if (Part == "decisions") {
        print_sections("reboot interruption access irreversible removal warning")
        if (Exceptions != "") print "\n" KeepAdvice "\nexcept = [" substr(Exceptions, 3) "]"
        print_counts("reboot interruption access irreversible removal")
    }
}

function drop_words(line, count) {
    while (count-- > 0) sub(/^[^ ]* ?/, "", line)
    return line
}

# Returns the text for a word of the plan. An unknown word is shown as it is.
function translate(word,    name) {
    name = "text_" word
    gsub(/-/, "_", name)
    return (name in ENVIRON) ? ENVIRON[name] : word
}

# Reads "NAME[: EFFECT]". The heading of a plan lists its removals with the most harmful first.
function read_removal_effect(text) {
    RemovalRank[substr(text, 1, index(text ": ", ": ") - 1)] = ++RemovalCount
    # The effect of a pruning says itself what happens.
    if (text ~ /^(job|cron|storage)\/[^\/:]+\/backups: /) sub(/\/backups: /, ": ", text)
    else text = translate("remove") " " text
    RemovalTitle[RemovalCount] = text
}

# Each node lists only its own objects, but the description has one list.
function read_exceptions(    rest, entry) {
    for (rest = $0; match(rest, /"([^"\\]|\\.)*"/); rest = substr(rest, RSTART + RLENGTH)) {
        entry = substr(rest, RSTART, RLENGTH)
        if (!IsException[entry]++) Exceptions = Exceptions ", " entry
    }
}

function finish_plan(    rank) {
    finish_change()
    for (rank = 1; rank <= RemovalCount; rank++)
        if (rank in RankedText) add_item("removal", RankedStep[rank], RankedText[rank])
    RemovalCount = 0
    split("", RemovalRank)
    split("", RankedText)
}

function begin_change() {
    Step = $2
    Kind = $3
    Object = drop_words($0, 3)
    Title = Marks = Commands = Details = ""
    IsDeletedFile = 0
    split("", HasMark)
}

function read_detail(    text) {
    text = drop_words($0, 1)
    if ($0 == "after none") IsDeletedFile = 1
    if ($0 ~ /^(before |after |@@ |$)/ || $0 == "--- " Object || $0 == "+++ " Object) return
    if ($0 ~ /^[-+ ]/) read_diff_line()
    else if ($1 == "title") Title = text
    else if ($1 == "mark") read_mark($2)
    else if ($1 == "run") Commands = Commands "    " text "\n"
    else if ($1 == "info") Details = Details "      " text "\n"
    else Details = Details "      " translate($1) " " text "\n"
}

function read_mark(mark) {
    if (!(mark in HasMark) && !is_silent(mark)) add_remark(mark)
    HasMark[mark] = 1
}

# Returns whether a section, a notice or the question stands for the mark.
function is_silent(mark) {
    if (mark ~ /^(removes|irreversible|changes-access|interrupts|needs-reboot)$/) return 1
    return mark ~ /^(unknown|changes-logins|can-lock-out|keeps-address|needs-console|on-trial)$/
}

function add_remark(mark) {
    Marks = Marks " (" translate(mark) ")"
}

function read_diff_line() {
    if (IsDeletedFile || $0 ~ /^ [# \t]*([(]hidden[)])?$/ || is_shown_as_option($0)) return
    Details = Details "      " $0 "\n"
}

# Returns whether the line is an object's "+KEY=VALUE", and its command has "--KEY VALUE".
function is_shown_as_option(line,    at, option, value) {
    if (Kind != "object" || line !~ /^[+][^=]+=/) return 0
    at = index(line, "=")
    option = " --" substr(line, 2, at - 2) " "
    value = substr(line, at + 1)
    return index(Commands, option value " ") || index(Commands, option value "\n") ||
        index(Commands, option "\047" value "\047")
}

function finish_change(    rank, section) {
    if (Step == "") return
    section = choose_section()
    if ("interrupts" in HasMark && section != "interruption") add_remark("interrupts")
    if ("needs-reboot" in HasMark && section != "reboot") add_remark("needs-reboot")
    if (Kind == "removal" && Object in RemovalRank) {
        rank = RemovalRank[Object]
        delete RemovalRank[Object]
        RankedStep[rank] = Step
        RankedText[rank] = format_change(RemovalTitle[rank])
    } else add_item(section, Step, format_change(Title))
    Step = ""
}

function format_change(title,    text, at) {
    text = Commands
    # The title of any other change repeats its command.
    if (Commands == "" || Kind ~ /^(file|network|removal)$/) {
        text = "    " title "\n" Commands
        gsub(/\n /, "\n   ", text)
    }
    at = index(text, "\n")
    return substr(text, 1, at - 1) Marks substr(text, at) Details
}

function choose_section() {
    if ("irreversible" in HasMark && Kind != "removal") return "irreversible"
    if ("removes" in HasMark) return "removal"
    if ("changes-access" in HasMark) return "access"
    if ("interrupts" in HasMark) return "interruption"
    if ("needs-reboot" in HasMark) return "reboot"
    return "routine"
}

# Adds the item, or this node to an equal one of another plan.
function add_item(section, step, text,    key) {
    key = section SUBSEP step SUBSEP text
    key = key SUBSEP (++Repeats[PlanCount, key])
    if (key in ItemNumber) {
        Item[ItemNumber[key], "nodes"] = Item[ItemNumber[key], "nodes"] ", " Node
        return
    }
    ItemNumber[key] = ++ItemCount
    Item[ItemCount, "section"] = section
    Item[ItemCount, "step"] = step
    Item[ItemCount, "text"] = text
    Item[ItemCount, "nodes"] = Node
    SectionSize[section]++
    if (step != "") ChangeCount++
}

function print_sections(names,    sections, count, i) {
    count = split(names, sections, " ")
    for (i = 1; i <= count; i++) if (sections[i] in SectionSize) print_section(sections[i])
}

function print_section(section,    i, heading, last_heading) {
    print "\n" translate(section) ":"
    for (i = 1; i <= ItemCount; i++) {
        if (Item[i, "section"] != section) continue
        if (Item[i, "step"] == "") {
            print "  " Item[i, "nodes"] ": " Item[i, "text"]
            continue
        }
        heading = "  " Item[i, "nodes"] ": " Item[i, "step"]
        if (heading != last_heading) print heading
        last_heading = heading
        printf "%s", Item[i, "text"]
    }
}

function print_counts(names,    sections, count, i, line) {
    if (ChangeCount) line = translate("total") ": " ChangeCount "."
    else line = substr(AllNodes, 3) ": " translate("nothing")
    count = split(names, sections, " ")
    for (i = 1; i <= count; i++)
        if (sections[i] in SectionSize) line = line " " translate(sections[i]) ": " SectionSize[sections[i]] "."
    print "\n" line
}
