# record_build: appends this script's digest to the store's list "builds", and copies the script to newest.sh.
record_build() {
    if stays_older; then return 0; fi
    last_build=$(tail -n 1 "$(existing "$state_dir/builds")")
    if [ "$last_build" = "$digest" ] && cmp -s "$script_file" "$state_dir/newest.sh"; then return 0; fi
    "${copy_limit_keeper:-true}"
    if [ -f "$script_file" ]; then
        cp "$script_file" "$state_dir/newest.new" || cannot_write
        replace "$state_dir/newest.new" "$state_dir/newest.sh" || cannot_write
    else
        rm -f "$state_dir/newest.sh" # a script that was read from a pipe cannot be copied
    fi
    builds=$(awk 1 "$(existing "$state_dir/builds")" && echo "$digest") || cannot_write
    save "$state_dir/builds" "$builds$line_break"
}

