watch_word='' accepted_step=''

# word_of_watch WORD: takes what stands behind the call: "now", "off", or "accept" and a step.
word_of_watch() {
    case $watch_word-$1 in
        -now | -off | -accept) watch_word=$1 ;;
        accept-*) [ -z "$accepted_step" ] && is_word "$1" "$step_names" && accepted_step=$1 ;;
        *) false ;;
    esac
}

# call_watch: says how it stands, looks now, ends the watch, or takes a step as it is.
call_watch() {
    need_this_host
    case $watch_word in
        '') tell_watch ;;
        now) look_now ;;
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
