# --- State-changing functions of a join, on this node and on the member
# The member is $join_member at $join_address. ask_member sets $answer to the result of root's key login there; "out"
# means denied. judge_member sets $wrong and $wrong_do, a fault and its fix. $undo is called if the run ends early.
{!# $trust is "password" if the description lacks the nodes' SSH keys. The $limit_ variables are time limits in
    seconds, and "within SECONDS COMMAND" retries a command until it succeeds. #!}

# join_cluster [OPTION...]: checks the member, then joins through it over SSH.
join_cluster() {
    prepare_join
    within "$limit_ssh" ask_member
    if [ "$answer" = out ] && [ "$trust" = password ]; then send_key; fi
    judge_member || stop "$wrong" "$wrong_do" "${login_error:-}"
    stop_for_unsafe_links
    judge_member_logins || stop "$wrong" "$wrong_do" "$login_error"
    warn_of_foreign_storages
    lock_join
    add_node ask_member "$@"
}

# prepare_join: stops if the join cannot begin or would discard data. /etc/pve is checked again, because pmxcfs may have
# been down during the requirements.
prepare_join() {
    before_pvecm stop 'names root-login'
    within "$limit_unit" pmxcfs_is_up ||
        stop {{ m("cluster.no_pmxcfs") }} {{ m("unit.run_failed_do", unit="pve-cluster") }}
    valuables=$(list_data_lost_by_join)
    if [ -n "$valuables" ]; then stop {{ m("cluster.valuables") }} {{ m("cluster.valuables_do", found=v("$valuables")) }}; fi
}

{!# $member_socket is the control socket of an earlier password login of this run. #!}
# send_key: copies root's public key to the member. ssh asks for the password, unless the requirements have logged in.
send_key() {
    if [ ! -S "${member_socket:-}" ]; then announce {{ m("join.asks", member=v("$join_member")) }}; fi
    # shellcheck disable=SC2016 # for the member's shell
    key_error=$(ssh -o ConnectTimeout="$limit_ssh" -o ServerAliveInterval=5 -S "${member_socket:-none}" \
        "root@$join_address" '
        exec 2>&1
        umask 077
        mkdir -p .ssh
        key=$(cat)
        grep -q -s -F -x -e "$key" .ssh/authorized_keys || printf "\n%s\n" "$key" >>.ssh/authorized_keys' \
        </root/.ssh/id_rsa.pub 8>&- 9>&-)
    case $? in
        0) ask_member ;;
        255) wrong_do={{ m("join.no_password_do", member=v("$join_member"), minutes=v("$open_minutes")) }} ;;
        # The member's authorized_keys is in /etc/pve, which is read-only without quorum.
        *)
            stop {{ m("join.key_unwritten", member=v("$join_member")) }} {{ m("join.no_quorum_do", member=v("$join_member"), node=v("$node")) }} "$key_error"
            ;;
    esac
}

# lock_join: takes the cluster-wide join lock, because two simultaneous joins both hang, even through different members.
# The lock is a directory in /etc/pve that names the joining node. It expires after the longest time that a join can
# take.
lock_join() {
    minutes=$(((limit_join + limit_quorum) / 60 + 1))
    undo=unlock_join
    # The command takes over this node's own lock, or an expired one. It prints the holder of any other, and fails.
    if holder=$(try_query ssh_to "$join_address" "
        cd /etc/pve/priv || exit
        if grep -q -s -x $node pvegen-join/node ||
            [ -n \"\$(find pvegen-join -prune -mmin +$minutes 2>/dev/null)\" ]; then
            rm -r pvegen-join
        fi
        if ! mkdir pvegen-join; then
            cat pvegen-join/node 2>/dev/null
            exit 1
        fi
        echo $node >pvegen-join/node"); then
        # Any output now comes from the member's login scripts. The member would add this node, and rsync would then
        # fail on that text (compat.c: setup_protocol).
        if [ -n "$holder" ]; then stop {{ m("join.prints", member=v("$join_member")) }} {{ m("join.prints_do", member=v("$join_member"), text=v("$holder")) }}; fi
        return 0
    fi
    undo=''
    if [ -z "$holder" ]; then
        stop {{ m("join.no_lock", member=v("$join_member")) }} {{ m("join.no_quorum_do", member=v("$join_member"), node=v("$node")) }}
    fi
    stop {{ m("join.locked", holder=v("$holder")) }} {{ m("join.locked_do", member=v("$join_member"), minutes=v("$minutes")) }}
}

# unlock_join: releases the join lock after a failed join.
unlock_join() {
    undo=''
    ssh_to "$join_address" "cd /etc/pve/priv && grep -q -x $node pvegen-join/node && rm -r pvegen-join" >/dev/null 2>&1
}

# add_node QUERY-FUNCTION [OPTION...]: runs pvecm add. The result is read from the cluster state, because pvecm's status
# and output are unreliable.
add_node() {
    join_ask=$1
    shift
    record_installer_storages
    # A join replaces the keys in /etc/pve with the cluster's. While /etc/pve is unmounted, sshd finds a copy of them
    # under its second default name, authorized_keys2.
    keys=/root/.ssh/authorized_keys
    # pvecm add would merge these files into the cluster's keys, revoked ones included (setup_ssh_keys and
    # ssh_merge_keys in PVE::Cluster::Setup). They are merged into this node's own /etc/pve first.
    if [ -e "$keys.org" ] || { [ -f "$keys" ] && [ ! -L "$keys" ]; }; then
        run pvecm pvecm updatecerts || stop {{ m("join.failed") }} {{ m("join.failed_do", said=v("$run_output")) }}
    fi
    if [ -L "$keys" ] && [ -s "$keys" ] && [ ! -e "$keys.pvegen" ]; then
        (umask 077 && cat "$keys" >"$keys.pvegen") || {
            # The next run would take an incomplete copy for the keys.
            remove_key_backup
            cannot_write /root/.ssh
        }
        ln -s authorized_keys.pvegen /root/.ssh/authorized_keys2 2>/dev/null
    fi
    run_watched_join "$@"
    if within 5 is_member; then
        undo=''
        return 0
    fi
    if [ -s "$keys" ]; then remove_key_backup; fi
    forget_installer_storages
    # Query the member again: a partial join may have left a state that needs its own advice.
    "$join_ask"
    if judge_member; then
        wrong={{ m("join.failed") }} wrong_do={{ m("join.failed_do", said=v("$run_output")) }}
    fi
    stop "$wrong" "$wrong_do" "${login_error:-}"
}

# finish_join: makes Proxmox VE merge authorized_keys.org into the cluster's keys, and releases the join lock. The
# storages come last, so that a failure of theirs blocks no other join.
finish_join() {
    if [ -e /root/.ssh/authorized_keys.pvegen ]; then offer_earlier_keys || return 1; fi
    run pvecm pvecm updatecerts && run pveproxy systemctl try-restart pveproxy || return 1
    remove_key_backup
    if [ "$(cat /etc/pve/priv/pvegen-join/node 2>/dev/null)" = "$node" ]; then
        rm -r /etc/pve/priv/pvegen-join
    fi
    if holds_join_lock; then run pvesh pvesh delete /access/groups/pvegen-join || return 1; fi
    keep_installer_storages
}

# remove_key_backup: removes the copy of root's authorized keys that sshd used during the join.
remove_key_backup() {
    rm -f /root/.ssh/authorized_keys.pvegen
    if [ "$(readlink /root/.ssh/authorized_keys2)" = authorized_keys.pvegen ]; then
        rm -f /root/.ssh/authorized_keys2
    fi
}
