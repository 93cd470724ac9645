# --- Plan files: "plan FILE" saves one, and --plan FILE limits a run to the changes in it
#
# $plan_to and $plan_from are those two files. A plan has a heading of lines "FIELD VALUE", its changes, and a last line
# "code CHECKSUM". A deviation is a pending change that the plan does not cover. $deviations has a line
# "NUMBER REASON TITLE" for each, followed by its differing lines as "#NUMBER -PLANNED" and "#NUMBER +PENDING".

# print_plan: prints the plan of the finished check, without its last line.
print_plan() {
    printf '%s\n' 'pvegen-plan 1' "cluster $cluster" "node $node" "script $digest" 'pvegen 0.17.0'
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
    has_machine_id || refuse 'This node has no machine ID, which a plan needs. To create one, run: systemd-machine-id-setup'
    if ! is_there "$plan_to"; then return 0; fi
    if [ -f "$plan_to" ] && [ ! -L "$plan_to" ]; then
        if [ ! -s "$plan_to" ] || is_plan_file "$plan_to"; then return 0; fi
    fi
    refuse "$plan_to exists and is not a plan. Choose another file name."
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
        need_failed --fault "plan.missing|path=$plan_from" "cannot read the plan $plan_from" "Copy the reviewed plan to this node, or make a new one: sh $again plan FILE"
        return 0
    elif ! read_plan; then
        need_failed --fault "plan.damaged|path=$plan_from" "$plan_from is damaged, has been edited, or is not a plan" 'Copy the reviewed plan to this node again. Its text must match the code in its last line.'
        return 0
    fi
    note "... ""plan code: $plan_code"
    plan_again="Make a new plan and review it: sh $again plan FILE"
    plan_node=$(get_plan_field cluster)/$(get_plan_field node)
    if [ "$plan_node" != "$cluster/$node" ]; then
        need_failed --fault "plan.other_node|found=$plan_node|wanted=$cluster/$node" "the plan was made for $plan_node, but this node is $cluster/$node" "Use the plan that was made on $node."
        return 0
    elif [ "$(get_plan_field script)" != "$digest" ]; then
        need_failed --fault 'plan.other_script' 'the plan was made by a script with a different checksum' "$plan_again" "-script $(get_plan_field script)$line_break+script $digest"
    elif [ "$(get_plan_field machine)" != "$(print_salted_checksum machine)" ]; then
        need_failed --fault "plan.other_machine|node=$node" "the plan was made on another machine with the name $node, or before this node was reinstalled" "Check that you are logged in to the right machine. If so, make a new plan and review it: sh $again plan FILE"
        return 0
    fi
    need_planned_options
    # The changes cannot be computed unless the steps' requirements are met.
    if [ "$failures_before" -gt 0 ]; then return 0; fi
    if ! pending_changes=$(print_changes_of print_check_output) ||
        ! deviations=$(compare_with_plan "$pending_changes"); then
        need_failed --fault 'plan.check_stopped' 'cannot determine the pending changes' "To see the cause, run: sh $again check"
        return 0
    fi
    for_each_line report_deviation "$(printf '%s\n' "$deviations" | grep -e '^[0-9]')"
    if [ "$bad" = 0 ]; then point ok "$step: ""all pending changes are in the plan $plan_code"; fi
}

# need_planned_options: requires that each option that overrides a refusal was also given when the plan was made.
need_planned_options() {
    for plan_option in ${overwrite:+--overwrite} ${take_back:+--take-back} ${new_cluster:+--new-cluster}; do
        if is_word "$plan_option" "$(get_plan_field options)"; then continue; fi
        need_failed --fault "plan.other_option|option=$plan_option" "the plan was made without $plan_option" \
            "Leave out $plan_option, or make a new plan with it and review that: sh $again plan FILE $plan_option"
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
        new*) deviation="this change is not in the plan: $deviation_title" ;;
        edited*) deviation="${deviation_title%: *} has been modified since the plan was made" ;;
        value*) deviation="a value that the plan does not show has been modified since the plan was made: $deviation_title" ;;
        disk*) deviation="a disk is not the one that the plan names: $deviation_title" ;;
        *) deviation="this change differs from the plan: $deviation_title" ;;
    esac
}

# label_deviation: prints $deviation_lines with words instead of signs, and without checksums and context. The first
# sign stands for the plan or the present, and a second one for the old or the new value.
label_deviation() {
    printf '%s\n' "$deviation_lines" | planned='in the plan:' present='at present:' \
        planned_new='the plan sets:' present_new='apply would set:' \
        nothing='no such change' empty='(empty)' awk '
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

