# --- The switch of the network

# It is a transaction, and systemd supervises it. The unit pvegen-switch runs network_try, which brings up the new
# network and tests it. However that ends, systemd then runs network_back, which brings back the old network unless the
# new one was kept. After a power cut the unit pvegen-switch-boot does so, before the network starts.

# All of it is in this folder:
#   is-...       says how far it is: is-for-now or is-for-reboot, then is-trying, then is-kept or is-restored
#   old/ new/    the network's files before and after; "paths" lists them
#   before       what ran before, as commands that would make it so
#   state        what is described, in the same form; empty in a rollback
#   carried      what ran before and has to run afterwards, too, though it is not described
#   filters      the firewall before
#   behind       routes of other interfaces into a network that one of ours is in, too
#   must-answer  whom the new network must reach
#   manual       is there if a person has to confirm the new network; "confirmed" once that is done
#   missing      what the new network lacked at its last test; "not-back": what the old one lacked once it was back
switch=/etc/pvegen-switch

# switch_over: tries the described network (in a rollback: the original one). False if it is not kept.
switch_over() {
    undo=end_switch
    admin=$(administrator)
    test_seconds=$(time_for_test)
    prepare_switch "$admin" "$test_seconds"
    if [ "$activate" = reboot ]; then finish_before_boot "$test_seconds"; fi # this ends the run
    # The login over this very network may die, now or later: that must not stop us.
    trap '' HUP
    announce_switch "$admin" "$test_seconds"
    await_switch
    tell_switch "$test_seconds" # unless the new network is kept, an apply stops here
    switch_status=$?
    end_switch
    return "$switch_status"
}

# await_switch: has systemd run the switch, unless it does already, and waits until it is kept or taken back.
await_switch() {
    # If the unit ends without is-kept or is-restored, network_back was killed. A new start runs only network_back.
    for starts_left in 5 4 3 2 1 0; do
        while systemctl is-active pvegen-switch | grep -q -x -E -e 'active|(de)?activating'; do sleep 0.2; done
        if [ -e "$switch/is-kept" ] || [ -e "$switch/is-restored" ]; then return 0; fi
        # On a disk that has turned read-only no file can say how the switch ends: another start is in vain.
        if [ "$starts_left" = 0 ] || [ ! -w "$switch" ]; then break; fi
        within "$limit_unit" systemctl start pvegen-switch 8>&- 9>&- 2>"$switch/refusal" || break
    done
    # systemd has failed us: the old network comes back from here.
    if [ -w "$switch" ]; then network_back >>"$switch/log" 2>&1; fi
}

# end_switch: takes back a new network that is still being tried, and removes the folder and the units.
end_switch() {
    undo=''
    systemctl stop pvegen-switch 2>/dev/null
    if [ -e "$switch/is-trying" ]; then await_switch; fi
    if [ -e "$switch/is-kept" ]; then
        keep_new_network
    elif [ -e "$state_dir/paths-before.new" ]; then
        mv "$state_dir/paths-before.new" "$state_dir/paths"
    fi
    # The marks and the units go first: if we are killed then, nothing acts on the rest.
    rm -rf "$switch"/is-* /etc/systemd/system/pvegen-switch* /etc/systemd/system/*/pvegen-switch*
    rm -rf "$switch"
    systemctl daemon-reload
    systemctl reset-failed pvegen-switch 2>/dev/null
    tidy
}

# keep_new_network: copies the files of a network that has passed its test into written/, if the store lists them.
keep_new_network() {
    rm -f "$state_dir/paths-before.new"
    while read -r path; do
        if [ -e "$switch/new$path" ] && is_listed_for "$path" "$switch/new$path"; then
            mkdir -p "$state_dir/written${path%/*}" || cannot_write # the store of version 0.1.0 may lack it
            cp "$switch/new$path" "$state_dir/written$path" || cannot_write
        fi
    done <"$switch/paths" 2>/dev/null
    if [ -e "$switch/resolv.first" ]; then mv -f "$switch/resolv.first" /etc/resolv.conf; fi # see roll_back_network
}

# end_earlier_switch: brings the switch of a run that is gone to its end, before anything else is done.
end_earlier_switch() {
    # Scripts up to 0.2.0 kept a copy of themselves here, which ends their switch.
    for earlier in /var/lib/pvegen/*/network/script.sh; do
        if [ ! -e "$earlier" ]; then continue; fi
        /bin/sh "$earlier" network-settle || refuse {{ m("switch.other", directory=v("${earlier%/*}")) }}
    done
    rm -f /run/pvegen/output.* # what "run" leaves if it is killed
    if [ -e "$switch/is-for-reboot" ]; then
        # It stays for now: once the requirements are met, begin_changes may cancel it.
        if waits_for_boot; then refuse {{ m("switch.reboot") }}; fi
    elif [ -e "$switch" ]; then
        say_switch
        if [ -e "$switch/is-trying" ]; then
            await_switch
            say_switch
        fi
        end_switch
    fi
}

# confirm_switch: keeps the new network, for the administrator has logged in over it and says so.
confirm_switch() {
    # With no network on trial this call may confirm a firewall, if the script has one. That ends the run.
    if [ ! -e "$switch/is-trying" ] && command -v keep_firewall >/dev/null; then keep_firewall; fi
    begin_call bridge
    # The file is renamed to is-kept or is-restored, and soon removed. Held open, it still shows its last name.
    { command exec 7<"$switch/is-trying"; } 2>/dev/null || end_call 1 {{ m("switch.nothing") }}
    if [ -s "$switch/missing" ]; then say "$(why_not_kept)"; fi
    touch "$switch/confirmed" 2>/dev/null
    while [ -e "$switch/is-trying" ] && systemctl is-active pvegen-switch >/dev/null; do sleep 0.2; done
    case $(readlink "/proc/$$/fd/7") in
        */is-kept*) say {{ m("switch.confirmed") }} ;;
        *) end_call 1 {{ m("switch.too_late") }} ;;
    esac
}

# keep_resolver first|last: copies /etc/resolv.conf into the store: "first" before our change, "last" after it. The
# programs that bring up the network replace that file, and what somebody had written there would be lost.
keep_resolver() {
    if [ ! -f /etc/resolv.conf ] || [ -L /etc/resolv.conf ]; then return 0; fi
    # If it is still as our last change left it, it is no original.
    if [ "$1" = first ] && cmp -s "$state_dir/resolv.last" /etc/resolv.conf; then return 0; fi
    cp -a /etc/resolv.conf "$state_dir/resolv.$1" || cannot_write
}

# roll_back_network PATHS: switches to the original files; false where the network stays as it is. It is all of them or
# none: with half of them two interfaces would have one address.
roll_back_network() {
    for path in $1; do
        if [ -d "$path" ] || is_first "$path"; then continue; fi
        if is_blocked "$path"; then return 1; fi
        if ! merge_into_first "$path"; then
            tell_left "$path"
            return 1
        fi
        first_text=$(cat "$state_dir/first$path" 2>/dev/null && printf x) # the x keeps line ends at its end
        stage "$path" "${first_text%x}"
    done
    if [ ! -e "$switch" ]; then return 0; fi # "stage" makes the folder: without it no file differs from its original
    can_switch_back || return 1
    resolver=$(resolver_after_rollback)
    if [ -n "$resolver" ]; then cp -a "$resolver" "$switch/resolv.first" || cannot_write "$switch"; fi
    switch_over || return 1
    changed {{ m("net.running") }} {{ m("rollback.put_back") }}
}
