# --- How a run ends: done, refused, stopped part way or broken off

# finish: ends a run whose steps have all run.
finish() {
    if [ "$bad" -gt 0 ] && [ "$call" != check ]; then end 1 {{ m("text.bad", count=v("$bad"), again=v("$again")) }}; fi
    case $call-$changes-$changes_left-$others_changes in
        check-0-0-0) end 0 {{ m("end.check_same") }} ;;
        check-0-0-*) end 0 {{ m("end.check_others", count=v("$others_changes")) }} ;;
        check-0-*) end 2 {{ m("end.check_left", count=v("$changes_left")) }} ;;
        check-*) end 2 {{ m("end.check_changes", count=v("$changes"), again=v("$again"), part=v("$same_part")) }} ;;
        apply-*-0-*) end 0 {{ m("end.apply", count=v("$changes"), again=v("$again"), then=v("${then_join:-}")) }} ;;
        apply-*) end 0 {{ m("end.apply_left", count=v("$changes"), left=v("$changes_left")) }} ;;
        *) end 0 {{ m("end.verify") }} ;;
    esac
}

# end STATUS REMARK [MARK]: ends the run, all of which is done and said, but for the receipt.
end() {
    out "${3:-#} $2"
    show
    trap '' HUP INT TERM
    if [ "$1" = 78 ]; then receipt_to=$receipt_file; fi # the node is as it was, and so is its receipt
    if [ -z "$receipt_to" ]; then exit "$1"; fi
    # What goes wrong in it ends the subshell alone, and what hangs in it does not keep the lock.
    if ! receipt_sum=$(exec 8>&- 9>&- && write_receipt "$1" 2>/dev/null); then
        remark {{ m("receipt.failed", path=v("$receipt_to")) }}
    elif [ -z "$quiet" ] || [ -n "$receipt_file" ]; then
        remark {{ m("receipt.left", path=v("$receipt_to"), digest=v("$receipt_sum")) }}
    fi
    exit "$1"
}

# end_call STATUS WHY: ends a call that cannot do what it is for.
end_call() {
    say "$2" >&2
    exit "$1"
}

# refuse WHY: ends a run that has changed nothing.
refuse() {
    if [ "$call" = verify ]; then end 1 "$1" 'Bail out!'; fi
    end 78 "$1" 'Bail out!'
}

# stop WHY [WHAT-TO-DO [FOUND]]: ends an apply part way, and any other run as a refusal.
stop() {
    if [ "$phase" != want ] || [ "$call" = check ]; then
        if [ -n "$subtest" ]; then need_failed "$1" "${2:-}"; fi
        subtest_end
        refuse "$1${2:+; $2}"
    fi
    stage='' # or it would not be told
    failed "$1" found "${3:-}" help "${2:-}"
    subtest_end
    break_off 1 {{ m("end.stopped", step=v("$step"), why=v("$1")) }}
}

# interrupted STATUS: ends a run that got a signal.
interrupted() {
    trap '' HUP INT TERM
    tidy
    # This may take a while, and whoever has pressed ^C is to know.
    if [ "$undo" = end_switch ] && [ -e "$switch/is-trying" ]; then announce {{ m("text.coming_back") }}; fi
    break_off "$1" {{ m("end.interrupted", step=v("$step")) }}
}

# break_off STATUS WHY: undoes what cannot stay half done, and ends the run; all else remains.
break_off() {
    if [ -n "$undo" ]; then "$undo"; fi
    out "Bail out! $2"
    if [ -n "$log" ] && [ "$changes" -gt 0 ] && [ "$call" = apply ]; then
        remark {{ m("end.remains", count=v("$changes"), log=v("$log"), again=v("$again")) }}
    fi
    end "$1" {{ m("text.again", again=v("$again"), call=v("$call_typed$same_part")) }}
}
