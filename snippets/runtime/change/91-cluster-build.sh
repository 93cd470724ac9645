# record_cluster_build: on the first node, records this script's build as the cluster's, and keeps 50 builds. Without
# quorum the record stays as it is, and verify reports that.
record_cluster_build() {
    if [ "$node" != "$first_node" ] || ! pmxcfs_is_up || ! is_member; then return 0; fi
    if [ "$(tail -n 1 "$(existing "$cluster_builds")")" = "$cluster_build" ]; then return 0; fi
    {
        { grep -s -v -x -e "$cluster_build" "$cluster_builds" | tail -n 49 && echo "$cluster_build"; } \
            >"$cluster_builds.new" && mv -f "$cluster_builds.new" "$cluster_builds"
    } 2>/dev/null
}
