# ---------------------------------------------------------------------------
# Prerequisites of cluster objects: the guests, nodes and servers that Proxmox VE requires before it accepts one.
# want_thing applies an OBJECT, such as ha/rules.cfg/web, with the command CREATE or CHANGE and the options WORD....
# $makes is set on the node that applies it. $described collects the step's objects, including those that wait.
# CHAPTER prerequisites {{ digest }}

# need_there WHAT...: requires that these nodes, directories or objects exist. It applies once there is a cluster;
# verify reports them through want_after.
need_there() {
    if ! is_testing_changes || [ -z "$makes" ]; then return 0; fi
    if [ -n "$other_nodes" ] && ! is_member; then return 0; fi
    for prerequisite in "$@"; do
        need {{ check("thing.there", what=v("$prerequisite")) }} {{ m("thing.there_do") }} prerequisite_exists "$prerequisite"
    done
}

# prerequisite_exists guest/NUMBER|node/NAME|DIRECTORY|OBJECT: returns whether it exists.
prerequisite_exists() {
    case $1 in
        guest/*) [ -n "$(find_guest_node "${1#*/}")" ] ;;
        node/*) look_member && is_word "${1#*/}" "$member_nodes" ;;
        /*) [ -d "$1" ] ;;
        *) object_exists "$1" ;;
    esac
}

# object_exists OBJECT: returns whether the cluster's configuration has it. Every object has a type.
object_exists() {
    value_of "$1" type
}

# want_after "PREREQUISITE..." OBJECT CREATE CHANGE WORD...: ensures that the object exists, once its prerequisites do.
want_after() {
    after_missing='' is_node_missing='' is_other_missing=''
    for prerequisite in $1; do
        if [ "$phase" != want ] || prerequisite_exists "$prerequisite"; then continue; fi
        after_missing="$after_missing $prerequisite"
        case $prerequisite in
            node/*) is_node_missing=yes ;;
            *) is_other_missing=yes ;;
        esac
    done
    shift
    # The receipt tells the workstation that this object waits only for a join.
    if [ -n "$is_node_missing" ] && [ -z "$is_other_missing" ] && is_applying; then note "unjoined: $1"; fi
    # An existing object is compared although a guest is gone. But it cannot be changed to name a node that has yet to
    # join (assert_valid_nodes_param in PVE::API2::HA::Rules).
    if [ -z "$after_missing" ]; then
        want_after_ha_groups "$@"
    elif ! object_exists "$1"; then
        defer_thing {{ m("thing.after", what=v("${after_missing# }")) }} "$@"
    elif [ -n "$is_node_missing" ]; then
        defer_thing {{ m("thing.change_after", what=v("${after_missing# }")) }} "$@"
    else
        want_thing "$@"
    fi
}

# defer_thing REASON OBJECT CREATE CHANGE WORD...: skips an object, but plans it, since apply may find its prerequisite.
defer_thing() {
    in_its_cluster "$2" || return 0
    described="$described$2 "
    point ok "$2" "$1"
    shift
    conditionally want_thing "$@"
}

# want_after_ha_groups OBJECT CREATE CHANGE WORD...: calls want_thing. An HA rule waits until Proxmox VE has converted
# the HA groups, because no rule can be created or changed before (PVE::API2::HA::Rules). The HA manager tries that once
# a minute, and needs version 9 on all nodes (try_persistent_group_migration in PVE::HA::Manager).
want_after_ha_groups() {
    waiting_object=$1 object_kind=${1%%.cfg/*}
    if [ "$phase" = need ] || [ "$object_kind" != ha/rules ] || are_ha_groups_converted; then
        want_thing "$@"
        return 0
    fi
    if [ "$call" = apply ] && [ -n "$makes" ] && [ -z "${has_awaited_groups:-}" ] && ! is_upgrade_under_way; then
        has_awaited_groups=yes
        announce {{ m("ha.groups_wait", seconds="180") }}
        if within 180 are_ha_groups_converted; then
            want_thing "$@"
            return 0
        fi
    fi
    described="$described$waiting_object "
    if ! in_its_cluster "$waiting_object" || defer_for_upgrade "$waiting_object"; then return 0; fi
    actual=$waiting_object
    leave_to_people {{ check("ha.groups") }} {{ m("ha.groups_todo") }} {{ m("ha.groups_do") }} false
    conditionally want_thing "$@"
}

# are_ha_groups_converted: returns whether no HA group is left (have_groups_been_migrated in PVE::HA::Config).
are_ha_groups_converted() {
    [ ! -s /etc/pve/ha/groups.cfg ] || [ -z "$(cluster_values ha/groups.cfg)" ]
}

# need_server OBJECT ADDRESS PORT: requires that a new object's server accepts connections, as Proxmox VE does.
need_server() {
    if [ "$phase" = want ] || [ -z "$makes" ] || object_exists "$1"; then return 0; fi
    need {{ check("thing.server", thing=v("$1"), server=v("$2"), port=v("$3")) }} {{ m("thing.server_do") }} answers_on "$2" "$3"
}

# answers_on ADDRESS PORT: returns whether a TCP connection succeeds. Perl is available because Proxmox VE needs it.
answers_on() {
    works timeout 5 perl -MIO::Socket::IP \
        -e 'exit !IO::Socket::IP->new(PeerHost => shift, PeerPort => shift, Timeout => 3)' "$1" "$2"
}
