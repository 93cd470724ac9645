# ---------------------------------------------------------------------------
# Quorum options that were added to corosync.conf manually. The script reports them, and never edits that file.
# CHAPTER quorum-options 4a77bea7da93184186c2cc3df036fef3f71757de64a76ef538533e30804981b5

# report_quorum_conflicts ""|qdevice --fault ID TEXT CONDITION: reports a manual task if an option does not fit the
# cluster, as it is or with a QDevice.
report_quorum_conflicts() {
    actual=$(list_own_quorum_conflicts "$1")
    quorum_advice=''
    if [ -n "$actual" ]; then
        quorum_advice=$(advise_on_local_file "$actual"; advise_on_quorum_options "$node" "$actual")
    fi
    leave_to_people --fault "$3" "$4" "$5" 'correct the quorum options in /etc/pve/corosync.conf' "$quorum_advice" test -z "$actual"
}

# list_own_quorum_conflicts ""|qdevice: runs list_quorum_conflicts for this node's cluster, if it has one.
list_own_quorum_conflicts() {
    list_quorum_conflicts "$1" <"$(existing /etc/pve/corosync.conf)"
}

# advise_on_quorum_options MEMBER CONFLICTS: prints how to correct the options on that member.
advise_on_quorum_options() {
    printf '%s\n' "While all members are online, run on $1:"
    print_quorum_fix "$2"
}

# advise_on_local_file CONFLICTS: prints how to start corosync, if it is stopped. Until then /etc/pve is read-only.
advise_on_local_file() {
    if systemctl is-active --quiet corosync; then return 0; fi
    printf '%s\n' 'First, run on each node on which corosync does not start:'
    print_quorum_option_edits "$1" /etc/corosync/corosync.conf
    echo 'systemctl restart corosync'
}

