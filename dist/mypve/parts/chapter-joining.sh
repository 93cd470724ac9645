# ---------------------------------------------------------------------------
# Joining a cluster through one of its members. The member is checked first, and only one node joins at a time.
# CHAPTER joining fdcd4e6483f9ddd32061e70e68990f01ec46b10be457bac5dddf3bb5bbc12c24

# want_joined ADDRESS MEMBER [OPTION...]: ensures that this node is in the cluster, by joining through the member over
# SSH.
want_joined() {
    join_address=$1 join_member=$2
    shift 2
    if [ "$phase" = need ]; then
        need_joinable
        # Report the remains of an interrupted join only once: the member's answer would show the same fault.
        if [ ! -e /etc/corosync/authkey ]; then need_member; fi
    elif is_member; then
        same "this node is in cluster $cluster"
    else
        if [ "$call" = check ]; then warn_of_storages_at_risk; fi
        differs --fault "cluster.not_member|cluster=$cluster" "this node is not in cluster $cluster" "cluster $cluster" \
            "run pvecm add $join_address $* (irreversible)" '' join_cluster "$@"
        predict_membership join
    fi
}

# describe_join_cluster [OPTION...]: describes a join over ssh, for a plan.
describe_join_cluster() {
    print_join_details /etc/pve/priv/pvegen-join "$@"
    if [ "$trust" = password ]; then printf 'member %s: %s\n' "$join_member" 'add root'\''s public key to /etc/pve/priv/authorized_keys, unless it is already listed'; fi
}

# print_join_details LOCK [OPTION...]: prints the command of a join and its writes on the member, for a plan.
print_join_details() {
    join_lock=$1
    shift
    printf '%s\n' "cluster $cluster" 'mark irreversible'
    print_plan_command run pvecm add "$join_address" "$@"
    printf 'info %s\n' 'The cluster'\''s /etc/pve replaces the one on this node. pvegen keeps a backup of the old one.'
    printf 'member %s: %s\n' "$join_member" "create the lock $join_lock, which is removed after the join" \
        "$join_member" "add $node to corosync.conf, and its keys and certificate to /etc/pve"
}

# need_joinable: requires that nothing on this node prevents a join.
need_joinable() {
    if is_member; then return 0; fi
    need --fault 'join.nothing_left' 'this node has leftover files from an interrupted cluster join' \
        'this node has no leftover files from an interrupted cluster join' "/etc/corosync/authkey exists, but the node is in no cluster. On a member, see: pvecm nodes. If $node is listed, run there: pvecm delnode $node. Then move the remaining files away here: systemctl stop corosync; mv /etc/corosync/authkey /root/; rm -f /etc/corosync/corosync.conf" test ! -e /etc/corosync/authkey
    valuables=$(list_data_lost_by_join)
    need --fault 'cluster.nothing_to_lose' 'joining would delete guests or settings from /etc/pve' \
        'joining would delete nothing important from /etc/pve' "Back up guests and remove them here, then restore them after joining. If another node also uses a guest's disks, only move its .conf file away. Other settings are replaced by the cluster's: note them down and remove them here. Found in /etc/pve: $valuables" test -z "$valuables"
}

# list_data_lost_by_join: prints the contents of /etc/pve that a join would discard: guests, storages, users and rules.
list_data_lost_by_join() {
    cd /etc/pve 2>/dev/null || return 0
    # used-guest-ids also lists the numbers of destroyed guests (register_used_id in PVE::GuestID).
    find . -type f -size +0 ! -path ./virtual-guest/used-guest-ids '(' \
        -path './nodes/*.conf' -o -path '*/virtual-guest/*' -o -path '*/acme/*' -o -path '*/ceph*' -o \
        -name config -o -name 'pveproxy-ssl.*' -o -name '*.fw' -o -name multipath-overrides.conf -o \
        -name '*.cfg' ! -name datacenter.cfg ! -name storage.cfg ! -name user.cfg ')' 2>/dev/null
    # A fresh installation has a keyboard layout, local storages, the root user and an empty backup schedule.
    grep -s -H -v -E -e '^(keyboard:|#|[[:blank:]]*$)' datacenter.cfg
    [ ! -e storage.cfg ] || awk "$awk_sections"'
        Key == "" && SectionId !~ /^local(-lvm|-zfs|-btrfs)?$/ { print FILENAME ":" $0 }' storage.cfg
    [ ! -e user.cfg ] || awk "$awk_users"'!/^user:root@pam:/ { print FILENAME ":" $0 }' user.cfg
    grep -s -H -E -e '^[^#[:blank:]=]+[[:blank:]].* root ' vzdump.cron
}

# need_member: requires that this node may join through the member, once this node has its described address.
need_member() {
    if [ "$call" != apply ] || is_member || ! has_own_address; then return 0; fi
    within 2 ask_member
    # This run may still install a host key from the description.
    if [ "$answer" = out ] || [ "$answer-$trust" = other-keys ] || judge_member; then
        point ok "$step: ""member $join_member responds"
    else
        need_failed "$wrong" "$wrong_do"
    fi
}

# has_own_address: returns whether an interface has the described address of this node.
has_own_address() {
    ip -o address show | grep -q -F -e " $own_address/"
}

# ask_member: sets $member_said to the member's state, as "KEY VALUE" lines, and $answer to the result of root's key
# login: in, out (denied), other (unexpected host key) or silent. Fails only if the member is silent, as it briefly is
# after sshd reloads. Nothing else is retried, because OpenSSH 9.8 blocks clients that fail too often.
ask_member() {
    if member_said=$(ssh_to "$join_address" "$(print_member_query)" 2>&1); then
        # The member's files are replaced by "ringNUMBER ADDRESS", "qdevice yes" and "storage ID NODES".
        member_said=$(
            printf '%s\n' "$member_said" | grep -v -e '^corosync.conf ' -e '^storage.cfg '
            printf '%s\n' "$member_said" | sed -n 's/^corosync.conf //p' | {
                load_corosync_conf
                printf '%s' "$corosync_links" | sed 's/^[^ ]* /ring/'
                if [ -n "$corosync_qdevice" ]; then echo 'qdevice yes'; fi
            }
            get_member_value storage.cfg | parse_storages | awk '$1 ~ /^local-/ { print "storage", $1, $5 }'
        )
        answer=in
        return 0
    fi
    case $member_said in
        *'IDENTIFICATION HAS CHANGED'*)
            answer=other
            wrong="the SSH host key of $join_member differs from the one that this node knows" wrong_do="Compare the fingerprints. On $join_member itself: ssh-keygen -l -f $ssh_dir/ssh_host_rsa_key.pub; here: ssh-keyscan -t rsa $join_address | ssh-keygen -l -f -. If they differ, another machine is using this address: do not continue. If they match, $join_member was reinstalled: correct ssh_host_keys if the description has it; otherwise remove the old key here: ssh-keygen -R $join_address"
            ;;
        *denied* | *'verification failed'* | *'authentication failures'*)
            answer=out
            wrong="root cannot log in to $join_member" wrong_do="Check that this node's key is in the description, and that the script of $join_member was applied after the key was added. See: ssh -o BatchMode=yes root@$join_member true"
            ;;
        *)
            answer=silent
            wrong="member $join_member does not respond" wrong_do="Is $join_member up, and was its script applied first? Set up the nodes in the order of the description."
            return 1
            ;;
    esac
}

# print_member_query: prints the commands that ask_member runs on the member.
print_member_query() {
    cat <<END
echo
date '+time %s'
dpkg-query -W -f 'version \${Version}\\n' pve-manager 2>/dev/null || rpm -q --qf 'version %{VERSION}\\n' pve-manager
echo "members \$(tr -d ' \\t\\n' </etc/pve/.members)"
sed 's/^/corosync.conf /' /etc/pve/corosync.conf
find /etc/pve/nodes/$node -name '*.conf'
awk '{ print "storage.cfg", \$0 }' /etc/pve/storage.cfg 2>/dev/null
cat /etc/machine-id $ssh_dir/ssh_host_*_key.pub
:
END
}

# judge_member: returns whether this node may join through the member. If not, sets $wrong to the fault, and $wrong_do
# to the fix.
judge_member() {
    if [ "$answer" != in ]; then return 1; fi
    version_there=$(get_member_value version)
    links_there=$(printf '%s\n' "$member_said" | sed -n 's/^ring\([0-9]\) .*/\1/p' | sort -u | paste -s -d ' ' -)
    seconds=$(get_member_value time)
    seconds=$(($(date +%s) - ${seconds:-0}))
    ids_here=$(grep -h -o -E -e '^[0-9a-f]{32}$|AAAA[^ ]+' /etc/machine-id "$ssh_dir"/ssh_host_*_key.pub)
    member_facts=$(printf '%s\n' "$member_said" | awk -v cluster="$cluster" -v node="$node" "$awk_members"'
        $1 == "members" {
            for (count = split(format_members($0), records, "\n"); count > 0; count--) {
                $0 = records[count]
                if ($1 == "cluster" && $2 "" == cluster) printf "same-cluster %s", ($3 == 1 ? "quorum " : "")
                if ($1 == "node" && $2 "" == node) printf "listed %s", ($4 == 1 ? "listed-online " : "")
                if ($1 == "node" && $4 == 0) printf "offline-member "
            }
        }')
    wrong=''
    if ! is_word same-cluster "$member_facts"; then
        wrong="$join_member is not in cluster $cluster" wrong_do="Apply the script of $join_member first: it creates or joins the cluster."
    elif ! is_word quorum "$member_facts"; then
        wrong="$join_member has no quorum, so it cannot add a node" wrong_do="See on $join_member: pvecm status. If it is waiting for $node after an interrupted join: pvecm expected 1; sleep 3; pvecm delnode $node; then run apply here again."
    elif is_word listed-online "$member_facts"; then
        wrong="the cluster already lists $node as online, but this node is not a member" wrong_do="Another machine may have this name. To see its address, run on $join_member: cat /etc/pve/.members. In that case rename one of the two, and remove nothing from the cluster. If $node has only just been powered off, wait until the cluster shows it as offline, then run apply here again."
    elif is_word listed "$member_facts"; then
        wrong="the cluster already lists $node, but this node is not a member" wrong_do="If this machine replaces a dead node, pvegen apply shows the steps that keep its guests; without ssh access, use: pvegen diff --runbook DIR --replaced $node. If an earlier join was interrupted, run on $join_member: pvecm delnode $node; then run apply here again. (Ignore \"Could not kill node\": the node is removed anyway.)"
    elif member_state_matches "/etc/pve/nodes/$node/.*conf"; then
        wrong="$join_member still has guests of an earlier $node" wrong_do="This node would take them over without their disks. On $join_member, move their configuration files to a node that has the disks, or out of /etc/pve: /etc/pve/nodes/$node/*/*.conf. If this machine replaces a dead node, pvegen apply shows the steps that keep them; without ssh access, use: pvegen diff --runbook DIR --replaced $node"
    elif [ -n "$own_address" ] && member_state_matches "$own_address"; then
        wrong="a node of the cluster already has the address $own_address" wrong_do="Two nodes with the same address break the cluster. See on $join_member: cat /etc/pve/.members. If this node is a clone, give it its own address. If it replaces that node, first remove the old one from the cluster (pvecm delnode)."
    # pvecm detects this only after the member may already have added the node.
    elif [ "${links_there:-$own_links}" != "$own_links" ]; then
        wrong="the cluster of $join_member has the links $links_there, but this node has $own_links" wrong_do='The links of a running cluster must be changed in a separate procedure, for all nodes at once, after every node has its new addresses. To generate its script: pvegen diff --runbook DIR. Alternatively, describe the current links.'
    # Earlier steps may still write /etc/hosts or set the DNS servers.
    elif [ "$phase" = want ] && unresolved_link=$(find_unresolved_link); then
        wrong="the cluster's corosync.conf has the link address $unresolved_link, which does not resolve on this node" wrong_do="Add $unresolved_link to /etc/hosts on this node, or to DNS. To see its address, run on a member: getent ahosts $unresolved_link"
    elif is_word offline-member "$member_facts"; then
        wrong='a node of the cluster is offline' wrong_do='Only one node can join at a time: wait until the other join has finished, or start the missing node first. See on the member: pvecm nodes'
    elif member_state_matches 'qdevice yes'; then
        wrong="the cluster of $join_member has a QDevice, which must be removed before a node joins" wrong_do="Run on $join_member: pvecm qdevice remove; then run apply here again. After the last join: pvecm qdevice setup, with the same address as before."
    elif [ "${version_there%%.*}" != "${pve_version%%.*}" ]; then
        wrong="$join_member runs Proxmox VE $version_there, but this node runs $pve_version" wrong_do='All nodes of a cluster must run the same major version: upgrade the older node first.'
    elif [ "${seconds#-}" -gt "$limit_clock" ]; then
        wrong="the clock of this node differs by ${seconds#-} s from that of $join_member" wrong_do='Certificates and tickets would be rejected. Compare the output of date on both nodes, and check their time services.'
    elif printf '%s\n' "$member_said" 2>/dev/null | grep -q -F -e "$ids_here"; then
        wrong="this node has the same machine ID or SSH host key as $join_member: one is a clone of the other" wrong_do="Generate a new machine ID and new SSH host keys on the clone. If that is this node, run: rm -f /etc/machine-id /var/lib/dbus/machine-id $ssh_dir/ssh_host_*; systemd-machine-id-setup; ssh-keygen -A; systemctl restart $sshd_unit"
    fi
    [ -z "$wrong" ]
}

# find_unresolved_link: prints a host name that the member's corosync.conf has as a link address, and that this node
# cannot resolve. corosync would not start with it. Fails if there is none.
find_unresolved_link() {
    for link_name in $(get_member_value 'ring[0-9]' | grep -v -e : | grep -e '[A-Za-z]'); do
        if ! getent ahosts "$link_name" >/dev/null; then
            printf '%s\n' "$link_name"
            return 0
        fi
    done
    return 1
}

# get_member_value KEY: prints the value of that line of $member_said.
get_member_value() {
    printf '%s\n' "$member_said" | sed -n "s/^$1 //p"
}

# member_state_matches PATTERN: returns whether $member_said matches. Errors are discarded, because bash reports a
# closed pipe.
member_state_matches() {
    printf '%s\n' "$member_said" 2>/dev/null | grep -q -w -e "$1"
}

# want_join_finished: completes the cleanup after this node's join. Until then, no other node can join.
want_join_finished() {
    if [ "$phase" = need ]; then return 0; fi
    if [ "$new_membership" = join ] || holds_join_lock || [ -e /root/.ssh/authorized_keys.pvegen ]; then
        differs --fault 'join.unfinished' 'the join of this node is unfinished, which blocks other joins; to fix: run apply' \
            'cleanup after the join' 'run pvecm updatecerts' '' finish_join
    fi
}

# describe_finish_join: describes the end of a join, for a plan.
describe_finish_join() {
    printf '%s\n' "cluster $cluster" 'run pvecm updatecerts' 'run systemctl try-restart pveproxy'
    printf 'info %s\n' 'Root'\''s earlier authorized keys are added to the cluster'\''s, and the join lock is removed.'
}

# holds_join_lock: returns whether this node holds the join lock, for a join over SSH or through the API.
holds_join_lock() {
    lock_owner=''
    read -r lock_owner 2>/dev/null </etc/pve/priv/pvegen-join/node
    if [ "$lock_owner" = "$node" ]; then return 0; fi
    [ -r /etc/pve/user.cfg ] && awk -F : -v node="$node" "$awk_users"'
        $1 == "group" && $2 == "pvegen-join" && $4 "" == node { found = 1 }
        END { exit !found }' /etc/pve/user.cfg
}

# --- State-changing functions of a join, on this node and on the member

# join_cluster [OPTION...]: checks the member, then joins through it over SSH.
join_cluster() {
    prepare_join
    within "$limit_ssh" ask_member
    if [ "$answer-$trust" = out-password ]; then send_key; fi
    judge_member || stop "$wrong" "$wrong_do"
    warn_of_storage_changes
    lock_join
    add_node ask_member "$@"
}

# prepare_join: stops if the join cannot begin or would discard data. /etc/pve is checked again, because pmxcfs may have
# been down during the requirements.
prepare_join() {
    before_pvecm stop 'names root-login'
    within "$limit_unit" pmxcfs_is_up ||
        stop 'pmxcfs is not running: /etc/pve/.members is missing' 'To find the cause: systemctl status pve-cluster; journalctl -b -u pve-cluster'
    valuables=$(list_data_lost_by_join)
    if [ -n "$valuables" ]; then stop 'joining would delete configuration from /etc/pve' "Back up guests and remove them here, then restore them after joining. If another node also uses a guest's disks, only move its .conf file away. Other settings are replaced by the cluster's: note them down and remove them here. Found in /etc/pve: $valuables"; fi
}

# send_key: copies root's public key to the member. ssh itself asks for the password on the terminal.
send_key() {
    announce "Root's public key will be copied to $join_member: ssh asks you to confirm the host key, then for the root password of that node. If the correct password is rejected, run there: sh $join_member.sh admit"
    # shellcheck disable=SC2016 # for the member's shell
    ssh -o ConnectTimeout="$limit_ssh" -o ServerAliveInterval=5 "root@$join_address" '
        umask 077
        mkdir -p .ssh
        key=$(cat)
        grep -q -s -F -x -e "$key" .ssh/authorized_keys || printf "\n%s\n" "$key" >>.ssh/authorized_keys' \
        </root/.ssh/id_rsa.pub 8>&- 9>&-
    case $? in
        0) ask_member ;;
        255) wrong_do="Run this on a terminal, and enter the root password of $join_member, not that of this node. If the correct password was rejected, $join_member does not allow root password login yet. To allow it, run on $join_member: sh $join_member.sh admit (valid for $open_minutes minutes)" ;;
        # The member's authorized_keys is in /etc/pve, which is read-only without quorum.
        *)
            stop "$join_member has no quorum, so it cannot add a node" "See on $join_member: pvecm status. If it is waiting for $node after an interrupted join: pvecm expected 1; sleep 3; pvecm delnode $node; then run apply here again."
            ;;
    esac
}

# lock_join: takes the cluster-wide join lock, because two simultaneous joins both hang, even through different members.
# The lock is a directory in /etc/pve that names the joining node. It expires after the longest time that a join can
# take.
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
        # The member would add this node, and rsync would then fail on that text (compat.c: setup_protocol).
        if [ -n "$holder" ]; then stop "root's login on $join_member prints text, which would make the join fail halfway" "It prints: $holder; make root's .bashrc on that node print only on terminals: sed -i '1i [ -t 1 ] || return' /root/.bashrc; then run apply here again."; fi
        return 0
    fi
    undo=''
    if [ -z "$holder" ]; then
        stop "$join_member has no quorum, so it cannot add a node" "See on $join_member: pvecm status. If it is waiting for $node after an interrupted join: pvecm expected 1; sleep 3; pvecm delnode $node; then run apply here again."
    fi
    stop "$holder is joining the cluster right now" "Only one node can join at a time: wait until that join has finished, then run apply here again. If it was interrupted, its lock expires after $minutes minutes; or remove the lock on $join_member: rm -r /etc/pve/priv/pvegen-join"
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
    # A join replaces the keys in /etc/pve with the cluster's. While /etc/pve is unmounted, sshd finds a copy of them
    # under its second default name, authorized_keys2.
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
    if [ -s "$keys" ]; then remove_key_backup; fi
    # Query the member again: a partial join may have left a state that needs its own advice.
    "$join_ask"
    if judge_member; then
        wrong='pvecm add did not add this node to the cluster' wrong_do="Fix the cause, then run apply here again. pvecm printed: $run_output"
    fi
    stop "$wrong" "$wrong_do"
}

# finish_join: makes Proxmox VE merge authorized_keys.org into the cluster's keys, and releases the join lock.
finish_join() {
    if [ -e /root/.ssh/authorized_keys.pvegen ]; then
        cp /root/.ssh/authorized_keys.pvegen /root/.ssh/authorized_keys.org || return 1
    fi
    run pvecm pvecm updatecerts && run pveproxy systemctl try-restart pveproxy || return 1
    remove_key_backup
    if [ "$(cat /etc/pve/priv/pvegen-join/node 2>/dev/null)" = "$node" ]; then
        rm -r /etc/pve/priv/pvegen-join
    fi
    if holds_join_lock; then run pvesh pvesh delete /access/groups/pvegen-join; fi
}

# remove_key_backup: removes the copy of root's authorized keys that sshd used during the join.
remove_key_backup() {
    rm -f /root/.ssh/authorized_keys.pvegen
    if [ "$(readlink /root/.ssh/authorized_keys2)" = authorized_keys.pvegen ]; then
        rm -f /root/.ssh/authorized_keys2
    fi
}

