# members: prints /etc/pve/.members on one line, for receipts and reports. Use read_members to decide anything.
members() {
    tr -d ' \t\n' 2>/dev/null </etc/pve/.members
}

# awk_members: defines format_members(TEXT), which returns the records of parse_members. pmxcfs writes one flat object
# for the cluster and one for each node (cfs_create_memberlist_msg in status.c). Their keys distinguish them,
# because a node may be named "cluster". A read that overlaps an update can repeat the last nodes.
awk_members='
    function get_member_field(object, key) {
        if (!match(object, "\"" key "\":[^,{}]+")) return "-"
        object = substr(object, RSTART + length(key) + 3, RLENGTH - length(key) - 3)
        gsub(/"/, "", object)
        return object == "" ? "-" : object
    }
    function format_members(text,    records, object, name, seen) {
        gsub(/[ \t\r\n]/, "", text)
        if (text ~ /^[{][^{]*"version":/) records = "version " get_member_field(text, "version") "\n"
        while (match(text, /"[^"]*":[{][^{}]*[}]/)) {
            object = substr(text, RSTART, RLENGTH)
            text = substr(text, RSTART + RLENGTH)
            name = substr(object, 2, index(object, "\":") - 2)
            object = substr(object, length(name) + 4)
            if (object ~ /"quorate":/)
                records = records "cluster " get_member_field(object, "name") " " \
                    get_member_field(object, "quorate") "\n"
            else if (object ~ /"online":/ && !seen[name]++)
                records = records "node " name " " get_member_field(object, "id") " " \
                    get_member_field(object, "online") " " get_member_field(object, "ip") "\n"
        }
        return records
    }
'

# parse_members <.MEMBERS: prints "version NUMBER", and in a cluster "cluster NAME QUORATE" and, for each member,
# "node NAME ID ONLINE ADDRESS". QUORATE and ONLINE are 1 or 0. A value that is not known is "-".
parse_members() {
    awk "$awk_members"'{ text = text $0 } END { printf "%s", format_members(text) }'
}

# read_members: prints the records of parse_members for this node. It fails if pve-cluster is not running.
read_members() {
    [ -r /etc/pve/.members ] && query_file /etc/pve/.members | parse_members
}

# has_quorum [CLUSTER]: returns whether this node is in a cluster, or in that one, and has quorum.
has_quorum() {
    is_quorate_view "$(read_members)" "${1:-}"
}

# is_quorate_view RECORDS [CLUSTER]: does the same for the records of parse_members from any node. It uses no
# here-document, which bash cannot create on a full disk.
is_quorate_view() {
    view_newline='
'
    view_rest=$view_newline$1
    case $view_rest in *"${view_newline}cluster "*) ;; *) return 1 ;; esac
    view_rest=${view_rest#*"${view_newline}cluster "}
    view_rest=${view_rest%%"$view_newline"*}
    [ "$view_rest" = "${2:-${view_rest% *}} 1" ]
}

# list_member_nodes [online|offline]: prints the names of all members, or of those in this state.
list_member_nodes() {
    read_members | awk -v wanted="${1:-}" '
        $1 == "node" && (wanted == "" || wanted == ($4 == 1 ? "online" : "offline")) { print $2 }'
}

# is_up NODE: returns whether this node sees that member online.
is_up() {
    read_members | awk -v name="$1" '$1 == "node" && $2 "" == name && $4 == 1 { found = 1 } END { exit !found }'
}

# get_member_address NODE: prints the address that the member has announced, or nothing.
get_member_address() {
    read_members | awk -v name="$1" '$1 == "node" && $2 "" == name && $5 != "-" { print $5 }'
}

# read_token_count: prints how often corosync has received its token; nothing if it is stopped, or older than 3.0.
read_token_count() {
    try_query timeout 5 corosync-cmapctl -m stats | sed -n 's/^stats[.]srp[.]orf_token_rx .* = //p'
}

