watch_word='' accepted_step=''

# parse_watch_argument WORD: parses an argument of the "watch" command: "now", "off", or "accept" and a step.
parse_watch_argument() {
    case $watch_word-$1 in
        -now | -off | -accept) watch_word=$1 ;;
        accept-*) [ -z "$accepted_step" ] && is_word "$1" "$step_names" && accepted_step=$1 ;;
        *) false ;;
    esac
}

# call_watch: implements the "watch" command: shows the status, checks now, turns the watch off, or accepts a step.
call_watch() {
    need_this_host
    case $watch_word in
        '') print_watch_status ;;
        now) run_watch_check ;;
        off)
            say {{ m("watch.ends") }}
            call=rollback only=watch call_typed='watch off'
            run_call
            ;;
        *)
            if [ -z "$accepted_step" ]; then wrong_call {{ m("watch.accept_what", again=v("$again")) }}; fi
            accept_step "$accepted_step"
            ;;
    esac
}
