# --- State-changing functions for the single lines of [[file]]

# write_host_lines PATH FUNCTION: sets the described lines, and restores those that are no longer described.
write_host_lines() {
    prepare_lines "$1" "$2" || cannot_write "$1"
    validate_prepared_file "$1" "$state_dir/file.new" || return 0
    guard_path "$1"
    record_lines both "$1" "$2" "$state_dir/unedited.new" "$(if is_packaged_file "$1"; then echo 1; fi)"
    mark_pending "${on_change:--}"
    mark_command_due "$1"
    install_prepared_lines "$1" || cannot_write "$1"
    record_lines record "$1" "$2"
}

# record_lines record|both PATH FUNCTION [COPY [IS-PACKAGED]]: stores that output of print_line_edit.
record_lines() {
    record_entry "$2|lines"
    { mkdir -p "$state_dir/lines${2%/*}" && print_line_edit "$@" >"$state_dir/save.new"; } || cannot_write
    replace "$state_dir/save.new" "$state_dir/lines$2" || cannot_write
}
