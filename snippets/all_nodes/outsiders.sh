# --- Logins to the nodes that are outside the cluster, and the guards that need them
# Such a node accepts root's password, which only ssh reads. It is typed once, because all commands share that login.
{!# $new_nodes have yet to join. $outside_nodes are those with a login, and $joining_nodes those that this run covers.
    $is_fresh_site is set if this node is the first one, and has no cluster yet. The programs are those with which the
    workstation asks the same questions. #!}

outside_nodes='' joining_nodes=''
# shellcheck disable=SC2016 # for the node's shell
{
    greeting_program={{ remote_program("greet") }}
    identity_program={{ remote_program("identity") }}
    membership_program={{ remote_program("members") }}
}

# reach_new_nodes: adds the nodes that can join from here to $selected_nodes. The others are named at the end.
reach_new_nodes() {
    if [ -n "$is_fresh_site" ]; then
        need_no_cluster_anywhere
    else
        for new_node in $(list_joinable_nodes); do open_outside_login "$new_node"; done
    fi
    if [ -n "$outside_nodes" ]; then need_no_clones; fi
    joining_nodes=$(keep_words "$(list_candidate_nodes)" "$outside_nodes")
    selected_nodes=$(keep_words "$described_nodes" "$selected_nodes $joining_nodes")
    new_nodes=$(drop_words "$new_nodes" "$joining_nodes")
    [ -n "$selected_nodes" ] || finish 1 'Nothing was changed.' "$(describe_membership)"
}

# list_joinable_nodes: prints the new nodes that the running cluster can take now. It says why it leaves others out.
list_joinable_nodes() {
    joinable_nodes=$(list_candidate_nodes)
    if [ -z "$joinable_nodes" ]; then return 0; fi
    offline_members=$(list_member_nodes offline | paste -s -d ' ' -)
    if [ -n "$offline_members" ]; then
        print_wrapped "No node can join while these members are offline: $(join_words "$offline_members")." >&2
        return 0
    fi
    # shellcheck disable=SC2086 # split into words
    returning_nodes=$(sh -c "$membership_program" sh $joinable_nodes | sed '1,/^pvegen-returning$/d')
    for returning_node in $returning_nodes; do
        print_wrapped "The cluster still has files of an earlier $returning_node. Bundle the runbook of:" \
            "  pvegen diff --runbook DIR --replaced $returning_node" >&2
        joinable_nodes=$(drop_words "$joinable_nodes" "$returning_node")
    done
    printf '%s\n' "$joinable_nodes"
}

# list_candidate_nodes: prints the new nodes that this command may join. A join through the API asks at the node's own
# console, and the first node's script would create a second cluster.
list_candidate_nodes() {
    if [ -n "$joins_by_api" ]; then return 0; fi
    for candidate_node in $(drop_words "$new_nodes" "$first_node"); do
        if [ -n "$reviewed_report" ] && [ ! -e "$results/reviewed/$candidate_node.plan" ]; then continue; fi
        printf '%s ' "$candidate_node"
    done
}

# need_no_cluster_anywhere: ends the run unless each described node is seen to be outside any cluster, whatever --node
# says. Two clusters can never be merged, and a reinstalled first node looks like a fresh one.
need_no_cluster_anywhere() {
    for surveyed_node in $(drop_words "$described_nodes" "$here"); do
        open_outside_login "$surveyed_node" || continue
        if grep -q -E -e ' (new|standalone)$' "$results/$surveyed_node.state"; then continue; fi
        finish 1 "Nothing was changed, because $surveyed_node is in a cluster, or has the remains of one." \
            "If $here was reinstalled, move a member's [[node]] table to the top, with its [[node.*]] tables." \
            'Then bundle the runbook of:' \
            "  pvegen diff --runbook DIR --replaced $here"
    done
    unseen_nodes=$(drop_words "$described_nodes" "$here $outside_nodes")
    if [ -z "$unseen_nodes" ]; then return 0; fi
    finish 1 "Nothing was changed, because these nodes may already have the cluster: $(join_words "$unseen_nodes")." \
        'When they accept a login, run:' "  $(format_same_command)" \
        "If $here was reinstalled, it must not create a second cluster." \
        "Move a member's [[node]] table to the top, with its [[node.*]] tables." \
        'At a first set-up, you can instead visit the nodes in this order. Unpack the bundle at each, and run:' \
        "$(for visited_node in $described_nodes; do echo "  sh $visited_node.sh apply --ask"; done)"
}

# open_outside_login NODE: logs in, and writes its host name and state to NODE.state. Otherwise it prints why, and fails.
open_outside_login() {
    batch_mode=yes
    if has_terminal; then batch_mode=no; fi
    print_wrapped "Logging in to $1 at $(get_described_address "$1") ..."
    greet_outside_node "$1" "$batch_mode" </dev/null >"$results/greeting" 2>"$results/$1.login" 7>&-
    awk '$1 == "pvegen-node" { print name, $3 } { name = $1 }' "$results/greeting" >"$results/$1.state"
    if ! read -r found_name _ <"$results/$1.state"; then
        cat "$results/greeting" "$results/$1.login" | filter_messages | sed -n "/./s/^/$1: /p" | wrap_for_screen
        return 1
    fi
    if [ "${found_name%%.*}" != "$1" ]; then
        finish 1 "Nothing was changed, because the machine at the address of $1 is named $found_name." \
            'This bundle may be for another site.'
    fi
    outside_nodes="$outside_nodes $1"
}

# greet_outside_node NODE yes|no: opens the shared login, in ssh's batch mode or not, and prints the host name and the
# greeting. ssh asks on the terminal itself. The connection of a killed run ends when it has been idle for an hour.
greet_outside_node() {
    if [ "$2" = yes ]; then
        run_outside_ssh "$1" true -M -o ControlPersist=3600 >/dev/null || return 1
    else
        # ssh reports a wrong password on its standard error, before it asks again.
        run_outside_ssh "$1" true -M -o ControlPersist=3600 -o BatchMode=no >/dev/null 2>/dev/tty || return 1
    fi
    run_outside_ssh "$1" "$(quote_words sh -c "echo; uname -n; $greeting_program")"
}

# run_outside_ssh NODE COMMAND [SSH-OPTION...]: runs the command through the node's shared login. Only described host
# keys count if the node has any. Otherwise ssh asks about a key that root does not know, and keeps it for this run.
run_outside_ssh() {
    outside_node=$1 outside_command=$2
    shift 2
    outside_hosts=$results/$outside_node.known_hosts
    if printf '%s\n' "$described_host_keys" | tr ',' '\n' | grep -e "^$outside_node " >"$outside_hosts.pinned"; then
        set -- "$@" -o StrictHostKeyChecking=yes -o "HostKeyAlias=$outside_node" -o GlobalKnownHostsFile=/dev/null \
            -o "UserKnownHostsFile=$outside_hosts.pinned"
    else
        set -- "$@" -o StrictHostKeyChecking=ask -o "UserKnownHostsFile=$outside_hosts /root/.ssh/known_hosts"
    fi
    # The first value of an option counts.
    ssh -T -S "$results/$outside_node.socket" "$@" -o BatchMode=yes -o ControlMaster=no -o ConnectTimeout=10 \
        -o ServerAliveInterval=20 -o LogLevel=ERROR -o UpdateHostKeys=no -o CheckHostIP=no \
        "root@$(get_described_address "$outside_node")" "$outside_command" 4>&-
}

# get_described_address NODE: prints its name if only DNS has the address.
get_described_address() {
    listed_address=$(get_listed_value "$1" "$described_addresses")
    printf '%s\n' "${listed_address:-$1}"
}

# close_outside_logins: ends the shared logins, also those of a killed run.
close_outside_logins() {
    for outside_socket in "$results"/*.socket; do
        if [ -S "$outside_socket" ]; then ssh -S "$outside_socket" -O exit node 2>/dev/null; fi
    done
}

# need_no_clones: ends the run if a node outside the cluster has the machine ID or a host key of another node.
need_no_clones() {
    for identified_node in $member_nodes $outside_nodes; do
        on_node "$identified_node" sh -c "echo; $identity_program" </dev/null >"$results/identity" 2>"$results/error" ||
            finish 1 "$identified_node: $(print_last_error)" 'Nothing was changed.'
        sed -n "s/^pvegen-identity /$identified_node /p" "$results/identity" >>"$results/identities"
    done
    awk -v outside=" $outside_nodes " '
        $2 in owner && owner[$2] != $1 && index(outside, " " $1 " ") { print $1, owner[$2]; exit }
        { owner[$2] = $1 }' "$results/identities" >"$results/clone"
    read -r cloned_node original_node <"$results/clone" || return 0
    finish 1 "Nothing was changed, because $cloned_node has the machine ID or an SSH host key of $original_node." \
        "On $cloned_node, run this, and reboot:" \
        '  rm -f /etc/machine-id /var/lib/dbus/machine-id /etc/*ssh/ssh_host_*; systemd-machine-id-setup; ssh-keygen -A'
}
