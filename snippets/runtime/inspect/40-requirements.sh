# --- Requirements

# need_failed WHAT [WHAT-TO-DO [DIFF]]: says that it is not, and what to do.
need_failed() {
    if [ -z "$subtest" ]; then subtest requirements; fi
    failed "$step: $1" help "${2:-}" diff "${3:-}"
}

# need WHAT WHAT-TO-DO COMMAND...: the command succeeds.
need() {
    if [ "$phase" != need ]; then return 0; fi
    need_what=$1 need_do=$2
    shift 2
    if "$@"; then
        point ok "$step: $need_what"
    else
        note 'not true:'
        need_failed "$need_what" "$need_do"
    fi
}

# leave_to_people WHAT HOW HELP COMMAND...: the command succeeds; else it is left to do, and only verify fails.
leave_to_people() {
    people_what=$1 people_how=$2 people_do=$3
    shift 3
    if "$@"; then
        same "$people_what"
        return 0
    fi
    case $call in
        check) point 'not ok' "$people_what" "TODO by hand: $people_how" ;;
        apply) point 'not ok' "$people_what" "TODO $people_how" ;;
        *) note 'not true:' && point 'not ok' "$people_what" ;;
    esac
    detail found "$actual" help "$people_do"
}
