# --- The history of applied scripts, which keeps an older script from reverting the changes of a newer one

# need_newest: requires that an older script makes only changes that the newest applied one would make too, that is, it
# only corrects drift.
need_newest() {
    if [ "$call" = apply ] && [ -e "$state_dir/watch" ] && [ ! -f "$script_file" ]; then
        failed {{ fault("watch.file") }} help {{ m("watch.file_do") }}
    fi
    if [ "$bad" -gt 0 ] || [ "$call" = verify ] || ! stays_older; then return 0; fi
    if [ -e "$state_dir/watch" ]; then note "also: "{{ m("need.stays_older", again=v("$again")) }}; fi
    reverted_changes=$({
        # There is no copy if the newest script was read from a pipe.
        /bin/sh "$state_dir/newest.sh" check --tap ${only:+--only "$only"} ${from:+--from "$from"} 8>&- 9>&-
        echo 'THIS SCRIPT'
        print_check_output
    } 2>/dev/null | awk "$awk_tap"'
        /^THIS SCRIPT/ { is_own = 1 }
        # A change consists of its result line and the details below it.
        !/^      / { change = "" }
        TapKind == "point" && TapDirective == "TODO" && TapReason !~ /^by hand/ {
            change = TapStep ": " TapText
            $0 = TapResult
        }
        change == "" { next }
        !is_own { newer[change, $0]; next }
        !((change, $0) in newer) && !seen[change]++ { found = found ", " change }
        END { print substr(found, 3) }')
    if [ -z "$reverted_changes" ]; then return 0; fi
    failed {{ fault("need.newest", found=v("$reverted_changes")) }} help {{ m("need.newest_do", state=v("$state_dir"), again=v("$again"), part=v("$repeated_options")) }}
}

# stays_older: returns whether the node has applied this script, and another one since. Only --take-back makes it the
# newest again: a run that reverts nothing today does not show that the newer description is withdrawn.
stays_older() {
    [ -z "$take_back" ] && grep -q -s -x -e "$digest" "$state_dir/builds" &&
        [ "$(tail -n 1 "$state_dir/builds")" != "$digest" ]
}

# print_check_output: prints the output of check for this script. It must run in a subshell, because it sets the run's
# variables.
print_check_output() {
    call=check phase=want tap='' text='' quiet='' subtest=''
    run_steps
    subtest_end
}
