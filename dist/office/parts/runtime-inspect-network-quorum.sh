# --- Network change: a member must keep its quorum, and its corosync links
# $switch/cluster lists what the cluster had before the change: "quorum", and "link ADDRESS [NODE]" for each
# corosync address that answered. With NODE, it is tested only while that member is online.

# print_cluster_contacts: prints those lines for the present network. This node's own addresses count too, because
# corosync is bound to them.
print_cluster_contacts() {
    if ! is_member; then return 0; fi
    if has_quorum; then echo quorum; fi
    printf '%s' "$corosync_links" | while read -r linked_node _ linked_host; do
        print_answering_link "$linked_host" "$linked_node" </dev/null &
    done | cat # waits for all of them
    if [ "${corosync_qdevice:--}" != - ]; then print_answering_link "$corosync_qdevice" -; fi
}

# print_answering_link HOST NODE: prints a line "link" for each address of the host that answers. A QDevice is NODE "-".
print_answering_link() {
    link_owner=''
    if [ "$activate" = reboot ]; then link_owner=$2; fi # it may be off at that boot
    for linked_address in $(resolve_host "$1"); do
        if answers "$linked_address"; then printf 'link %s %s\n' "$linked_address" "$link_owner"; fi
    done
}

# print_lost_cluster_contact: prints the first corosync address that no longer answers, or else that quorum is lost.
print_lost_cluster_contact() {
    while read -r contact_kind contact_address contact_node; do
        if [ "$contact_kind" != link ]; then continue; fi
        if [ -n "$contact_node" ] && ! is_up "$contact_node"; then continue; fi
        if ! answers "$contact_address"; then
            printf '%s\n' "a response from the corosync address $contact_address"
            return 0
        fi
    done <"$switch/cluster"
    if grep -q -x -e quorum "$switch/cluster" && ! has_current_quorum; then printf '%s\n' 'the quorum that this node had before'; fi
}

# has_current_quorum: returns whether this node has quorum over the present network. A node that is cut off keeps its
# quorum for the token and consensus timeouts, but gets no token until it has formed a ring of its own (totemsrp.c).
has_current_quorum() {
    token_count=$(read_token_count)
    if [ -n "$token_count" ]; then
        within 3 has_received_token "$token_count" || return 1
        sleep 1 # pmxcfs learns the quorum of a new ring after its first tokens
    fi
    has_quorum
}

# has_received_token COUNT: returns whether corosync has received its token since read_token_count printed COUNT.
has_received_token() {
    [ "$(read_token_count)" != "$1" ]
}

