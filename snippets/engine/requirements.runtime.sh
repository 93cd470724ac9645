# --- Requirements, which the phase "need" tests before any change, and manual tasks. CONDITION says in words what must
# be true. TEXT states the fault, and ID lets programs recognize it. "point" and "same" report one result.
{!# $subtest is the open section of the output. $points_todo counts the pending results in that section. A caller that
    already knows of a fault passes "false" as COMMAND. #!}

# read_fault [--fault ID TEXT] CONDITION...: sets $fault_id and $fault_text from the first arguments of a check, and
# $fault_words to the number of arguments to shift. Without --fault, the text says that the condition is not true.
read_fault() {
    if [ "$1" = --fault ]; then
        fault_id=$2 fault_text=$3 fault_words=3
    else
        fault_id=$1 fault_text={{ m("expect.not_true", what=v("$1")) }} fault_words=0
    fi
}

# need_failed [--fault ID] TEXT [ADVICE [DIFF [FOUND]]]: reports a failed requirement of the current step.
need_failed() {
    if [ -z "$subtest" ]; then subtest requirements; fi
    if [ "$1" = --fault ]; then
        note "id: $2"
        shift 2
    fi
    failed "$step: $1" found "${4:-}" help "${2:-}" diff "${3:-}"
}

# need [--fault ID TEXT] CONDITION ADVICE COMMAND...: requires that the command succeeds. It may set $actual to what
# it found.
need() {
    if [ "$phase" != need ]; then return 0; fi
    read_fault "$@"
    shift "$fault_words"
    need_what=$1 need_do=$2 actual=''
    shift 2
    if "$@"; then
        point ok "$step: $need_what"
    else
        need_failed --fault "$fault_id" "$fault_text" "$need_do" '' "$actual"
    fi
}

# retest_requirements STEP-FUNCTION: tests the step's requirements again if this apply has already changed the node.
# Until pve-cluster has started and the node's name resolves, some of them have nothing to judge.
retest_requirements() {
    if [ "$phase" != want ] || ! is_applying || [ "$changes" = 0 ]; then return 0; fi
    phase=need
    "$1"
    phase=want
    if [ "$points_bad" != 0 ]; then stop {{ m("need.failed_later") }}; fi
}

# leave_to_people [--fault ID TEXT] CONDITION TASK ADVICE COMMAND...: reports a manual task unless the command succeeds.
# Only verify fails on it.
leave_to_people() {
    read_fault "$@"
    shift "$fault_words"
    task_condition=$1 task_title=$2 task_advice=$3
    shift 3
    if "$@"; then
        same "$task_condition"
        return 0
    fi
    case $call in
        check) point 'not ok' "$fault_text" "TODO by hand: $task_title" ;;
        apply) point 'not ok' "$fault_text" "TODO $task_title" ;;
        *) failed --fault "$fault_id" "$fault_text" ;;
    esac
    detail_failure found "$actual" help "$task_advice"
}

# await_other_nodes COMMAND...: runs a command whose tasks only wait for other nodes to join, or to run their scripts.
# They are no work that this apply has left undone.
await_other_nodes() {
    earlier_tasks=$changes_left
    "$@"
    awaited_tasks=$((awaited_tasks + changes_left - earlier_tasks))
}

# request_secret NAME --fault ID TEXT CONDITION TASK ADVICE COMMAND...: reports a manual task that "secret NAME"
# resolves, unless the command succeeds, and marks it for pvegen.
request_secret() {
    requested_secret=$1 tasks_before=$points_todo
    shift
    leave_to_people "$@"
    if [ "$points_todo" = "$tasks_before" ]; then return 0; fi
    note "request: $requested_secret"
    requested_secrets="${requested_secrets:-} $requested_secret"
}

# works COMMAND...: returns whether the command succeeds, and discards its output.
works() {
    "$@" >/dev/null 2>&1
}
