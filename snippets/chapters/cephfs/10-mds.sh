# ---------------------------------------------------------------------------
# CephFS and its metadata servers (MDS).
# CHAPTER cephfs {{ digest }}

# want_ceph_mds: ensures that this node runs a metadata server.
want_ceph_mds() {
    if [ "$phase" = need ]; then return 0; fi
    ceph_daemon=mds thing={{ m("ceph.daemon", daemon="mds") }}
    if has_unfinished_mds; then
        report_manual_task {{ fault("ceph.mds_unfinished") }} {{ m("ceph.mds_unfinished_do", name=v("$node")) }}
        return 0
    fi
    if ! has_ceph_daemon; then
        has_new_mds=yes
        want_local_ceph_conf
    fi
    want_ceph_daemon mds
    if [ "$call" = apply ] && has_ceph_daemon && [ -z "${ceph_is_silent:-}" ]; then
        wait_for {{ m("ceph.mds_up", host=v("$node")) }} "$limit_unit" is_mds_up "$node"
    fi
}

# want_local_ceph_conf: a metadata server reads /etc/ceph/ceph.conf. pveceph creates that link with a monitor or an OSD,
# and with "init", which changes nothing else in an existing Ceph (PVE::Ceph::Tools, setup_pve_symlinks).
want_local_ceph_conf() {
    if [ -e /etc/ceph/ceph.conf ] || [ "$call" = verify ]; then return 0; fi
    set -- differs /etc/ceph/ceph.conf {{ m("unit.to_run", command="pveceph init") }} '' run /etc/ceph/ceph.conf pveceph init
    if [ "$call" = check ]; then conditionally "$@"; elif has_ceph_monitor; then "$@"; fi
}

# has_unfinished_mds: returns whether this node has a metadata server without its key. "pveceph mds create" writes the
# section in ceph.conf, the directory and the key, and then changes their owner (PVE::Ceph::Services, create_mds).
has_unfinished_mds() {
    { [ -d "/var/lib/ceph/mds/ceph-$node" ] || [ -n "$(print_section ceph.conf "[mds.$node]")" ]; } &&
        [ -z "$(find "/var/lib/ceph/mds/ceph-$node/keyring" -user ceph -size +0 2>/dev/null)" ] &&
        ! works systemctl is-active "ceph-mds@$node"
}

# list_mds: prints "NAME STATE [FILE-SYSTEM]" for each metadata server that responds to the monitors.
list_mds() {
    ask_ceph fs dump --format json | flatten_json | awk '
        { split($1, path, "/") }
        path[2] == "filesystems" && path[5] == "fs_name" { file_system[path[3]] = $2 }
        path[2] == "standbys" { field[path[3], path[4]] = $2; owner[path[3]] = "none" }
        path[2] == "filesystems" && path[5] == "info" { field[path[6], path[7]] = $2; owner[path[6]] = path[3] }
        END {
            for (mds in owner)
                if (!((mds, "laggy_since") in field)) print field[mds, "name"], field[mds, "state"], file_system[owner[mds]]
        }' | sort
}

# is_mds_up NODE: returns whether a metadata server on the node responds, whatever its name.
is_mds_up() {
    { list_mds && ask_ceph mds metadata --format json | flatten_json; } | awk -v node="$1" '
        $1 !~ /^\// { responds[$1] }
        $1 ~ /^\/[0-9]+\/name$/ { name = $2 }
        $1 ~ /^\/[0-9]+\/hostname$/ && name in responds && index($2 ".", node ".") == 1 { found = 1 }
        END { exit !found }'
}

# expect_ceph_mds NODE...: requires a running metadata server on each node. Nodes that have not joined are skipped.
expect_ceph_mds() {
    if [ "$phase $call" != 'want verify' ] || ! can_use_ceph; then return 0; fi
    look_member
    for mds_host in "$@"; do
        if [ "$mds_host" != "$node" ] && ! is_word "$mds_host" "$member_nodes"; then continue; fi
        # A metadata server registers some seconds after it has started.
        within 10 is_mds_up "$mds_host"
        expect {{ check("ceph.mds_up", host=v("$mds_host")) }} 0 {{ m("ceph.mds_up_do") }} test "$?" = 0
    done
}
