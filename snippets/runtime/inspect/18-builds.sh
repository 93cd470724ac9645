# --- Builds: which scripts have run here, so that an older one does not undo what a newer one has decided

# need_newest: requires that, after a newer script, this one changes only what that would change, too: what has drifted.
need_newest() {
    if [ "$call" = apply ] && [ -e "$state_dir/watch" ] && [ ! -f "$script_file" ]; then
        failed {{ fault("watch.file") }} help {{ m("watch.file_do") }}
    fi
    if [ "$bad" -gt 0 ] || [ "$call" = verify ] || [ -n "$take_back" ]; then return 0; fi
    if [ "$(tail -n 1 "$state_dir/builds" 2>/dev/null)" = "$digest" ]; then return 0; fi
    if ! grep -q -s -x -e "$digest" "$state_dir/builds"; then return 0; fi
    brings_back=$({
        # What came through a pipe has left no copy.
        /bin/sh "$state_dir/newest.sh" check --tap ${only:+--only "$only"} ${from:+--from "$from"} 8>&- 9>&-
        echo 'THIS SCRIPT'
        own_changes
    } 2>/dev/null | awk '
        /^THIS SCRIPT/ { is_own = 1 }
        /^# Subtest: / { step = $3 }
        # The lines of a change are its point and the details below that.
        !/^      / { change = "" }
        /^    not ok .* # TODO / && !/ # TODO by hand/ {
            sub(/^    not ok [0-9]+ - /, "")
            change = step ": " substr($0, 1, index($0, " # TODO ") - 1)
        }
        change == "" { next }
        !is_own { newer[change, $0]; next }
        !((change, $0) in newer) && !seen[change]++ { found = found ", " change }
        END { print substr(found, 3) }')
    if [ -z "$brings_back" ]; then return 0; fi
    failed {{ fault("need.newest", found=v("$brings_back")) }} help {{ m("need.newest_do", state=v("$state_dir"), again=v("$again"), part=v("$same_part")) }}
}

# own_changes: prints what this script would change, in a subshell: the variables of the run stay as they are.
own_changes() {
    call=check phase=want tap='' text='' quiet='' subtest=''
    each_step
    subtest_end
}
