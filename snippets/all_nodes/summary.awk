# Summarizes plan files: it names each change, without its diff. It precedes console/plans.awk, which reads the plans
# and merges the equal items of several nodes. Part is "long", "short" (without notes, and only the steps of routine
# changes) or "shortest" (also only the steps of access changes, unless they are keys for root). No form shortens the
# other sections.
#
# The step of an item is here the text between its nodes and its own text. Items with the same step and nodes share a
# row. An item without a step has its own row. MarkedItem[number, FIELD] has the fields section and text.

/^(change|code) / && Step != "" { summarize_change() }
/^step / && Step == "" { StepTitle[$2] = drop_words($0, 2) }
Step != "" && /^mark (removes|interrupts|needs-reboot)/ { read_marked_subject($2, drop_words($0, 2)) }
Step != "" && /^down / { note_marked_item("interruption", translate("down") " " drop_words($0, 1)) }
Step != "" && /^(with|grants) / { Effects = Effects "; " translate($1) " " drop_words($0, 1) }
Step != "" && /^disk / { Disks[++DiskCount] = get_name(drop_words($0, 1)) }
Step != "" && /^[-+]/ && Title ~ /SHA256:/ { read_key_comment() }
Step == "firewall" && Kind == "object" && /^[-+]/ { read_firewall_line() }

END {
    finish_plan()
    print_summary("routine" (Part == "long" ? " note manual" : "") " reboot interruption access warning removal")
    if (Exceptions != "") print KeepAdvice "\nexcept = [" substr(Exceptions, 3) "]"
    print_summary("irreversible")
}

# Returns NAME of the text "NAME[: REST]".
function get_name(text) {
    return substr(text, 1, index(text ": ", ": ") - 1)
}

function get_change_name() {
    return Title == "" ? Object : get_name(Title)
}

# Returns the first fingerprint of an SSH key in the text, or "".
function find_fingerprint(text) {
    return match(text, /SHA256:[A-Za-z0-9+\/]+/) ? substr(text, RSTART, RLENGTH) : ""
}

# Reads the diff line "+[OPTIONS ]TYPE KEY COMMENT". Another key with the same comment also shows its fingerprint.
function read_key_comment(    fingerprint, comment) {
    fingerprint = find_fingerprint(Title)
    if (fingerprint in KeyLabel || !match($0, /(ssh|ecdsa|sk)-[^ ]+ [A-Za-z0-9+\/=]+ +[^ ]/)) return
    comment = substr($0, RSTART + RLENGTH - 1)
    KeyLabel[fingerprint] = IsCommentUsed[comment]++ ? comment " " fingerprint : comment
}

# Returns the text with a key's comment in place of its fingerprint.
function label_key(text,    fingerprint, at) {
    fingerprint = find_fingerprint(text)
    if (!(fingerprint in KeyLabel)) return text
    at = index(text, fingerprint)
    return substr(text, 1, at - 1) KeyLabel[fingerprint] substr(text, at + length(fingerprint))
}

# Reads the diff line "+[FILE ][SECTION] ENTRY". The heading of a section stays only if no entry follows. A firewall
# that is being enabled always gets pvegen's rules between the nodes, so they are omitted then.
function read_firewall_line() {
    if ($0 == "+[options] enable: 1") IsEnabling = 1
    if (IsEnabling && /^[+][[](group pvegen[]]|ipset pvegen[]]|rules[]] GROUP pvegen[ -])/) return
    if (RuleCount > 0 && Rules[RuleCount] ~ /[]]$/ && index($0, Rules[RuleCount] " ") == 1) RuleCount--
    Rules[++RuleCount] = $0
}

function get_step_title() {
    return (Step in StepTitle) ? StepTitle[Step] : Step
}

function read_marked_subject(mark, subject) {
    if (subject == "") subject = get_change_name()
    if ("stops-guest" in HasMark) subject = subject " (" translate("stops-guest") ")"
    if (mark == "interrupts") note_marked_item("interruption", subject)
    else if (mark == "needs-reboot") note_marked_item("reboot", subject)
    else if (Kind != "removal") note_marked_item("removal", subject)
}

function note_marked_item(section, text) {
    MarkedItem[++MarkedCount, "section"] = section
    MarkedItem[MarkedCount, "text"] = label_key(text)
}

# Takes the place of finish_change.
function summarize_change(    section, i) {
    section = choose_section()
    if (Kind == "removal") summarize_removal()
    else if (section == "irreversible") summarize_irreversible_change()
    else if (section == "access" && Title ~ /^(root-key|bundle-signer)\//)
        add_once(section, ": ", label_key(get_change_name()) Marks)
    else if (Effects != "" || "grants-access" in HasMark) add_once("access", "", get_change_name() Marks Effects)
    else if (section == "access") summarize_access_change()
    else if (section == "routine") summarize_routine_change()
    for (i = 1; i <= MarkedCount; i++) add_once(MarkedItem[i, "section"], ": ", MarkedItem[i, "text"])
    Step = Effects = ""
    MarkedCount = DiskCount = RuleCount = IsEnabling = 0
}

function summarize_access_change(    i) {
    if (Part == "shortest") add_once("access", ": ", get_step_title())
    else if (RuleCount == 0) add_once("access", ": ", label_key(get_change_name()))
    else for (i = 1; i <= RuleCount; i++) add_once("access", ": " get_change_name() ": ", Rules[i])
}

function summarize_routine_change() {
    if ((PlanCount, "irreversible", "", get_step_title()) in IsSummarized) return # a part of the creation or the join
    if (Kind == "record" && find_fingerprint(Title) in KeyLabel) return # another node adds that key
    if (Part == "long" && get_change_name() != get_step_title() && Title !~ /SHA256:/)
        add_once("routine", ": " get_step_title() ": ", get_change_name())
    else add_once("routine", ": ", get_step_title())
}

# A removal with an effect has its own row. finish_plan adds these in the order of the heading of the plan.
function summarize_removal(    rank, bare_title, title) {
    rank = (Object in RemovalRank) ? RemovalRank[Object] : 0
    delete RemovalRank[Object]
    bare_title = translate("remove") " " Object
    title = (rank ? RemovalTitle[rank] : bare_title) Effects
    if (title == bare_title) add_once("removal", ": " translate("remove") " ", label_key(Object))
    else if (!rank) add_once("removal", "", label_key(title))
    else {
        RankedStep[rank] = ""
        RankedText[rank] = label_key(title)
    }
}

function summarize_irreversible_change(    lead, i) {
    lead = ": " get_step_title() ": " translate("disk") " "
    for (i = 1; i <= DiskCount; i++) add_once("irreversible", lead, Disks[i])
    if (DiskCount > 0) return
    # The command of a join differs on each node.
    if (Kind == "cluster") add_once("irreversible", "", get_step_title())
    else add_once("irreversible", "", (Title == "" ? Object : Title) Effects)
}

function add_once(section, step, text) {
    if (!IsSummarized[PlanCount, section, step, text]++) add_item(section, step, text)
}

function print_summary(names,    sections, count, i) {
    count = split(names, sections, " ")
    for (i = 1; i <= count; i++) if (sections[i] in SectionSize) print_summary_section(sections[i])
}

function print_summary_section(section,    i, start, row_of, rows, count) {
    for (i = 1; i <= ItemCount; i++) {
        if (Item[i, "section"] != section) continue
        start = "  " shorten_nodes(Item[i, "nodes"]) Item[i, "step"]
        if (Item[i, "step"] == "") rows[++count] = start ": " Item[i, "text"]
        else if (start in row_of) rows[row_of[start]] = rows[row_of[start]] "; " Item[i, "text"]
        else {
            row_of[start] = ++count
            rows[count] = start Item[i, "text"]
        }
    }
    print translate(section) ":"
    for (i = 1; i <= count; i++) print rows[i]
}

# Returns the list of nodes. A long one that has most nodes becomes their number, and the names of the others.
function shorten_nodes(nodes,    names, count, total, i, others) {
    count = split(nodes, names, ", ")
    total = split(substr(AllNodes, 3), names, ", ")
    if (count < 5 || 2 * count <= total) return nodes
    for (i = 1; i <= total; i++) if (!index(", " nodes ", ", ", " names[i] ", ")) others = others ", " names[i]
    return count " nodes" (others == "" ? "" : " (not " substr(others, 3) ")")
}
