# ---------------------------------------------------------------------------
# What has to be there before Proxmox VE takes what is described: guests, nodes, servers that it connects to.
# CHAPTER first {{ digest }}

# need_there WHAT...: requires that pve_has each, once there is a cluster. verify tells it by want_after.
need_there() {
    if [ "$phase" = want ] || [ "$call" = verify ] || [ -z "$makes" ]; then return 0; fi
    if [ -n "$other_nodes" ] && ! is_member; then return 0; fi
    for there in "$@"; do
        need {{ check("thing.there", what=v("$there")) }} {{ m("thing.there_do") }} pve_has "$there"
    done
}

# pve_has guest/NUMBER|node/NAME|DIRECTORY|THING: tells whether it is there.
pve_has() {
    case $1 in
        guest/*) works ls /etc/pve/nodes/*/*/"${1#*/}.conf" ;;
        node/*) look_member && is_word "${1#*/}" "$member_nodes" ;;
        /*) [ -d "$1" ] ;;
        *) value_of "$1" type ;;
    esac
}

# want_after "WHAT..." THING CREATE CHANGE WORD...: does the same as want_thing, once these are there: before that PVE
# refuses it.
want_after() {
    after_missing=''
    for there in $1; do
        if [ "$phase" = want ] && ! pve_has "$there"; then after_missing="$after_missing $there"; fi
    done
    shift
    if [ -z "$after_missing" ] || value_of "$1" type; then
        want_thing "$@"
    elif in_its_cluster "$1"; then
        point ok "$1" {{ m("thing.after", what=v("${after_missing# }")) }}
    fi
}

# need_server THING ADDRESS PORT: requires that its server answers, without which PVE does not make it.
need_server() {
    if [ "$phase" = want ] || [ -z "$makes" ] || value_of "$1" type; then return 0; fi
    need {{ check("thing.server", thing=v("$1"), server=v("$2"), port=v("$3")) }} {{ m("thing.server_do") }} answers_on "$2" "$3"
}

# answers_on ADDRESS PORT: tells whether something takes a connection there. PVE itself is in Perl.
answers_on() {
    works timeout 5 perl -MIO::Socket::IP \
        -e 'exit !IO::Socket::IP->new(PeerHost => shift, PeerPort => shift, Timeout => 3)' "$1" "$2"
}
