# --- Refusing a network change that would break something
# A NIC's "heir" is the interface that takes over its addresses, usually its new bridge. "new_network moves" prints
# these as NIC:HEIR, and "new_network addresses" prints OLD=NEW for each replaced address. $network_state has the
# described network as "ip" commands, and $network_lacks those that are not in effect.
{!# --overwrite skips these tests, except that of a member's address. $activate is "now" or "reboot": when the change
    takes effect. $own_now is the present address of the node's name. print_broken_references prints "PLACE: LINE",
    where PLACE is a file or a label, such as "in force" for a rule in the kernel. #!}

# need_readable_network: requires that the commands work from which the other requirements learn what is in use. After
# a failure they would find nothing.
need_readable_network() {
    need_network_query ip -d -o link show &&
        need_network_query ip -o address show &&
        need_network_query ip -o -4 route show table all &&
        need_network_query ss -a -n -t -u -w
}

# need_network_query COMMAND...: requires that the command succeeds, and returns whether it does.
need_network_query() {
    if query_error=$("$@" 2>&1 >/dev/null); then return 0; fi
    need_failed {{ fault("net.unreadable", command=v("$*")) }} {{ m("net.unreadable_do") }} '' "$query_error"
    return 1
}

# need_nothing_lost: requires that everything which depends on a moved or replaced address follows it. Whatever would
# not is named in the refusal.
need_nothing_lost() {
    if [ -z "$overwrite" ]; then need_safe_interface_changes; fi
    for replacement in $(new_network addresses); do need_unused_address "${replacement%=*}" "${replacement#*=}"; done
}

# need_safe_interface_changes: requires that new ports, recreated bridges and moved addresses break nothing.
need_safe_interface_changes() {
    need_separate_networks
    need_carrier
    # The interfaces that are the parent of another one (mac0@vmbr1, dev vmbr1), or that a socket is bound to (%vmbr1).
    for lower in $({ ip -d -o link show; ss -a -n -t -u -w; } 2>/dev/null | grep -o -E '(@|%| dev )[^ :]+' |
        sed -E 's/^(@|%| dev )//' | sort -u); do
        if [ -d "/sys/class/net/$lower/bridge" ] && is_made_anew "$lower"; then need_no_dependents "$lower"; fi
    done
    # Pairs NIC:HEIR: first the interfaces whose addresses move, then the new ports.
    for pair in $(
        {
            new_network moves
            printf '%s\n' "$network_lacks" | sed -n 's/^ip link set \([^ ]*\) master /\1:/p'
        } | awk -F : '!seen[$1]++'
    ); do
        need_unused_nic "${pair%:*}" "${pair#*:}"
    done
}

{!# print_dependents prints lines "in use: NAME DETAILS". #!}
# need_no_dependents BRIDGE: requires that nothing depends on a bridge that is deleted and created again, unless the
# network files or a boot restore it.
need_no_dependents() {
    if [ "$activate" = reboot ]; then return 0; fi
    dependents=$(print_dependents "$1" | while read -r _ _ name how; do
        if [ -e "/sys/class/net/$name" ] && network_text | sed 's/#.*//' | grep -q -w -F -e "$name"; then continue; fi
        printf '%s\n' "in use: $name $how"
    done)
    [ -z "$dependents" ] || need_failed {{ fault("net.anew", bridge=v("$1")) }} {{ m("net.anew_do", found=v("$dependents"), again=v("$again")) }}
}

# need_unused_nic NIC HEIR: requires that nothing relies on the NIC having the addresses that move to its heir.
need_unused_nic() {
    broken=$(print_broken_references "$1" "$2")
    [ -z "$broken" ] || need_failed {{ fault("net.strays", nic=v("$1"), bridge=v("$2")) }} \
        {{ m("net.strays_do", lines=v("$broken"), nic=v("$1"), bridge=v("$2"), again=v("$again")) }}
    if [ -z "$broken" ]; then note_possible_users "$1" "$2"; fi
    if [ -n "${is_classic:-}" ]; then return 0; fi # classic ifupdown keeps the order of such routes
    shadowed=$(print_shadowed_routes "$1" | awk '{ printf "%s", ", " $3 " in " $1 }')
    [ -z "$shadowed" ] || need_failed {{ fault("net.same_network", nic=v("$1"), found=v("${shadowed#, }")) }} {{ m("net.same_network_do", again=v("$again")) }}
}

# need_unused_address OLD NEW: requires that nothing relies on an address that is replaced. The two are equal if only
# the prefix length changes.
need_unused_address() {
    old_ip=$1 new_ip=$2
    # The script itself updates routing rules, the files of the described interfaces and pveproxy's ALLOW_FROM.
    our_names=$(printf '%s' "$network_interfaces" | tr ' ' '|')
    broken=$({ print_broken_references "$old_ip" "$new_ip" && print_unreachable_routes "$old_ip"; } |
        grep -v -E -e '^(in force: (from|to) |a command of )' \
            -e "^/etc/net/ifaces/($our_names)/ipv" -e '^/etc/default/pveproxy: ALLOW_FROM=')

    # The cluster relies on the member's address, unless change.sh has prepared it and set PVEGEN_NEW_ADDRESS.
    announced_address=$(get_member_address "$node")
    # A member that is known by an IPv6 address can still have its first corosync link on the described one.
    case $announced_address in
        *:*) if is_member && is_first_link_address "$old_ip"; then announced_address=$old_ip; fi ;;
    esac
    if [ "$old_ip" = "${announced_address:-$own_now}" ] && [ "$new_ip" != "${PVEGEN_NEW_ADDRESS:-}" ] && is_member; then
        if [ "$old_ip" != "$new_ip" ] && [ -n "$other_nodes" ]; then
            need_member_address "$old_ip" "$new_ip"
            return 0
        fi
        broken={{ m("net.member_by_it", cluster=v("$member_cluster")) }}
    fi
    if [ -n "$overwrite" ]; then return 0; fi
    if [ -n "$broken" ] && [ "$old_ip" = "$new_ip" ]; then
        old_cidr=$(ip -o address show to "$old_ip" | awk -v old="$old_ip" '{ old = $4 } END { print old }')
        need_failed {{ fault("net.old_prefix", old=v("$old_cidr")) }} \
            {{ m("net.old_prefix_do", lines=v("$broken"), old=v("$old_cidr"), again=v("$again")) }}
        return 0
    fi
    [ -z "$broken" ] || need_failed {{ fault("net.old_address", old=v("$old_ip"), new=v("$new_ip")) }} \
        {{ m("net.old_address_do", lines=v("$broken"), again=v("$again")) }}
    if [ -z "$broken" ]; then note_possible_users "$old_ip" "$new_ip"; fi
    keeper=$(ip -o address show to "$old_ip" | awk '{ print $2 }' | grep -v -x -E -e "$our_names")
    if [ -n "$keeper" ]; then note "also: "{{ m("net.keeps_old", old=v("$old_ip"), names=v("$keeper")) }}; fi
}

# is_first_link_address ADDRESS: returns whether corosync.conf has this address for link 0 of this node.
is_first_link_address() {
    printf '%s' "$corosync_links" | grep -q -x -F -e "$node 0 $1"
}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_joined_networks={{ awk("network/running/joined_networks") }}

# need_separate_networks: requires that no new port connects the node's own network with a guest or storage network.
need_separate_networks() {
    joined=$({
        printf '%s\n' "$network_state" | sed 's/^/described /'
        print_running_state | sed 's/^/running /'
        what_boots | sed 's/^/boot /'
    } | awk "$awk_common$awk_state_lines$awk_heirs$awk_joined_networks")
    [ -z "$joined" ] || need_failed {{ fault("net.mixed", found=v("$joined")) }} {{ m("net.mixed_do", again=v("$again")) }}
}

{!# $network_nics are the NICs below the node's described address. $network_differs has the word "network" if a
    network file changes. #!}
# need_carrier: requires a carrier on one of the NICs for the node's own address, if the present uplink has one.
need_carrier() {
    # Only a changed network file or a new port can move the address to other NICs.
    case $network_differs$network_lacks in *network* | *' master '*) ;; *) return 0 ;; esac
    uplink=$(ip -o route show default | sed -n 's/.* dev \([^ ]*\).*/\1/p; q')
    if [ -z "$network_nics" ] || [ -z "$uplink" ] || ! has_carrier "$uplink"; then return 0; fi
    for nic in $network_nics; do
        if has_carrier "$nic"; then return 0; fi
    done
    for uplink_port in "/sys/class/net/$uplink"/lower_*; do
        if has_carrier "${uplink_port##*/lower_}"; then uplink="$uplink over ${uplink_port##*/lower_}"; fi
    done
    need_failed {{ fault("net.no_cable", nics=v("$network_nics"), way=v("$uplink")) }} \
        {{ m("net.no_cable_do", nics=v("$network_nics"), again=v("$again")) }}
}

# has_carrier INTERFACE: returns whether it has a carrier. An interface that is down never reports one.
has_carrier() {
    grep -q -s -x 1 "/sys/class/net/$1/carrier"
}
