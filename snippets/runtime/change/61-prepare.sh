# --- What a switch needs is written before it begins

# prepare_switch ADMIN SECONDS: writes all that is needed later, while there is room and the network works. ADMIN is
# the address from which somebody is logged in; the new network has SECONDS to pass its test.
prepare_switch() {
    (umask 077 && mkdir -p "$switch") || cannot_write "$switch"
    # systemd runs a copy of this script. It has to be the very one that was checked at the start.
    cp "$script_file" "$switch/script.sh" || cannot_write "$switch"
    [ "$(sed 2d "$switch/script.sh" | sha256sum)" = "$digest  -" ] ||
        stop {{ m("switch.replaced", file=v("$script_file")) }} {{ m("switch.replaced_do") }}
    (cd "$switch" && touch paths state before log) || cannot_write "$switch"
    if [ "$confirm" = manual ]; then touch "$switch/manual" || cannot_write "$switch"; fi
    keep_old_network
    if [ "$call" = apply ]; then
        keep_resolver first
        printf '%s\n' "$network_state" >"$switch/state" || cannot_write "$switch"
        stage_described_files # calls stage_file for each that differs
    fi
    carried >"$switch/carried" || cannot_write "$switch"
    who_answers "$1" >"$switch/must-answer" || cannot_write "$switch"
    write_units "$2" || stop {{ m("switch.no_guard") }} {{ m("switch.unchanged_do") }}
    flush_all || cannot_write "$switch"
    touch "$switch/is-for-$activate" || cannot_write "$switch"
    flush_all
}

# keep_old_network: writes down how the network is now, for the way back.
keep_old_network() {
    network_text >"$switch/old-text" || cannot_write "$switch"
    if [ -e /etc/resolv.conf ]; then cp -a /etc/resolv.conf "$switch" || cannot_write "$switch"; fi
    # If the new network is not kept, the store gets this list back. The copy has its name only when it is whole.
    cp "$state_dir/paths" "$state_dir/copy.new" || cannot_write
    mv "$state_dir/copy.new" "$state_dir/paths-before.new" || cannot_write
    all_that_runs >"$switch/before" || cannot_write "$switch"
    filters_now >"$switch/filters" || cannot_write "$switch"
    routes_behind "$network_interfaces" >"$switch/behind" || cannot_write "$switch"
    # A rollback is to bring back the state before our first switch.
    if is_first_switch; then
        sed -n -E 's/^ip link set ([^ ]* (down|mtu .*))$/\1/p' "$switch/before" >"$state_dir/links" || cannot_write
        # The whole state goes to /run: like settings that were made by hand, it is to end with the next boot.
        cp "$switch/before" "/run/pvegen/$cluster.ran" || cannot_write /run/pvegen
    fi
    # A boot brings up only what files say: there is nothing else to carry over or to bring back.
    if [ "$activate" = reboot ]; then true >"$switch/before"; fi
}

# stage_file PATH CONTENT [edited]: keeps the original for a rollback, and stages the new content.
stage_file() {
    keep "$@"
    if [ ! -d "${1%/*}" ]; then keep "${1%/*}" ''; fi # a rollback is to remove the new directory, too
    stage "$1" "$2"
}

# stage PATH CONTENT: puts the file into old/, and with this content into new/. Without content the switch removes it.
stage() {
    (umask 077 && mkdir -p "$switch/old${1%/*}" "$switch/new${1%/*}") || cannot_write "$switch"
    printf '%s\n' "$1" >>"$switch/paths" || cannot_write "$switch"
    if [ -e "$1" ]; then
        { cp -a "$1" "$switch/old$1" && cp -a "$1" "$switch/new$1"; } || cannot_write "$switch"
    fi
    if [ -n "$2" ]; then
        printf '%s' "$2" >"$switch/new$1" || cannot_write "$switch"
    else
        rm -f "$switch/new$1"
    fi
}

# write_units SECONDS: writes the two units. The limit is RuntimeMaxSec, not a timeout of the start: up to systemd 232
# a start that fails runs no ExecStopPost. network-back is there twice, in case it is killed once.
write_units() {
    cat >/etc/systemd/system/pvegen-switch.service <<END || return 1
[Unit]
Description=The switch of the network that pvegen began
[Service]
ExecStart=/bin/sh $switch/script.sh network-try
RuntimeMaxSec=$1
ExecStopPost=-/bin/sh $switch/script.sh network-back
ExecStopPost=/bin/sh $switch/script.sh network-back
TimeoutStopSec=300
END
    cat >/etc/systemd/system/pvegen-switch-boot.service <<END || return 1
[Unit]
Description=What is left of the switch of the network that pvegen began
DefaultDependencies=no
After=local-fs.target
Before=network.service networking.service ifupdown2.networking.service
[Service]
Type=oneshot
ExecStart=/bin/sh $switch/script.sh network-boot
END
    ln -sf ../pvegen-switch-boot.service /etc/systemd/system/multi-user.target.wants/ && systemctl daemon-reload
}
