# remove_access NAME FUNCTION...: calls the function. A plan shows this call as a removal. Formerly described access
# is then listed as removed.
remove_access() {
    shift
    "$@" || return 1
    if [ -z "${former_item:-}" ]; then return 0; fi
    if [ "$step" = root-keys ]; then
        record_cluster_removals "$step $former_item"
    else
        record_node_removals "$step $former_item"
    fi
}
