# ---------------------------------------------------------------------------
# Ceph on the nodes, by pveceph. Nothing is removed, and no disk is taken that has anything on it: it would be erased.
# CHAPTER ceph {{ digest }}

# has_address_in NETWORK: tells whether this node has one there.
has_address_in() {
    [ -n "$(ip -o address show to "$1")" ]
}

# want_ceph NETWORK [CLUSTER-NETWORK]: gives the cluster Ceph, in these networks.
want_ceph() {
    ceph_maker=$maker
    if [ "$phase" = need ] || ! in_its_cluster ceph; then return 0; fi
    thing={{ m("ceph.set_up") }}
    make_so has_ceph pveceph init --network "$1" ${2:+--cluster-network "$2"}
    has_ceph || return 0
    want_ceph_network public_network "$1"
    if [ -n "${2:-}" ]; then want_ceph_network cluster_network "$2"; fi
}

# has_ceph: tells whether the cluster has one.
has_ceph() {
    [ -n "$(ceph_setting fsid)" ]
}

# ceph_setting NAME: prints it as all of Ceph has it; older files have blanks in names.
ceph_setting() {
    section_lines ceph.conf '[global]' | awk -F ' ?= ?' -v name="$1" '
        { gsub(/[ -]/, "_", $1) }
        $1 == name { print $2; exit }'
}

# want_ceph_network SETTING NETWORK: compares them; only people move a running Ceph.
want_ceph_network() {
    actual=$(ceph_setting "$1")
    leave_to_people {{ check("ceph.network", key=v("$1"), network=v("$2")) }} {{ m("ceph.network_hand", found=v("$actual")) }} \
        {{ m("ceph.network_do") }} test "$(network_of "$actual")" = "$(network_of "$2")"
}

# network_of ADDRESS/PREFIX: prints its network: the web interface writes down one of the node's addresses for that.
network_of() {
    printf '%s\n' "$1" | awk -F '[./]' '
        NF == 5 {
            address = (($1 * 256 + $2) * 256 + $3) * 256 + $4
            $0 = address - address % 2 ^ (32 - $5) "/" $5
        }
        { print }'
}

# want_ceph_daemon mon|mgr: makes one on this node, and sees that it runs. The first monitor brings a manager along.
want_ceph_daemon() {
    if [ "$phase" = need ]; then return 0; fi
    ceph_daemon=$1 thing={{ m("ceph.daemon", daemon=v("$1")) }}
    if has_ceph_daemon || can_use_ceph; then make_so has_ceph_daemon pveceph "$1" create; fi
    for ceph_folder in "/var/lib/ceph/$1/ceph-"*; do
        if [ -d "$ceph_folder" ]; then want_units required run "ceph-$1@${ceph_folder##*/ceph-}"; fi
    done
}

# has_ceph_daemon: tells whether this node has $ceph_daemon.
has_ceph_daemon() {
    [ -n "$(find "/var/lib/ceph/$ceph_daemon" -mindepth 1 -maxdepth 1 2>/dev/null)" ]
}

# want_ceph_pool NAME: creates the pool. pveceph would reset the settings of an existing one, so Ceph must answer first.
want_ceph_pool() {
    if [ "$phase" = need ] || ! can_use_ceph; then return 0; fi
    ceph_pool=$1 thing={{ m("ceph.pool", pool=v("$1")) }}
    # Its own 128 placement groups are too many for a second pool on three disks; 32 are what Ceph itself begins with.
    if package_older pve-manager 6.2-13; then set -- "$1"; else set -- "$1" --pg_autoscale_mode on; fi
    thing_lacks=''
    if has_ceph_pool; then
        same "$thing"
    elif change_thing pveceph pool create "$@" --pg_num 32; then
        read_osd_map
        tell_outcome has_ceph_pool
    fi
}

# has_ceph_pool: returns whether $osd_map lists $ceph_pool.
has_ceph_pool() {
    printf '%s\n' "$osd_map" | awk -v name="'$ceph_pool'" '$1 == "pool" && $3 == name { found = 1 } END { exit !found }'
}

# ask_ceph WORD...: prints Ceph's answer; fails without one. A node has no /etc/ceph/ceph.conf until pveceph has created
# a service on it (PVE::Ceph::Tools, setup_pve_symlinks).
ask_ceph() {
    has_ceph && timeout 30 ceph -c /etc/pve/ceph.conf --connect-timeout 10 "$@" 2>/dev/null </dev/null
}

# read_osd_map: sets $osd_map to Ceph's list of pools and OSDs; fails if Ceph does not answer.
read_osd_map() {
    osd_map=$(ask_ceph osd dump)
}

# has_ceph_monitor: returns whether any monitor has been created (PVE/API2/Ceph/MON.pm, createmon).
has_ceph_monitor() {
    [ -n "$(ceph_setting mon_host)" ] || grep -q -s -e '^[[:blank:]]*\[mon[.]' /etc/pve/ceph.conf
}

# can_use_ceph: returns whether $osd_map shows what exists; it is empty for a Ceph without monitors. Otherwise it reports,
# once, that Ceph does not answer. The caller must then neither create anything nor advise doing so.
can_use_ceph() {
    if [ -n "${ceph_is_silent:-}" ]; then return 1; fi
    if read_osd_map || ! has_ceph_monitor; then return 0; fi
    # This run may have just started the network or a monitor.
    if [ "$call" = apply ] && [ "$changes" -gt 0 ] && wait_for {{ m("ceph.answers") }} "$limit_unit" read_osd_map; then return 0; fi
    ceph_is_silent=yes actual=''
    if [ "$call" = check ]; then
        leave_to_people {{ fault("ceph.silent") }} {{ m("ceph.answers") }} {{ m("ceph.silent_todo") }} {{ m("ceph.silent_do") }} false
    else
        failed {{ fault("ceph.silent") }} help {{ m("ceph.silent_do") }}
    fi
    return 1
}
