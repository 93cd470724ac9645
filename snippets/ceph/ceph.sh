# ---------------------------------------------------------------------------
# Ceph, set up with pveceph. Nothing is removed, and only empty disks are used, because an OSD erases its disk.
# $maker is the node whose script makes the current change, and $thing is the name of that change in the output.
# CHAPTER ceph {{ digest }}

# need_ceph PROGRAM PACKAGE...: requires that this Ceph program is installed, or that this run installs it. On Debian,
# the advice names $ceph_packages and $ceph_install.
need_ceph() {
    ceph_advice={{ m("ceph.installed_rpm") }}
    if [ -n "${ceph_install:-}" ]; then
        ceph_advice={{ m("ceph.installed_deb", install=v("$ceph_install"), packages=v("${ceph_packages:-}")) }}
    fi
    need {{ check("ceph.installed") }} "$ceph_advice" will_have_program "$@"
}

# need_ceph_mds: requires that ceph-mds is installed, or that this run installs it.
need_ceph_mds() {
    need {{ check("ceph.mds_installed") }} {{ m("ceph.mds_installed_do") }} will_have_program ceph-mds ceph-mds
}

# need_ceph_address NETWORK: requires that this node has an address in the network.
need_ceph_address() {
    need {{ check("ceph.address", network=v("$1")) }} {{ m("ceph.address_do") }} has_address_in "$1"
}

# has_address_in NETWORK: returns whether this node has an address in the network.
has_address_in() {
    [ -n "$(ip -o address show to "$1")" ]
}

# want_ceph NETWORK [CLUSTER-NETWORK]: ensures that Ceph is initialized with these networks. $ceph_size and
# $ceph_min_size are the described defaults of new pools.
want_ceph() {
    ceph_maker=$maker
    refuse_lost_monitors
    if [ "$phase" = need ]; then return 0; fi
    want_no_ceph_conf_copy
    in_its_cluster ceph || return 0
    thing={{ m("ceph.set_up") }}
    make_so has_ceph pveceph init --network "$1" ${2:+--cluster-network "$2"} \
        ${ceph_size:+--size "$ceph_size"} ${ceph_min_size:+--min_size "$ceph_min_size"}
    has_ceph || return 0
    want_ceph_network public_network "$1"
    if [ -n "${2:-}" ]; then want_ceph_network cluster_network "$2"; fi
    want_ceph_default osd_pool_default_size "${ceph_size:-}"
    want_ceph_default osd_pool_default_min_size "${ceph_min_size:-}"
}

# can_see_own_ceph: returns whether this node initializes Ceph, or has joined the cluster that has it.
can_see_own_ceph() {
    [ "$node" = "${ceph_maker:-}" ] || is_member
}

# want_ceph_default SETTING VALUE: compares the setting, unless VALUE is empty. No command of Proxmox VE changes it.
want_ceph_default() {
    if [ -z "$2" ]; then return 0; fi
    actual=$(get_ceph_setting "$1")
    leave_to_people {{ check("ceph.default", key=v("$1"), value=v("$2")) }} {{ m("ceph.default_todo") }} \
        {{ m("ceph.default_do") }} test "$actual" = "$2"
}

# has_ceph: returns whether Ceph has been initialized for the cluster.
has_ceph() {
    [ -n "$(get_ceph_setting fsid)" ]
}

# want_ceph_network SETTING NETWORK: compares the setting with the network. Moving a running Ceph cluster is a manual
# task.
want_ceph_network() {
    actual=$(get_ceph_setting "$1")
    leave_to_people {{ check("ceph.network", key=v("$1"), network=v("$2")) }} {{ m("ceph.network_hand", found=v("$actual")) }} \
        {{ m("ceph.network_do") }} test "$(get_network_address "$actual")" = "$(get_network_address "$2")"
}

# get_network_address ADDRESS/PREFIX: prints the network of an address, because the web interface stores a node's
# address in place of it.
get_network_address() {
    printf '%s\n' "$1" | awk -F '[./]' '
        NF == 5 {
            address = (($1 * 256 + $2) * 256 + $3) * 256 + $4
            $0 = address - address % 2 ^ (32 - $5) "/" $5
        }
        { print }'
}

# can_add_ceph_services: returns whether Ceph has a monitor. If not, it reports that this node, whose script runs before
# that of the first monitor, needs another apply.
can_add_ceph_services() {
    if [ "$phase" = need ] || has_ceph_monitor || is_cluster_state_unknown; then return 0; fi
    actual='' ceph_command=$(as_typed sh "$again" apply --only ceph)
    await_other_nodes leave_to_people {{ fault("ceph.no_monitor", node=v("$node")) }} "$thing" \
        {{ m("ceph.no_monitor_todo", maker=v("$maker"), command=v("$ceph_command")) }} \
        {{ m("ceph.no_monitor_do", maker=v("$maker")) }} false
    return 1
}

# want_ceph_daemon mon|mgr: ensures that this node runs a Ceph monitor or manager. The first monitor also creates a
# manager.
want_ceph_daemon() {
    if [ "$phase" = need ]; then return 0; fi
    ceph_daemon=$1 thing={{ m("ceph.daemon", daemon=v("$1")) }}
    if ! has_ceph_daemon; then conditionally differs "ceph-$1@$node" 'enable and start' '' set_unit "ceph-$1@$node" enable start; fi
    # check has only listed the first monitor, so it cannot see the manager that comes with it.
    if [ "$call" = check ] && [ "$1" = mgr ] && ! has_ceph_daemon && [ -n "${has_first_monitor:-}" ]; then
        conditionally make_so has_ceph_daemon pveceph mgr create
    elif has_ceph_daemon || can_use_ceph; then
        if [ "$1" = mon ] && ! has_ceph_monitor && can_see_own_ceph; then has_first_monitor=yes; fi
        make_so has_ceph_daemon pveceph "$1" create
    fi
    for ceph_folder in "/var/lib/ceph/$1/ceph-"*; do
        if [ -d "$ceph_folder" ]; then want_units required run "ceph-$1@${ceph_folder##*/ceph-}"; fi
    done
}

# has_ceph_daemon: returns whether this node has a daemon of the kind $ceph_daemon.
has_ceph_daemon() {
    [ -n "$(find "/var/lib/ceph/$ceph_daemon" -mindepth 1 -maxdepth 1 2>/dev/null)" ]
}

# want_ceph_pool NAME: creates the pool. pveceph would reset the settings of an existing one, so Ceph must answer first.
want_ceph_pool() {
    if [ "$phase" = need ] || ! can_use_ceph; then return 0; fi
    ceph_pool=$1 thing={{ m("ceph.pool", pool=v("$1")) }}
    # pveceph's default of 128 placement groups is too many for a second pool on three disks. Ceph's default is 32.
    if package_older pve-manager 6.2-13; then set -- "$1"; else set -- "$1" --pg_autoscale_mode on; fi
    # It also ignores the default sizes in ceph.conf (createpool in PVE::API2::Ceph::Pool).
    set -- "$@" ${ceph_size:+--size "$ceph_size"} ${ceph_min_size:+--min_size "$ceph_min_size"}
    thing_lacks=''
    if has_ceph_pool; then
        expect_stated_pool_sizes name="$ceph_pool"
        same "$thing"
    elif change_thing pveceph pool create "$@" --pg_num 32; then
        read_osd_map
        report_outcome has_ceph_pool
    fi
}

# has_ceph_pool: returns whether $osd_map lists $ceph_pool.
has_ceph_pool() {
    [ -n "$(get_pool_setting "$ceph_pool" type)" ]
}

# get_pool_setting NAME type|size|min_size|rule|autoscale|application: prints that field of the pool in $osd_map, if
# the pool has it.
get_pool_setting() {
    # The name follows these columns, and may have spaces.
    printf '%s\n' "$osd_map" | pool=$1 awk -v key="$2" '
        BEGIN { count = split("record id type size min_size rule autoscale application options", columns, " ") }
        { name = $0; for (i = 1; i <= count; i++) { field[columns[i]] = $i; sub(/^[^ ]* ?/, "", name) } }
        field["record"] == "pool" && name == ENVIRON["pool"] "" && field[key] != "-" { print field[key] }'
}

# expect_stated_pool_sizes KEY=VALUE...: calls expect_stated_key for the sizes of $ceph_pool, given its described keys.
expect_stated_pool_sizes() {
    for size_key in size min_size; do
        find_stated_value "$size_key" "$@"
        expect_stated_key "ceph-pool/$ceph_pool" "ceph.pool.$size_key" "$found_stated_value" \
            get_pool_setting "$ceph_pool" "$size_key"
    done
}

# read_osd_map: sets $osd_map to the records of list_osd_map. It fails, and leaves it empty, if Ceph does not answer.
read_osd_map() {
    if has_answer osd_map; then return 0; fi
    if has_ceph && osd_map=$(list_osd_map); then
        remember_answer osd_map
    else
        accept_failed_queries # a repair must go on
        osd_map=''
        return 1
    fi
}

# read_ceph_daemons: sets $ceph_daemons to the records of list_ceph_daemons; fails if Ceph does not answer.
read_ceph_daemons() {
    has_answer ceph_daemons || { ceph_daemons=$(list_ceph_daemons) && remember_answer ceph_daemons; }
}

# can_use_ceph: returns whether $osd_map shows what exists; it is empty for a Ceph without monitors. Otherwise it
# reports, once, that Ceph does not answer. The caller must then neither create anything nor advise doing so.
can_use_ceph() {
    if was_ceph_silent; then return 1; fi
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

# was_ceph_silent: returns whether can_use_ceph has reported that.
was_ceph_silent() {
    [ -n "${ceph_is_silent:-}" ]
}
