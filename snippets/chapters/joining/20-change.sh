# What a join changes, here and on the member.

# join_cluster [OPTION...]: joins through the member, which is asked first.
join_cluster() {
    prepare_join
    within "$limit_ssh" ask_member
    if [ "$answer-$trust" = out-password ]; then send_key; fi
    judge_member || stop "$wrong" "$wrong_do"
    warn_of_storage_changes
    lock_join
    add_node ask_member "$@"
}

# prepare_join: stops where a join cannot begin, or would throw away what pmxcfs, if it was down before, shows only now.
prepare_join() {
    before_pvecm stop 'names root-login'
    within "$limit_unit" pmxcfs_is_up ||
        stop {{ m("cluster.no_pmxcfs") }} {{ m("unit.run_failed_do", unit="pve-cluster") }}
    valuables=$(valuables)
    if [ -n "$valuables" ]; then stop {{ m("cluster.valuables") }} {{ m("cluster.valuables_do", found=v("$valuables")) }}; fi
}

# send_key: sends root's public key to the member; its password is asked for by ssh itself, on the terminal.
send_key() {
    announce {{ m("join.asks", member=v("$join_member")) }}
    # shellcheck disable=SC2016 # for the member's shell
    ssh -o ConnectTimeout="$limit_ssh" -o ServerAliveInterval=5 "root@$join_address" '
        umask 077
        mkdir -p .ssh
        key=$(cat)
        grep -q -s -F -x -e "$key" .ssh/authorized_keys || printf "\n%s\n" "$key" >>.ssh/authorized_keys' \
        </root/.ssh/id_rsa.pub 8>&- 9>&-
    case $? in
        0) ask_member ;;
        255) wrong_do={{ m("join.no_password_do", member=v("$join_member"), minutes=v("$open_minutes")) }} ;;
        # Its authorized_keys are the cluster's, and cannot be written.
        *)
            stop {{ m("join.no_quorum", member=v("$join_member")) }} {{ m("join.no_quorum_do", member=v("$join_member"), node=v("$node")) }}
            ;;
    esac
}

# lock_join: keeps other nodes from joining: two that join at once hang both, whichever members they join through. A
# folder in /etc/pve, which all members share, names the one that joins; one that is older than a join can take holds
# nobody.
lock_join() {
    minutes=$(((limit_join + limit_quorum) / 60 + 1))
    undo=unlock_join
    if holder=$(ssh_to "$join_address" "
        cd /etc/pve/priv || exit
        if grep -q -x $node pvegen-join/node || [ -n \"\$(find pvegen-join -prune -mmin +$minutes)\" ]; then
            rm -r pvegen-join
        fi
        if ! mkdir pvegen-join; then
            cat pvegen-join/node
            exit 1
        fi
        echo $node >pvegen-join/node" 2>/dev/null); then
        # The member would count this node in, and rsync then fail at the text (compat.c: setup_protocol).
        if [ -n "$holder" ]; then stop {{ m("join.prints", member=v("$join_member")) }} {{ m("join.prints_do", member=v("$join_member"), text=v("$holder")) }}; fi
        return 0
    fi
    undo=''
    if [ -z "$holder" ]; then
        stop {{ m("join.no_quorum", member=v("$join_member")) }} {{ m("join.no_quorum_do", member=v("$join_member"), node=v("$node")) }}
    fi
    stop {{ m("join.locked", holder=v("$holder")) }} {{ m("join.locked_do", member=v("$join_member"), minutes=v("$minutes")) }}
}

# unlock_join: lets others join, for this node did not get into the cluster.
unlock_join() {
    undo=''
    ssh_to "$join_address" "cd /etc/pve/priv && grep -q -x $node pvegen-join/node && rm -r pvegen-join" >/dev/null 2>&1
}

# add_node ASK [OPTION...]: runs pvecm, whose exit status and words are no proof: the state is.
add_node() {
    join_ask=$1
    shift
    # A join puts the cluster's keys in place of those that /etc/pve has here. While that is away, sshd finds them
    # by the second name that it looks for.
    keys=/root/.ssh/authorized_keys
    if [ -L "$keys" ] && [ -s "$keys" ] && [ ! -e "$keys.pvegen" ]; then
        (umask 077 && cat "$keys" >"$keys.pvegen") || cannot_write /root/.ssh
        ln -s authorized_keys.pvegen /root/.ssh/authorized_keys2 2>/dev/null
    fi
    run_pvecm add "$join_address" "$@"
    if within 5 is_member; then
        undo=''
        return 0
    fi
    if [ -s "$keys" ]; then drop_keys; fi
    # What is wrong now may be what a join leaves that was broken off half way.
    "$join_ask"
    if judge_member; then
        wrong={{ m("join.failed") }} wrong_do={{ m("join.failed_do", said=v("$run_output")) }}
    fi
    stop "$wrong" "$wrong_do"
}

# finish_join: has Proxmox VE add the keys in authorized_keys.org to the cluster's, and lets the next node join.
finish_join() {
    if [ -e /root/.ssh/authorized_keys.pvegen ]; then
        cp /root/.ssh/authorized_keys.pvegen /root/.ssh/authorized_keys.org || return 1
    fi
    run pvecm pvecm updatecerts && run pveproxy systemctl try-restart pveproxy || return 1
    drop_keys
    if [ "$(cat /etc/pve/priv/pvegen-join/node 2>/dev/null)" = "$node" ]; then
        rm -r /etc/pve/priv/pvegen-join
    fi
    if has_lock; then run pvesh pvesh delete /access/groups/pvegen-join; fi
}

# drop_keys: removes the copy of root's keys that sshd looked at while /etc/pve was away.
drop_keys() {
    rm -f /root/.ssh/authorized_keys.pvegen
    if [ "$(readlink /root/.ssh/authorized_keys2)" = authorized_keys.pvegen ]; then
        rm -f /root/.ssh/authorized_keys2
    fi
}
