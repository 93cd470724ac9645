# record_build: appends this script's digest to the store's list "builds", and copies the script to newest.sh. An
# older script that can remove objects or undo entries does not become the newest by running only some steps:
# need_newest has not compared the others.
record_build() {
    last_build=$(tail -n 1 "$(existing "$state_dir/builds")")
    if { is_word exclusive "$step_names" || [ -n "$recorded_steps" ]; } && [ -n "$only$from" ] && [ -z "$take_back" ] &&
        [ "$last_build" != "$digest" ] && grep -q -s -x -e "$digest" "$state_dir/builds"; then return 0; fi
    if [ "$last_build" = "$digest" ] && cmp -s "$script_file" "$state_dir/newest.sh"; then return 0; fi
    if [ -f "$script_file" ]; then
        cp "$script_file" "$state_dir/newest.new" || cannot_write
        replace "$state_dir/newest.new" "$state_dir/newest.sh" || cannot_write
    else
        rm -f "$state_dir/newest.sh" # a script that was read from a pipe cannot be copied
    fi
    builds=$(awk 1 "$(existing "$state_dir/builds")" && echo "$digest") || cannot_write
    save "$state_dir/builds" "$builds$line_break"
}

