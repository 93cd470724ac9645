# ---------------------------------------------------------------------------
# Corosync links.
# CHAPTER links {{ digest }}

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
    leave_to_people {{ check("links.has", links=v("$1")) }} {{ m("links.by_hand") }} {{ m("links.do") }} test -z "$actual"
}

# expect_links: reports each corosync link that is down. The cluster keeps running on the others.
expect_links() {
    if [ "$phase" = need ] || [ "$call" = check ]; then return 0; fi
    leave_to_people {{ check("links.work") }} {{ m("links.todo") }} {{ m("links.work_do") }} within 5 are_links_up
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
