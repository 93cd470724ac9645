# --- Network change: messages to the administrator
# A new network has SECONDS to pass a test, and is otherwise reverted. A file in the directory $switch marks the stage:
# is-for-now or is-for-reboot (not started), is-trying, and then is-kept or is-restored. "must-answer" lists the
# addresses that are tested, "missing" what the test lacked, and "not-back" what a revert could not restore.
{!# $confirm is "manual" if the administrator must confirm the network. $confirm_within is the requested time limit,
    which is shortened while the HA watchdog is active. #!}

# warn_of_network_change: gives check, and so a plan, what the administrator must know before approving the change. A
# warning does not bind apply, so the plan stays valid if the administrator follows its advice.
warn_of_network_change() {
    if [ "$(print_test_seconds)" -lt "$confirm_within" ]; then note_warning {{ m("switch.watchdog") }}; fi
    if [ "$activate" = reboot ]; then note_warning {{ m("switch.ends_run") }}; fi
}

# warn_of_cancelled_network_change: does the same for a change that another script has scheduled for the next boot.
warn_of_cancelled_network_change() {
    if [ -e "$switch/is-for-reboot" ] && ! is_own_network_change; then note_warning {{ m("switch.cancels") }}; fi
}

# announce_network_change LOGIN-ADDRESS SECONDS: prints what the administrator must know before the network changes.
announce_network_change() {
    if [ "$2" -lt "$confirm_within" ]; then announce {{ m("switch.watchdog") }}; fi
    if [ -n "$1" ] && ! grep -q -x -F -e "$1" "$switch/must-answer"; then
        announce {{ m("switch.mute", address=v("$1")) }}
    fi
    announce {{ m("net.switching", seconds=v("$2")) }}
    if [ "$confirm" = manual ]; then announce {{ m("switch.confirm", seconds=v("$2"), again=v("$again")) }}; fi
}

# end_until_reboot SECONDS: ends the run, because its remaining steps need the network of the next boot.
end_until_reboot() {
    if [ "$confirm" = manual ]; then announce {{ m("switch.confirm_boot", seconds=v("$1"), again=v("$again")) }}; fi
    subtest_end
    out "1..$top" # the TAP plan line
    end 1 {{ m("switch.reboot_do", again=v("$again")) }}
}

# report_network_change SECONDS: reports the result of the network change. If the new network was not kept, an apply
# stops, and a rollback gets status 1.
report_network_change() {
    if [ -e "$switch/is-for-now" ]; then
        stop {{ m("switch.refused") }} {{ m("switch.unchanged_do") }} "$(cat "$switch/refusal")"
    fi
    while IFS= read -r log_line; do note "$log_line"; done <"$switch/log"
    if [ ! -e "$switch/is-kept" ]; then
        why=$(print_revert_reason)
        if [ "$call" = apply ]; then stop {{ m("switch.reverted", seconds=v("$1")) }} {{ m("switch.reverted_do", why=v("$why"), again=v("$again")) }}; fi
        failed {{ fault("switch.not_first", seconds=v("$1")) }} help "$why"
        return 1
    fi
    if [ "$call" = rollback ]; then return 0; fi
    for path in ${staged_directories:-}; do changed "$path" {{ m("file.create") }}; done
    while read -r path; do
        changed "$path" {{ m("file.change") }}
        detail diff "$(difference "$switch/old$path" "$path")"
    done <"$switch/paths"
}

# report_earlier_network_change: reports the result or the progress of a network change that an earlier run began.
report_earlier_network_change() {
    why=$(print_revert_reason)
    if [ -e "$switch/is-for-reboot" ]; then remark {{ m("switch.reboot") }}; fi
    if [ -e "$switch/is-kept" ]; then remark {{ m("switch.was_kept") }}; fi
    if [ -e "$switch/is-restored" ]; then remark {{ m("switch.was_reverted", why=v("$why")) }}; fi
    if [ -e "$switch/is-trying" ]; then remark {{ m("switch.undecided", again=v("$again")) }}; fi
}

# print_revert_reason: prints what the last test found missing, and what the revert could not restore.
print_revert_reason() {
    why={{ m("switch.nothing_seen") }}
    lacked=$(tr '\n' ';' <"$(existing "$switch/missing")")
    if [ -n "$lacked" ]; then why={{ m("switch.seen", seen=v("${lacked%;}")) }}; fi
    lacked=$(tr '\n' ';' <"$(existing "$switch/not-back")")
    if [ -n "$lacked" ]; then why="$why "{{ m("switch.not_back", seen=v("${lacked%;}")) }}; fi
    printf '%s\n' "$why"
}
