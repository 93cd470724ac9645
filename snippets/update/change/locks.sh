{!# There are two locks. A flock on descriptor 9 allows one changing run on this node. The update lock, the file
    $lock in the cluster-wide folder $lock_dir, lasts from a node's first action (usually "guests") to its last one
    ("back"). #!}
# run_exclusively FUNCTION: calls it, unless another update.sh is changing this node.
run_exclusively() {
    holder=/run/pvegen-update.holder
    exec 9</run/. # only to lock it
    if flock -n 9; then
        say "process $$, \"sh update.sh $action\", started at $(date '+%F %T')" >"$holder"
        # A guest that is started here would inherit the descriptor, and hold the lock for as long as it runs.
        "$1" 9>&-
    elif is_installing && [ "$action" != stop ] && [ "$action" != start ]; then
        # The holder may have lost its login.
        follow_log
    else
        refuse "update.sh is already running on this node: $(cat "$holder" 2>/dev/null || say 'see: lslocks')"
    fi
}

# take_update_lock: makes this the one node that is being updated. The lock file collects these notes:
#   format 2          absent in the files of pvegen 0.3.0, which list guests only
#   evacuated         "guests" has been run; a small update does without it
#   qm ID, pct ID     this guest was running here
#   shutdown TOOL ID PID BOOT_ID   this process of a guest got a shutdown request
#   changed WHAT      "back" has to revert this, or to follow it up; see has_changed
#   service NODE UNIT this HA service was running before it was stopped
#   failback SID      "back" has to enable this option of an HA resource again
#   failure TEXT      verify reported this before the update
#   module NAME       this DKMS module was loaded; the update may remove its package
#   paths ID COUNT    this SAN device had that many working paths; the highest count applies
#   confirmed TEXT    the administrator has accepted this warning
#   downloaded FROM   the packages are in APT's cache
#   reboot BOOT_ID TEXT   all_nodes.sh was about to end this boot, for this reason
take_update_lock() {
    # mkdir is atomic in the whole cluster. A run that was killed right after it has left the directory empty.
    rmdir "$lock_dir" 2>/dev/null
    if ! mkdir "$lock_dir" 2>/dev/null && ! holds_update_lock; then
        require_no_other_update
        refuse '/etc/pve is not writable. See: pvecm status'
    fi
    holds_update_lock || add_notes format 2
    if [ -n "$(get_other_lock_holder)" ]; then
        rm "$lock"
        refuse 'another node started its update at the same moment. Run this command again.'
    fi
}

# add_notes KEY LINES: appends each line to the lock file, after the key. Notes are never removed or rewritten.
add_notes() {
    say "$2" | while IFS= read -r line; do
        if [ -n "$line" ] && ! has_note "${1:+$1 }$line"; then
            say "${1:+$1 }$line" >>"$lock" || exit 1
        fi
    done || fail "$lock is not writable. See: pvecm status"
}
