# A node without a monitor or OSD has no /etc/ceph/ceph.conf.
export CEPH_CONF=/etc/pve/ceph.conf

# list_osd_hosts: prints "HOST CLASS" for each OSD that may store data, and "HOST CLASS out" for the others. CLASS is
# "-" for an OSD without one.
list_osd_hosts() {
    timeout 20 ceph osd tree 2>/dev/null | awk '
        $3 == "host" { host = $4 }
        NF > 5 && $(NF - 3) ~ /^osd[.]/ { print host, (NF > 6 ? $2 : "-") ($(NF - 4) > 0 && $(NF - 1) > 0 ? "" : " out") }'
}

# count_other_osd_hosts NODE: prints how many other hosts have an OSD that may store data.
count_other_osd_hosts() {
    list_osd_hosts | awk -v node="$1" 'NF == 2 && $1 != node && !seen[$1]++ { count++ } END { print count + 0 }'
}

# list_pools_over NODE size|min_size: prints the pools that put each copy on another host, and need more hosts than are
# left without the node. For a pool with a device class, only the OSDs of that class count.
list_pools_over() {
    { list_osd_hosts | sed 's/^/osd /' && timeout 20 ceph osd crush rule dump && timeout 20 ceph osd pool ls detail; } 2>/dev/null |
        tr -d "\",'" | awk -v node="$1" -v key="$2" '
            $1 == "osd" && $2 == node { is_on_node[$3]; is_on_node[""] }
            $1 == "osd" && $2 != node && NF == 3 {
                if (!seen[$2, $3]++) hosts[$3]++
                if (!seen[$2]++) hosts[""]++
            }
            $1 == "rule_id:" { rule = $2 }
            $1 == "item_name:" && split($2, part, "~") > 1 { class_of[rule] = part[2] }
            $1 == "type:" && $2 == "host" { by_host[rule] }
            $1 == "pool" {
                for (i = 4; i < NF; i++) value[$i] = $(i + 1)
                class = class_of[value["crush_rule"]]
                if (value["crush_rule"] in by_host && class in is_on_node && value[key] > hosts[class] + 0)
                    pools = pools " " $3 (class == "" ? "" : " (class " class ", on " hosts[class] + 0 " other hosts)")
            }
            END { print substr(pools, 2) }'
}

# find_ceph_shortage NODE: returns whether the node has OSDs whose data the other hosts cannot take over. It sets $osds,
# $other_hosts, $short_pools (they would lack copies) and $blocked_pools (they would be inactive).
find_ceph_shortage() {
    [ -e /etc/pve/ceph.conf ] || return 1
    osds=$(timeout 20 ceph osd ls-tree "$1" 2>/dev/null | tr '\n' ' ') && osds=${osds% }
    [ -n "$osds" ] || return 1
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
    services=$(timeout 20 ceph node ls 2>/dev/null) || { echo 'Ceph does not answer: ceph -s'; return; }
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
    if [ -n "$metadata_servers" ] && ! timeout 20 ceph mds ok-to-stop $metadata_servers >/dev/null 2>&1; then
        echo "Ceph: CephFS would be unavailable without $1. First, on another node: pveceph mds create"
    fi
    for service in mon mds mgr; do
        for id in $(list_ceph_services "$service" "$1"); do echo "Ceph: pveceph $service destroy $id"; done
    done
}

# list_ceph_services osd|mon|mds|mgr NODE: prints the IDs that $services lists for the node.
list_ceph_services() {
    printf '%s' "$services" | tr -d ' \t\n' | tr '}' '\n' | sed -n "s/.*\"$1\":{.*\"$2\":\[\([^]]*\)\].*/\1/p" | tr -d '"' | tr , ' '
}

# list_ceph_leftovers NODE: prints Ceph's entries for a removed node, one per line: "mon ADDRESS", "osd NUMBER", "host
# NODE", "mds NAME".
list_ceph_leftovers() {
    timeout 20 ceph mon dump 2>/dev/null | sed -n "s/^[0-9]*: \[\{0,1\}\(v[12]:\)\{0,1\}\(.*\):[0-9]*\/0.* mon[.]$1\$/mon \2/p" | sed 's/:[0-9]*\/.*//'
    if timeout 20 ceph osd ls-tree "$1" >/dev/null 2>&1; then
        timeout 20 ceph osd ls-tree "$1" | sed 's/^/osd /'
        echo "host $1"
    fi
    awk -v node="$1" '
        { gsub(/[ \t]/, "") }
        /^\[/ { name = /^\[mds[.]/ ? substr($0, 6, length($0) - 6) : "" }
        name != "" && $0 == "host=" node { print "mds", name }' /etc/pve/ceph.conf
}

# is_done_no_ceph NODE: succeeds if Ceph has no entries for the node. A dead monitor still counts towards the monitor
# quorum, and blocks a new one.
is_done_no_ceph() {
    is_member "$1" || [ ! -e /etc/pve/ceph.conf ] || { timeout 20 ceph -s >/dev/null 2>&1 && [ -z "$(list_ceph_leftovers "$1")" ]; }
}
list_blockers_no_ceph() {
    if ! timeout 20 ceph -s >/dev/null 2>&1; then
        echo 'Ceph does not answer. See: ceph -s'
    elif [ -z "$anyway" ] && timeout 20 ceph health detail | grep -q -e PG_AVAILABILITY; then
        echo "Some Ceph data is unavailable, and may exist only on $1. See: ceph health detail"
        echo "Start $1 to recover it, if possible. To accept the data loss: sh $0 $number anyway"
    fi
}
do_no_ceph() {
    if find_ceph_shortage "$1"; then
        echo "These Ceph pools lack copies, and verify fails, until another node has OSDs: $short_pools"
    fi
    # Complete the list first, because the removals change what it is read from.
    leftovers=$(list_ceph_leftovers "$1")
    printf '%s\n' "$leftovers" | while read -r leftover_kind what; do
        case $leftover_kind in
            '') ;;
            osd) run ceph osd purge "$what" --yes-i-really-mean-it ;;
            host) run ceph osd crush remove "$what" ;;
            mds) run ceph auth del "mds.$what" && remove_mds_from_config "$what" ;;
            *) run ceph mon remove "$1" && remove_monitor_from_config "$1" "$what" ;;
        esac </dev/null
    done
}

# remove_monitor_from_config NODE ADDRESS: pveceph can do this only on the node itself (PVE/API2/Ceph/MON.pm,
# destroymon).
remove_monitor_from_config() {
    awk -v section="[mon.$1]" -v address="$2" '
        /^[ \t]*\[/ { inside = $1 == section }
        inside { next }
        /^[ \t]*mon[ _]host[ \t]*=/ {
            count = split(substr($0, index($0, "=") + 1), host, /[ \t,;]+/)
            $0 = substr($0, 1, index($0, "="))
            for (i = 1; i <= count; i++) if (host[i] != "" && host[i] != address) $0 = $0 " " host[i]
        }
        { print }' /etc/pve/ceph.conf >/etc/pve/ceph.conf.new && run mv /etc/pve/ceph.conf.new /etc/pve/ceph.conf
}

# remove_mds_from_config NAME: its section would keep pveceph from creating a metadata server of that name again
# (PVE/API2/Ceph/MDS.pm, createmds).
remove_mds_from_config() {
    awk -v section="[mds.$1]" '/^[ \t]*\[/ { inside = $1 == section } !inside' /etc/pve/ceph.conf >/etc/pve/ceph.conf.new &&
        run mv /etc/pve/ceph.conf.new /etc/pve/ceph.conf
}
