# --- Undoing a deleted [time]. That may take away the only working server of an isolated site, so it is a removal.

# undo_time_servers: takes our lines out of each file that the step has written. want_time_service restarts the unit.
undo_time_servers() {
    if [ "$phase" != want ]; then return 0; fi
    time_paths=$(list_gone_paths) || stop_for_records
    for_each_line undo_time_file "$time_paths"
}

# undo_time_file 'UNIT PATH': removes our blocks from the file, and enables the lines that we have disabled.
undo_time_file() {
    undone_unit=${1%% *} undone_file=${1#* } undo_task={{ m("time.remove_servers") }}
    if [ "$undone_unit" = '-' ]; then return 0; fi
    if ! grep -q -s -e "^# BEGIN pvegen $cluster: time " -e '^#pvegen-' "$undone_file"; then return 0; fi
    if is_undo_declined time/servers; then return 0; fi
    request_undo time/servers "$undo_task" {{ fault("time.servers_stay", path=v("$undone_file")) }} || return 0
    undone_content=$(print_without_blocks "$undone_file" 's/^#pvegen-[a-z]* //' && printf x) ||
        stop {{ m("file.unmade", path=v("$undone_file")) }} {{ m("file.unmade_do") }}
    undone_content=${undone_content%x} touched="$touched $undone_unit"
    undone_lines=$(printf '%s' "$undone_content" | diff_to_input 0 "$undone_file" | hide_secrets diff "$undone_file")
    on_change "$undone_unit"
    differs time/servers "$undo_task" "$undone_lines" remove_time_servers "$undone_file" "$undone_content"
}

# describe_remove_time_servers PATH CONTENT: describes the removal, for a plan.
describe_remove_time_servers() {
    echo 'removal time/servers'
    print_effect 3 {{ m("time.remove_effect", path=v("$1")) }}
    print_change_difference
}
