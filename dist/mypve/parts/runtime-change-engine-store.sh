# --- The store, $state_dir: it records the node's original state, and is flushed to disk before each change
#   first/PATH       the original file; absent if there was none
#   written/PATH     the content that we wrote last, unless it is a secret
#   lines/PATH       the original and the written text of the single lines that we have set
#   templates/PATH   the last template of a file with secret values, which are in values/NAME
#   paths            a heading with "#", then one line for each content written: STEP SERVICE SHA-256 PATH
#   paths-before.new a backup of "paths", while a network change is in progress
#   units            one line for each systemctl command, with the state before it: UNIT ENABLED ACTIVE STEP VERB
#   entries          one line for each change that only its step can undo: STEP KEY DATA
#   pending/SERVICE  exists while the service still has to be reloaded; after an undo, it contains the step's name
#   sudo/NAME.granted  exists if the account was last applied with sudo
#   links            the interfaces that were down before the first network change, and all MTUs
#   journal/         the state before the host step that is running, or that was killed
#   damage/STEP/     what worked before this step broke something that could not be put back
#   format-3         see compat/old-format.runtime.sh
#   STEP/end         a script that a rollback runs to stop what the step has started
#   index, admitted  from scripts up to 0.2.0: their list of paths, and their marker for root's password login

# open_store: creates the store, or upgrades the store of an earlier version.
open_store() {
    # Without the list of paths, the files that we wrote would be mistaken for originals.
    if [ -n "$(ls -A "$state_dir/first" 2>/dev/null)" ] && ! has_list paths && ! has_list index; then
        stop "$state_dir/paths, the index of the original files, is damaged" "The original files are in $state_dir/first: restore them manually, or restore $state_dir from a backup. To continue without them: mv $state_dir $state_dir.old"
    fi
    if [ -e "$state_dir/admitted" ]; then refuse "an earlier script has enabled root password login on this node; disable it first: sh $state_dir/close.sh close"; fi
    (umask 077 && mkdir -p "$state_dir/first" "$state_dir/written" "$state_dir/pending") || cannot_write
    touch "$state_dir/units" || cannot_write
    if [ ! -e "$state_dir/index" ]; then touch "$state_dir/format-3" || cannot_write; fi
    # Convert an old index. In a new store this writes only the heading.
    if has_list index || ! has_list paths; then save "$state_dir/paths" "$(convert_old_index)$line_break"; fi
    # Scripts up to 0.2.0 stop at an index without a heading, so they cannot damage the store.
    save "$state_dir/index" "see paths$line_break"
    tidy
}

# tidy: removes the temporary files of this run, or of a killed one.
tidy() {
    # Before the log is open they may belong to another run. During a network change paths-before.new is still needed.
    if [ -z "$log" ] || [ "$undo" = end_network_change ]; then return 0; fi
    while read -r _ _ _ listed; do beside "$listed"; done <"$(existing "$state_dir/paths")" | while read -r left; do
        # ssh-keygen creates the .pub file.
        if is_there "$left" || is_there "$left.pub"; then rm -f "$left" "$left.pub"; fi
    done
    rm -f "$state_dir"/*.new "$state_dir"/sed*
    rm -rf /run/pvegen/validate # the copy that a file's validator tests may be a secret
}

# keep PATH CONTENT [edited]: backs up the original file to first/ (only once), and records CONTENT as about to be
# written. An "edited" file is shared with other programs or users. Fails if they have changed our lines in it: the
# caller still writes CONTENT, but it is not recorded, and a rollback leaves the file alone.
keep() {
    keep_original "$1"
    if [ -n "${3:-}" ]; then merge_into_first "$1" edited || return 1; fi
    record_content "$1" "$2"
}

# keep_original PATH: backs up the file unless the store lists it, and marks the service of on_change as pending.
keep_original() {
    guard_path "$1"
    mkdir -p "$state_dir/first${1%/*}" "$state_dir/written${1%/*}" || cannot_write
    if ! is_path_in_store "$1"; then
        # An unlisted backup was left by a run that was killed before it changed the file.
        rm -f "$state_dir/first$1" 2>/dev/null
        # PATH may once have been a directory with files of ours.
        if [ -d "$state_dir/written$1" ]; then
            find "$state_dir/first$1" "$state_dir/written$1" -type d -empty -delete 2>/dev/null
        fi
        if is_there "$1"; then
            { copy_whole "$1" "$state_dir/first$1" && flush "$state_dir/first$1"; } || cannot_write
        fi
    fi
    case $on_change in
        '' | network) ;; # the network change reloads these files itself
        *) true >"$state_dir/pending/$on_change" || cannot_write ;;
    esac
}

# record_content PATH CONTENT: adds the SHA-256 of CONTENT to "paths". A file with that checksum counts as written by
# us.
record_content() {
    record_checksum "$1" "$(printf '%s' "$2" | sha256sum | cut -c -64)"
}

# record_checksum PATH SHA-256: works like record_content, given the checksum.
record_checksum() {
    add_line paths "$step ${on_change:--} $2 $1"
}

# take_over PATH CONTENT: records a file as ours after an administrator has given it the described content manually.
take_over() {
    record_content "$1" "$2"
    save "$state_dir/written$1" "$2"
}

# keep_unit UNIT VERB: records the state that look_at_unit has just read, before "systemctl VERB" changes it.
keep_unit() {
    was_active=$unit_active
    if [ "$unit_state" = busy ]; then was_active=active; fi # systemd is about to start it anyway
    add_line units "$1 $unit_file $was_active $step $2"
}

# add_line LIST LINE: appends LINE unless LIST already has it. LIST is replaced atomically, because a full disk could
# leave a partial line.
add_line() {
    # Any user can read an argument, and the line may have the checksum of a secret.
    if printf '%s\n' "$2" 2>/dev/null | grep -q -F -x -f - "$state_dir/$1"; then return 0; fi
    # "awk 1" works like cat, but adds a missing final newline.
    { awk 1 "$state_dir/$1" && printf '%s\n' "$2"; } >"$state_dir/list.new" || cannot_write
    replace "$state_dir/list.new" "$state_dir/$1" || cannot_write
}

# save FILE TEXT: writes a file of the store atomically.
save() {
    { printf '%s' "$2" >"$state_dir/save.new" && replace "$state_dir/save.new" "$1"; } || cannot_write
}

