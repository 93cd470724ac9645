# ---------------------------------------------------------------------------
# Cluster membership: the steps that must precede pvecm, quorum, and the node's certificate and keys.
# A test sets $actual to the value that it has found, which is shown if it fails.
# CHAPTER membership 55da45d2defadc1552ff9a6aa3a37e2b36bb93abf942c95bdb66b7f4ba71fb2d

# need_earlier_steps [ADDRESS]: requires that the steps which pvecm depends on are done. --only or --from can skip them.
need_earlier_steps() {
    if [ "$phase" = want ] || is_member; then return 0; fi
    # These are the steps before the one that --only or --from names. Without either option there are none.
    skipped_step_names=${step_names%%"$only$from"*}
    before_pvecm need_failed "$skipped_step_names" "${1:-}"
}

# before_pvecm need_failed|stop STEPS [ADDRESS]: calls need_failed or stop if one of these steps is not done. pvecm
# permanently records the address of the node's name, and sets PermitRootLogin to yes.
before_pvecm() {
    if is_word names "$2" && ! is_node_name_resolved "${3:-}"; then
        too_early="$node resolves to \"$actual\", which is not its address; pvecm would record that permanently"
    elif is_word root-login "$2" && [ "$(root_login)" != yes ] &&
        ! grep -q -F -x -e "# BEGIN pvegen $cluster: root login" "$sshd_config"; then
        too_early='PermitRootLogin is not configured yet; pvecm would set it to yes'
    else
        return 0
    fi
    "$1" "$too_early" "Earlier steps fix this. Run all steps: sh $again apply"
}

# is_node_name_resolved ADDRESS: returns whether the node's name resolves to an address of its own, which must be this
# one unless it is empty.
is_node_name_resolved() {
    resolves_to_own "$node" || return 1
    [ -z "$1" ] || [ "$actual" = "$1" ]
}

# need_rsa_host_key: requires the only host key that Proxmox VE records for a node (ssh_create_node_known_hosts in
# PVE::Cluster::Setup). apply tests it again just before pvecm.
need_rsa_host_key() {
    if [ "$phase" != need ] && ! is_applying; then return 0; fi
    if [ -z "$other_nodes" ] || is_member || may_sshd_change || has_rsa_host_key; then return 0; fi
    rsa_advice="Proxmox VE uses no other key between nodes. If it is missing, create it: ssh-keygen -t rsa -b 4096 -N '' -f $ssh_dir/ssh_host_rsa_key. Any HostKey lines of sshd must include it, and HostKeyAlgorithms must allow rsa-sha2-512. Then run: systemctl restart $sshd_unit"
    if [ "$phase" = need ]; then
        need_failed --fault "ssh.rsa_host_key|path=$ssh_dir/ssh_host_rsa_key" "sshd does not offer the RSA host key $ssh_dir/ssh_host_rsa_key, by which the other nodes will know this one" "$rsa_advice" '' "$actual"
    else
        stop "sshd does not offer the RSA host key $ssh_dir/ssh_host_rsa_key, by which the other nodes will know this one" "$rsa_advice" "$actual"
    fi
}

# may_sshd_change: returns whether an earlier step has yet to make a change whose effect on sshd is not known.
may_sshd_change() {
    will_provide change || will_provide command || will_provide removal
}

# has_rsa_host_key: returns whether sshd is configured to offer that key. If not, $actual has the error or its settings.
has_rsa_host_key() {
    actual=$(ssh-keygen -l -f "$ssh_dir/ssh_host_rsa_key.pub" 2>&1) || return 1
    actual=$(print_sshd_settings - 0.0.0.0 | grep -e '^hostkey')
    if [ -z "$actual" ]; then
        # Among the requirements, need_valid_sshd_config reports that.
        [ "$phase" = need ] || sshd_accepts
        return
    fi
    # Old versions do not print the algorithms.
    printf '%s\n' "$actual" |
        awk '$1 == "hostkeyalgorithms" && "," $2 "," !~ /,(ssh-rsa|rsa-sha2-[0-9]+),/ { exit 1 }' || return 1
    # With HostKeyAgent, a file has only the public key.
    printf '%s\n' "$actual" | sed -n 's/^hostkey //p' | while read -r host_key_path; do
        if [ ! -e "$host_key_path" ]; then continue; fi
        grep -s -e '^ssh-rsa ' "$host_key_path" || try_query ssh-keygen -y -P '' -f "$host_key_path"
    done | grep -F -e "$(get_rsa_host_key)" >/dev/null
}

# get_rsa_host_key: prints the type and the data of the public key, or "none".
get_rsa_host_key() {
    awk '$1 == "ssh-rsa" && !key { key = $1 " " $2 } END { print (key ? key : "none") }' "$ssh_dir/ssh_host_rsa_key.pub"
}

# predict_membership create|join: in check, reports the changes to corosync that apply makes once this node is a member.
# pvecm starts corosync, but does not enable it.
predict_membership() {
    if [ "$call" != check ]; then return 0; fi
    new_membership=$1
    want_units required boot corosync
    conditionally differs corosync start '' set_unit corosync start
}

# in_quorum: returns whether this node is a quorate member, and has the corosync files for the next boot.
in_quorum() {
    own_view=$(read_members)
    case $own_view in *"${line_break}node $node "*) ;; *) own_view='' ;; esac
    if ! is_quorate_view "$own_view" "$cluster"; then
        actual=$(describe_member_states)
        return 1
    fi
    actual=''
    if cmp -s /etc/pve/corosync.conf /etc/corosync/corosync.conf; then
        [ -s /etc/corosync/authkey ]
    else
        actual=$(difference /etc/pve/corosync.conf /etc/corosync/corosync.conf)
        return 1
    fi
}

# describe_member_states: prints which members this node sees, for a failure.
describe_member_states() {
    online_members=$(list_member_nodes online | paste -s -d ' ' -)
    offline_members=$(list_member_nodes offline | paste -s -d ' ' -)
    if [ -z "$online_members$offline_members" ]; then
        printf '%s\n' 'pve-cluster is stopped, or is not connected to corosync'
    else
        has_quorum || printf '%s' 'no quorum; ' # mark_outages looks for this start
        printf '%s\n' "online: ${online_members:--}; offline: ${offline_members:--}"
    fi
}

# expect_quorum: waits until this node is a member with quorum, then backs up /etc/pve in /var/lib/pvegen.
expect_quorum() {
    need_quorum
    # For a few seconds after a boot pmxcfs has not connected to corosync, and shows version 0 and no cluster.
    if is_verifying && [ "$(read_members)" = 'version 0' ]; then within 15 in_quorum; fi
    no_quorum_advice='See: pvecm status; journalctl -b -u corosync -u pve-cluster. Check that UDP ports 5404 to 5412 are open between the nodes (before Proxmox VE 6 also for multicast), and that clocks and MTU match. /etc/corosync needs the cluster'\''s authkey, and the same corosync.conf as /etc/pve: restarting pve-cluster copies it if the config_version in /etc/pve is higher.'
    if { is_applying || is_verifying; } && ! has_quorum; then
        no_quorum_advice="$no_quorum_advice $(advise_on_lost_members)"
    fi
    expect --fault "cluster.in_quorum|node=$node|cluster=$cluster" "$node has no quorum in cluster $cluster, or its files in /etc/corosync are missing or outdated" \
        "$node is in cluster $cluster, with quorum, and can write to /etc/pve" "$limit_quorum" "$no_quorum_advice" in_quorum
    if [ "$phase" = need ] || ! is_member; then return 0; fi
    if [ "$call" = apply ]; then with_commands_allowed copy_cluster; fi
    report_quorum_conflicts '' --fault 'quorum.options' 'corosync.conf has a quorum option that does not fit the cluster' \
        'the quorum options in corosync.conf fit the cluster'
    warn_of_unknown_quorum_options
    if [ "$call" != verify ] || are_members_online; then return 0; fi
    expect --fault 'cluster.votes' 'corosync expects fewer votes than the cluster has' \
        'corosync expects the votes of all nodes' 0 'The expected votes were lowered (pvecm expected), so this node can lose quorum at its next reboot. Start the nodes that are off, or remove them from the cluster. See: pvecm status' has_configured_votes
    # A scheduled check reports them in the step "watch". A member that has just started needs a moment to connect.
    if [ -z "${watching:-}" ] && ! within 3 are_members_online; then report_offline_members; fi
}

# are_members_online: returns whether this node sees all members of its cluster, described or not.
are_members_online() {
    [ -z "$(list_member_nodes offline)" ]
}

# report_offline_members: reports a failure for each member that is offline.
report_offline_members() {
    for offline_member in $(list_member_nodes offline); do
        expect --fault "watch.up|name=$offline_member" "$offline_member is offline" \
        "node $offline_member is online" 0 "Is $offline_member powered on? If so, see there: pvecm status; journalctl -b -u corosync -u pve-cluster. If it is permanently gone, remove it from the description, and from the cluster as the Proxmox VE manual describes." false
    done
}

# has_configured_votes: returns false after "pvecm expected", whose quorum ends when corosync restarts. The two options
# let corosync itself expect fewer votes (votequorum(5)).
has_configured_votes() {
    look_member
    case $corosync_options in *'quorum expected_votes '* | *'quorum last_man_standing 1'*) return 0 ;; esac
    actual=$(pvecm status 2>/dev/null | parse_votes | sed -n 's/^expected /expected votes: /p')
    [ -z "$actual" ] || [ "${actual##* }" -ge "$corosync_votes" ]
}

# expect_own_certificate ADDRESS: tests that pveproxy has loaded this node's certificate.
expect_own_certificate() {
    expect --fault 'manager.shows' 'the web interface presents a certificate that the other nodes do not expect' \
        'the web interface presents the certificate that the other nodes expect' "$limit_api" 'pveproxy has not loaded the new certificate, so the web interfaces of the other nodes cannot reach this node. Run: systemctl reload-or-restart pvedaemon pveproxy' shows_own_certificate "$1"
}

# shows_own_certificate ADDRESS: returns whether the web interface presents the certificate that the other nodes expect.
# It also succeeds if none is presented. A custom certificate takes precedence (PVE/Cluster.pm, get_node_fingerprint).
shows_own_certificate() {
    certificate_there=$(connect_to_pveproxy "$(get_web_address "$1")" </dev/null |
        openssl x509 2>/dev/null | tr -d '\n')
    certificate=/etc/pve/local/pveproxy-ssl.pem
    if [ ! -f "$certificate" ]; then certificate=/etc/pve/local/pve-ssl.pem; fi
    query_file "$certificate" | tr -d '\r\n' | grep -F -e "$certificate_there" >/dev/null
}

# call_keys: prints this node's public keys, as lines for its [[node]] table in the description.
call_keys() {
    need_this_host
    if [ ! -r /root/.ssh/id_rsa.pub ]; then end_call 1 'root has no SSH key on this node yet; to create one: pvecm updatecerts'; fi
    printf '# [[node]] %s\nssh_user_key = "%s root@%s"\nssh_host_keys = [\n' \
        "$node" "$(cut -d ' ' -f 1,2 /root/.ssh/id_rsa.pub)" "$node"
    sed -n -E 's/^(ssh-rsa|ssh-ed25519|ecdsa-sha2-nistp[0-9]+) ([^ ]+).*/    "\1 \2",/p' "$ssh_dir"/ssh_host_*_key.pub
    printf ']\n'
}

# --- State-changing functions of cluster membership

# run_pvecm WORD...: backs up /etc/pve, then runs pvecm. ^C does not reach pvecm, because timeout gives it its own
# process group.
run_pvecm() {
    copy_cluster
    run pvecm ${password:+with_password} timeout -k 10 "$limit_join" pvecm "$@"
}

# copy_cluster: backs up /etc/pve and corosync's key and configuration to copies/DATE. The last five distinct copies are
# kept.
copy_cluster() {
    copies=$state_dir/copies
    new_copy=$copies/$(date -u +%Y-%m-%dT%H%M%SZ)
    last_copy=$(list_copies_by_age "$new_copy" | head -n 1)
    umask 077
    { rm -rf "$copies/.new" && mkdir -p "$copies/.new"; } || cannot_write "$copies"
    run sqlite3 copy_cluster_state "$copies/.new" ||
        stop 'cannot back up the database of /etc/pve' "Fix the error that is shown, if any. To test the database: sqlite3 $copies/.new/config.db 'PRAGMA quick_check'. Earlier copies stay in $copies." "$run_output"
    flush_all
    { rm -rf "$new_copy" && mv "$copies/.new" "$new_copy"; } || cannot_write "$copies"
    umask 022
    # An identical copy replaces the previous one. Within one second, both have the same name.
    if [ "$new_copy" != "$last_copy" ] && diff -r -q "$new_copy" "$last_copy" >/dev/null 2>&1; then
        rm -r "$last_copy"
    fi
    list_copies_by_age "$new_copy" | tail -n +6 | xargs -r rm -r
}

# list_copies_by_age NEW: prints all copies, newest first.
list_copies_by_age() {
    find "${1%/*}" -maxdepth 1 -name '2*' 2>/dev/null | sort_copies_by_age "$1"
}

