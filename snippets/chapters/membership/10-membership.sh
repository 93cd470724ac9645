# ---------------------------------------------------------------------------
# A member of a cluster: root of one node gets into the others, corosync connects them, and pmxcfs may write.
# CHAPTER membership {{ digest }}

# need_earlier_steps [ADDRESS]: what pvecm needs of steps that --only or --from leaves out.
need_earlier_steps() {
    if [ "$phase" = want ] || is_member; then return 0; fi
    before_pvecm need_failed "${step_names%%"$only$from"*}" "${1:-}"
}

# before_pvecm need_failed|stop STEPS [ADDRESS]: calls need_failed or stop if one of these steps has not done its work:
# pvecm writes down for good which address the node's name has, and opens root's login.
before_pvecm() {
    if is_word names "$2" && ! { resolves_to_own "$node" && [ "$actual" = "${3:-$actual}" ]; }; then
        too_early={{ m("cluster.names_first", node=v("$node"), found=v("$actual")) }}
    elif is_word root-login "$2" && [ "$(root_login)" != yes ] &&
        ! grep -q -F -x -e "# BEGIN pvegen $cluster: root login" "$sshd_config"; then
        too_early={{ m("cluster.login_first") }}
    else
        return 0
    fi
    "$1" "$too_early" {{ m("cluster.steps_first_do", again=v("$again")) }}
}

# in_quorum: tells whether pmxcfs has this node in the cluster and may write, and the next boot finds corosync's files.
in_quorum() {
    actual=$(members)
    case $actual in *"\"cluster\":{\"name\":\"$cluster\""*'"quorate":1'*"\"$node\":{"*) ;; *) return 1 ;; esac
    actual=$(diff /etc/pve/corosync.conf /etc/corosync/corosync.conf 2>&1) && [ -s /etc/corosync/authkey ]
}

# expect_quorum: waits until this node is in the cluster, with quorum; then copies what can bring back a dead one.
expect_quorum() {
    # For some seconds after a boot pmxcfs has not found corosync, says version 0 and knows of no cluster.
    if [ "$call $phase" = 'verify want' ] && members | grep -q -e '"version":0}'; then within 15 in_quorum; fi
    expect {{ check("cluster.in_quorum", node=v("$node"), cluster=v("$cluster")) }} "$limit_quorum" \
        {{ m("cluster.in_quorum_do") }}" $removed_do" in_quorum
    if [ "$phase" = need ] || ! is_member; then return 0; fi
    if [ "$call" = apply ]; then copy_cluster; fi
    if [ "$call" = verify ] && members | grep -q -F -e '"online":0'; then
        expect {{ check("cluster.votes") }} 0 {{ m("cluster.votes_do") }} has_configured_votes
    fi
}

# has_configured_votes: returns false after "pvecm expected", whose quorum ends when corosync restarts. The two options
# let corosync itself expect fewer votes (votequorum(5)).
has_configured_votes() {
    if grep -q -E -e '^[[:blank:]]*(expected_votes:|last_man_standing: *1)' "$member_file"; then return 0; fi
    votes_configured=$(awk '$1 == "quorum_votes:" { sum += $2 } END { print sum + 0 }' "$member_file")
    actual=$(pvecm status 2>/dev/null | grep -e '^Expected votes:')
    [ -z "$actual" ] || [ "${actual##* }" -ge "$votes_configured" ]
}

# shows_own_certificate ADDRESS: tells whether the web interface there shows the one that the other nodes
# accept, or nothing at all. A custom certificate takes precedence (PVE/Cluster.pm, get_node_fingerprint).
shows_own_certificate() {
    certificate_there=$(timeout 10 openssl s_client -connect "$1:8006" </dev/null 2>/dev/null |
        openssl x509 2>/dev/null | tr -d '\n')
    certificate=/etc/pve/local/pveproxy-ssl.pem
    if [ ! -f "$certificate" ]; then certificate=/etc/pve/local/pve-ssl.pem; fi
    tr -d '\r\n' 2>/dev/null <"$certificate" | grep -F -e "$certificate_there" >/dev/null
}

# expect_logins: has verify log in to every node that is up, as Proxmox VE does.
expect_logins() {
    if [ "$call $phase" != 'verify want' ]; then return 0; fi
    for other in $other_nodes; do
        if ! members | grep -q -e "\"${other%%=*}\":{[^}]*\"online\":1"; then continue; fi
        name_to_ssh "$other"
        expect {{ check("ssh.reaches", name=v("${other%%=*}")) }} 0 \
            {{ m("ssh.reaches_do", address=v("${other#*=}"), options=v("$ssh_options")) }} logs_in "$other"
    done
}

# logs_in NAME=ADDRESS: tells whether the consoles' ticket arrives, and no other text: migrations would fail of that.
logs_in() {
    actual=$(ssh_to "$1" printenv LC_PVE_TICKET 2>/dev/null)
    [ "$actual" = pvegen ]
}

# call_keys: prints this node's public keys, as lines for its table in the description.
call_keys() {
    need_this_host
    if [ ! -r /root/.ssh/id_rsa.pub ]; then end_call 1 {{ m("keys.none") }}; fi
    printf '# [[node]] %s\nssh_user_key = "%s root@%s"\nssh_host_keys = [\n' \
        "$node" "$(cut -d ' ' -f 1,2 /root/.ssh/id_rsa.pub)" "$node"
    sed -n -E 's/^(ssh-rsa|ssh-ed25519|ecdsa-sha2-nistp[0-9]+) ([^ ]+).*/    "\1 \2",/p' "$ssh_dir"/ssh_host_*_key.pub
    printf ']\n'
}
