# ---------------------------------------------------------------------------
# Prerequisites of cluster objects: the guests, nodes and servers that Proxmox VE requires before it accepts one.
# CHAPTER prerequisites {{ digest }}

# need_there WHAT...: requires that these guests, nodes, directories or objects exist. It applies once there is a
# cluster; verify reports them through want_after.
need_there() {
    if [ "$phase" = want ] || [ "$call" = verify ] || [ -z "$makes" ]; then return 0; fi
    if [ -n "$other_nodes" ] && ! is_member; then return 0; fi
    for there in "$@"; do
        need {{ check("thing.there", what=v("$there")) }} {{ m("thing.there_do") }} prerequisite_exists "$there"
    done
}

# prerequisite_exists guest/NUMBER|node/NAME|DIRECTORY|OBJECT: returns whether it exists.
prerequisite_exists() {
    case $1 in
        guest/*) works ls /etc/pve/nodes/*/*/"${1#*/}.conf" ;;
        node/*) look_member && is_word "${1#*/}" "$member_nodes" ;;
        /*) [ -d "$1" ] ;;
        *) value_of "$1" type ;;
    esac
}

# want_after "PREREQUISITE..." OBJECT CREATE CHANGE WORD...: calls want_thing once the prerequisites exist. Before that,
# Proxmox VE would reject the object.
want_after() {
    after_missing=''
    for there in $1; do
        if [ "$phase" = want ] && ! prerequisite_exists "$there"; then after_missing="$after_missing $there"; fi
    done
    shift
    if [ -z "$after_missing" ] || value_of "$1" type; then
        want_thing "$@"
    elif in_its_cluster "$1"; then
        point ok "$1" {{ m("thing.after", what=v("${after_missing# }")) }}
        conditionally want_thing "$@"
    fi
}

# need_server OBJECT ADDRESS PORT: requires that the object's server accepts connections. Proxmox VE does not create the
# object otherwise.
need_server() {
    if [ "$phase" = want ] || [ -z "$makes" ] || value_of "$1" type; then return 0; fi
    need {{ check("thing.server", thing=v("$1"), server=v("$2"), port=v("$3")) }} {{ m("thing.server_do") }} answers_on "$2" "$3"
}

# answers_on ADDRESS PORT: returns whether a TCP connection succeeds. Perl is available because Proxmox VE needs it.
answers_on() {
    works timeout 5 perl -MIO::Socket::IP \
        -e 'exit !IO::Socket::IP->new(PeerHost => shift, PeerPort => shift, Timeout => 3)' "$1" "$2"
}
