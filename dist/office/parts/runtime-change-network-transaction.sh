# --- Network change: the transaction

# systemd supervises the transaction. The unit pvegen-switch runs try_new_network, which brings up the new network and
# tests it. However that ends, systemd then runs revert_network, which restores the old network unless the new one was
# kept. After a power cut, the unit pvegen-switch-boot restores the old files before the network starts.

# The directory $switch holds the whole state of the transaction:
#   is-...       the stage: is-for-now or is-for-reboot, then is-trying, then is-kept or is-restored
#   old/ new/    the network files before and after; "paths" lists them
#   directories  those of their directories that we create or have created; each is removed with its last file
#   before       the running network before the change, as state lines: the commands that would create it
#   state        the described network, as state lines; empty in a rollback
#   carried      undescribed state lines that must still be in effect afterwards
#   filters      the firewall rules before the change
#   behind       routes of undescribed interfaces to a network that a described one is in too
#   must-answer  the addresses that the new network must reach
#   cluster      the quorum and the corosync addresses that a member must keep
#   manual       exists if the administrator has to confirm the new network; "confirmed" exists once that is done
#   missing      what the new network lacked at its last test
#   not-back     what the old network lacked after it was restored
switch=/etc/pvegen-switch

# switch_over: changes to the described network, or in a rollback to the original one. Fails if that is not kept.
switch_over() {
    undo=end_network_change
    admin=$(print_login_address)
    test_seconds=$(print_test_seconds)
    prepare_network_change "$admin" "$test_seconds"
    if [ "$activate" = reboot ]; then end_until_reboot "$test_seconds"; fi # this ends the run
    # The login may be cut off by the network change, now or later. That must not end the run.
    trap '' HUP
    announce_network_change "$admin" "$test_seconds"
    await_network_change
    report_network_change "$test_seconds" # unless the new network is kept, an apply stops here
    switch_status=$?
    end_network_change
    return "$switch_status"
}

# await_network_change: starts the unit, unless it is running, and waits until the new network is kept or reverted.
await_network_change() {
    # If the unit ends without is-kept or is-restored, revert_network was killed. Starting it again repeats that.
    for starts_left in 5 4 3 2 1 0; do
        while systemctl is-active pvegen-switch | grep -q -x -E -e 'active|(de)?activating'; do sleep 0.2; done
        if [ -e "$switch/is-kept" ] || [ -e "$switch/is-restored" ]; then return 0; fi
        # On a disk that has become read-only the result cannot be recorded, so another start would not help.
        if [ "$starts_left" = 0 ] || [ ! -w "$switch" ]; then break; fi
        within "$limit_unit" systemctl start pvegen-switch 8>&- 9>&- 2>"$switch/refusal" || break
    done
    # systemd could not run the unit, so this process restores the old network itself.
    if [ -w "$switch" ]; then revert_network >>"$switch/log" 2>&1; fi
}

# end_network_change: reverts a new network that is still being tested, and removes the directory and the units.
end_network_change() {
    undo=''
    systemctl stop pvegen-switch 2>/dev/null
    if [ -e "$switch/is-trying" ]; then await_network_change; fi
    if [ -e "$switch/is-kept" ]; then
        record_new_network
    elif [ -e "$state_dir/paths-before.new" ]; then
        mv "$state_dir/paths-before.new" "$state_dir/paths"
    fi
    # The stage marker and the units go first. If the run is killed after that, nothing acts on the remaining files.
    rm -rf "$switch"/is-* /etc/systemd/system/pvegen-switch* /etc/systemd/system/*/pvegen-switch*
    rm -rf "$switch"
    systemctl daemon-reload
    systemctl reset-failed pvegen-switch 2>/dev/null
    tidy
}

# record_new_network: copies the files of a network that has passed its test into written/, if the store lists them.
record_new_network() {
    rm -f "$state_dir/paths-before.new"
    while read -r path; do
        if [ -e "$switch/new$path" ] && is_listed_for "$path" "$switch/new$path"; then
            mkdir -p "$state_dir/written${path%/*}" || cannot_write # the store of version 0.1.0 may lack it
            cp "$switch/new$path" "$state_dir/written$path" || cannot_write
        fi
    done <"$switch/paths" 2>/dev/null
    restore_resolver "$switch/resolv.first" || cannot_write /etc/resolv.conf # see roll_back_network
}

# end_earlier_network_change: finishes a network change that an earlier run left behind, before anything else is done.
end_earlier_network_change() {
    # Scripts up to 0.2.0 kept a copy of themselves here, which finishes their network change.
    for earlier in /var/lib/pvegen/*/network/script.sh; do
        if [ ! -e "$earlier" ]; then continue; fi
        /bin/sh "$earlier" network-settle || refuse "a script from an earlier pvegen version is changing the network; see ${earlier%/*}/log"
    done
    rm -f /run/pvegen/output.* # left behind if "run" was killed
    if [ -e "$switch/is-for-reboot" ]; then
        # It stays for now: once the requirements are met, begin_changes may cancel it.
        if waits_for_boot; then refuse 'the new network starts at the next boot: reboot, then run apply again. To replace it with another configuration, build and apply a new script before the reboot'; fi
    elif [ -e "$switch" ]; then
        report_earlier_network_change
        if [ -e "$switch/is-trying" ]; then
            await_network_change
            report_earlier_network_change
        fi
        end_network_change
    fi
}

# begin_network_run: cancels a network change that is scheduled for the next boot, if this run has the step "bridge".
begin_network_run() {
    if [ -e "$switch/is-for-reboot" ] && comes_to bridge; then
        end_network_change
        remark 'The network change that an earlier run scheduled for the next boot is cancelled.'
    fi
}

# confirm_switch: keeps the new network, because the administrator has logged in over it and confirmed it.
confirm_switch() {
    # If no network is being tested, the command may confirm a firewall instead. That ends the run.
    if [ ! -e "$switch/is-trying" ] && command -v keep_firewall >/dev/null; then keep_firewall; fi
    begin_call bridge
    # The file is renamed to is-kept or is-restored, and soon removed. Held open, it still shows its last name.
    { command exec 7<"$switch/is-trying"; } 2>/dev/null || end_call 1 'no network change is waiting for confirmation'
    if [ -s "$switch/missing" ]; then say "$(print_revert_reason)"; fi
    touch "$switch/confirmed" 2>/dev/null
    while [ -e "$switch/is-trying" ] && systemctl is-active pvegen-switch >/dev/null; do sleep 0.2; done
    case $(readlink "/proc/$$/fd/7") in
        */is-kept*) say 'The new network is kept. The apply run that changed the network continues; if that run has ended, start it again.' ;;
        *) end_call 1 'too late: the old network is being restored' ;;
    esac
}

# save_resolver first|last: copies /etc/resolv.conf into the store, "first" before our change and "last" after it. The
# programs that bring up the network replace that file, so manual entries in it would be lost.
save_resolver() {
    if [ ! -f /etc/resolv.conf ] || [ -L /etc/resolv.conf ]; then return 0; fi
    # A file that is still as our last change left it is not an original.
    if [ "$1" = first ] && cmp -s "$state_dir/resolv.last" /etc/resolv.conf; then return 0; fi
    cp -a /etc/resolv.conf "$state_dir/resolv.$1" || cannot_write
}

# restore_resolver COPY: moves the copy to /etc/resolv.conf, if it exists and differs.
restore_resolver() {
    if ! is_there "$1" || cmp -s "$1" /etc/resolv.conf; then return 0; fi
    mv -f "$1" /etc/resolv.conf
}

# roll_back_network PATHS: changes to the original network files, and fails if the network stays as it is. It restores
# all of the files or none: with only some of them, two interfaces could have the same address.
# The "first" version of a file is its original in the store, into which later manual edits are merged.
roll_back_network() {
    for restored_path in $1; do
        if [ -d "$restored_path" ] || is_first "$restored_path"; then continue; fi
        if is_blocked "$restored_path"; then return 1; fi
        if ! merge_into_first "$restored_path"; then
            tell_left "$restored_path"
            return 1
        fi
        # The x preserves trailing newlines. A file without an original is removed.
        first_text=$(cat "$(existing "$state_dir/first$restored_path")" && printf x) || {
            failed --fault "switch.no_original|path=$state_dir/first$restored_path" "cannot read the original network file $state_dir/first$restored_path" help 'The network was not changed. Look for a disk error: dmesg | tail'
            return 1
        }
        stage "$restored_path" "${first_text%x}"
    done
    if [ ! -e "$switch" ]; then return 0; fi # "stage" has not created it: no file differs from its original
    can_roll_back_network || return 1
    resolver=$(resolver_after_rollback)
    if [ -n "$resolver" ]; then cp -a "$resolver" "$switch/resolv.first" || cannot_write "$switch"; fi
    switch_over || return 1
    changed 'running network' 'restored'
}

