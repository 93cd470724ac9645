# --- Plan files: "plan FILE" saves one, and --plan FILE limits a run to the changes in it
#
# $plan_to and $plan_from are those two files. A plan has a heading of lines "FIELD VALUE", its changes, and a last line
# "code CHECKSUM". A deviation is a pending change that the plan does not cover. $deviations has a line
# "NUMBER REASON TITLE" for each, followed by its differing lines as "#NUMBER -PLANNED" and "#NUMBER +PENDING".
{!# A shortened plan; comparison.runtime.sh explains the details of a change:
      pvegen-plan 1
      cluster lab
      node pve1
      script DIGEST
      (an empty line ends the heading)
      change access object group/ops
      -comment=Old
      +comment=New
      code CHECKSUM
    $planned_changes has the changes that the check has recorded. $repeated_options are the command-line options that a
    later apply must repeat. $new_cluster is set by --new-cluster. #!}

{!# The warnings, notes and manual tasks of the heading come from $tap, the check's output so far. $awk_tap parses
    each line: TapKind is "note" for a comment and "summary" for a step's last line, and TapStep is the step. A
    manual task is a result "not ok 1 - TEXT # TODO by hand: TASK", which gives TapText, TapDirective (TODO) and
    TapReason (the rest). #!}
# print_plan: prints the plan of the finished check, without its last line.
print_plan() {
    printf '%s\n' 'pvegen-plan 1' "cluster $cluster" "node $node" "script $digest" {{ ("pvegen " ~ version) | string }}
    printf 'machine %s\n' "$(print_salted_checksum machine)"
    plan_options=$repeated_options${overwrite:+ --overwrite}
    if [ -n "$plan_options" ]; then printf 'options%s\n' "$plan_options"; fi
    # The plan must not depend on where the script is stored.
    changed_steps=$(printf '%s\n' "$planned_changes" | awk '/^change site-/ && !seen[$2]++ { printf " %s ", $2 }')
    printf '%s' "$tap" | path="sh $again " changed=$changed_steps awk -v short="sh $node.sh " "$awk_tap"'
        function add(kind, text,    at) {
            if (at = index(text, ENVIRON["path"]))
                text = substr(text, 1, at - 1) short substr(text, at + length(ENVIRON["path"]))
            print kind, TapStep ":", text
        }
        TapKind == "note" && sub(/^also: /, "", TapText) { add(is_warning ? "warning" : "note", TapText) }
        TapKind == "note" && sub(/^script: /, "", TapText) && index(ENVIRON["changed"], " " TapStep " ") {
            add("note", TapText)
        }
        { is_warning = TapKind == "note" && TapText == "warning" }
        TapKind == "summary" && sub(/: /, " ", TapText) { print "step", TapText }
        TapDirective == "TODO" && sub(/^by (hand|plan)/, "", TapReason) { add("manual", TapText TapReason) }' |
        clean_plan_text | hide_machine_id
    explain_dropped_objects | sed 's/^/warning undescribed: /'
    if [ -n "${tracked_keys:-}" ]; then explain_surviving_keys | sed 's/^/warning ssh-keys: /'; fi
    explain_takeovers | sed 's/^/note takeover: /'
    summarize_removals
    printf '%s\n' "$planned_changes" | mark_changes
}

# need_plan_path: refuses to save the plan over anything but an empty file or an earlier plan, or without a salt.
need_plan_path() {
    has_machine_id || refuse {{ m("plan.no_machine_id") }}
    if ! is_there "$plan_to"; then return 0; fi
    if [ -f "$plan_to" ] && [ ! -L "$plan_to" ]; then
        if [ ! -s "$plan_to" ] || is_plan_file "$plan_to"; then return 0; fi
    fi
    refuse {{ m("plan.path_taken", path=v("$plan_to")) }}
}

# is_plan_file PATH: returns whether the file starts like a plan.
is_plan_file() {
    head -c 20 "$1" | normalize_plan | grep -q -x -e 'pvegen-plan 1'
}

# normalize_plan <TEXT: removes what editors and transfers add: a byte order mark, carriage returns and trailing spaces.
normalize_plan() {
    tr '\000' '?' | sed "1s/^$(printf '\357\273\277')//; s/[[:space:]]*\$//"
}

# need_plan: requires that the plan given with --plan is intact, was made by this script on this machine, and has all
# pending changes.
need_plan() {
    step=plan failures_before=$bad
    if [ ! -f "$plan_from" ] || [ ! -r "$plan_from" ]; then
        need_failed {{ fault("plan.missing", path=v("$plan_from")) }} {{ m("plan.missing_do", again=v("$again")) }}
        return 0
    elif ! read_plan; then
        need_failed {{ fault("plan.damaged", path=v("$plan_from")) }} {{ m("plan.damaged_do") }}
        return 0
    fi
    note "... "{{ m("plan.code", code=v("$plan_code")) }}
    plan_again={{ m("plan.again_do", again=v("$again")) }}
    plan_node=$(get_plan_field cluster)/$(get_plan_field node)
    if [ "$plan_node" != "$cluster/$node" ]; then
        need_failed {{ fault("plan.other_node", found=v("$plan_node"), wanted=v("$cluster/$node")) }} {{ m("plan.other_node_do", node=v("$node")) }}
        return 0
    elif [ "$(get_plan_field script)" != "$digest" ]; then
        need_failed {{ fault("plan.other_script") }} "$plan_again" "-script $(get_plan_field script)$line_break+script $digest"
    elif [ "$(get_plan_field machine)" != "$(print_salted_checksum machine)" ]; then
        need_failed {{ fault("plan.other_machine", node=v("$node")) }} {{ m("plan.other_machine_do", again=v("$again")) }}
        return 0
    fi
    need_planned_options
    # The changes cannot be computed unless the steps' requirements are met.
    if [ "$failures_before" -gt 0 ]; then return 0; fi
    if ! pending_changes=$(print_changes_of print_check_output) ||
        ! deviations=$(compare_with_plan "$pending_changes"); then
        need_failed {{ fault("plan.check_stopped") }} {{ m("plan.check_stopped_do", again=v("$again")) }}
        return 0
    fi
    for_each_line report_deviation "$(printf '%s\n' "$deviations" | grep -e '^[0-9]')"
    if [ "$bad" = 0 ]; then point ok "$step: "{{ m("plan.valid", code=v("$plan_code")) }}; fi
}

# need_planned_options: requires that each option that overrides a refusal was also given when the plan was made.
need_planned_options() {
    for plan_option in ${overwrite:+--overwrite} ${take_back:+--take-back} ${new_cluster:+--new-cluster}; do
        if is_word "$plan_option" "$(get_plan_field options)"; then continue; fi
        need_failed {{ fault("plan.other_option", option=v("$plan_option")) }} \
            {{ m("plan.other_option_do", option=v("$plan_option"), again=v("$again")) }}
    done
}

# read_plan: reads $plan_from into $approved_plan and its code into $plan_code. Fails unless the code fits the text.
read_plan() {
    is_plan_file "$plan_from" || return 1
    approved_plan=$(normalize_plan <"$plan_from")
    plan_code=$(printf '%s\n' "$approved_plan" | sed '$d' | sha256sum | short_digest)
    [ "$(printf '%s\n' "$approved_plan" | tail -n 1)" = "code $plan_code" ]
}

# get_plan_field NAME: prints the value of a line in the heading of $approved_plan.
get_plan_field() {
    printf '%s\n' "$approved_plan" | sed -n "1,/^\$/s/^$1 //p"
}

# explain_deviation LINE: sets $deviation and $deviation_lines for a numbered line of $deviations.
explain_deviation() {
    deviation=${1#* }
    deviation_lines=$(printf '%s\n' "$deviations" | sed -n "s/^#${1%% *} //p")
    deviation_title=${deviation#* }
    case $deviation in
        new*) deviation={{ m("plan.new", change=v("$deviation_title")) }} ;;
        edited*) deviation={{ m("plan.edited", path=v("${deviation_title%: *}")) }} ;;
        value*) deviation={{ m("plan.other_value", change=v("$deviation_title")) }} ;;
        disk*) deviation={{ m("plan.other_disk", change=v("$deviation_title")) }} ;;
        *) deviation={{ m("plan.different", change=v("$deviation_title")) }} ;;
    esac
}

{!# For example, "--comment=A" is the old value in the plan, and "+-comment=B" is the value that the node has now. #!}
# label_deviation: prints $deviation_lines with words instead of signs, and without checksums and context. The first
# sign stands for the plan or the present, and a second one for the old or the new value.
label_deviation() {
    printf '%s\n' "$deviation_lines" | planned={{ m("plan.label_planned") }} present={{ m("plan.label_present") }} \
        planned_new={{ m("plan.label_planned_new") }} present_new={{ m("plan.label_present_new") }} \
        nothing={{ m("plan.label_nothing") }} empty={{ m("plan.label_empty") }} awk '
        /^$|^.( |$|before |after |@@ |--- |[+][+][+] )/ { next }
        # The planned lines come first, so there are none if the first line is a present one.
        !count++ && /^[+]/ { print ENVIRON["planned"], ENVIRON["nothing"] }
        {
            label = (/^-/ ? "planned" : "present") (/^.[+]/ ? "_new" : "")
            sub(/^.[-+]?/, "")
            print ENVIRON[label], $0 (/^[^=]*=$/ ? ENVIRON["empty"] : "")
        }'
}

# report_deviation LINE: reports a pending change that the plan does not cover as a failed requirement.
report_deviation() {
    explain_deviation "$1"
    need_failed "$deviation" "$plan_again" "$deviation_lines" "$(label_deviation)"
}

{!# "differs" calls this with its own arguments before each change: the object, the action in words, the diff, and
    the function that makes the change. "run" refuses any other command under --plan, unless $allows_commands is
    set. #!}
# require_planned WHAT HOW DIFFERENCE FUNCTION [ARGUMENT...]: with --plan, stops the run unless the plan has the change.
require_planned() {
    if ! is_following_plan; then return 0; fi
    next_change=$(format_change "$@")
    # If the comparison itself fails, for example for lack of memory, the change must not pass.
    if [ -z "$next_change" ] || ! deviations=$(compare_with_plan "$next_change"); then deviations="1 new $1: $2"; fi
    if [ -z "$deviations" ]; then return 0; fi
    explain_deviation "${deviations%%"$line_break"*}"
    stop "$deviation" "$plan_again" "$(label_deviation | grep . || printf '%s\n' "$deviation_lines")"
}

# with_commands_allowed COMMAND...: runs a planned change or a backup, in which "run" is allowed despite --plan.
with_commands_allowed() {
    stop_exporting_tmpdir
    allows_commands=yes
    "$@"
    set -- "$?"
    allows_commands=''
    return "$1"
}
