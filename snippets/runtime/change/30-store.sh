# --- The store, $state_dir: it has how everything was at first, and is on the disk before each change
#   first/PATH       the original file; nothing where there was none
#   written/PATH     what we wrote last, but no secrets
#   paths            a heading with "#", then a line for each content that a step wrote: STEP SERVICE SHA-256 PATH
#   paths-before.new "paths" as it was before a switch of the network, until that has ended
#   units            a line for each thing done to a unit, and how it was before: UNIT ENABLED ACTIVE STEP VERB
#   pending/SERVICE  is there while the service has yet to be told of a change
#   links            which interfaces were down before our first switch of the network, and their MTU
#   STEP/end         a script that a rollback runs: it ends what the step has running
#   index, admitted  left by scripts up to 0.2.0: their "paths", and their mark that root may log in by password

# open_store: makes the store, or brings one of an earlier script up to date.
open_store() {
    # Without the list of paths our own files would be taken for the originals.
    if [ -n "$(ls -A "$state_dir/first" 2>/dev/null)" ] && ! has_list paths && ! has_list index; then
        stop {{ m("store.damaged", index=v("$state_dir/paths")) }} {{ m("store.damaged_do", state=v("$state_dir")) }}
    fi
    if [ -e "$state_dir/admitted" ]; then refuse {{ m("store.open", file=v("$state_dir/close.sh")) }}; fi
    (umask 077 && mkdir -p "$state_dir/first" "$state_dir/written" "$state_dir/pending") || cannot_write
    touch "$state_dir/units" || cannot_write
    # This converts an old index; in a new store it writes just the heading.
    if has_list index || ! has_list paths; then save "$state_dir/paths" "$(paths_of_index)$line_break"; fi
    # This index has no heading, so it is no list: scripts up to 0.2.0 stop at it, and do not damage the store.
    save "$state_dir/index" "see paths$line_break"
    tidy
}

# tidy: removes temporary files that this run or a killed one left.
tidy() {
    # Until the log is open they may be another run's; and during a switch one of them is paths-before.new.
    if [ -z "$log" ] || [ "$undo" = end_switch ]; then return 0; fi
    while read -r _ _ _ listed; do
        left=$(beside "$listed")
        rm -f "$left" "$left.pub" # ssh-keygen makes the second
    done <"$(existing "$state_dir/paths")"
    rm -f "$state_dir"/*.new "$state_dir"/sed*
}

# keep PATH CONTENT [edited]: copies the original into first/, once, and lists CONTENT as what we are about to write.
# An "edited" file is shared with others. False if they have changed our lines in it: the caller still writes CONTENT,
# but it is not listed, and a rollback leaves the file.
keep() {
    mkdir -p "$state_dir/first${1%/*}" "$state_dir/written${1%/*}" || cannot_write
    if ! grep -q -e "$(at_end "$1")" "$state_dir/paths"; then
        # A copy without a line in the list is of a run that was killed before it changed anything.
        rm -f "$state_dir/first$1" 2>/dev/null
        if is_there "$1"; then
            { copy_whole "$1" "$state_dir/first$1" && flush "$state_dir/first$1"; } || cannot_write
        fi
    fi
    case $on_change in
        '' | network) ;; # the network is told by its switch
        *) true >"$state_dir/pending/$on_change" || cannot_write ;;
    esac
    if [ -n "${3:-}" ]; then merge_into_first "$1" edited || return 1; fi
    list_path "$1" "$2"
}

# list_path PATH CONTENT: adds the SHA-256 of the content to "paths": a file that has it is our work.
list_path() {
    add_line paths "$step ${on_change:--} $(printf '%s' "$2" | sha256sum | cut -c -64) $1"
}

# take_over PATH CONTENT: counts a file as ours after somebody gave it the described content by hand.
take_over() {
    list_path "$1" "$2"
    save "$state_dir/written$1" "$2"
}

# keep_unit UNIT VERB: lists how look_at_unit has just found the unit, before systemctl does this to it.
keep_unit() {
    was_active=$unit_active
    if [ "$unit_state" = busy ]; then was_active=active; fi # systemd itself is about to start it
    add_line units "$1 $unit_file $was_active $step $2"
}

# add_line LIST LINE: adds it unless it is there. The list is replaced whole: a full disk could leave half a line.
add_line() {
    if grep -q -F -x -e "$2" "$state_dir/$1"; then return 0; fi
    # "awk 1" is a cat that ends the last line, if that is yet to be done.
    { awk 1 "$state_dir/$1" && printf '%s\n' "$2"; } >"$state_dir/list.new" || cannot_write
    replace "$state_dir/list.new" "$state_dir/$1" || cannot_write
}

# save FILE TEXT: writes a file of the store.
save() {
    { printf '%s' "$2" >"$state_dir/save.new" && replace "$state_dir/save.new" "$1"; } || cannot_write
}
