# --- The journal, $state_dir/journal: the state before the current host step, which the guard can return to
#   step, verdicts   the step's name, and the verdicts of the conditions before it
#   files            the paths that the step has changed
#   trees            for a site's code: directories and files in which it may have changed anything
#   checksum         the checksum of these trees before that code ran
#   logins           the logins between nodes that worked; it exists once the step makes a change
#   saved/PATH       the earlier file, for each of these and for their records in the store; absent if there was none
#   directories      MODE OWNER PATH for each directory whose attributes the step has changed

# open_journal VERDICTS: starts the journal of the current step.
open_journal() {
    close_journal
    mkdir -p "$state_dir/journal/saved" || cannot_write
    touch "$state_dir/journal/files" "$state_dir/journal/trees" "$state_dir/journal/directories" || cannot_write
    copy_to_journal "$state_dir/paths" "$state_dir/entries"
    save "$state_dir/journal/step" "$step$line_break"
    save "$state_dir/journal/verdicts" "$1$line_break"
}

# close_journal: removes the journal. Without its verdicts, a partly removed journal does not count.
close_journal() {
    if [ ! -d "$state_dir/journal" ]; then return 0; fi
    rm -f "$state_dir/journal/verdicts"
    rm -rf "$state_dir/journal"
    flush "$state_dir/"
}

# copy_to_journal PATH...: saves those of the files that exist and are not saved yet.
copy_to_journal() {
    # Each path is taken off the front of "$@", and appended again only if it must be copied.
    for journal_file in "$@"; do
        shift
        if is_there "$state_dir/journal/saved$journal_file"; then continue; fi
        if [ -f "$journal_file" ] || [ -L "$journal_file" ]; then set -- "$@" "$journal_file"; fi
    done
    if [ "$#" = 0 ]; then return 0; fi
    # A site step may have left "/", and the cp of coreutils 9.1 looks for the parents in the working directory.
    (cd / && cp -a --parents -t "$state_dir/journal/saved" "$@" && sync -f "$state_dir/journal") || cannot_write
}

# add_to_journal PATH: saves a file with its records, or the attributes of a directory, before its first change.
add_to_journal() {
    if [ -d "$1" ] && [ ! -L "$1" ]; then
        add_line journal/directories "$(stat -c '%a %u:%g' "$1") $1"
    elif ! grep -q -x -F -e "$1" "$state_dir/journal/files"; then
        if ! is_in_journal_tree "$1"; then copy_to_journal "$1"; fi
        copy_to_journal "$state_dir/first$1" "$state_dir/written$1" "$state_dir/lines$1"
        add_line journal/files "$1"
    fi
}

# add_trees_to_journal PATHS: saves all files at and below these paths, one on each line. What the journal already has
# is older, and stays.
add_trees_to_journal() {
    if [ -s "$state_dir/journal/trees" ]; then return 0; fi
    # A revert removes each file of the trees that has no copy, so the list must be complete.
    tree_files=$(printf '%s\n' "$1" | list_files_below) || cannot_write
    # One tree may be below another, and cp warns of a repeated file.
    tree_files=$(printf '%s' "$tree_files" | sort -u) || cannot_write
    tree_files=$(printf '%s' "$tree_files" | grep -v -x -F -f "$state_dir/journal/files")
    if [ "$?" -gt 1 ]; then cannot_write; fi
    printf '%s' "$tree_files" | (cd / && xargs -d '\n' -r cp -a --parents -t "$state_dir/journal/saved") || cannot_write
    sync -f "$state_dir/journal"
    save "$state_dir/journal/trees" "$1$line_break"
    save "$state_dir/journal/checksum" "$(print_inputs_checksum restorable)"
}

# record_working_logins: tries the logins between nodes before the step's first change, and saves those that work.
record_working_logins() {
    if [ -f "$state_dir/journal/logins" ]; then return 0; fi
    if have_journal_trees_changed; then working_logins=$(print_assumed_logins); else find_working_logins; fi
    save "$state_dir/journal/logins" "$working_logins$line_break"
}

# record_damage: keeps the journal's verdicts and logins, until report_earlier_damage sees that they hold again.
record_damage() {
    new_damage_record=$state_dir/damage/$step
    if [ -f "$new_damage_record/verdicts" ]; then return 0; fi
    mkdir -p "$new_damage_record" || cannot_write
    save "$new_damage_record/logins" "$(cat "$(existing "$state_dir/journal/logins")")$line_break"
    save "$new_damage_record/verdicts" "$(cat "$state_dir/journal/verdicts")$line_break"
}

# forget_damage STEP: removes that record.
forget_damage() {
    rm -rf "$state_dir/damage/$1"
}

# revert_journal CONDITIONS KEPT-FILES: puts back the journal's files, apart from the kept ones, and lists them in
# $reverted_paths. The files' services and these conditions then load the files again.
revert_journal() {
    lost_conditions=$1 unreverted_files=$2
    reverted_paths=''
    for_each_line revert_file "$(list_journal_files | grep -v -x -F -e "$unreverted_files")"
    for_each_line revert_directory "$(tac "$state_dir/journal/directories")"
    reverted_services=$(list_services_of_paths "$reverted_paths")
    revert_store_lists "$unreverted_files"
    for_each_line reload_reverted_service "$reverted_services"
    for lost_condition in $lost_conditions; do
        if command -v "reload_condition_$lost_condition" >/dev/null; then
            "reload_condition_$lost_condition"
        fi
    done
}

# list_services_of_paths PATHS: prints the services that load these files, by the present and the saved list "paths".
list_services_of_paths() {
    cat "$state_dir/paths" "$state_dir/journal/saved$state_dir/paths" |
        select_path_records only "$1" | cut -d ' ' -f 2 | sort -u
}

# revert_store_lists KEPT-FILES: puts back the store's lists "paths" and "entries". A kept file keeps its new records.
revert_store_lists() {
    saved_store=$state_dir/journal/saved$state_dir
    reverted_records=$(
        select_path_records except "$1" <"$saved_store/paths" &&
            select_path_records only "$1" <"$state_dir/paths"
    ) || cannot_write
    save "$state_dir/paths" "$reverted_records$line_break"
    # The step's new entries stay, because they record changes other than files. An undo can be repeated.
    for_each_line restore_entry "$(cat "$(existing "$saved_store/entries")")"
}

# select_path_records only|except PATHS <RECORDS: filters the lines of the list "paths", each of which ends with a path.
select_path_records() {
    # The paths may be too long for an argument, so they precede the records. A line with a dot separates them.
    { printf '%s\n' "$2" . && cat; } | awk -v mode="$1" '
        !in_records {
            listed[$0] = 1
            in_records = ($0 == ".")
            next
        }
        { path = substr($0, index($0, " /") + 1) }
        mode == "only" && (path in listed) { print }
        mode == "except" && !(path in listed) { print }'
}

# reload_reverted_service NAME: lets a service, as on_change names it, load the earlier files if it has loaded the new.
reload_reverted_service() {
    # A service whose reload is still pending has never loaded the new files.
    if [ -e "$state_dir/pending/$1" ]; then return 0; fi
    case $1 in
        # The file belongs to no service.
        -) ;;
        initramfs | boot-entries) reload_condition_boot ;;
        daemon-reload) load_unit_files "$1" ;;
        daemon-reload+*) load_unit_files "$1" "${1#*+}" ;;
        *) if systemctl is-active -q "$1" 2>/dev/null; then run "$1" systemctl reload-or-try-restart "$1"; fi ;;
    esac
}

# revert_file PATH: puts back the file and its records.
revert_file() {
    if grep -q -x -F -e "$1" "$state_dir/journal/files"; then
        for record_folder in first written lines; do
            copy_from_journal "$state_dir/$record_folder$1" || cannot_write
        done
    fi
    if is_as_in_journal "$1"; then return 0; fi
    if copy_from_journal "$1"; then
        reverted_paths=$reverted_paths$1$line_break
        point ok "$1: put back"
    else
        failed --fault "file.failed|path=$1" "cannot write $1" help 'Fix the error that the program has printed, then run this command again. See also: df -h; dmesg | tail'
    fi
}

# revert_directory 'MODE OWNER PATH': puts back the attributes of the directory.
revert_directory() {
    saved_mode=${1%% *}
    owner_and_path=${1#* }
    saved_owner=${owner_and_path%% *}
    saved_directory=${owner_and_path#* }
    if [ "$(stat -c '%a %u:%g' "$saved_directory" 2>/dev/null)" = "$saved_mode $saved_owner" ]; then return 0; fi
    if set_directory_attributes "$saved_directory" "$saved_mode" "$saved_owner" 2>/dev/null; then
        reverted_paths=$reverted_paths$saved_directory$line_break
        point ok "$saved_directory: put back"
    elif [ -d "$saved_directory" ]; then
        failed --fault "file.failed|path=$saved_directory" "cannot write $saved_directory" help 'Fix the error that the program has printed, then run this command again. See also: df -h; dmesg | tail'
    fi
}

# restore_entry LINE: adds a line to the store's entries again.
restore_entry() {
    add_line entries "$1"
}

# copy_from_journal PATH: replaces the file by the saved one, or removes it if none was saved.
copy_from_journal() {
    journal_copy=$state_dir/journal/saved$1
    if [ -d "$1" ] && [ ! -L "$1" ]; then
        remove_empty_directory "$1"
    elif [ -f "$journal_copy" ] || [ -L "$journal_copy" ]; then
        temporary_journal_copy=$(beside "$1")
        mkdir -p "${1%/*}/" || return 1
        copy_whole "$journal_copy" "$temporary_journal_copy" || return 1
        replace "$temporary_journal_copy" "$1"
    elif is_there "$1"; then
        rm -f "$1" && flush "${1%/*}/"
    fi
}

