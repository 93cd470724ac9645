# The advice that moves the Ceph data and daemons off a running node that leaves.

# list_ceph_layout: prints the records of the OSD tree after "tree", of the CRUSH rules after "rule", of the
# erasure-coded pools after "erasure", and of the OSD map. These are used:
# - tree ID HOST CLASS up|down in|out ...
# - rule ID NAME TYPE CLASS STEP...
# - erasure DATA-CHUNKS CODING-CHUNKS PLUGIN OVERWRITES NAME
# - pool ID replicated|erasure SIZE MIN-SIZE RULE-ID AUTOSCALE-MODE APPLICATIONS OPTIONS NAME
list_ceph_layout() {
    # The empty argument omits the disk usage.
    list_osd_tree '' | sed 's/^/tree /'
    list_crush_rules | sed 's/^/rule /'
    list_erasure_coding | sed -n 's/^pool /erasure /p'
    list_osd_map
}

# count_other_osd_hosts NODE: prints how many other hosts in $ceph_layout have an OSD that may store data.
count_other_osd_hosts() {
    printf '%s\n' "$ceph_layout" | awk -v node="$1" '
        $1 == "tree" && $6 == "in" && $3 != node && !seen[$3]++ { count++ }
        END { print count + 0 }'
}

# list_pools_over NODE size|min_size: prints the pools whose rule selects hosts, and that need more hosts than are left
# without the node. For a pool with a device class, only the OSDs of that class count.
list_pools_over() {
    printf '%s\n' "$ceph_layout" | awk -v node="$1" -v key="$2" '
        # The class "" stands for all classes.
        $1 == "tree" { host = $3; class = $4; is_in = ($6 == "in") }
        $1 == "tree" && host == node { is_on_node[class]; is_on_node[""] }
        $1 == "tree" && host != node && is_in {
            if (!seen[host, class]++) hosts[class]++
            if (!seen[host]++) hosts[""]++
        }
        # The steps name a device class as in "default~ssd". per_host is the number of copies or chunks on one host.
        $1 == "rule" {
            for (i = 6; i <= NF; i++) {
                if (split($i, part, "~") > 1) class_of[$2] = part[2]
                # A further step, such as "choose_indep 2 osd", puts several chunks on each host.
                if ($i == "host") per_host[$2] = $(i + 1) ~ /^choose/ && $(i + 2) > 1 ? $(i + 2) : 1
            }
        }
        # A pool name may contain spaces, so substr takes the rest of the line.
        $1 == "erasure" { data_chunks[substr($0, length($1 $2 $3 $4 $5) + 6)] = $2 }
        $1 == "pool" && $6 in per_host {
            size = $4; min_size = $5; rule = $6
            class = class_of[rule]
            # The remaining hosts can hold this many copies or chunks.
            places = hosts[class] * per_host[rule]
            if (!(class in is_on_node) || (key == "size" ? size : min_size) <= places) next
            name = substr($0, length($1 $2 $3 $4 $5 $6 $7 $8 $9) + 10)
            pools = pools " " name
            spare_chunks = $3 == "erasure" ? places - data_chunks[name] : 1
            if (spare_chunks < 0) pools = pools " (erasure-coded: its data would be lost)"
            if (spare_chunks == 0) pools = pools " (erasure-coded: no redundancy would be left)"
            if (class != "") pools = pools " (class " class ", on " hosts[class] + 0 " other hosts)"
        }
        END { print substr(pools, 2) }'
}

# find_ceph_shortage NODE: returns whether the node has OSDs whose data the other hosts cannot take over. It sets $osds,
# $other_hosts, $short_pools (they would lack copies) and $blocked_pools (they would be inactive).
find_ceph_shortage() {
    osds=$(list_host_osds "$1" | tr '\n' ' ') && osds=${osds% }
    [ -n "$osds" ] || return 1
    ceph_layout=$(list_ceph_layout)
    other_hosts=$(count_other_osd_hosts "$1")
    short_pools=$(list_pools_over "$1" size)
    blocked_pools=$(list_pools_over "$1" min_size)
    [ -n "$short_pools" ]
}

# explain_ceph_shortage NODE: warns if "ceph osd safe-to-destroy" can never succeed for the node's OSDs.
explain_ceph_shortage() {
    find_ceph_shortage "$1" || return 0
    echo "Ceph cannot move its data off $1, so 'ceph osd safe-to-destroy' would never succeed. Other hosts with OSDs: $other_hosts." \
        "These pools need more: $short_pools"
    echo "  Best: first create OSDs on another node (pveceph osd create DISK), then run this again."
    if [ -n "$blocked_pools" ]; then
        echo "  Do not remove these OSDs before that: guests could no longer use these pools (min_size): $blocked_pools"
    else
        echo "  Or continue with fewer copies, with the commands below. Until another node has OSDs, verify fails, and guests" \
            "may hang while any other node with OSDs is offline."
    fi
}

# list_ceph_removals NODE: prints the commands that remove the node's Ceph services.
# pveceph destroys one OSD at a time, and none that is in or up (PVE/API2/Ceph/OSD.pm, destroyosd).
list_ceph_removals() {
    [ -e /etc/pve/ceph.conf ] || return 0
    # Each line is "KIND HOST ID", such as "osd pve3 5".
    services=$(list_ceph_daemons) || { echo 'Ceph does not answer: ceph -s'; return; }
    if ! find_ceph_shortage "$1"; then
        for id in $(list_ceph_services osd "$1"); do
            echo "Ceph, one after the other: ceph osd out $id; until ceph osd safe-to-destroy osd.$id; do sleep 60; done;" \
                "systemctl stop ceph-osd@$id; pveceph osd destroy $id"
        done
    elif [ -z "$blocked_pools" ]; then
        # ok-to-stop succeeds once every placement group has at least min_size copies on other OSDs.
        echo "Ceph, with fewer copies: ceph osd out $osds; until ceph osd ok-to-stop $osds; do sleep 60; done;" \
            "for id in $osds; do systemctl stop ceph-osd@\$id; ceph osd down \$id; pveceph osd destroy \$id; done"
    fi
    metadata_servers=$(list_ceph_services mds "$1")
    # shellcheck disable=SC2086 # one argument for each server
    if [ -n "$metadata_servers" ] && ! ask_ceph mds ok-to-stop $metadata_servers >/dev/null; then
        echo "Ceph: CephFS would be unavailable without $1. First, on another node: pveceph mds create"
    fi
    for service in mon mds mgr; do
        for id in $(list_ceph_services "$service" "$1"); do echo "Ceph: pveceph $service destroy $id"; done
    done
}

# list_ceph_services osd|mon|mds|mgr NODE: prints the IDs that $services lists for the node.
list_ceph_services() {
    printf '%s\n' "$services" | awk -v kind="$1" -v node="$2" '$1 == kind && $2 == node { print $3 }'
}
