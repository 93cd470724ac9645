# --- File systems. "pveceph fs create" needs a standby metadata server. It creates the pools NAME_data and
# NAME_metadata and then the file system, and refuses to run if either pool exists (PVE/API2/Ceph/FS.pm, createfs).
# The functions work on the file system $cephfs. $waiting_file_systems lists those that Ceph is not ready for.
{!# $mds_map has a line "NAME STATE FILE-SYSTEM" for each metadata server. #!}

# want_cephfs NAME: ensures that the file system exists.
want_cephfs() {
    if [ "$phase" = need ]; then return 0; fi
    cephfs=$1 thing={{ m("ceph.fs", fs=v("$1")) }}
    if ! in_its_cluster "$thing"; then
        conditionally plan_cephfs
    elif ! can_use_ceph; then
        return 0
    elif has_ceph_monitor && ! read_file_systems; then
        failed {{ fault("ceph.silent") }} help {{ m("ceph.silent_do") }}
    elif has_cephfs; then
        same "$thing"
    elif ! are_cephfs_pools_unused; then
        report_manual_task {{ fault("ceph.fs_pools_used", fs=v("$1")) }} {{ m("ceph.fs_pools_used_do", fs=v("$1")) }}
    elif ! has_standby_mds; then
        conditionally plan_cephfs
        waiting_file_systems="${waiting_file_systems:-} $1"
        report_waiting {{ fault("ceph.fs_waits", fs=v("$1")) }} {{ m("ceph.fs_waits_do", maker=v("$maker")) }}
    elif [ -n "$(get_pool_setting "$1_data" type)$(get_pool_setting "$1_metadata" type)" ]; then
        finish_cephfs
    else
        conditionally plan_cephfs_completion
        create_cephfs
    fi
}

# create_cephfs: handles the missing $cephfs. For the number of placement groups, see want_ceph_pool.
create_cephfs() {
    thing_lacks=''
    if change_thing pveceph fs create --name "$cephfs" --pg_num 32; then report_outcome has_cephfs; fi
    read_osd_map
}

# finish_cephfs: handles the rest of an interrupted creation of $cephfs.
finish_cephfs() {
    thing_lacks=''
    for ceph_pool in "${cephfs}_data" "${cephfs}_metadata"; do
        if ! has_ceph_pool; then
            set -- pveceph pool create "$ceph_pool" --application cephfs --pg_num 32 \
                ${ceph_size:+--size "$ceph_size"} ${ceph_min_size:+--min_size "$ceph_min_size"}
            if ! package_older pve-manager 6.2-13; then set -- "$@" --pg_autoscale_mode on; fi
            change_thing "$@"
        fi
    done
    if change_thing ceph -c /etc/pve/ceph.conf fs new "$cephfs" "${cephfs}_metadata" "${cephfs}_data"; then report_outcome has_cephfs; fi
    read_osd_map
}

# plan_cephfs: plans a creation that depends on other nodes. It must run in a subshell.
plan_cephfs() {
    makes=yes # any node may come to make the change
    create_cephfs
    plan_cephfs_completion
}

# plan_cephfs_completion: plans the changes that follow an interrupted creation. It must run in a subshell.
plan_cephfs_completion() {
    osd_map='' # so that both pools count as missing
    finish_cephfs
}

# has_cephfs: returns whether $cephfs exists, and if so adds it to $existing_file_systems.
has_cephfs() {
    read_file_systems && [ -n "$(get_metadata_pool "$cephfs")" ] || return 1
    existing_file_systems="${existing_file_systems:-} $cephfs"
}

# are_cephfs_pools_unused: returns whether each pool of $cephfs is missing or was left by an interrupted creation. Such
# a pool has no objects, and no file system has tagged it. The tag outlasts "ceph fs rm".
are_cephfs_pools_unused() {
    for ceph_pool in "${cephfs}_data" "${cephfs}_metadata"; do
        has_ceph_pool || continue
        case $(ask_ceph osd pool application get "$ceph_pool" --format json | tr -d ' \n') in '{}' | '{"cephfs":{}}') ;; *) return 1 ;; esac
        read_pool_usage && [ "$(get_pool_usage "$ceph_pool" | cut -d ' ' -f 2)" = 0 ] || return 1
    done
}

# expect_cephfs NAME: requires that an existing file system has an active metadata server. A new one stays in the state
# up:creating until enough hosts have OSDs for its metadata pool.
expect_cephfs() {
    if [ "$phase" = need ] || [ "$call" = check ] || ! is_word "$1" "${existing_file_systems:-}"; then return 0; fi
    cephfs=$1 thing={{ m("ceph.fs", fs=v("$1")) }}
    if ! has_active_mds && is_word up:creating "$mds_states" && lacks_hosts_for_metadata; then
        waiting_file_systems="${waiting_file_systems:-} $1"
        report_waiting {{ fault("ceph.fs_active", fs=v("$1")) }} {{ m("ceph.fs_needs_osds") }}
    elif [ "$call" = apply ] && ! has_active_mds && has_osds_of_absent_node; then
        # The OSDs that it needs may be on a node that joins after this run.
        waiting_file_systems="${waiting_file_systems:-} $1"
        report_waiting {{ fault("ceph.fs_active", fs=v("$1")) }} {{ m("ceph.fs_needs_osds") }}
    elif wait_for {{ m("ceph.fs_active", fs=v("$1")) }} "$limit_unit" has_active_mds; then
        same {{ m("ceph.fs_active", fs=v("$1")) }}
    elif [ "$call" = verify ] || [ -n "$mds_states" ]; then
        failed {{ fault("ceph.fs_active", fs=v("$1")) }} found "$mds_states" help {{ m("ceph.fs_active_do") }}
    else
        # The script of another node may be the one that starts a metadata server, so this run must not fail.
        report_waiting {{ fault("ceph.fs_active", fs=v("$1")) }} {{ m("ceph.fs_active_do") }}
    fi
}

# has_active_mds: returns whether $cephfs has an active metadata server, and sets $mds_states to the states of its own.
has_active_mds() {
    read_mds_map
    mds_states=$(printf '%s\n' "$mds_map" |
        awk -v name="$cephfs" '$3 == name { printf "%s%s", count++ ? " " : "", $2 }')
    is_word up:active "$mds_states"
}

# has_osds_of_absent_node: returns whether Ceph has OSDs on a described node that has yet to join.
has_osds_of_absent_node() {
    look_member
    for absent_node in $other_nodes; do
        if ! is_word "${absent_node%%=*}" "$member_nodes" && [ -n "$(list_host_osds "${absent_node%%=*}")" ]; then return 0; fi
    done
    return 1
}

# lacks_hosts_for_metadata: returns whether fewer hosts have running OSDs than the min_size of the metadata pool.
lacks_hosts_for_metadata() {
    read_file_systems || return 1
    metadata_pool=$(get_metadata_pool "$cephfs")
    read_pool_rule "$metadata_pool" && [ "$rule_kind" = standard ] || return 1
    count_osd_hosts "$rule_class"
    [ "$osd_hosts" -lt "$(get_pool_setting "$metadata_pool" min_size)" ]
}
