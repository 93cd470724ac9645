# --- Network change: whether one is needed, and what its test requires
# A network change, or "switch", is reverted unless it passes a test. Its files are in the directory $switch.
# $network_state has the described network as state lines: the commands that would create it. The requirements set:
#   $network_lacks    the state lines that are not in effect; "all" in a rollback
#   $network_differs  the services of the files that differ: "network" if they need a network change
#   $servers_lack     "yes" if resolvconf needs a network change to get the described DNS servers
#   $guests           the running guests that a change would disconnect
#   $own_now          the address that the node's name resolves to before the change
{!# $activate is "now" or "reboot": when the change takes effect. #!}

# switch_network: ensures that the network files and the running network match the description.
switch_network() {
    if [ "$phase" = need ]; then need_switchable_network; else want_switched_network; fi
}

# need_switchable_network: finds what differs, and requires that a network change is safe if anything does.
need_switchable_network() {
    network_lacks=$(list_missing_network_state)
    own_now=$(getent ahosts "$node")
    own_now=${own_now%% *}
    network_files # compares the files, and adds to $touched
    network_differs=$touched
    if does_running_network_differ; then provide network "$step"; fi
    need_ports_stay
    if does_network_differ; then
        need_readable_network
        need_nothing_lost
        need_safe_network_change
    fi
}

# does_network_differ: returns whether a file or a state line is not as described.
does_network_differ() {
    [ -n "${network_differs:-}" ] || [ -n "$network_lacks" ]
}

# does_running_network_differ: returns whether a state line or a DNS server is not in effect.
does_running_network_differ() {
    [ -n "$network_lacks" ] || [ -n "${servers_lack:-}" ]
}

# want_switched_network: reports or corrects the differences that need_switchable_network has found.
want_switched_network() {
    if [ "$call" != apply ] && [ -e "$switch" ]; then report_earlier_network_change; fi
    if is_checking; then warn_of_cancelled_network_change; fi
    # If only the files differ and guests are connected, the files are written without a network change. That does not
    # work for name servers, which take effect only through one.
    if [ -n "${servers_lack:-}" ]; then guests=''; fi
    if [ -n "$network_lacks" ] || { is_word network "$network_differs" && [ -z "$guests" ]; }; then
        if [ "$call" != apply ]; then network_files; fi # in apply, switch_over writes them
        if [ "$call" != verify ]; then differs {{ m("net.running") }} {{ m("switch.how") }} "$network_lacks" switch_over; fi
        if [ "$call" = check ]; then
            warn_of_network_change
            predict_network
        fi
        # The conditions of host steps are judged again: udev's answers depend on MAC addresses, which a bond replaces.
        # shellcheck disable=SC2034 # only the code for host tables reads it
        judged_inputs=''
    else
        network_files
        # Only the running guests prevent a reload.
        if is_word network "$network_differs"; then conditionally differs {{ m("net.running") }} {{ m("switch.how") }} '' switch_over; fi
    fi
    expect {{ check("net.runs") }} "$limit_network" {{ m("net.hint") }} is_network_as_described
}

# predict_network: tells the later steps of a check that apply reloads the network, and sets $future_addresses to the
# node's "ADDRESS/PREFIX " words after that, unless they stay the same.
predict_network() {
    # shellcheck disable=SC2034 # only some chapters read it
    is_network_reloaded=yes
    case $network_lacks in *'ip address '*) ;; *) return 0 ;; esac
    future_addresses=$(list_future_addresses "$(print_running_state)")
}

# list_future_addresses STATE-LINES: prints the described addresses, and those of the lines that are not replaced.
list_future_addresses() {
    {
        printf '%s\n' "$network_state"
        new_network addresses | sed 's/^/leaving /; s/=.*//'
        printf '%s\n' "$1"
    } | awk '
        $1 == "leaving" { is_leaving[$2] }
        # The line is "ip address add ADDRESS[/PREFIX] ...".
        $2 == "address" && split($4, part, "/") && !(part[1] in is_leaving) && !seen[part[1]]++ {
            printf "%s/%s ", part[1], (part[2] == "" ? 32 : part[2])
        }'
}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_conflicts={{ awk("network/running/conflicts") }}

# need_safe_network_change: requires that no undescribed interface has a described address or VLAN or a competing
# default route, and that no guest would lose its network.
need_safe_network_change() {
    conflicts=$({
        # A rollback restores another network than the described one.
        [ "$call" = rollback ] || printf '%s\n' "$network_state" | sed 's/^/described /'
        print_running_state | sed 's/^/running /'
    } | awk -v Ours="$network_interfaces" "$awk_common$awk_state_lines$awk_heirs$awk_conflicts")
    [ -z "$conflicts" ] || report_rivals "$conflicts"
    if [ "$call" = apply ] || [ "$call" = rollback ]; then
        need {{ check("switch.no_file") }} {{ m("switch.no_file_do") }} test -f "$script_file"
    fi
    guests=$(print_affected_guests)
    if does_running_network_differ && [ -n "$guests" ] && [ "$activate" = now ] && ! guests_stay; then
        need_failed {{ fault("net.guests", guests=v("$guests")) }} {{ m("net.guests_do", again=v("$again")) }}
    fi
}

# report_rivals CONFLICTS: a VLAN with another name may have the node's only address, which must not be removed.
report_rivals() {
    read -r _ twin_name twin_parent twin_id <<END
$(printf '%s\n' "$1" | grep '^twin ')
END
    if [ -n "$twin_name" ]; then
        need_failed {{ fault("net.rivals") }} {{ m("net.twin_do", name=v("$twin_name"), parent=v("$twin_parent"), id=v("$twin_id")) }}
    else
        need_failed {{ fault("net.rivals") }} {{ m("net.rivals_do", lines=v("$1")) }}
    fi
}

# print_affected_guests: prints the guest ports on each bridge that goes down, or on one of its VLAN bridges (vmbr0v10).
# Nothing reconnects them afterwards.
print_affected_guests() {
    print_running_state | sed -n -E 's/^ip link set ((tap|veth|fwpr|fwln)[^ ]*) master /\1 /p' |
        while read -r port bridge; do
            if goes_down "$bridge" || goes_down "${bridge%v[0-9]*}"; then printf '%s\n' "$port on $bridge"; fi
        done
}

# need_ports_stay: requires that no undescribed bridge or bond would take a described port at the next start of the
# network. If the network does not change, check and apply only warn.
need_ports_stay() {
    for pair in $(what_boots | sed -n 's/^ip link set \([^ ]*\) master /\1:/p'); do
        port=${pair%:*} upper=${pair#*:}
        if [ -e "/sys/class/net/$upper/lower_$port" ] || is_word "$upper" "$network_interfaces"; then continue; fi
        holder=$(readlink "/sys/class/net/$port/master")
        if ! is_word "$port" "$network_interfaces" && ! is_word "${holder##*/}" "$network_interfaces"; then
            # A restart can also take the port of an undescribed bridge, which may have the node's address.
            if [ -z "$holder" ] || ! does_network_differ; then continue; fi
            goes_down "${holder##*/}" || continue
        fi
        why={{ m("net.dormant", port=v("$port"), upper=v("$upper")) }}
        if is_word "$call" 'check apply' && ! does_network_differ; then note "also: $why" && continue; fi
        need_failed {{ fault("net.dormant", port=v("$port"), upper=v("$upper")) }} {{ m("net.dormant_do", upper=v("$upper")) }}
    done
}

{!# Requirements are only tested in the phase "need". $points_bad counts the failures of the current step. #!}
# can_roll_back_network: returns whether a rollback may change the network, and reports the unmet requirements.
can_roll_back_network() {
    phase=need network_lacks=all
    need_ports_stay
    need_safe_network_change
    phase=want
    [ "$points_bad" = 0 ]
}

{!# "paths" has a line "STEP SERVICE SHA-256 PATH" for each written file. #!}
# is_first_network_change: returns whether the step has written none of the network manager's interface files yet.
# Its other files, such as hooks, link files and name servers, can be written without a network change.
is_first_network_change() {
    ! sed '/resolv.conf$/d' "$state_dir/paths" | grep -q -E -e '^bridge network [^ ]* /etc/net(work)?/'
}

# waits_for_boot: returns whether this is an apply that would not cancel the change prepared for the next boot.
waits_for_boot() {
    if [ "$call" != apply ]; then return 1; fi
    ! comes_to bridge || is_own_network_change
}

# is_own_network_change: returns whether this script has prepared the change in $switch.
is_own_network_change() {
    grep -q -x -e "digest='$digest'" "$switch/script.sh"
}

# stage_described_files: stages each network file that differs from the description.
stage_described_files() {
    stage=yes
    network_files
    stage=''
}

# print_test_seconds: prints the time limit for the test of a new network. A boot needs extra time. The HA watchdog
# resets a node that has lost the cluster for a minute (watchdog-mux.c in pve-ha-manager).
print_test_seconds() {
    if [ "$activate" = reboot ]; then
        echo $((confirm_within + 60))
    elif [ -e /run/watchdog-mux.active ] && [ "$confirm_within" -gt 30 ]; then
        echo 30
    else
        echo "$confirm_within"
    fi
}

# print_test_failures: prints the state that the new network lacks, or else the first address that does not answer, or
# else what this member has lost of its cluster. Fails if the test itself does.
print_test_failures() {
    # Kernel settings and links that are to be down are not tested: udev and others may change them at any time.
    missing_state=$(grep -h -v -e '^sysctl' -e ' down$' "$switch/state" "$switch/carried" |
        filter_missing settings) || return 1
    if [ -n "$missing_state" ]; then
        printf '%s\n' "$missing_state"
        return 0
    fi
    while read -r asked asked_on; do
        if answers "$asked" "$asked_on"; then continue; fi
        printf '%s\n' {{ m("switch.answer", address=v("$asked")) }}
        return 0
    done <"$switch/must-answer" || return 1
    print_lost_cluster_contact
}

# print_misplaced_files old|new: prints the paths whose content differs from this set of staged files.
print_misplaced_files() {
    while read -r path; do
        if ! cmp -s "$(existing "$switch/$1$path")" "$(existing "$path")"; then printf '%s\n' "$path"; fi
    done <"$switch/paths"
}

# print_created_interfaces: prints the described interfaces that did not exist before the network change.
print_created_interfaces() {
    if [ ! -s "$switch/before" ]; then return 0; fi
    for made in $network_interfaces; do
        if [ -e "/sys/class/net/$made" ] && ! grep -q -F -e " set $made " "$switch/before"; then echo "$made"; fi
    done
}

# print_test_addresses LOGIN-ADDRESS: prints the addresses that the new network must reach. These are the described
# gateways that were not silent before, and whichever of the other nodes and the login address answer now. Without such
# a gateway, the present one is tried too.
print_test_addresses() {
    gateway_now=''
    sed -n 's/.* add default via \([^ ]*\) dev /\1 /p' "$switch/state" | omit_silent_gateways | grep . ||
        gateway_now=$(ip -4 route show default | awk 'NR == 1 { print $3 }')
    # A rollback may return to another network, in which none of the present addresses answers.
    if [ "$call" = rollback ]; then
        first_gateway=$(print_configured_gateways "$switch/new" | grep -v -e : | head -n 1)
        if [ -n "$first_gateway" ] && ! print_running_state | grep -q -F "default via $first_gateway "; then
            printf '%s\n' "$first_gateway"
            return 0
        fi
    fi
    asked_too="$network_peers $1"
    if [ "$activate" = reboot ]; then asked_too=''; fi # a host that answers now may be off at that boot
    for asked in $asked_too $gateway_now; do
        { if answers "$asked"; then printf '%s\n' "$asked"; fi; } &
    done
    wait
}

# resolver_after_rollback: prints the path of the file that /etc/resolv.conf is restored from. That is the original,
# unless an administrator has edited it since: then it is the current file, which the network change would overwrite.
# Prints nothing if a program has regenerated it.
resolver_after_rollback() {
    if [ ! -e "$state_dir/resolv.first" ] || [ ! -f /etc/resolv.conf ]; then return 0; fi
    if cmp -s "$state_dir/resolv.last" /etc/resolv.conf; then
        printf '%s\n' "$state_dir/resolv.first"
    elif ! grep -q -i -e '^[#;].*generated by' /etc/resolv.conf; then
        echo /etc/resolv.conf
    fi
}
