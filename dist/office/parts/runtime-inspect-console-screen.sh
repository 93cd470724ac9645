# --- Plans and questions on a console without scrollback. This part needs no other function or variable of the script
#
# In a plan file, each change is a line "change STEP KIND OBJECT", followed by details such as "mark irreversible". The
# last line is "code CHECKSUM". The reader may skip the routine changes, but not the decisions, such as removals.

# shellcheck disable=SC2016 # awk text
awk_console_plans='
# --- console/plans.awk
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

# Returns whether the line is an object'\''s "+KEY=VALUE", and its command has "--KEY VALUE".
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
'

# shellcheck disable=SC2016 # awk text
awk_console_wrap='
# --- console/wrap.awk
# Wraps each line to at most Width bytes, so that one line of output is one row of the terminal. Control characters
# become "?", because they could overwrite other rows.

{
    gsub(/\t/, "  ")
    gsub(/[\001-\037\177]/, "?")
    # This line is TOML, which allows no line break within a string.
    Separator = ($0 ~ /^except = /) ? "\", " : " "
    wrap_line($0)
}

# The further rows of an indented line are indented more.
function wrap_line(text,    margin, at) {
    if (match(text, /^ +/)) margin = substr(substr(text, 1, RLENGTH) "    ", 1, 10)
    while (length(text) > Width) {
        at = find_break(text, length(margin))
        print substr(text, 1, at)
        text = substr(text, at + 1)
        sub(/^ /, "", text)
        text = margin text
    }
    print text
}

# Returns the length of the first row. Only a word that fills a row is broken, and not within a UTF-8 character.
function find_break(text, margin_size,    at) {
    for (at = Width; at > margin_size; at--)
        if (substr(text, at + 2 - length(Separator), length(Separator)) == Separator) return at
    for (at = Width; at > Width - 3 && substr(text, at + 1, 1) ~ "[\200-\277]";) at--
    return at
}
'

# has_terminal: returns whether somebody can read a plan and answer a question.
has_terminal() {
    [ -t 0 ] && [ -t 1 ] && { true </dev/tty; } 2>/dev/null
}

# get_screen_size rows|columns: prints that size of the terminal. A serial console reports 0, and counts as 80x24.
get_screen_size() {
    stty size 2>/dev/null </dev/tty | awk -v wanted="$1" '
        BEGIN { size["rows"] = 24; size["columns"] = 80 }
        $1 >= 5 && $2 >= 20 { size["rows"] = $1; size["columns"] = $2 }
        END { print size[wanted] }'
}

# wrap_for_screen <TEXT: prints the text in lines that fit the terminal.
wrap_for_screen() {
    awk -v Width="$(($(get_screen_size columns) - 1))" "$awk_console_wrap"
}

# print_wrapped TEXT...: prints each text as a paragraph that fits the terminal.
print_wrapped() {
    printf '%s\n' "$@" | wrap_for_screen
}

# format_plans routine|decisions PLAN...: prints that part of the plan files, wrapped. Fails if they cannot be read.
format_plans() {
    format_plans_with '' "$@"
}

# format_plans_with RULES PART PLAN...: does the same, with further awk rules before those for the plans.
format_plans_with() {
    formatting_rules=$1 formatted_part=$2
    shift 2
    formatted_plans=$(
        text_routine='Changes' \
            text_note='Notes' \
            text_manual='Manual tasks' \
            text_secret='Secrets that need a value' \
            text_interruption='Interruptions' \
            text_reboot='Needs reboot' \
            text_access='Access changes' \
            text_irreversible='Irreversible' \
            text_removal='Removals' \
            text_warning='Warnings' \
            text_total='All changes' \
            text_nothing='No changes are planned.' \
            text_conditional='if needed' \
            text_may_run='if needed': \
            text_needs_secret='with its secret' \
            text_stops_guest='stops the guest' \
            text_interrupts='interrupts' \
            text_needs_reboot='needs reboot' \
            text_grants_access='grants access' \
            text_grants='grants access': \
            text_remove='remove' \
            text_disk='formats' \
            text_down='also takes down' \
            text_member='also on' \
            text_state='afterwards:' \
            text_with='also removes' \
            awk -v Part="$formatted_part" "$formatting_rules$awk_console_plans" "$@" </dev/null
    ) || return 1
    if [ -n "$formatted_plans" ]; then print_wrapped "$formatted_plans"; fi
}

# print_plans PLAN...: prints the plan files without a pause.
print_plans() {
    format_plans routine "$@" && format_plans decisions "$@"
}

# confirm_plans NOTICE PLAN...: pages the plan files and the notice, and returns whether the user approves them.
confirm_plans() {
    plan_notice=$1
    shift
    routine_rows=$(format_plans routine "$@") || return 1
    decision_rows=$(format_plans decisions "$@" && if [ -n "$plan_notice" ]; then print_wrapped "$plan_notice"; fi) ||
        return 1
    page_rows "$routine_rows" "$decision_rows" && ask_yes "$(format_plan_question "$@")"
}

# format_plan_question PLAN...: prints the question, after the number of irreversible removals.
format_plan_question() {
    plan_question='Apply these changes? Type yes:'
    removal_count=$(count_irreversible_removals "$@")
    if [ "$removal_count" != 0 ]; then
        plan_question="Removals that cannot be undone: $removal_count."" $plan_question"
    fi
    printf '%s\n' "$plan_question"
}

# page_rows SKIPPABLE REQUIRED [FREE-ROWS]: prints both texts, and pauses before an unread row would leave the screen.
# The second starts a new page unless it fits on the present one. Fails if the user cancels.
page_rows() {
    page_size=$(($(get_screen_size rows) - ${3:-1}))
    required_count=$(printf '%s\n' "$2" | wc -l)
    unread_rows=$1
    while [ -n "$unread_rows" ]; do
        printf '%s\n' "$unread_rows" | sed -n "1,${page_size}p"
        unread_count=$(printf '%s\n' "$unread_rows" | wc -l)
        if [ $((unread_count + required_count)) -le "$page_size" ]; then break; fi
        ask_for_next_page '-- More. Enter: next page, s: skip to the critical changes, q: cancel --' || return 1
        if [ "$typed_answer" = s ]; then break; fi
        unread_rows=$(printf '%s\n' "$unread_rows" | sed "1,${page_size}d")
    done
    # The first page is the short one, so that as much as possible is on the screen with the question.
    next_count=$(((required_count - 1) % page_size + 1))
    unread_rows=$2
    while true; do
        printf '%s\n' "$unread_rows" | sed -n "1,${next_count}p"
        unread_rows=$(printf '%s\n' "$unread_rows" | sed "1,${next_count}d")
        if [ -z "$unread_rows" ]; then return 0; fi
        ask_for_next_page '-- More. Enter: next page, q: cancel --' || return 1
        next_count=$page_size
    done
}

# ask_for_next_page PROMPT: waits for a line, and fails if the user cancels.
ask_for_next_page() {
    read_typed_answer "$1" && [ "$typed_answer" != q ]
}

# read_typed_answer PROMPT: reads a line from the terminal into $typed_answer. Fails at the end of the input.
read_typed_answer() {
    printf '%s ' "$(print_wrapped "${1% }")"
    if read -r typed_answer </dev/tty; then return 0; fi
    printf '\n'
    return 1
}

# ask_yes QUESTION [WORD]: returns whether the answer is "yes". Any but that, "no" and WORD asks again, also "y".
ask_yes() {
    while read_typed_answer "$1"; do
        case $typed_answer in
            '') ;;
            [Yy][Ee][Ss]) return 0 ;;
            [Nn] | [Nn][Oo] | [Qq] | "${2:-}") return 1 ;;
            *) print_wrapped 'Type the whole word, or no to cancel.' ;;
        esac
    done
    return 1
}

# has_planned_changes PLAN...: returns whether one of the plan files has a change.
has_planned_changes() {
    grep -q -e '^change ' "$@" </dev/null
}

# has_planned_removals PLAN...: returns whether one of the plan files has a removal, which only "apply --plan" makes.
has_planned_removals() {
    grep -q -e '^change [^ ]* removal ' "$@" </dev/null
}

# count_irreversible_removals PLAN...: prints the number of objects that the plan files remove for good.
count_irreversible_removals() {
    awk '
        /^change / { is_removal = $3 == "removal"; change = $0 }
        is_removal && $0 == "mark irreversible" && !seen[change]++ { count++ }
        END { print count + 0 }' "$@" </dev/null
}

# has_mark NAME PLAN...: returns whether a change in one of the plan files has the mark.
has_mark() {
    wanted_mark=$1
    shift
    grep -q -E -e "^mark $wanted_mark( |\$)" "$@" </dev/null
}

# is_plan_covered NEW APPROVED: returns whether the approved plan has each change of the new one, if only as a
# conditional change, or without the earlier state that was still unknown.
is_plan_covered() {
    awk '
        # Such a line ends the previous change, whose lines are in "change". The first file is the approved plan.
        /^(change|code) / {
            if (FILENAME == ARGV[1]) approved[change]
            else if (change ~ /^change / && !(change in approved)) exit 1
            change = ""
            heading = $0
        }
        FILENAME == ARGV[1] && $0 == "mark unknown" { is_unknown[heading] }
        /^before / && heading in is_unknown { next }
        /^mark / && !/^mark (irreversible|grants-access|stops-guest)$/ { next }
        $0 != "" { change = change $0 "\n" }' "$2" "$1"
}

