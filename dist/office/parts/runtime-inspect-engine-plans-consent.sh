# --- Consent. A change that deletes something is a removal, and only a confirmed plan makes it.
#
# The plan has such a change as "change STEP removal NAME". A run without consent reports it as "TODO by plan", which
# the workstation and the console recognize, and goes on with its other changes.

# request_consent NAME TASK --fault ID TEXT [KEY TEXT]...: returns whether this run may make or plan the removal NAME.
# If not, it reports that the removal waits; see report_waiting_removal.
request_consent() {
    if has_consent "$1"; then return 0; fi
    report_waiting_removal "$@"
    return 1
}

# request_consent_unless_checking ...: like request_consent, but check lists the removal as a pending change.
request_consent_unless_checking() {
    is_checking || request_consent "$@"
}

# has_consent NAME: returns whether this run only plans the removal, or follows a plan that has it.
has_consent() {
    is_making_plan || is_planned_removal "$1"
}

# is_planned_removal NAME: returns whether the plan of --plan has this removal in the current step.
is_planned_removal() {
    if ! is_following_plan || [ "$call" = verify ]; then return 1; fi
    case $line_break${approved_plan:-}$line_break in
        *"${line_break}change $step removal $1$line_break"*) return 0 ;;
    esac
    return 1
}

# report_waiting_removal NAME TASK --fault ID TEXT [KEY TEXT]...: fails verify with TEXT. Other runs report TASK as
# left to a plan. Both show the details, but a leading "found" only verify, because TASK says the same.
report_waiting_removal() {
    waiting_name=$1 waiting_task=$2 waiting_id=$4
    shift 2
    if [ "$call" = verify ]; then
        failed "$@"
    else
        shift 3
        if [ "${1:-}" = found ]; then shift 2; fi
        report_task --fault "$waiting_id" "$waiting_name" "TODO by plan: $waiting_task"
        detail "$@"
    fi
}

# report_undescribed_object NAME NODE [KEY TEXT]...: reports an object that stays until NODE applies a plan.
report_undescribed_object() {
    undescribed_name=$1 undescribed_removal="remove it on $2: sh $2.sh plan FILE; sh $2.sh apply --plan FILE"
    shift 2
    report_waiting_removal "$undescribed_name" 'remove' \
        --fault "exclusive.undescribed|thing=$undescribed_name" "$undescribed_name is not in the description" \
        "$@" help "To keep it, describe it or add it to except in [exclusive]. Otherwise $undescribed_removal"
}

