# --- The journal, $state_dir/journal: the state before the current host step, which the guard can return to
#   step, verdicts   the step's name, and the verdicts of the conditions before it
#   files            the paths that the step has changed
#   trees            for a site's code: directories and files in which it may have changed anything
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
    printf '%s\n' "$1" | list_files_below | grep -v -x -F -f "$state_dir/journal/files" | tr '\n' '\0' |
        (cd / && xargs -0 -r cp -a --parents -t "$state_dir/journal/saved") || cannot_write
    sync -f "$state_dir/journal"
    save "$state_dir/journal/trees" "$1$line_break"
}

# revert_journal CONDITIONS: puts back everything in the journal, and lets these conditions load the files again.
revert_journal() {
    reverted_files=$(list_journal_files)
    for_each_line revert_file "$reverted_files"
    for_each_line revert_directory "$(tac "$state_dir/journal/directories")"
    copy_from_journal "$state_dir/paths" || cannot_write
    # The step's new entries stay, because they record changes other than files. An undo can be repeated.
    for_each_line restore_entry "$(cat "$(existing "$state_dir/journal/saved$state_dir/entries")")"
    for reloaded_condition in $1; do
        if command -v "reload_condition_$reloaded_condition" >/dev/null; then "reload_condition_$reloaded_condition"; fi
    done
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
        point ok "$1: put back"
    else
        failed --fault "file.failed|path=$1" "cannot write $1" help 'Is the disk full or read-only? Does the file system support all attributes of the file? See: df -h; mount; getfattr -d -m - FILE; dmesg | tail'
    fi
}

# revert_directory 'MODE OWNER PATH': puts back the attributes of the directory.
revert_directory() {
    set -- "${1#* * }" "${1%% *}" "${1#* }"
    if [ "$(stat -c '%a %u:%g' "$1" 2>/dev/null)" = "$2 ${3%% *}" ]; then return 0; fi
    if set_directory_attributes "$1" "$2" "${3%% *}" 2>/dev/null; then
        point ok "$1: put back"
    fi
}

# restore_entry LINE: adds a line to the store's entries again.
restore_entry() {
    add_line entries "$1"
}

# copy_from_journal PATH: replaces the file by the saved one, or removes it if none was saved.
copy_from_journal() {
    set -- "$1" "$state_dir/journal/saved$1" "$(beside "$1")"
    if [ -d "$1" ] && [ ! -L "$1" ]; then
        remove_empty_directory "$1"
    elif [ -f "$2" ] || [ -L "$2" ]; then
        mkdir -p "${1%/*}/" && copy_whole "$2" "$3" && replace "$3" "$1"
    elif is_there "$1"; then
        rm -f "$1" && flush "${1%/*}/"
    fi
}

