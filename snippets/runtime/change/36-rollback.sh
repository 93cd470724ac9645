# --- Rollback: every path and unit becomes as it was before our first change, but for what a cluster needs

# roll_back: names what cannot be restored, then undoes the steps, the last one first, and ends the run.
roll_back() {
    begin_changes
    if command -v end_admission >/dev/null; then end_admission; fi # only scripts with the call "admit" have it
    roll_steps=${only:-$(steps_backwards)}
    find_blocked_paths "$roll_steps"
    phase=want
    for step in $roll_steps; do roll_back_step "$step"; done
    subtest_end
    tidy
    if [ -z "$(sed '/^#/d' "$state_dir/paths" "$state_dir/units")" ]; then remove_store; fi
    finish_rollback
}

# remove_store: removes all of it but what people may still need: copies of the cluster's state, and old network files.
remove_store() {
    rm -rf "$state_dir/first" # before the lists: originals without a list would stop the next run
    find "$state_dir" -mindepth 1 -maxdepth 1 ! -name copies ! -name old-network -exec rm -rf '{}' +
    rmdir "$state_dir" /var/lib/pvegen 2>/dev/null
}

# roll_back_step STEP: restores its paths, then its units.
roll_back_step() {
    roll_paths=$(list_for_rollback "$1" paths)
    roll_units=$(list_for_rollback "$1" units)
    roll_kept=$(list_for_rollback "$1" kept) # what stays as it is, for the cluster needs it
    if [ -n "$roll_paths$roll_units$roll_kept" ]; then
        subtest "$1"
        tell_kept "$roll_kept"
        if [ -e "$state_dir/$1/end" ]; then /bin/sh "$state_dir/$1/end" >/dev/null 2>&1; fi
    fi
    if [ "$1" = bridge ] && ! roll_back_network "$roll_paths"; then
        rm -rf "$switch"
        leave_etc_hosts # its names are right for the network that stays
        return 0
    fi
    for_each_line put_back "$roll_paths"
    put_back_units "$1" "$roll_units" || return 0
    # The step's lines, which end in "STEP VERB", leave the list of units.
    if [ -z "$roll_kept" ]; then sed -i "/ $1 [a-z]*\$/d" "$state_dir/units" || cannot_write; fi
}

# put_back PATH: restores the original, with what others have changed in it since; or leaves the path, and says why.
put_back() {
    if is_blocked "$1"; then return 0; fi
    if [ -n "$only" ] && is_of_other_steps "$1" "$only"; then
        point ok "$1" {{ m("rollback.shared") }}
        return 0
    fi
    if is_ours "$1"; then way_back={{ m("rollback.put_back") }}; else way_back={{ m("rollback.taken_out") }}; fi
    if [ -d "$1" ] && [ ! -L "$1" ]; then
        if rmdir "$1" 2>/dev/null; then changed "$1" {{ m("file.removed") }}; else point ok "$1" {{ m("rollback.not_empty") }}; fi
    elif ! merge_into_first "$1"; then
        tell_left "$1"
        return 0
    elif is_first "$1"; then
        same "$1"
    elif restore "$1"; then
        if is_there "$1"; then changed "$1" "$way_back"; else changed "$1" {{ m("file.removed") }}; fi
    else
        failed {{ fault("file.failed", path=v("$1")) }} help {{ m("file.failed_do") }}
        return 0
    fi
    forget_path "$1"
}

# forget_path PATH: takes it out of the store. A directory stays there: copies below it may still be needed.
forget_path() {
    { sed -i "\\|$(at_end "$1")|d" "$state_dir/paths" && flush "$state_dir/paths"; } || cannot_write
    rm -f "$state_dir/first$1" "$state_dir/written$1" 2>/dev/null
}

# restore PATH: puts the original in its place, or nothing where nothing was; false where that fails.
restore() {
    original=$state_dir/first$1
    new_file=$(beside "$1")
    if [ -f "$original" ] || [ -L "$original" ]; then
        mkdir -p "${1%/*}"
        copy_whole "$original" "$new_file" && is_accepted "$new_file" "$1" && replace "$new_file" "$1"
    else
        rm -f "$1" && flush "${1%/*}/"
    fi
}

# merge_into_first PATH [edited]: gives the original in the store all that others have changed in the file since we
# wrote it, so that a rollback keeps that. False, with the original as it was, where they have changed lines of ours.
merge_into_first() {
    if is_ours "$1"; then return 0; fi
    if [ -L "$1" ]; then return 1; fi
    original=$(existing "$state_dir/first$1")
    written=$(last_written "$1" "${2:-}") || return 1
    without_blocks "$written" >"$state_dir/last.new" || return 1
    their_text "$1" "$state_dir/last.new" >"$state_dir/theirs.new" || return 1
    merged=$state_dir/merged.new
    copy_whole "$1" "$merged" || cannot_write # for its owner and mode
    merged_text "$state_dir/theirs.new" "$state_dir/last.new" "$original" >"$merged" || return 1
    rm -f "$state_dir/theirs.new" "$state_dir/last.new"
    # Where there was no file, and it has no lines but ours, there is still no original.
    if [ "$original" = /dev/null ] && [ ! -s "$merged" ]; then return 0; fi
    replace "$merged" "$state_dir/first$1" || cannot_write
}

# put_back_units STEP LIST: runs systemctl for each UNIT:VERB of the list; false where a unit is left as it is.
put_back_units() {
    if [ -n "$2" ] && guests_need "$1"; then return 1; fi
    units_status=0
    for undoing in $2; do
        put_back_unit "${undoing%:*}" "${undoing##*:}" || units_status=1
    done
    return "$units_status"
}

# put_back_unit UNIT VERB: has systemctl do it, unless the unit is gone.
put_back_unit() {
    if [ "$1 $2" = 'pve-cluster stop' ] && [ -s /root/.ssh/authorized_keys ]; then
        # Root's keys are a link into /etc/pve, gone once pve-cluster stops (PVE/Cluster/Setup.pm: setup_ssh_keys).
        # sed changes no line, but puts a file in the place of the link.
        sed -i -e '' /root/.ssh/authorized_keys || cannot_write /root/.ssh
    fi
    look_at_unit "$1"
    if [ "$unit_load" != not-found ] && ! run "$1" systemctl "$2" "$1"; then
        failed {{ fault("unit.run_failed", command=v("systemctl $2 $1")) }} help {{ m("unit.run_failed_do", unit=v("$1")) }}
        return 1
    fi
    rm -f "$state_dir/pending/$1"
    changed "$1" "$2"
}
