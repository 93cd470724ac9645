# --- State-changing functions for single lines of a file

# restore_lines PATH SERVICE: puts the original lines back, and leaves SERVICE to be settled.
restore_lines() {
    prepare_lines "$1" true || return 1
    mark_pending "$2"
    install_prepared_lines "$1"
}

# prepare_lines PATH FUNCTION: writes the edited file to $prepared_file. It reads a copy, $unedited_file, because the
# directory may belong to a user who could put a link in the file's place.
prepare_lines() {
    unedited_file=$state_dir/lines.new prepared_file=$state_dir/file.new
    rm -rf "$unedited_file"
    copy_whole "$1" "$unedited_file" && [ ! -L "$unedited_file" ] && [ -f "$unedited_file" ] &&
        copy_whole "$unedited_file" "$prepared_file" &&
        print_line_edit content "$1" "$2" "$unedited_file" >"$prepared_file"
}

# install_prepared_lines PATH: replaces the file by $prepared_file.
install_prepared_lines() {
    guard_path "$1"
    new_file=$(beside "$1")
    copy_whole "$prepared_file" "$new_file" && replace "$new_file" "$1"
    set -- "$?"
    rm -f "$new_file" "$prepared_file" "$unedited_file"
    return "$1"
}

# forget_lines PATH: removes the record of the file's lines, if the run is making changes.
forget_lines() {
    if ! is_changing || [ ! -f "$state_dir/lines$1" ]; then return 0; fi
    guard_path "$1"
    rm -f "$state_dir/lines$1" && find "$state_dir/lines" -type d -empty -delete
}
