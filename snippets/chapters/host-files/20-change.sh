# --- State-changing functions of [[file]]

# write_host_file PATH FUNCTION SHA-256 MODE OWNER [secret]: replaces or creates the file. The new one is prepared in
# the store, because the directory may belong to a user who could put a link in its place.
write_host_file() {
    if [ ! -d "${1%/*}/" ]; then make_directory "${1%/*}"; fi
    keep_original "$1"
    prepared_file=$state_dir/file.new
    rm -f "$prepared_file"
    if [ -e "$1" ]; then copy_whole "$1" "$prepared_file" || cannot_write "$1"; fi
    { [ ! -L "$prepared_file" ] && "$2" "$1" >"$prepared_file"; } || cannot_write "$1"
    has_checksum "$prepared_file" "$3" || cannot_write "$1"
    set_attributes "$prepared_file" "$4" "$5" || cannot_write "$1"
    if [ -n "${6:-}" ]; then record_checksum "$1" "$3"; else record_host_file "$1" "$2" "$3"; fi
    new_file=$(beside "$1")
    { copy_whole "$prepared_file" "$new_file" && replace "$new_file" "$1"; } || cannot_write "$1"
    rm -f "$prepared_file" ${6:+"$state_dir/written$1"}
}

# record_host_file PATH FUNCTION SHA-256: records in the store that this content is ours.
record_host_file() {
    record_checksum "$1" "$3"
    { "$2" >"$state_dir/save.new" && replace "$state_dir/save.new" "$state_dir/written$1"; } || cannot_write
}

# record_follow_up PATH: makes the undo of a recorded file reload or restart what is now described. undo_paths reads
# the newest record. The older ones stay, because they identify a reload that a killed run has left pending.
record_follow_up() {
    if ! is_changing; then return 0; fi
    newest_record=$(grep -e "^$step .*$(print_path_pattern "$1")" "$state_dir/paths" | tail -n 1)
    case $newest_record in '' | "$step ${on_change:--} "*) return 0 ;; esac
    newest_record="$step ${on_change:--} ${newest_record#"$step "* }"
    remove_lines paths "$newest_record" " $1"
    add_line paths "$newest_record"
}

# set_host_directory PATH MODE OWNER: creates the directory, or records its attributes, and then sets them.
set_host_directory() {
    if [ -d "$1" ]; then
        record_entry "$1" "$(stat -c '%a %u:%g' "$1")"
    else
        record_entry "$1" created
        make_directory "$1"
    fi
    set_directory_attributes "$@"
}
