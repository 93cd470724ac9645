# ---------------------------------------------------------------------------
# The links of corosync between the nodes of a cluster.
# CHAPTER links {{ digest }}

# want_links "NUMBER=ADDRESS ...": corosync.conf has these for this node. Only people change that.
want_links() {
    if [ "$phase" = need ] || ! is_member; then return 0; fi
    actual=''
    member_text=$(awk -v RS='}' "/name: *${node}[ \t]*\n/" "$member_file" | tr -d ' \t')$line_break
    for link in $1; do
        link_end=$(printf '%s' "$member_text" | sed -n "s/^ring${link%%=*}_addr://p")
        # PVE 4 and 5 wrote the first by the node's name; people write other names of /etc/hosts.
        if [ "$link_end" != "$node" ] && ! getent ahosts "$link_end" | grep -q "^${link#*=}[[:blank:]]"; then
            actual="$actual $link"
        fi
    done
    leave_to_people {{ check("links.has", links=v("$1")) }} {{ m("links.by_hand") }} {{ m("links.do") }} test -z "$actual"
}

# expect_links: tells of each link of corosync that does not work. Over the others the cluster goes on.
expect_links() {
    if [ "$phase" = need ] || [ "$call" = check ]; then return 0; fi
    leave_to_people {{ check("links.work") }} {{ m("links.todo") }} {{ m("links.work_do") }} within 5 links_work
}

# links_work: tells whether each link reaches all members that are up, as far as corosync counts them (stats.c: knet).
links_work() {
    actual=$(corosync-cmapctl -m stats 2>&1) || return 1
    actual=$(printf '%s\n' "$actual" |
        sed -n 's/^stats.knet.node\([0-9]*\)[.]link\([0-9]*\)[.]connected .* = 0$/\1 \2/p' |
        while read -r id link; do
            members | sed -n "s/.*\"\([^\"]*\)\":{\"id\":$id,\"online\":1.*/\1: link $link/p" | grep -v -e "^$node:"
        done)
    [ -z "$actual" ]
}
