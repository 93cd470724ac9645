# --- Network change: messages to the administrator
# A new network has SECONDS to pass a test, and is otherwise reverted. A file in the directory $switch marks the stage:
# is-for-now or is-for-reboot (not started), is-trying, and then is-kept or is-restored. "must-answer" lists the
# addresses that are tested, "missing" what the test lacked, and "not-back" what a revert could not restore.

# warn_of_network_change: gives check, and so a plan, what the administrator must know before approving the change. A
# warning does not bind apply, so the plan stays valid if the administrator follows its advice.
warn_of_network_change() {
    if [ "$(print_test_seconds)" -lt "$confirm_within" ]; then note_warning 'HA is active, and its watchdog resets a node that loses the cluster for a minute. The new network therefore has only 30 s to pass its test. To allow more time, first run: systemctl stop pve-ha-lrm pve-ha-crm; start both again afterwards.'; fi
    if [ "$activate" = reboot ]; then note_warning 'apply stops after it has prepared the new network. Reboot, then run apply again for the remaining steps.'; fi
}

# warn_of_cancelled_network_change: does the same for a change that another script has scheduled for the next boot.
warn_of_cancelled_network_change() {
    if [ -e "$switch/is-for-reboot" ] && ! is_own_network_change; then note_warning 'apply cancels the network change that an earlier run scheduled for the next boot.'; fi
}

# announce_network_change LOGIN-ADDRESS SECONDS: prints what the administrator must know before the network changes.
announce_network_change() {
    if [ "$2" -lt "$confirm_within" ]; then announce 'HA is active, and its watchdog resets a node that loses the cluster for a minute. The new network therefore has only 30 s to pass its test. To allow more time, first run: systemctl stop pve-ha-lrm pve-ha-crm; start both again afterwards.'; fi
    if [ -n "$1" ] && ! grep -q -x -F -e "$1" "$switch/must-answer"; then
        announce "$1, from which you are logged in, does not respond to ping, so the test of the new network does not ping that address."
    fi
    announce "The new network is being applied: SSH sessions may hang for a few seconds. systemd restores the old one after $2 s unless the new one passes its test."
    if [ "$confirm" = manual ]; then announce "The new network is being brought up. Log in again over it, and within $2 s run: sh $again confirm. Otherwise the old network is restored."; fi
}

# end_until_reboot SECONDS: ends the run, because its remaining steps need the network of the next boot.
end_until_reboot() {
    if [ "$confirm" = manual ]; then announce "Log in within $1 s of that boot, and run: sh $again confirm. Otherwise the old network is restored."; fi
    subtest_end
    out "1..$top" # the TAP plan line
    end 1 "The new network starts at the next boot; until then nothing changes. Reboot, then continue with the remaining steps: sh $again apply"
}

# report_network_change SECONDS: reports the result of the network change. If the new network was not kept, an apply
# stops, and a rollback gets status 1.
report_network_change() {
    if [ -e "$switch/is-for-now" ]; then
        stop 'systemd did not start the unit that applies the network' 'The network was not changed. See: systemctl status; df -h /etc /run /var/lib' "$(cat "$switch/refusal")"
    fi
    while IFS= read -r log_line; do note "$log_line"; done <"$switch/log"
    if [ ! -e "$switch/is-kept" ]; then
        why=$(print_revert_reason)
        if [ "$call" = apply ]; then stop "the new network did not pass its test within $1 s; the old one is restored" "$why If a host did not respond, check the cable, the switch port, the VLAN and the gateway. To allow more time: sh $again apply --confirm-within SECONDS. To test it yourself from a new login: sh $again apply --confirm manual"; fi
        failed --fault "switch.not_first|seconds=$1" "the original network did not pass its test within $1 s, so the current one is kept" help "$why"
        return 1
    fi
    if [ "$call" = rollback ]; then return 0; fi
    for path in ${staged_directories:-}; do changed "$path" 'create'; done
    while read -r path; do
        changed "$path" 'change'
        detail diff "$(difference "$switch/old$path" "$path")"
    done <"$switch/paths"
}

# report_earlier_network_change: reports the result or the progress of a network change that an earlier run began.
report_earlier_network_change() {
    why=$(print_revert_reason)
    if [ -e "$switch/is-for-reboot" ]; then remark 'the new network starts at the next boot: reboot, then run apply again. To replace it with another configuration, build and apply a new script before the reboot'; fi
    if [ -e "$switch/is-kept" ]; then remark 'An earlier run changed the network: the new one passed its test and is kept.'; fi
    if [ -e "$switch/is-restored" ]; then remark "An earlier run tried to change the network: the old one is restored. $why"; fi
    if [ -e "$switch/is-trying" ]; then remark "An earlier run is still testing a new network: apply waits for the result, then continues. To keep the new network: sh $again confirm"; fi
}

# print_revert_reason: prints what the last test found missing, and what the revert could not restore.
print_revert_reason() {
    why='No error was found: the network was not confirmed in time, or the test was interrupted.'
    lacked=$(tr '\n' ';' <"$(existing "$switch/missing")")
    if [ -n "$lacked" ]; then why="Still missing when the network test ended: ${lacked%;}."; fi
    lacked=$(tr '\n' ';' <"$(existing "$switch/not-back")")
    if [ -n "$lacked" ]; then why="$why ""The old network was restored incompletely. Restore this manually: ${lacked%;}."; fi
    printf '%s\n' "$why"
}

