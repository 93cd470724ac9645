# remove_access NAME ITEM|'' FUNCTION...: calls the function. A plan shows this call as a removal. ITEM is formerly
# described access, which is then listed as removed.
remove_access() {
    unlisted_item=$2
    shift 2
    "$@" || return 1
    if [ -z "$unlisted_item" ]; then return 0; fi
    if [ "$step" = root-keys ]; then
        record_cluster_removals "$step $unlisted_item"
    else
        record_node_removals "$step $unlisted_item"
    fi
}

