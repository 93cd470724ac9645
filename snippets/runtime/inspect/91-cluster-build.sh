# --- The cluster's build. A node that was off during a change still has its old script, and only the cluster can tell
# it so. The first node records its builds in this file, one on each line, the last applied one at the end.

cluster_builds=/etc/pve/pvegen-builds
cluster_build='' first_node='' is_other_build=''

# need_cluster_build BUILD FIRST-NODE: requires that the cluster is not known to have another build than this script.
need_cluster_build() {
    cluster_build=$1 first_node=$2
    if ! has_cluster_other_build; then return 0; fi
    is_other_build=yes
    need_failed {{ fault("build.other") }} {{ m("build.other_do") }}
}

# has_cluster_other_build: returns whether the first node has applied another build last. A script that this node has
# never applied is taken for a new one. Runs that make or plan changes accept a node that is ahead of the cluster, and
# leave a script that is older than this node's last one to need_newest.
has_cluster_other_build() {
    if [ ! -s "$cluster_builds" ] || [ "$(tail -n 1 "$cluster_builds")" = "$cluster_build" ]; then return 1; fi
    # During an upgrade, the nodes have the descriptions of two releases.
    if ! is_member || is_upgrade_under_way; then return 1; fi
    if [ "$call" = verify ]; then
        grep -q -s -x -e "$digest" "$state_dir/builds"
    else
        [ -z "$take_back" ] && grep -q -x -e "$cluster_build" "$cluster_builds" &&
            [ "$(tail -n 1 "$(existing "$state_dir/builds")")" = "$digest" ]
    fi
}
