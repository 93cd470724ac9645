# --- The members on which the firewall turns on bridge filtering. See the chapter bridge-filter
# With it, the guests' packets meet foreign rules, such as Docker's. The "merged" files are cluster.fw and host.fw as
# this run would write them. With "unless-off", a firewall that was disabled manually stays disabled.

# need_guests_not_cut_off [unless-off]: requires that foreign rules let the guests' traffic pass on those members.
need_guests_not_cut_off() {
    if [ "$call" = verify ] || is_step_deferred; then return 0; fi
    # This saves the merge in most runs.
    if ! will_enable_firewall 1 "${1:-}" && [ -z "$(list_nftables_nodes)" ]; then return 0; fi
    merge_enabled_firewall "${1:-}" || return 0
    look_member
    need_open_bridges "$(for judged_member in ${member_nodes:-$node}; do judge_merged_bridges "$judged_member"; done)"
}

# stop_if_guests_are_cut_off: judges this node again before the change, because an earlier step may have created its
# bridges or installed Docker.
stop_if_guests_are_cut_off() {
    cutting_chains=$(select_bridge_verdicts cuts "$(judge_merged_bridges "$node")")
    if [ -z "$cutting_chains" ]; then return 0; fi
    stop {{ m("bridges.cut") }} "$(advise_on_chains "$cutting_chains")" "$cutting_chains"
}

{!# The merge has left the records "change FILE LINE" for each difference, and "text FILE LINE" for the new content.
    $new_enable is 1 if this run enables the firewall. '4 6' are the IP versions. A resulting verdict starts with
    "cuts" if a chain would drop the guests' traffic, or with "drops" if it already does. #!}
# judge_merged_bridges NODE: runs judge_guest_bridges if the merged files enable the firewall, or end the node's use of
# nftables. "enable: 0" in host.fw does not prevent bridge filtering (update in PVE::Firewall).
judge_merged_bridges() {
    present_nftables=$(get_firewall_option "node/$1" nftables)
    merged_nftables=$present_nftables
    if [ -n "$(list_firewall_records "change node/$1")" ]; then
        merged_nftables=$(list_firewall_records "text node/$1" | sed -n 's/^[[:blank:]]*nftables: *\([01]\).*/\1/p')
    fi
    is_leaving_nftables=''
    if [ "$present_nftables" = 1 ] && [ "${merged_nftables:-0}" = 0 ]; then is_leaving_nftables=yes; fi
    if [ "$new_enable" = 1 ] || [ -n "$is_leaving_nftables" ]; then
        judge_guest_bridges "$1" '4 6' "$merged_nftables"
    fi
}

# list_nftables_nodes: prints the nodes whose host.fw selects nftables, on one line.
list_nftables_nodes() {
    for host_file in /etc/pve/nodes/*/host.fw; do
        if query_file "$host_file" | grep -q -i -e '^[[:blank:]]*nftables: *1'; then basename "${host_file%/*}"; fi
    done | paste -s -d ' ' -
}

# verify_guest_bridges: reports foreign rules that drop the traffic of this node's guests while the firewall is enabled.
verify_guest_bridges() {
    own_verdicts=$(judge_guest_bridges "$node" '4 6' "$(get_firewall_option "node/$node" nftables)")
    warn_of_bridge_verdicts "$own_verdicts"
    dropping_chains=$(select_bridge_verdicts 'cuts|drops' "$own_verdicts")
    if [ -z "$dropping_chains" ]; then return 0; fi
    fail_or_warn health {{ fault("bridges.dropped", chains=v("$dropping_chains"), not_in_id="chains") }} '' \
        "$(advise_on_chains "$dropping_chains")"
}
