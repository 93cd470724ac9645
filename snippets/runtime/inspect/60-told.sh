# --- What is said of a switch of the network

# announce_switch ADMIN SECONDS: says what people have to know before their network is switched.
announce_switch() {
    if [ "$2" -lt "$confirm_within" ]; then announce {{ m("switch.watchdog") }}; fi
    if [ -n "$1" ] && ! grep -q -x -F -e "$1" "$switch/must-answer"; then
        announce {{ m("switch.mute", address=v("$1")) }}
    fi
    announce {{ m("net.switching", seconds=v("$2")) }}
    if [ "$confirm" = manual ]; then announce {{ m("switch.confirm", seconds=v("$2"), again=v("$again")) }}; fi
}

# finish_before_boot SECONDS: ends a run whose later steps wait for the network of the next boot.
finish_before_boot() {
    if [ "$confirm" = manual ]; then announce {{ m("switch.confirm_boot", seconds=v("$1"), again=v("$again")) }}; fi
    subtest_end
    out "1..$top"
    end 1 {{ m("switch.reboot_do", again=v("$again")) }}
}

# tell_switch SECONDS: says how the switch has ended. Unless it is kept an apply stops, and a rollback gets false.
tell_switch() {
    if [ -e "$switch/is-for-now" ]; then
        stop {{ m("switch.refused") }} {{ m("switch.unchanged_do") }} "$(cat "$switch/refusal")"
    fi
    while IFS= read -r log_line; do note "$log_line"; done <"$switch/log"
    if [ ! -e "$switch/is-kept" ]; then
        why=$(why_not_kept)
        if [ "$call" = apply ]; then stop {{ m("switch.reverted", seconds=v("$1")) }} {{ m("switch.reverted_do", why=v("$why"), again=v("$again")) }}; fi
        failed {{ fault("switch.not_first", seconds=v("$1")) }} help "$why"
        return 1
    fi
    if [ "$call" = rollback ]; then return 0; fi
    while read -r path; do
        changed "$path" {{ m("file.change") }}
        detail diff "$(difference "$switch/old$path" "$(existing "$path")")"
    done <"$switch/paths"
}

# say_switch: says how an earlier run's switch has ended, or is going.
say_switch() {
    why=$(why_not_kept)
    if [ -e "$switch/is-for-reboot" ]; then remark {{ m("switch.reboot") }}; fi
    if [ -e "$switch/is-kept" ]; then remark {{ m("switch.was_kept") }}; fi
    if [ -e "$switch/is-restored" ]; then remark {{ m("switch.was_reverted", why=v("$why")) }}; fi
    if [ -e "$switch/is-trying" ]; then remark {{ m("switch.undecided", again=v("$again")) }}; fi
}

# why_not_kept: prints what was missing last, as sentences.
why_not_kept() {
    why={{ m("switch.nothing_seen") }}
    lacked=$(tr '\n' ';' <"$(existing "$switch/missing")")
    if [ -n "$lacked" ]; then why={{ m("switch.seen", seen=v("${lacked%;}")) }}; fi
    lacked=$(tr '\n' ';' <"$(existing "$switch/not-back")")
    if [ -n "$lacked" ]; then why="$why "{{ m("switch.not_back", seen=v("${lacked%;}")) }}; fi
    printf '%s\n' "$why"
}
