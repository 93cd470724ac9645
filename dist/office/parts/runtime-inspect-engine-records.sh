# --- Finding the host steps that have records in the store. An earlier script may have had steps that this one lacks
#
# The store is $state_dir. Each line of its lists starts with the step that has made the change. $undo_steps are the
# steps that revert such a change when it leaves the description.

undo_steps='acme-ca units sysctl kernel files bundle password-login root-keys accounts node-options install repositories apt-files'

# find_recorded_steps: sets $recorded_steps to those of $undo_steps that have records in the store. The ones that this
# script lacks are $absent_steps, and are appended to $step_names.
find_recorded_steps() {
    recorded_steps='' absent_steps='' record_owners=''
    for record_file in "$state_dir/paths" "$state_dir/entries" "$state_dir/pending/"*; do
        if [ ! -f "$record_file" ] || [ ! -r "$record_file" ]; then continue; fi
        while read -r record_owner _; do record_owners="$record_owners $record_owner"; done <"$record_file"
    done
    if [ -n "$(list_files_with_lines)" ]; then record_owners="$record_owners files"; fi
    for undo_name in $undo_steps; do
        if ! is_word "$undo_name" "$record_owners"; then continue; fi
        recorded_steps="$recorded_steps $undo_name"
        if ! is_word "$undo_name" "$step_names"; then absent_steps="$absent_steps $undo_name"; fi
    done
    if ! is_word root-keys "$step_names$absent_steps" && may_have_former_root_keys; then
        absent_steps="$absent_steps root-keys"
    fi
    # A rollback keeps this step on a member, so it is not among $undo_steps.
    if is_word root-login "$record_owners" && ! is_word root-login "$step_names"; then
        absent_steps="$absent_steps root-login"
    fi
    step_names=$step_names$absent_steps
}

# may_have_former_root_keys: returns whether a root key was revoked, which can return at any time. Every command asks
# this first, so it must not hang with /etc/pve. Descriptor 7 may be the lock of drift detection.
may_have_former_root_keys() {
    ! pve_answers 2 7>&- 2>/dev/null || [ -n "$(list_former_root_keys 2>/dev/null)" ]
}

# list_files_with_lines: prints the paths whose lines the store has. Its entries are not asked, because a script of
# 0.5.0 removes those that it does not know.
list_files_with_lines() {
    if [ -d "$state_dir/lines" ]; then (cd "$state_dir/lines" && find . -type f) | sed 's/^[.]//' | sort; fi
}

# run_steps: runs the script's steps, and then undoes the absent ones, so that removals follow all additions.
run_steps() {
    if [ "$phase" = need ]; then need_readable_records; fi
    forget_provided
    each_step
    for absent_step in $absent_steps; do
        if step "$absent_step" 'undo what is no longer described'; then undo_whole_step; fi
    done
    finish_waiting_hooks
}

# stop_for_records: stops the run because the store's lists cannot be read. That must not pass for "nothing to undo".
stop_for_records() {
    stop "the records in $state_dir cannot be read, so it is unknown what must be undone" "Check the disk and the free memory, or restore $state_dir from a backup."
}

# need_readable_records: requires that the store's lists can be read to their end.
need_readable_records() {
    for record_file in "$state_dir/paths" "$state_dir/entries"; do
        if ! is_there "$record_file"; then continue; fi
        { [ -f "$record_file" ] && cat "$record_file" >/dev/null 2>&1; } || stop_for_records
    done
}

# is_host_step STEP: returns whether the step comes from a host table.
is_host_step() {
    case $1 in packages | site-*) return 0 ;; esac
    is_word "$1" "$undo_steps"
}

