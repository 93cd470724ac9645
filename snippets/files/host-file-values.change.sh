# --- State-changing functions for secret values and their templates. $password is the value that was entered.

# save_secret_value NAME FUNCTION: puts $password into the store, after FUNCTION has run the validators with it.
save_secret_value() {
    (umask 077 && mkdir -p "$state_dir/values" && printf '%s' "$password" >"$state_dir/value.new") || cannot_write
    "$2"
    record_entry "$1|value"
    guard_path "$state_dir/values/$1"
    replace "$state_dir/value.new" "$state_dir/values/$1" || cannot_write
    tidy
}

# validate_new_value PATH FUNCTION NAMES MODE [OWNER]: stops unless the validator accepts the file with the new value.
validate_new_value() {
    select_template "$@"
    if ! has_applied_template || ! has_secret_values "$3"; then return 0; fi
    prepare_host_file "$1" print_filled_template "$(print_filled_checksum)" "$4" "${5:-}"
}

# write_filled_file PATH FUNCTION SHA-256 MODE OWNER NAMES: replaces or creates the file from the current template.
write_filled_file() {
    write_host_file "$1" print_filled_template "$3" "$4" "$5" secret
    # The validator may have left the file as a task.
    if has_checksum "$1" "$3"; then save_template "$1" "$2"; fi
}

# keep_waiting_template PATH FUNCTION: keeps the template of a file that lacks a value. The store's copy of an earlier
# content may have that value. With --overwrite, a manual edit no longer keeps "secret" from replacing the file.
keep_waiting_template() {
    if ! is_ours "$1"; then record_checksum "$1" "$(sum_of "$1")"; fi
    if [ -s "$state_dir/written$1" ]; then rm -f "$state_dir/written$1"; fi
    save_template "$1" "$2"
}

# save_template PATH FUNCTION: records the current template, and that the step uses its values.
save_template() {
    record_entry "$1|template"
    for used_value in $template_values; do record_entry "$used_value|value"; done
    { mkdir -p "$state_dir/templates${1%/*}" && "$2" >"$state_dir/save.new"; } || cannot_write
    replace "$state_dir/save.new" "$state_dir/templates$1" || cannot_write
}
