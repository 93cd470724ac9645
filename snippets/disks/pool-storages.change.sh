# --- Adding this node to the storage of a local pool

# add_node_to_storage ID TYPE KEY=VALUE...: creates the storage for this node, or adds this node to its nodes.
add_node_to_storage() {
    added_id=$1 added_type=$2
    shift 2
    stop_without_quorum
    if is_new_storage "$added_id"; then
        # shellcheck disable=SC2046 # the values have no blanks
        run "storage/$added_id" pvesm add "$added_type" "$added_id" $(printf '%s\n' "$@" | sed -n 's/^\([^=]*\)=/--\1 /p') --nodes "$node"
    fi
    # Another node may have created it at the same moment.
    if ! is_storage_on_node "$added_id" && has_storage_location "$added_id" "type=$added_type" "$@" && value_of "storage/$added_id" nodes; then
        run "storage/$added_id" pvesm set "$added_id" --nodes "$value,$node"
    fi
    is_storage_on_node "$added_id"
}
