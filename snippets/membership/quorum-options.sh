# ---------------------------------------------------------------------------
# Quorum options that were added to corosync.conf manually. The script reports them, and never edits that file.
# CONFLICTS are lines "FILE:LINE: OPTION: VALUE (EFFECT)", one for each option that does not fit the cluster.
# CHAPTER quorum-options {{ digest }}
{!# $corosync_options has lines "SECTION KEY VALUE", such as "quorum two_node 1". #!}

# report_quorum_conflicts ""|qdevice --fault ID TEXT CONDITION: reports a manual task if an option does not fit the
# cluster, as it is or with a QDevice.
report_quorum_conflicts() {
    actual=$(list_own_quorum_conflicts "$1")
    quorum_advice=''
    if [ -n "$actual" ]; then
        quorum_advice=$(advise_on_local_file "$actual"; advise_on_quorum_options "$node" "$actual")
    fi
    conflict_id=$3 conflict_text=$4 conflict_condition=$5
    leave_to_people --fault "$conflict_id" "$conflict_text" "$conflict_condition" \
        {{ m("quorum.options_todo") }} "$quorum_advice" test -z "$actual"
}

# warn_of_unknown_quorum_options: names the options in the quorum section that corosync 3.1 does not have
# (main_config_parser_cb in coroparse.c; votequorum_readconfig). It also warns of a missing provider
# (quorum_exec_init_fn in vsf_quorum.c).
warn_of_unknown_quorum_options() {
    look_member
    quorum_options=$(printf '%s' "$corosync_options" | sed -n 's/^quorum \([^ ]*\) .*/\1/p' | tr '\n' ' ')
    if ! is_word provider "$quorum_options"; then note_warning {{ m("quorum.no_provider") }}; fi
    for quorum_option in $quorum_options; do
        case $quorum_option in
            provider | votes | expected_votes | expected_votes_tracking | two_node | wait_for_all | allow_downscale) ;;
            last_man_standing | last_man_standing_window | leaving_timeout) ;;
            auto_tie_breaker | auto_tie_breaker_node) ;;
            *) note_warning {{ m("quorum.unknown_option", option=v("$quorum_option")) }} ;;
        esac
    done
}

# list_own_quorum_conflicts ""|qdevice: runs list_quorum_conflicts for this node's cluster, if it has one.
list_own_quorum_conflicts() {
    list_quorum_conflicts "$1" <"$(existing /etc/pve/corosync.conf)"
}

# advise_on_quorum_options MEMBER CONFLICTS: prints how to correct the options on that member.
advise_on_quorum_options() {
    printf '%s\n' {{ m("quorum.options_do", member=v("$1")) }}
    print_quorum_fix "$2"
}

# advise_on_local_file CONFLICTS: prints how to start corosync, if it is stopped. Until then /etc/pve is read-only.
advise_on_local_file() {
    if systemctl is-active --quiet corosync; then return 0; fi
    printf '%s\n' {{ m("quorum.stopped_do") }}
    print_quorum_option_edits "$1" /etc/corosync/corosync.conf
    echo 'systemctl restart corosync'
}
