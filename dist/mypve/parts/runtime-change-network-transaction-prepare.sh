# --- Network change: preparing the transaction
# It fills the directory $switch, from which systemd tries the new network and, if its test fails, restores the old one.
# The files are listed where that variable is set. The marker is-for-now or is-for-reboot comes last, so an incomplete
# directory is never used. The store, $state_dir, keeps what a later rollback needs.

# prepare_network_change LOGIN-ADDRESS SECONDS: writes everything that the transaction needs later, while there is disk
# space and the network works. The new network has SECONDS to pass its test.
prepare_network_change() {
    (umask 077 && mkdir -p "$switch") || cannot_write "$switch"
    # systemd runs a copy of this script. It must be the same one that was checked at the start. Line 2 has its digest.
    cp "$script_file" "$switch/script.sh" || cannot_write "$switch"
    [ "$(sed 2d "$switch/script.sh" | sha256sum)" = "$digest  -" ] ||
        stop "$script_file was changed or removed while it was running" 'The network was not changed. Run the script again.'
    (cd "$switch" && touch paths directories state before log) || cannot_write "$switch"
    if [ "$confirm" = manual ]; then touch "$switch/manual" || cannot_write "$switch"; fi
    save_old_network
    if [ "$call" = apply ]; then
        save_resolver first
        printf '%s\n' "$network_state" >"$switch/state" || cannot_write "$switch"
        stage_described_files # calls stage_file for each file that differs
    fi
    print_carried_state >"$switch/carried" || cannot_write "$switch"
    print_test_addresses "$1" >"$switch/must-answer" || cannot_write "$switch"
    print_cluster_contacts >"$switch/cluster" || cannot_write "$switch"
    write_units "$2" || stop 'cannot enable the unit that would restore the old network at the next boot' 'The network was not changed. See: systemctl status; df -h /etc /run /var/lib'
    flush_all || cannot_write "$switch"
    touch "$switch/is-for-$activate" || cannot_write "$switch"
    flush_all
}

# save_old_network: records the present network, so that it can be restored.
save_old_network() {
    network_text >"$switch/old-text" || cannot_write "$switch"
    if [ -e /etc/resolv.conf ]; then cp -a /etc/resolv.conf "$switch" || cannot_write "$switch"; fi
    # If the new network is not kept, the store gets this list back. The copy is renamed once it is complete.
    cp "$state_dir/paths" "$state_dir/copy.new" || cannot_write
    mv "$state_dir/copy.new" "$state_dir/paths-before.new" || cannot_write
    print_restorable_state >"$switch/before" || cannot_write "$switch"
    # A revert deletes the described interfaces that this file does not list.
    grep -q -e '^ip link set ' "$switch/before" || stop 'cannot read the running network, so it could not be restored' 'The network was not changed. See: ip -d link show'
    print_firewall_rules >"$switch/filters" || cannot_write "$switch"
    print_shadowed_routes "$network_interfaces" >"$switch/behind" || cannot_write "$switch"
    # A rollback restores the state from before our first network change.
    if is_first_network_change; then
        sed -n -E 's/^ip link set ([^ ]* (down|mtu .*))$/\1/p' "$switch/before" >"$state_dir/links" || cannot_write
        # The complete state goes to /run: like manual settings, it must not outlast the next boot.
        cp "$switch/before" "/run/pvegen/$cluster.ran" || cannot_write /run/pvegen
    fi
    # A boot brings up only what the files configure, so there is nothing to carry over or restore.
    if [ "$activate" = reboot ]; then true >"$switch/before"; fi
}

# stage_file PATH CONTENT [edited]: keeps the original for a rollback, and stages the new content.
stage_file() {
    keep "$@"
    if [ ! -d "${1%/*}" ]; then keep "${1%/*}" ''; fi # a rollback must remove the new directory too
    stage "$1" "$2"
}

# stage PATH CONTENT: copies the file into old/, and writes the content into new/. Empty content removes the file.
stage() {
    (umask 077 && mkdir -p "$switch/old${1%/*}" "$switch/new${1%/*}") || cannot_write "$switch"
    printf '%s\n' "$1" >>"$switch/paths" || cannot_write "$switch"
    if [ ! -d "${1%/*}" ] || is_created_directory "${1%/*}"; then
        printf '%s\n' "${1%/*}" >>"$switch/directories" || cannot_write "$switch"
    fi
    if [ -e "$1" ]; then
        { cp -a "$1" "$switch/old$1" && cp -a "$1" "$switch/new$1"; } || cannot_write "$switch"
    fi
    if [ -n "$2" ]; then
        printf '%s' "$2" >"$switch/new$1" || cannot_write "$switch"
    else
        rm -f "$switch/new$1"
    fi
}

# write_units SECONDS: writes the two units. The time limit is RuntimeMaxSec and not a start timeout, because up to
# systemd 232 a failed start runs no ExecStopPost. network-back is listed twice, in case it is killed once.
write_units() {
    cat >/etc/systemd/system/pvegen-switch.service <<END || return 1
[Unit]
Description=pvegen network change
[Service]
ExecStart=/bin/sh $switch/script.sh network-try
RuntimeMaxSec=$1
ExecStopPost=-/bin/sh $switch/script.sh network-back
ExecStopPost=/bin/sh $switch/script.sh network-back
TimeoutStopSec=300
END
    cat >/etc/systemd/system/pvegen-switch-boot.service <<END || return 1
[Unit]
Description=Pending or interrupted pvegen network change
DefaultDependencies=no
After=local-fs.target
Before=network.service networking.service ifupdown2.networking.service
[Service]
Type=oneshot
ExecStart=/bin/sh $switch/script.sh network-boot
END
    ln -sf ../pvegen-switch-boot.service /etc/systemd/system/multi-user.target.wants/ && systemctl daemon-reload
}

