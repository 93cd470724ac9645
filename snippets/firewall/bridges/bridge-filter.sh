# ---------------------------------------------------------------------------
# Whether foreign rules, such as Docker's, drop the guests' traffic. Bridged packets meet them only with bridge
# filtering, which the iptables firewall turns on (enable_bridge_firewall in PVE::Firewall).
# A verdict is a line "KIND NODE: CHAIN: BRIDGES". The chain "cuts" the traffic once bridge filtering is on, "drops" it
# already, or is "unclear". The CHAIN "NAT for ..." stands for NAT rules that would no longer apply to the guests.
# The line "unread NODE" means that the node's rules could not be read.
# CHAPTER bridge-filter {{ digest }}

# shellcheck disable=SC2016 # awk text
awk_bridge_filter={{ awk("firewall/bridges/main", "firewall/bridges/rules", "firewall/bridges/iptables", "firewall/bridges/nftables", "firewall/bridges/marks", "firewall/bridges/nat") }}
{!# Other scripts have this in their network code. The chapter "firewall", which calls this one, uses it too. #!}
{% if manager == "none" %}
# shellcheck disable=SC2016 # awk text
awk_addresses={{ awk("shared/words", "shared/addresses") }}
{% endif %}

# need_open_bridges VERDICTS: requires that this output of judge_guest_bridges shows no guests that would be cut off.
need_open_bridges() {
    warn_of_bridge_verdicts "$1"
    cutting_chains=$(select_bridge_verdicts cuts "$1")
    if [ -z "$cutting_chains" ]; then return 0; fi
    need_failed {{ fault("bridges.cut") }} "$(advise_on_chains "$cutting_chains")" '' "$cutting_chains"
}

# need_open_bridges_for_sysctl KEY 4|6: requires that setting the key, which filters that IP version, cuts off no guest.
need_open_bridges_for_sysctl() {
    is_testing_changes || return 0
    if [ "$(sysctl -n -e "$1")" = 1 ]; then return 0; fi
    need_open_bridges "$(judge_guest_bridges "$node" "$2" 0)"
}

# judge_bridges_for_join NFTABLES: sets $wrong and $wrong_do if the cluster's enabled firewall would cut off this node's
# guests. NFTABLES is that option in the cluster's host.fw for this node. A described one comes too late: pve-firewall
# never turns bridge filtering off again.
judge_bridges_for_join() {
    join_verdicts=$(judge_guest_bridges "$node" '4 6' "$1")
    if [ "$phase" = want ]; then warn_of_bridge_verdicts "$join_verdicts"; fi
    cutting_chains=$(select_bridge_verdicts cuts "$join_verdicts")
    if [ -z "$cutting_chains" ]; then return 0; fi
    wrong={{ m("bridges.cut_by_join", chains=v("$cutting_chains")) }} wrong_do=$(advise_on_chains "$cutting_chains")
}

# advise_on_chains SUBJECTS: prints how to keep the guests online, for this output of select_bridge_verdicts.
advise_on_chains() {
    {
        if printf '%s\n' "$1" | tr ';' '\n' | grep -v -F -e ': NAT for ' >/dev/null; then
            printf '%s\n' {{ m("bridges.accept_do") }}
        fi
        case $1 in *': NAT for '*) printf '%s\n' {{ m("bridges.zone_do") }} ;; esac
    } | paste -s -d ' ' -
}

# warn_of_bridge_verdicts VERDICTS: warns of the verdicts that refuse nothing.
warn_of_bridge_verdicts() {
    unclear_chains=$(select_bridge_verdicts unclear "$1")
    unread_nodes=$(select_bridge_verdicts unread "$1")
    if [ -n "$unclear_chains" ]; then note_warning {{ m("bridges.unclear", chains=v("$unclear_chains")) }}; fi
    case $unclear_chains in *': NAT for '*) note_warning {{ m("bridges.zone_do") }} ;; esac
    if [ -n "$unread_nodes" ]; then
        note_warning {{ m("bridges.unread", nodes=v("$unread_nodes")) }}
        note_failed_queries
    fi
}

# select_bridge_verdicts PATTERN VERDICTS: prints the subjects of the matching verdicts, on one line.
select_bridge_verdicts() {
    printf '%s\n' "$2" | awk -v pattern="^($1) " 'sub(pattern, "") { printf "%s%s", (count++ ? "; " : ""), $0 }'
}

# judge_guest_bridges NODE VERSIONS NFTABLES: prints the output of firewall/bridges/main.awk for this node or another
# member. VERSIONS lists the IP versions to be filtered, and NFTABLES is the value of that option in its host.fw.
judge_guest_bridges() {
    {
        echo '@ guests'
        list_guest_nics "$1"
        try_query query_bridges "$1"
    } | awk -v Node="$1" -v Versions="$2" -v HasNftablesOption="$3" "$awk_addresses$awk_bridge_filter" ||
        echo "unread $1"
}

{!# $awk_guests sets GuestId, Key and Section for each line of a guest's configuration, and leaves the value in $0,
    such as "virtio=MAC,bridge=vmbr0,tag=10". The Section "-" is the current configuration. #!}
# list_guest_nics NODE: prints "nic BRIDGE TAG FIREWALL-BRIDGE" for each NIC of the node's guests, with 0 and "-" for
# none, and "ipv6" if a guest's configuration has such an address. Templates never run.
list_guest_nics() {
    print_guest_lines "/etc/pve/nodes/$1"/qemu-server/*.conf "/etc/pve/nodes/$1"/lxc/*.conf |
        awk "$awk_properties$awk_guests"'
            Section != "-" { next }
            Key == "template" { is_template[GuestId] = is_true($0) }
            Key !~ /^(net|ipconfig)[0-9]+$/ || is_true(get_property($0, "link_down")) { next }
            get_property($0, "ip6") ~ /:/ { records[GuestId] = records[GuestId] "ipv6\n" }
            get_property($0, "bridge") != "" {
                tag = get_property($0, "tag") + 0
                firewall_bridge = is_true(get_property($0, "firewall")) ? "fwbr" GuestId "i" substr(Key, 4) : "-"
                records[GuestId] = records[GuestId] "nic " get_property($0, "bridge") " " tag " " firewall_bridge "\n"
            }
            END { for (guest in records) if (!is_template[guest]) printf "%s", records[guest] }' | sort
}

# query_bridges NODE: runs the program of print_bridge_query on this node or another member.
query_bridges() {
    if [ "$1" = "$node" ]; then
        sh -c "$(print_bridge_query)" </dev/null
    else
        queried_address=$(get_member_address "$1")
        if [ -n "$queried_address" ]; then ssh_to "$1=$queried_address" "$(print_bridge_query)"; fi
    fi
}

# print_bridge_query: prints a program that shows a node's bridges and rules. Both backends of iptables can have rules
# at once, because pve-firewall.service selects the legacy one only when it starts.
print_bridge_query() {
    cat <<'END'
has() { command -v "$1" >/dev/null; }
part() { printf '\n@ %s\n' "$1"; shift; "$@" || { status=$?; printf '\n@ failure\n'; }; }
part links ip -d -o link show
part addresses ip -o address show scope global
echo '@ routing'
grep -s -H -e . /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv6/conf/all/forwarding
echo '@ filtering'
grep -s -H -e . /proc/sys/net/bridge/bridge-nf-call-iptables /proc/sys/net/bridge/bridge-nf-call-ip6tables
for tool in iptables ip6tables; do
    if has "$tool-legacy-save"; then
        part "$tool-legacy" "$tool-legacy-save"
    elif has "$tool-save"; then
        part "$tool" "$tool-save"
    fi
    if has "$tool-nft-save"; then part "$tool-nft" "$tool-nft-save"; fi
done
if has nft; then part nft nft list ruleset; fi
if [ -x /usr/libexec/proxmox/proxmox-firewall ]; then echo '@ proxmox-firewall'; fi
echo '@ end'
exit "${status:-0}"
END
}
