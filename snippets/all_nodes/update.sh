# --- The command update

# prepare_update: gives the members their scripts without applying them, so these may be for the next release.
prepare_update() {
    is_bundled update.sh || finish 1 'Nothing was changed, because this build has no update.sh.'
    if [ -n "$updates_all" ]; then need_updatable_members; fi
    if is_update_unfinished; then
        print_wrapped 'No script was copied, because an update or a stop is unfinished.'
        is_update_script /root/update.sh || finish 1 'Continue with the update.sh that began it.'
        if [ -n "$updates_all" ]; then reach_updating_members; fi
    else
        reach_selected_nodes
        need_described_machines
        for updated_node in $selected_nodes; do
            install_script "$updated_node" copy-for-update && has_current_copy "$updated_node" update.sh && continue
            need_answer "$?" "$updated_node"
            fail_on_node "$updated_node" 'its scripts in /root are not those of this build.'
        done
        record_bundle_date
        print_wrapped "The scripts are in /root on: $(join_words "$selected_nodes")."
        has_current_copy "$here" update.sh || finish 4 'On one of these nodes, run: sh /root/update.sh'
    fi
    if [ -n "$updates_all" ]; then update_members; fi
    write_report_once
    on_node "$here" sh /root/update.sh ${package_folder:+"$(select_cluster_folder "$package_folder")"}
    case $? in
        0) verify_updated_nodes ;;
        2) conclude 4 ;;
        *) conclude 1 ;;
    esac
}

# verify_updated_nodes: ends a run that has left no update to do. Only the receipts of verify make a report complete.
verify_updated_nodes() {
    report_status='' reached_nodes=$selected_nodes
    for finished_node in $selected_nodes; do
        has_applied_script "$finished_node" || {
            need_answer "$?" "$finished_node"
            conclude 4 'The update is complete, but this build has not been applied. Run:' "  $(format_command apply)"
        }
        # A reboot has emptied /run.
        prepare_node "$finished_node" || fail_on_node "$finished_node" 'the update is complete, but not verified.'
    done
    print_wrapped 'The update is complete.'
    verify_nodes
}
