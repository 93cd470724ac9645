{!# The command "watch [now | off | accept STEP]", which controls the scheduled drift check. $watch_word is its
    first argument, and $accepted_step the step whose findings are to be accepted. #!}
watch_word='' accepted_step=''

# parse_watch_argument WORD: parses an argument of the "watch" command: "now", "off", or "accept" and a step.
parse_watch_argument() {
    case $watch_word in
        '') case $1 in now | off | accept) watch_word=$1 ;; *) false ;; esac ;;
        accept) [ -z "$accepted_step" ] && is_word "$1" "$step_names" && accepted_step=$1 ;;
        *) false ;;
    esac
}

{!# "off" continues as "rollback --only watch". $call_typed is the command as advice repeats it. #!}
# call_watch: implements the "watch" command: shows the status, checks now, turns the watch off, or accepts a step.
call_watch() {
    need_this_host
    case $watch_word in
        '') print_watch_status ;;
        now) run_watch_check ;;
        off)
            say {{ m("watch.ends") }}
            call=rollback only=watch call_typed='watch off'
            run_call true
            ;;
        *)
            if [ -z "$accepted_step" ]; then wrong_call {{ m("watch.accept_what", again=v("$again")) }}; fi
            accept_step "$accepted_step"
            ;;
    esac
}

# is_scheduled_check: returns whether systemd has started this check. Its environment cannot tell, as it is cleared.
is_scheduled_check() {
    [ "$(systemctl show -p MainPID pvegen-watch.service 2>/dev/null)" = "MainPID=$$" ]
}

{!# pve_answers tests that /etc/pve responds within 10 seconds. It may hang, so it must not inherit descriptor 7,
    the lock of the checks. #!}
# pause_during_upgrade: ends the check while update.sh upgrades this node, which then matches neither description.
# An upgrade that has not written to its lock for a day has stalled.
pause_during_upgrade() {
    if pve_answers 10 7>&- && [ -n "$(find "/etc/pve/pvegen-update/$node" -mmin -1440 2>/dev/null)" ] &&
        is_upgrade_under_way; then
        say {{ m("upgrade.watch_paused") }}
        exit 0
    fi
}
