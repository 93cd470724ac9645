# --- The cluster's build. A node that was off during a change still has its old script, and only the cluster can tell
# it so. The first node lists its builds in /etc/pve/pvegen-builds, one on each line, the last applied one at the end.

# need_cluster_build BUILD FIRST-NODE: requires that the cluster is not known to have another build than this script.
# It sets $build_to_record on the first node, and $is_other_build if the requirement fails.
need_cluster_build() {
    if [ "$node" = "$2" ]; then build_to_record=$1; fi
    if ! has_cluster_other_build "$1" /etc/pve/pvegen-builds; then return 0; fi
    if [ "$call" != verify ] && [ -n "$take_back" ]; then
        # Reverting only some steps does not return the cluster to this build.
        if [ -n "$only$from" ]; then build_to_record=''; fi
        return 0
    fi
    # shellcheck disable=SC2034 # read by a chapter
    is_other_build=yes
    if grep -q -x -e "$1" /etc/pve/pvegen-builds; then
        need_failed --fault 'build.other' 'this script is from another build than the one that the cluster applied last, so this node'\''s accounts and keys may be out of date' 'Cluster-wide objects are not checked. Build the current description, and apply it to this node and to the first node. To return to this build on purpose, use --take-back.'
    else
        need_failed --fault "build.unrecorded|first=$2" "the first node, $2, has not applied this build, so cluster-wide objects such as users are not checked" "Apply the current description to $2 and to this node. If $2 is off, first move another [[node]] table to the top, with its [[node.*]] tables."
    fi
}

# has_cluster_other_build BUILD LIST: returns whether the list ends with another build than that of this node's last
# script. Any other script is new, or is left to need_newest. Only verify reports a node that is ahead of the cluster.
has_cluster_other_build() {
    if [ ! -s "$2" ] || [ "$(tail -n 1 "$2")" = "$1" ] || ! is_last_applied; then return 1; fi
    # During an upgrade, the nodes have the descriptions of two releases.
    if ! is_member || is_upgrade_under_way; then return 1; fi
    [ "$call" = verify ] || grep -q -x -e "$1" "$2"
}

