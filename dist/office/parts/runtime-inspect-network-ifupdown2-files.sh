# --- ifupdown only: the desired state of its files, and the effects of a network change
# "new_network whole" prints the file with the description merged in, or "unclear: LINE" for each line that it cannot
# edit safely. A STATE is a list of "ip" commands; $network_lacks has the described ones that are not in effect.
# $switch/old and $switch/new hold the files before and after a change. $is_classic is set without ifupdown2.

# need_no_pending_interfaces: requires that the web interface has no pending network changes.
need_no_pending_interfaces() {
    need --fault 'net.no_new' 'there are pending network changes in /etc/network/interfaces.new' \
        'there are no pending network changes in /etc/network/interfaces.new' 'They replace the configuration at the next boot. To see them: diff /etc/network/interfaces /etc/network/interfaces.new. If pve-network-interface-pinning has written them, reboot, and describe the new NIC names. Otherwise discard them: rm /etc/network/interfaces.new; or apply them: mv /etc/network/interfaces.new /etc/network/interfaces && ifreload -a' test ! -e /etc/network/interfaces.new
}

# check_pending_interfaces: warns of pending network changes in the web interface, and refuses to change the network
# while there are any.
check_pending_interfaces() {
    if [ "$phase" = need ]; then
        if [ "$call" != verify ] && does_network_differ; then need_no_pending_interfaces; fi
    elif [ -e /etc/network/interfaces.new ]; then
        note_warning 'there are pending network changes in /etc/network/interfaces.new''. ''They replace the configuration at the next boot. To see them: diff /etc/network/interfaces /etc/network/interfaces.new. If pve-network-interface-pinning has written them, reboot, and describe the new NIC names. Otherwise discard them: rm /etc/network/interfaces.new; or apply them: mv /etc/network/interfaces.new /etc/network/interfaces && ifreload -a'
    fi
}

# need_several_vlan_aware_bridges: requires that ifupdown2.conf allows more than one VLAN-aware bridge.
need_several_vlan_aware_bridges() {
    need --fault 'net.several_aware' 'ifupdown2 is configured to allow only one VLAN-aware bridge' \
        'ifupdown2 allows more than one VLAN-aware bridge' 'Set multiple_vlan_aware_bridge_support=1 in /etc/network/ifupdown2/ifupdown2.conf.' \
        grep -q -s -E -e '^[[:blank:]]*multiple_vlan_aware_bridge_support[[:blank:]]*[=:][[:blank:]]*[^0[:space:]]' \
        /etc/network/ifupdown2/ifupdown2.conf
}

# want_interfaces <<END: ensures that /etc/network/interfaces has these stanzas. A line that ends in "# if new" is a
# default: it is added only with a new interface, or with a new option just above it.
want_interfaces() {
    # check changes nothing, so the result from its precondition phase is still valid.
    if ! is_checking; then
        described_lines=$(cat)
        if [ "$call" = check ]; then remember_sourced_files; fi
        # The x preserves trailing newlines. want_content reports a content without it as a failure.
        interfaces=$(new_network whole && printf x) || interfaces=''
    fi
    if [ "$phase" != want ]; then elsewhere=$(stanzas_elsewhere); fi
    if [ -n "$elsewhere" ]; then
        # Included files are never edited. That is fine if they already agree with the description.
        interfaces=$(cat /etc/network/interfaces && printf x)
        if [ "$(new_network whole everywhere)" != "$(network_text)" ] && [ "$phase" = need ]; then
            need_failed --fault "net.elsewhere|lines=$elsewhere" "another file configures the same interface: $elsewhere" 'Move that stanza to /etc/network/interfaces, then run the script again. If cloud-init wrote it, first disable its network configuration: printf '\''network:\n  config: disabled\n'\'' >/etc/cloud/cloud.cfg.d/99-network.cfg'
        fi
    fi
    case $interfaces in
        unclear:*)
            unclear_lines=$(printf '%s\n' "${interfaces%x}" | sed 's/^unclear: //' |
                hide_secrets quote /etc/network/interfaces)
            [ "$phase" = want ] || need_failed --fault "net.unclear|lines=$unclear_lines" "these lines of /etc/network/interfaces cannot be changed safely: $unclear_lines" 'Edit those lines, then run the script again: list ports by name instead of by pattern, put each command on its own line, and remove a stray backslash. In a hook, replace variables with their values; if it cannot keep its place among the other hooks, comment it out until after apply. An option that pvegen does not know cannot follow the address to another interface: comment it out, and add it to the right stanza after apply. Open vSwitch interfaces are not managed: leave them out of the description, or convert them to Linux bridges first.'
            return 0
            ;;
        *' inet keep'*) # address = "keep" is described for an interface that has none
            [ "$phase" != need ] || need_failed --fault 'net.keep_none|path=/etc/network/interfaces' '/etc/network/interfaces has no address to keep, on either the bridge or its port' 'Set the address in the description instead of "keep".'
            ;;
    esac
    want_content /etc/network/interfaces "$interfaces" '' edited
}

# goes_down BRIDGE: returns whether the network change takes the bridge down. ifreload leaves an interface alone if it
# matches the file; classic ifupdown restarts all of them.
goes_down() {
    if is_word "$1" "$network_bridges"; then return 0; fi
    # A rollback removes the bridges of an earlier description.
    if [ "$call" = rollback ] && has_stanza "$1" "$switch/old/etc/network/interfaces" &&
        ! has_stanza "$1" "$switch/new/etc/network/interfaces"; then return 0; fi
    [ -n "${is_classic:-}" ] && has_stanza "$1"
}

# is_made_anew BRIDGE: returns whether the network change recreates the bridge. Classic ifupdown deletes each bridge
# that it takes down.
is_made_anew() {
    [ -n "${is_classic:-}" ] && goes_down "$1"
}

# guests_stay: returns whether guests stay connected to their bridges during the network change. The ifreload of
# Proxmox VE keeps their ports while the bridge exists (bridge-ports-condone-regex in addons/bridge.py).
# Debian's does not.
guests_stay() {
    if [ -n "${is_classic:-}" ] || [ "$call" = rollback ]; then return 1; fi
    case $network_lacks in *vlan_filtering*) return 1 ;; esac
    grep -q -s -F -e 'tap|veth' "${network_addons:-/usr/share/ifupdown2/addons}/bridge.py"
}

# can_stay INTERFACE DESCRIBED-STATE PRESENT-STATE: returns whether apply can skip flushing the interface before the
# reload. It cannot if the interface leaves a bridge or bond, or joins one while it has a labelled address, or if it
# gets a described address while it has a lease or a peer (process_addresses in addons/address.py).
can_stay() {
    if [ -z "$2" ]; then return 1; fi
    if printf '%s\n' "$2" 2>/dev/null | grep -q -e "^ip address .* dev $1\$"; then
        if printf '%s\n' "$3" 2>/dev/null | grep -q -E -e " (valid_lft|peer) .* dev $1\$"; then return 1; fi
    fi
    case $2 in
        *" $1 master "*) [ ! -e "/sys/class/net/$1" ] || ! ip address show dev "$1" | grep -q -e " $1:[^ ]" ;;
        *) [ ! -e "/sys/class/net/$1/master" ] ;;
    esac
}

# has_resolvconf: returns whether resolvconf is installed, with the hook that passes dns-nameservers on to it.
has_resolvconf() {
    { ls /etc/network/if-up.d/*resolvconf* && command -v resolvconf; } >/dev/null 2>&1
}

