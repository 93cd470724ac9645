# --- Quorum without some nodes
# survey_nodes sorts the other nodes into $off, $unknown (up, but the login failed), $on (up, but without quorum) and $quorate.

give_quorum() {
    survey_nodes
    ! has_quorum "$cluster" || refuse 'this node has quorum.'
    [ -n "$(get_votes total)" ] || refuse 'corosync is not running on this node.' 'systemctl start corosync; journalctl -b -u corosync'
    [ -z "$quorate" ] || refuse "the cluster already has quorum on$quorate. With two quorate parts, the same guests could run twice."
    for dead_node in "$@"; do
        is_among "$dead_node" "$off" || refuse "$dead_node is not off." 'A node that is up keeps running its guests, even if it is cut off. Power it off, or reconnect it.'
    done
    for dead_node in $off; do
        is_among "$dead_node" "$*" || refuse "$dead_node is off, too. Start it, or name it as well."
    done
    # A node that is up but cut off could also force quorum, which would cause a split brain.
    for dead_node in $on $unknown; do
        try_query corosync-quorumtool -l | grep -q -w -e "$dead_node" -e "$(get_address_pattern "$dead_node")" ||
            refuse "$dead_node is up, but corosync does not see it." "Run there: systemctl restart corosync; then try again."
    done
    require_answers
    say "Continuing without $*. /etc/pve is writable and guests can start, until corosync restarts here. HA recovers its resources" \
        "from those nodes within minutes, unless they are frozen. A node that returns adopts this node's /etc/pve."
    pvecm expected "$(get_votes total)" || exit 1
    for _ in $(seq 30); do
        ! has_quorum "$cluster" || { say 'This node has quorum.' "Next, if needed: sh dead_cluster.sh guests $1"; return 0; }
        sleep 1
    done
    say 'There is no quorum yet. See: pvecm status' >&2
    return 1
}

# get_address_pattern NODE: prints the node's addresses as a grep pattern.
get_address_pattern() {
    say "$nodes" | tr ' ' '\n' | sed -n "s/^$1=//p" | sed 's/[.]/[.]/g; s/,/\\|/g'
}
