# --- State-changing functions of [[file]].
# The store ($state_dir) has a file's original in first/PATH, and our last content in written/PATH. Its list "paths" has
# the records "STEP SERVICE SHA-256 PATH". SERVICE is $on_change, which is reloaded after a change, or "-".

# write_host_file PATH FUNCTION SHA-256 MODE OWNER [secret]: replaces or creates the file.
write_host_file() {
    prepare_host_file "$@" || return 0
    if [ ! -d "${1%/*}/" ]; then make_directory "${1%/*}"; fi
    keep_original "$1"
    mark_command_due "$1"
    if [ -n "${6:-}" ]; then
        record_checksum "$1" "$3"
        rm -f "$state_dir/written$1"
    else
        record_host_file "$1" "$2" "$3"
    fi
    new_file=$(beside "$1")
    { copy_whole "$prepared_file" "$new_file" && replace "$new_file" "$1"; } || cannot_write "$1"
    rm -f "$prepared_file"
}

# prepare_host_file PATH FUNCTION SHA-256 MODE OWNER: writes $prepared_file, and returns whether the validator accepts
# it. It is in the store, because the directory may belong to a user who could put a link in its place.
prepare_host_file() {
    host_path=$1 host_printer=$2 host_checksum=$3 host_mode=$4 host_owner=$5
    prepared_file=$state_dir/file.new
    rm -f "$prepared_file"
    # The copy passes on the mode and the owner. Our link or removal may have displaced the file that has them.
    if [ -e "$host_path" ] && ! is_own_link "$host_path"; then
        copy_whole "$host_path" "$prepared_file" || cannot_write "$host_path"
    elif [ -f "$state_dir/first$host_path" ] && [ ! -L "$state_dir/first$host_path" ] &&
        has_path_record "$host_path"; then
        copy_whole "$state_dir/first$host_path" "$prepared_file" || cannot_write "$host_path"
    fi
    { [ ! -L "$prepared_file" ] && "$host_printer" "$host_path" >"$prepared_file"; } || cannot_write "$host_path"
    has_checksum "$prepared_file" "$host_checksum" || cannot_write "$host_path"
    set_attributes "$prepared_file" "$host_mode" "$host_owner" || cannot_write "$host_path"
    validate_prepared_file "$host_path" "$prepared_file"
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

# validate_prepared_file PATH NEW: returns whether the validator, if there is one, accepts the file NEW for PATH.
# The validator's command names the path $validated_copy.
validate_prepared_file() {
    if ! has_validator; then return 0; fi
    rm -rf "${validated_copy%/*}"
    { mkdir "${validated_copy%/*}" && cp -p "$2" "$validated_copy"; } || cannot_write "$validated_copy"
    call_validator run_file_program
    validator_status=$?
    rm -rf "${validated_copy%/*}"
    if [ "$validator_status" = 0 ]; then return 0; fi
    tidy
    report_rejected_file "$1"
    return 1
}

# mark_command_due PATH: records that the file's command has to run, before the file is changed. That includes a
# deleted command, which may be described again.
mark_command_due() {
    if has_file_command || has_entry "$1|run"; then record_entry "$1|due"; fi
}

# run_due_command PATH shown|hidden COMMAND...: runs the file's command. It stays due until it has succeeded.
run_due_command() {
    commanded_path=$1 typed_command=$(shift 2 && as_typed "$@")
    shift
    record_entry "$commanded_path|due"
    mark_pending "${on_change:--}"
    forget_entry "$commanded_path|reload"
    if [ -n "$on_change" ]; then record_entry "$commanded_path|reload" "$on_change"; fi
    forget_entry "$commanded_path|run"
    record_entry "$commanded_path|run" "$typed_command"
    guard_site_code
    if ! run_file_program "$@"; then
        stop {{ m("files.command_failed", path=v("$commanded_path")) }} \
            {{ m("files.command_failed_do", command=v("$typed_command")) }} "$run_output"
    fi
    # The command may have changed what the conditions depend on.
    guard_conditions
    forget_entry "$commanded_path|due"
}

# run_file_program shown|hidden COMMAND...: runs a described program for at most ten minutes. It goes through timeout,
# so its name cannot be mistaken for a function of this script.
run_file_program() {
    program_output=$1
    shift
    if [ "$program_output" = hidden ]; then
        run "$1" with_hidden_output timeout --foreground -k 10 600 "$@"
    else
        run "$1" timeout --foreground -k 10 600 "$@"
    fi
}

# with_hidden_output COMMAND...: runs a command whose output may quote a secret. After a failure, it says how to
# see that output.
with_hidden_output() {
    "$@" >/dev/null 2>&1 && return 0
    hidden_status=$?
    hidden_command=$(as_typed "$@")
    printf '%s\n' {{ m("files.hidden_output", status=v("$hidden_status"), command=v("$hidden_command")) }}
    return "$hidden_status"
}
