# --- The history of applied scripts, which keeps an older script from reverting the changes of a newer one
#
# In $state_dir, "builds" lists the digests of the applied scripts, and newest.sh is a copy of the last one. STEP/look
# is the program with which a timer runs that copy. --take-back allows an older script to revert changes.
{!# $script_file is the path of this script. "watch" is the step for scheduled drift detection. A script that is started
    from here must not inherit the descriptors 8 (the log) and 9 (the lock). #!}

# need_newest: requires that an older script makes only changes that the newest applied one would make too, that is, it
# only corrects drift.
need_newest() {
    # A script from a pipe leaves no copy for the timers.
    if [ "$call" = apply ] && [ ! -f "$script_file" ] && find_timers; then
        failed {{ fault("watch.file") }} help {{ m("watch.file_do") }}
    fi
    if [ "$bad" -gt 0 ] || [ "$call" = verify ] || ! is_superseded; then return 0; fi
    if [ -n "$take_back" ]; then
        if [ "$call" = apply ] && [ -n "$only$from" ] && may_revert_other_steps; then
            is_partly_taken_back=yes
            note "also: "{{ m("need.partly_taken_back", again=v("$again")) }}
        fi
        return 0
    fi
    if [ -e "$state_dir/watch" ]; then note "also: "{{ m("need.stays_older", again=v("$again")) }}; fi
    reverted_changes=$(print_check_output 2>/dev/null |
        list_reverted_changes ${only:+--only "$only"} ${from:+--from "$from"} |
        awk '{ printf "%s%s", (NR > 1 ? ", " : ""), $0 }')
    if [ -z "$reverted_changes" ]; then return 0; fi
    failed {{ fault("need.newest", found=v("$reverted_changes")) }} help {{ m("need.newest_do", state=v("$state_dir"), again=v("$again"), part=v("$repeated_options")) }}
}

# is_refused_as_older: returns whether need_newest has found changes that this script would revert.
is_refused_as_older() {
    [ -n "${reverted_changes:-}" ]
}

# find_timers: sets $timer_steps to the steps whose timer runs the last applied script. Fails if there is none.
find_timers() {
    timer_steps=''
    for timer_folder in "$state_dir"/*; do
        if [ -e "$timer_folder/look" ]; then timer_steps="$timer_steps ${timer_folder##*/}"; fi
    done
    [ -n "$timer_steps" ]
}

# warn_of_ending_timers: warns of each timer that ends if this script is applied.
warn_of_ending_timers() {
    if [ "$call" = verify ]; then return 0; fi
    find_timers
    for timer_step in $timer_steps; do
        if is_word "$timer_step" "$step_names" || stays_older || is_last_applied; then continue; fi
        if [ "$timer_step" = watch ]; then
            note_warning {{ m("watch.will_end") }}
        else
            note_warning {{ m("timer.will_end", name=v("$timer_step")) }}
        fi
    done
}

{!# awk reads the check of the newest script, the separator, and then the check of this one. A pending change is a
    line such as "not ok 1 - /etc/hosts # TODO change", followed by its indented diff. $awk_tap calls that line a
    "point", and sets TapStep (the step), TapText (/etc/hosts), TapDirective (TODO) and TapReason (change).
    TapResult is the text after the number, which may differ between the scripts. #!}
# list_reverted_changes [OPTION...] <CHECK-OUTPUT: prints "STEP: CHANGE" for each pending change of this script that the
# newest one would not make with these options.
list_reverted_changes() {
    {
        # There is no copy if the newest script was read from a pipe.
        /bin/sh "$state_dir/newest.sh" check --tap "$@" </dev/null 8>&- 9>&-
        echo 'THIS SCRIPT'
        cat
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
        !((change, $0) in newer) && !seen[change]++ { print change }'
}

# may_revert_other_steps: returns whether this script would revert a change in a step that --only or --from leave out,
# or whether its check cannot show that.
may_revert_other_steps() {
    if [ ! -f "$script_file" ]; then return 0; fi
    full_check=$(/bin/sh "$script_file" check --tap --take-back </dev/null 2>/dev/null 8>&- 9>&-)
    case $? in 0 | 2) ;; *) return 0 ;; esac # 2 means that changes are pending
    for reverting_step in $(printf '%s\n' "$full_check" | list_reverted_changes | cut -d : -f 1 | uniq); do
        comes_to "$reverting_step" || return 0
    done
    return 1
}

# is_superseded: returns whether the node has applied this script, and another one since.
is_superseded() {
    ! is_last_applied && grep -q -s -x -e "$digest" "$state_dir/builds"
}

# is_superseded_verify: returns whether an older script verifies. The objects that it lacks may be those of the newer
# one, so it advises no removal. Its age alone is no failure: after "git revert" it is the right script.
is_superseded_verify() {
    [ "$call" = verify ] && is_superseded
}

# name_access_of_newer_script: names the objects that give access, and that this older script does not describe.
name_access_of_newer_script() {
    newer_access=$(list_deleted_access | join_access_names)
    if [ -n "$newer_access" ] && [ -z "$quiet" ]; then remark {{ m("older.access", names=v("$newer_access")) }}; fi
}

# is_last_applied: returns whether this script is the last one in the node's history.
is_last_applied() {
    [ -f "$state_dir/builds" ] && [ "$(tail -n 1 "$state_dir/builds")" = "$digest" ]
}

# stays_older: returns whether this run leaves the script superseded. Only a --take-back that covers all its reverts
# makes it the newest again: a run that reverts nothing today does not show that the newer description is withdrawn.
stays_older() {
    is_superseded && { [ -z "$take_back" ] || [ -n "${is_partly_taken_back:-}" ]; }
}

{!# The phase "want" compares the described state, without testing the requirements again. The empty variables
    discard the output so far, and select plain TAP output. #!}
# print_check_output: prints the output of check for this script. It must run in a subshell, because it sets the run's
# variables.
print_check_output() {
    call=check phase=want tap='' text='' quiet='' subtest=''
    run_steps
    subtest_end
}
