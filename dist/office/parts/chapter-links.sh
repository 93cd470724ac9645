# ---------------------------------------------------------------------------
# Corosync links.
# CHAPTER links 46f031533adc473bdc65c7f938ebc452704f4ce1fde36f9cc85f82f2546ea7dc

# want_links "NUMBER=ADDRESS ...": checks that corosync.conf has these links for this node. Changing them is a manual
# task.
want_links() {
    if [ "$phase" = need ] || ! is_member; then return 0; fi
    actual=''
    member_links=$(print_corosync_links <"$member_file")
    for link in $1; do
        link_end=$(printf '%s\n' "$member_links" | sed -n "s/^$node ${link%%=*} //p")
        # Proxmox VE 4 and 5 used the node's name for the first link, and administrators use other host names.
        if [ "$link_end" != "$node" ] && ! getent ahosts "$link_end" | grep -q "^${link#*=}[[:blank:]]"; then
            actual="$actual $link"
        fi
    done
    leave_to_people --fault "links.has|links=$1" "the links of this node in corosync.conf differ from the description ($1)" \
        "corosync.conf has the links $1 for this node" 'change this manually, for all nodes at once' 'The links of a running cluster must be changed in a separate procedure, for all nodes at once, after every node has its new addresses. To generate its script: pvegen diff --runbook DIR. Alternatively, describe the current links.' test -z "$actual"
}

# expect_links: reports each corosync link that is down. The cluster keeps running on the others.
expect_links() {
    if [ "$phase" = need ] || [ "$call" = check ]; then return 0; fi
    leave_to_people --fault 'links.work' 'a corosync link is down' \
        'every corosync link reaches all online nodes' 'repair the link; the cluster runs on the remaining links. See: corosync-cfgtool -s' 'Check the cable, and that UDP ports 5405-5412 are open on that network. See on both nodes: corosync-cfgtool -s; ip addr' within 5 are_links_up
}

# are_links_up: returns whether every link reaches all online members, according to corosync's statistics (stats.c:
# knet).
are_links_up() {
    actual=$(corosync-cmapctl -m stats 2>&1) || return 1
    actual=$(printf '%s\n' "$actual" |
        sed -n 's/^stats.knet.node\([0-9]*\)[.]link\([0-9]*\)[.]connected .* = 0$/\1 \2/p' |
        while read -r id link; do
            members | sed -n "s/.*\"\([^\"]*\)\":{\"id\":$id,\"online\":1.*/\1: link $link/p" | grep -v -e "^$node:"
        done)
    [ -z "$actual" ]
}

