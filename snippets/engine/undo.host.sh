# --- Undoing what has left the description. Each of $undo_steps has a function undo_STEP [KEPT...], which reverts all
# that the store records for the step, except KEPT. The step itself passes what is still described. If the script has no
# such step, and in a rollback, nothing is kept.
#
# In the store, $state_dir, "entries" has lines "STEP KEY DATA", and "paths" has "STEP SERVICE SHA-256 PATH". first/PATH
# is a file's original, and written/PATH our last content. To settle a service is to reload it after its files changed.

# undo_whole_step: calls the undo function of the current step, and keeps nothing.
undo_whole_step() {
    "undo_$(printf '%s' "$step" | tr - _)"
}

# list_gone_entries [KEPT-KEY...]: prints "KEY DATA" for each other entry of the step, the newest first. Fails if they
# cannot be read. The keys go through a pipe, because an argument or an environment variable holds only 128 KiB. The
# line "." proves that all of them have arrived.
list_gone_entries() {
    printf '%s\n' "$@" . | awk -v step="$step" '
        !is_list { for (i = 1; i <= NF; i++) kept[$i]; last = $0; next }
        $1 == step && !($2 in kept) { gone[++count] = substr($0, length($1) + 2) }
        END { if (last != ".") exit 2; while (count) print gone[count--] }
    ' - is_list=1 "$(existing "$state_dir/entries")"
}

# list_gone_paths [KEPT-PATH...]: prints "SERVICE PATH" for each other path that the step has written, a directory after
# its contents. The parents of a kept path are kept too. Fails like list_gone_entries.
list_gone_paths() {
    unsorted_paths=$(printf '%s\n' "$@" . | awk -v step="$step" '
        !is_list { last = $0; do kept[$0]; while (sub("/[^/]*$", "")); next }
        $1 != step { next }
        { path = substr($0, index($0, " /") + 1) }
        !(path in kept) { service[path] = $2 }
        END { if (last != ".") exit 2; for (path in service) print service[path], path }
    ' - is_list=1 "$(existing "$state_dir/paths")") || return 1
    printf '%s' "$unsorted_paths" | sort -r -k 2
}

# has_entry KEY: returns whether the step has recorded KEY. Stops the run if that cannot be read.
has_entry() {
    read_entry "$1" >/dev/null
    case $? in 0) ;; 3) return 1 ;; *) stop_for_records ;; esac
}

# has_path_record PATH: returns whether the step has recorded the file. Stops the run if that cannot be read.
has_path_record() {
    grep -q -e "^$step .*$(print_path_pattern "$1")" "$(existing "$state_dir/paths")"
    case $? in 0) ;; 1) return 1 ;; *) stop_for_records ;; esac
}

# want_entry WHAT KEY [DATA]: reports something that already is as described, and ensures that the step has recorded it.
want_entry() {
    if [ "$phase" != want ]; then return 0; fi
    if has_entry "$2"; then same "$1"; else report_takeover "$1" record_entry "$2" "${3:-}"; fi
}

# want_path_record PATH [FUNCTION]: works like want_entry for a file with the described content, which FUNCTION prints.
want_path_record() {
    if [ "$phase" != want ]; then return 0; fi
    if has_path_record "$1"; then same "$1"; else report_takeover "$1" take_over_path "$1" "${2:-cat}"; fi
}

# report_takeover WHAT FUNCTION...: handles something that is as described, but has no record, so that deleting it from
# the description would undo nothing. That is a pending change, for which FUNCTION writes the record. verify passes.
report_takeover() {
    if [ "$call" = verify ]; then
        same "$1"
    else
        differs "$1" {{ m("undo.take_over") }} '' write_record "$@"
    fi
}

# describe_write_record WHAT FUNCTION...: describes a takeover, for a plan. It has no details, so every plan allows it:
# a planned change becomes a takeover if a package or a reboot has made it first.
describe_write_record() {
    printf 'record %s\n' "$1"
}

# read_entry KEY: prints the data that the step has recorded for KEY. Fails, with 3 if there is no such entry.
read_entry() {
    start="$step $1 " awk '
        index($0, ENVIRON["start"]) == 1 { print substr($0, length(ENVIRON["start"]) + 1); is_found = 1; exit }
        END { exit is_found ? 0 : 3 }' "$(existing "$state_dir/entries")"
}

# print_other_lines LIST START [END]: prints a list of the store without the lines that have this start and end.
print_other_lines() {
    start=$2 end=${3:-} awk '
        index($0, ENVIRON["start"]) != 1 || substr($0, length($0) - length(ENVIRON["end"]) + 1) != ENVIRON["end"]
    ' "$(existing "$state_dir/$1")"
}

# undo_entries FUNCTION [KEPT-KEY...]: lets FUNCTION revert each recorded change of the step, except the kept ones. It
# gets KEY and DATA. The entry is removed only after it has succeeded, so a killed run repeats it.
undo_entries() {
    if [ "$phase" != want ]; then return 0; fi
    gone_entries=$(shift && list_gone_entries "$@")$line_break || stop_for_records
    while [ -n "${gone_entries#"$line_break"}" ]; do
        gone_entry=${gone_entries%%"$line_break"*} gone_entries=${gone_entries#*"$line_break"}
        "$1" "${gone_entry%% *}" "${gone_entry#* }" || continue
        record_node_removal "${gone_entry%% *}"
        forget_entry "${gone_entry%% *}"
    done
}

# request_undo NAME TASK --fault ID TEXT: returns whether this run may make or list an undo that needs consent.
request_undo() {
    if [ "$call" = rollback ]; then return 0; fi
    request_consent_unless_checking "$@" help {{ m("undo.consent_do", name=v("$1"), again=v("$again")) }}
}

# is_undo_declined NAME: returns whether the description keeps what this removal would undo.
is_undo_declined() {
    printf '%s\n' "${declined_undos:-}" | (
        while read -r declined_undo; do
            # shellcheck disable=SC2254 # it is a pattern
            case $1 in $declined_undo) exit 0 ;; esac
        done
        exit 1
    )
}

# is_path_excepted PATH: returns whether the description keeps this file or repository of the step as it is.
is_path_excepted() {
    if [ -z "${declined_undos:-}" ]; then return 1; fi
    case $step in
        files | apt-files) is_undo_declined "file$1" ;;
        repositories) is_repository_excepted "$1" ;;
        *) return 1 ;;
    esac
}

# undo_paths [KEPT-PATH...]: restores each other path that the step has written, unless it is excepted. The step must
# then settle the services.
undo_paths() {
    gone_paths=$(list_gone_paths "$@") || stop_for_records
    gone_paths=$(printf '%s\n' "$gone_paths" | while IFS= read -r gone_line; do
        is_path_excepted "${gone_line#* }" || printf '%s\n' "$gone_line"
    done) || stop_for_records
    for_each_line undo_path "$gone_paths"
}

# undo_path 'SERVICE PATH': restores the original of PATH, unless someone has edited the file.
undo_path() {
    undone_service=${1%% *} undone_path=${1#* }
    if [ "$call" = rollback ] && is_blocked "$undone_path"; then return 0; fi
    if is_written_by_other_step "$undone_path" "$step" || is_login_banner "$undone_path"; then
        release_path "$undone_path"
    elif is_restored "$undone_path" ||
        { is_directory_itself "$undone_path" && is_created_directory "$undone_path"; }; then
        if is_changing; then finish_restoring "$undone_path" "$undone_service"; fi
    elif undo_packaged_file "$undone_path"; then
        return 0 # it belongs to a package, and has been handled
    elif is_directory_itself "$undone_path" || { [ -z "$overwrite" ] && ! is_ours "$undone_path"; }; then
        report_edited_path "$undone_path" "$undone_service"
    else
        request_original "$undone_path" "$undone_service"
    fi
}

# is_directory_itself PATH: returns whether it is a directory, and no link to one.
is_directory_itself() {
    [ -d "$1" ] && [ ! -L "$1" ]
}

# request_original PATH SERVICE: handles the return to the original file as a change, or tests its requirements.
request_original() {
    if [ "$phase" = need ]; then
        need_replaceable "$1"
        if ! is_there "$state_dir/first$1"; then need_unused_unit_file "$1"; fi
        remember_restored_candidate "$1"
    else
        provide original "$1"
        touched="$touched $2" undo_how={{ m("undo.remove") }}
        if is_there "$state_dir/first$1"; then undo_how={{ m("undo.restore") }}; else undo_units_of_file "$1"; fi
        differs {{ fault("undo.path", path=v("$1")) }} "$1" "$undo_how" "$(print_restore_diff "$1")" restore_path "$1" "$2"
    fi
}

# is_restored PATH: returns whether PATH has its original content, type, mode and owner, or is absent as it was.
is_restored() {
    # A directory in first/ is no original. It only holds those of the paths below it.
    if ! is_there "$1" && is_directory_itself "$state_dir/first$1"; then return 0; fi
    is_first "$1" &&
        [ "$(stat -c '%f %u %g' "$1" 2>/dev/null)" = "$(stat -c '%f %u %g' "$state_dir/first$1" 2>/dev/null)" ]
}

# report_edited_path PATH SERVICE: reports a file that stays because someone has edited it. A rollback tries to take
# our lines out of it.
report_edited_path() {
    if [ "$call" = rollback ] && [ "${step#apt-}" = files ]; then
        report_edited_file "$1"
    elif [ "$call" = rollback ]; then
        roll_back_edited_path "$1" "$2"
    elif [ "$phase" = want ]; then
        actual=''
        leave_to_people {{ fault("undo.edited", path=v("$1")) }} "$1" {{ m("undo.edited_task") }} \
            {{ m("undo.edited_do", again=v("$again")) }} false
    fi
}

# print_restore_diff PATH: prints the diff from the file to its original, unless either may be secret or is not text.
print_restore_diff() {
    if [ -L "$1" ] || [ ! -f "$state_dir/written$1" ]; then return 0; fi
    if is_private_file "$1" || is_private_file "$state_dir/first$1"; then return 0; fi
    if is_generated_file "$1"; then set -- "$1" '- '; fi # the signs of the diff's lines that hold no secret
    diff -u "$(existing "$1")" "$(existing "$state_dir/first$1")" | tail -n +3 | shorten_diff |
        hide_secrets diff "$1" "${2:-}"
}

# describe_restore_path PATH SERVICE: describes the return to the original file, for a plan.
describe_restore_path() {
    printf 'file %s\n' "$1"
    for restore_side in "before $1" "after $state_dir/first$1"; do
        restore_sum=$(sum_of "${restore_side#* }")
        if [ -n "$restore_sum" ]; then restore_sum=$(print_salted_checksum "$restore_sum"); fi
        printf '%s %s\n' "${restore_side%% *}" "${restore_sum:-none}"
    done
    # The checksums bind apply to the plan. The diff is only for its reader.
    if is_following_plan; then return 0; fi
    restore_diff=$change_difference
    if [ ! -L "$1" ] && [ -n "$(print_described_copy "$1")" ] && cmp -s "$1" "$state_dir/written$1"; then
        restore_diff=$(print_planned_restore_diff "$1")
    fi
    if [ -n "$restore_diff" ]; then printf '%s\n' "--- $1" "+++ $1" "$restore_diff"; fi
}

# print_planned_restore_diff PATH: prints the diff from a described content to the original, which may be secret.
print_planned_restore_diff() {
    original_file=$(existing "$state_dir/first$1")
    if is_private_file "$original_file" || [ -L "$original_file" ]; then
        printf '\\ %s (hidden)\n' {{ m("files.original_content") }}
        original_file=/dev/null
    fi
    diff -u "$1" "$original_file" | tail -n +3 | hide_in_plan_diff "$1" '- '
}

# list_changed_services: prints the names, as given to on_change, that the step has yet to settle. The command "secret"
# settles only that of its file.
list_changed_services() {
    {
        printf '%s\n' "$touched" | tr ' ' '\n'
        for pending_file in "$state_dir/pending/"*; do
            if [ ! -e "$pending_file" ]; then continue; fi
            if [ -n "${secret:-}" ] && [ "${pending_file##*/}" != "$on_change" ]; then continue; fi
            if grep -q -x -e "$step" "$pending_file" ||
                grep -q -F -e "$step ${pending_file##*/} " "$state_dir/paths"; then
                printf '%s\n' "${pending_file##*/}"
            fi
        done
    } | grep -v -x -e '' -e - | sort -u
}

# reload_changed_services: makes each service whose files the step has changed load them, if it is running.
reload_changed_services() {
    if [ "$phase" != want ]; then return 0; fi
    for changed_service in $(list_changed_services | grep -v -x -e 'daemon-reload.*' -e initramfs -e boot-entries); do
        look_at_unit "$changed_service"
        case $unit_load:$unit_active in
            # systemctl fails for these. In check, the unit may come with an earlier change.
            not-found:* | masked:*) conditionally settle_service && forget_pending "$changed_service" ;;
            *:active)
                if postpone_reload "$changed_service"; then continue; fi
                settle_service && expect_still_running "$changed_service"
                ;;
            *) settle_service ;;
        esac
    done
}

# postpone_reload UNIT: returns whether the unit is running, and a secret file that names it does not exist yet, and
# reports that. The unit might not survive the reload, which stays pending.
postpone_reload() {
    if [ -z "$1" ] || ! is_word "${1%.service}" "${units_without_secret:-}"; then return 1; fi
    look_at_unit "$1"
    if [ "$unit_active" != active ]; then return 1; fi
    actual=''
    leave_to_people {{ fault("files.reload_postponed", unit=v("$1")) }} "$1" {{ m("files.supply_secret") }} '' false
}

# settle_service: reloads $changed_service.
settle_service() {
    settle "$changed_service" systemctl reload-or-try-restart "$changed_service"
}

# expect_still_running UNIT: fails if the reload has stopped the unit. systemctl succeeds even if the signal ends the
# program, as it does with Debian's prometheus-node-exporter.
expect_still_running() {
    if ! is_changing; then return 0; fi
    look_at_unit "$1"
    case $unit_active in inactive | failed)
        failed {{ fault("files.reload_stopped", unit=v("$1")) }} help {{ m("files.reload_stopped_do", unit=v("$1")) }}
        ;;
    esac
}
