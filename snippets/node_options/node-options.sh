# ---------------------------------------------------------------------------
# The options of a node. Proxmox VE locks a node's configuration only locally, so each node writes its own.
# CHAPTER node-options {{ digest }}

# want_node_option OPTION VALUE: ensures that the node's option has this value.
want_node_option() {
    if [ "$phase" = need ]; then return 0; fi
    # The join refuses a node that has such options. Only --only and --from get here without it.
    if is_word join "$step_names" && [ "$new_membership" != join ] && ! is_member; then
        point ok "$1" {{ m("thing.after_join") }}
        return 0
    fi
    if [ "$(get_node_option "$1")" = "$2" ]; then want_entry "$1" "$1" "$2"; fi
    compare_node_option "$1" "$2" {{ fault("node_options.differs", option=v("$1")) }}
    if is_changing; then record_node_option_value "$1"; fi
}
