# ---------------------------------------------------------------------------
# Corosync links. A failed test shows $actual. The awk programs read these records:
#   node NAME ID ONLINE ADDRESS                  a member, from read_members
#   ID LINK CONNECTED                            a link that corosync has loaded, from $link_states
#   link NAME LINK ADDRESS                       a link in corosync.conf; $corosync_links lacks the first word
#   nodelist.node.N.ringLINK_addr ... ADDRESS    a link in the configuration that corosync runs with
# CHAPTER links dd953bfcf5bec38bf5643019df09c6c6cf67bc1cc70014d41354d6efceafd1ed

# want_links "NUMBER=ADDRESS ...": checks that corosync.conf has these links for this node. Changing them is a manual
# task.
want_links() {
    if [ "$phase" = need ] || ! is_member; then return 0; fi
    actual=''
    for link in $1; do
        wanted_link_number=${link%%=*} wanted_link_ip=${link#*=}
        link_end=$(printf '%s' "$corosync_links" | sed -n "s/^$node $wanted_link_number //p")
        # Proxmox VE 4 and 5 used the node's name for the first link, and administrators use other host names.
        if [ "$link_end" != "$node" ] && ! getent ahosts "$link_end" | grep -q "^${wanted_link_ip}[[:blank:]]"; then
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
    if [ "$call" != verify ] || ! is_member; then return 0; fi
    expect --fault 'links.loaded' 'corosync has not loaded a link that corosync.conf lists' \
        'corosync has loaded the links of corosync.conf' 0 'The cluster cannot use this link, and a node that restarts may not find the others. Reload the file: corosync-cfgtool -R. If that fails, see why: journalctl -b -u corosync. Corosync cannot change the address of a loaded link: restore it in /etc/pve/corosync.conf, and increase config_version.' within 5 are_links_loaded
}

# read_link_states: sets $link_states to the records of parse_link_states. If it fails, that is corosync's error.
read_link_states() {
    link_states=$(corosync-cmapctl -m stats 2>&1) || return 1
    link_states=$(printf '%s\n' "$link_states" | parse_link_states)
}

# are_links_up: returns whether every link reaches all online members, according to corosync's statistics (stats.c:
# knet).
are_links_up() {
    if ! ask_once read_link_states; then
        actual=$link_states
        return 1
    fi
    actual=$({ read_members; printf '%s\n' "$link_states"; } | awk -v own="$node" '
        $1 == "node" && $2 "" != own && $4 == 1 { peer[$3] = $2 }
        ($1 in peer) && $3 == 0 { print peer[$1] ": link " $2 }')
    [ -z "$actual" ]
}

# are_links_loaded: returns whether the running corosync has each link in corosync.conf, with its address. It keeps its
# old links if a reload fails or never happens, and refuses to change an address (check_things_have_not_changed in
# totemconfig.c). Corosync 3.0 lists even a refused link, so it must be in knet's statistics too, if knet is used.
are_links_loaded() {
    look_member
    actual=''
    ask_once read_link_states || link_states=''
    if ! loaded_nodelist=$(run_query corosync-cmapctl nodelist.node.); then
        # are_links_up reports a corosync that is not running.
        if [ -z "$link_states" ]; then accept_failed_queries; fi
        return 0
    fi
    actual=$({
        read_members
        printf '%s\n' "$loaded_nodelist" "$link_states"
        printf '%s' "$corosync_links" | sed 's/^/link /'
    } | awk -v own="$node" '
        $1 == "node" && $2 "" != own && $4 == 1 { peer_id[$2] = $3 }
        sub(/^nodelist[.]node[.][0-9]+[.]ring/, "") { is_listed[$1 + 0, $NF] = 1; next }
        /^[0-9]/ { is_in_knet[$1, $2] = uses_knet = 1 }
        $1 == "link" {
            name = $2; link = $3; address = $4
            is_refused = uses_knet && (name in peer_id) && !is_in_knet[peer_id[name], link]
            if (!is_listed[link, address] || is_refused) print name ": link " link " (" address ")"
        }')
    [ -z "$actual" ]
}

