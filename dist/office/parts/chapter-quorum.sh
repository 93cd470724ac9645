# ---------------------------------------------------------------------------
# Quorum as a requirement. Without it /etc/pve is read-only, and a run would stop after its local changes.
# CHAPTER quorum 5f932563f3bd6a048885fdb76adaf6ed9574b4bb0e4bd63bc9818280c20d8475

# need_quorum: requires that this node does not lack quorum because other members are offline. It is tested once in a
# run. Other causes, such as a stopped corosync, are left to the steps that repair them.
need_quorum() {
    if ! is_testing_changes || [ -n "${is_quorum_tested:-}" ]; then return 0; fi
    is_quorum_tested=yes
    if [ ! -e /etc/pve/corosync.conf ] || has_quorum; then return 0; fi
    systemctl is-active --quiet corosync || return 0
    # Members that have just started need a moment to connect. A refused run checks single steps, which must not wait.
    quorum_wait=$((limit_quorum < 15 ? limit_quorum : 15))
    if [ -z "$only" ] && within "$quorum_wait" has_quorum; then return 0; fi
    absent_members=$(list_member_nodes offline | grep -v -x -F -e "$node" | paste -s -d ' ' -)
    if [ -z "$absent_members" ]; then return 0; fi
    need_failed --fault "quorum.missing|node=$node" "$node has no quorum, so /etc/pve is read-only. These members are offline: $absent_members" \
        "$(advise_on_absent_members "$absent_members"; advise_on_repair_steps)"
}

# advise_on_absent_members NAMES: prints how to regain quorum. Only a member that runs can have removed this node.
advise_on_absent_members() {
    running_members='' is_any_member_off=''
    for absent_member in $1; do
        absent_address=$(printf '%s\n' "$other_nodes" | tr ' ' '\n' | sed -n "s/^$absent_member=//p")
        if timeout 5 ping -n -c 1 -W 1 "${absent_address:-$absent_member}" >/dev/null 2>&1; then
            running_members="$running_members $absent_member"
        else
            is_any_member_off=yes
        fi
    done
    if [ -n "$is_any_member_off" ]; then printf '%s\n' 'Start the members that are off, or repair their network. For a dead node, follow docs/dead-cluster.md, which begins with: sh dead_cluster.sh'; fi
    if [ -n "$running_members" ]; then
        printf '%s\n' "These members answer pings, but corosync does not reach them: ${running_members# }. Check that corosync runs there, and that UDP ports 5404 to 5412 are open between the nodes. See on each node: pvecm status; journalctl -b -u corosync. If they were reinstalled, run here: sh dead_cluster.sh."" $removed_do"
    fi
}

# advise_on_repair_steps: prints the command for each step that has changes, and may reconnect this node.
advise_on_repair_steps() {
    if [ -n "$only" ] || [ ! -f "$script_file" ]; then return 0; fi
    for repair_step in $step_names; do
        is_word "$repair_step" 'address bridge resolver names' || continue
        repair_options="--only $repair_step${take_back:+ --take-back}${overwrite:+ --overwrite}"
        # shellcheck disable=SC2086 # split into words on purpose
        /bin/sh "$script_file" check $repair_options </dev/null >/dev/null 2>&1 8>&- 9>&-
        if [ "$?" = 2 ]; then # changes are pending
            printf '%s\n' "The step $repair_step has changes that may restore quorum. To make them now, run: sh $again apply $repair_options"
        fi
    done
    printf '%s\n' 'Steps that change only this node still run with --only. Cluster-wide users, tokens and keys cannot be revoked without quorum.'
}

