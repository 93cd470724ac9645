# ---------------------------------------------------------------------------
# Cluster creation. The other nodes are queried first, because two clusters can never be merged.
# CHAPTER creating 94e61d2536f512d782c90d9a5a78ccc3f9fe853cd1004275c8b99fb93e98792b

# want_cluster NAME [OPTION...]: creates the cluster, unless this node is already a member.
want_cluster() {
    if [ "$phase" = need ]; then
        if [ "$call" = apply ] || is_making_plan; then need_no_cluster_elsewhere; fi
    elif is_member; then
        same "this node is in cluster $cluster"
    else
        if is_making_plan && [ -n "${unchecked_nodes:-}" ]; then
            note_warning "These nodes accept no login from $node: $unchecked_nodes. If $node was a member of cluster $cluster and has been reinstalled, do not apply this plan: it creates a second cluster, and two clusters can never be merged. Check on those nodes: pvecm status"
        fi
        differs --fault "cluster.not_member|cluster=$cluster" "this node is not in cluster $cluster" \
            "cluster $cluster" "run pvecm create $* (irreversible)" '' create_cluster "$@"
        predict_membership create
    fi
}

# expect_token_coefficient VALUE: checks that corosync.conf has this token_coefficient. It is changed manually.
expect_token_coefficient() {
    if [ "$phase" != want ] || ! is_member; then return 0; fi
    actual=$(get_corosync_option totem token_coefficient <"$member_file")
    leave_to_people --fault "cluster.has_coefficient|value=$1" "corosync.conf does not have token_coefficient $1" \
        "corosync.conf has token_coefficient $1" 'change this manually, for all nodes at once' \
        'pvecm sets token_coefficient only when it creates a cluster. Edit /etc/pve/corosync.conf as the Proxmox VE manual describes (and increase config_version), or put the current value in the description and build again.' test "$actual" = "$1"
}

# must_ask_others: returns whether another node may already have the cluster. pvegen sets PVEGEN_NO_MEMBERS if it has
# logged in to all nodes and found no member. A guess from their certificates must not overrule that.
must_ask_others() {
    [ -z "$new_cluster" ] && [ -z "${PVEGEN_NO_MEMBERS:-}" ] && ! is_member
}

# need_no_cluster_elsewhere: stops if another node has the cluster, or shows signs of it. $unchecked_nodes lists those
# that accept no login, and $silent_nodes those of them that do not answer at all. It runs with the requirements, and
# again on the new network.
need_no_cluster_elsewhere() {
    silent_nodes='' unchecked_nodes=''
    must_ask_others || return 0
    # Query them in parallel, because a node that is down takes until the timeout.
    other_states=$(
        for other in $other_nodes; do
            printf '%s %s\n' "$(get_remote_cluster_state "${other#*=}")" "${other%%=*}" &
        done
        wait
    )
    found_members=$(list_nodes_in_state member)
    used_nodes=$(list_nodes_in_state used)
    suspect_nodes=$(list_nodes_in_state suspect)
    silent_nodes=$(list_nodes_in_state silent)
    unchecked_nodes=$(list_nodes_in_state 'suspect idle silent')
    if [ -n "$found_members" ]; then
        stop "already in a cluster: $found_members. This node would create a second cluster, and two clusters can never be merged" "If this node was a member and has been reinstalled, move the [[node]] table of a member to the top of the description, with its [[node.*]] tables, so that $node joins. pvegen apply then shows the next steps; without ssh access, use: pvegen diff --runbook change --replaced $node. If you do want a separate cluster: sh $again apply --new-cluster"
    elif [ -n "$used_nodes" ]; then
        stop "these nodes may already be in the cluster, because no fresh installation has their certificate: $used_nodes. This node would then create a second cluster, and two clusters can never be merged" "Run there: pvecm status. If one is a member, move its [[node]] table to the top of the description, with its [[node.*]] tables, so that $node joins. pvegen apply then shows the next steps; without ssh access, use: pvegen diff --runbook change --replaced $node. If none is a member: sh $again apply --new-cluster"
    elif [ -n "$suspect_nodes" ] && [ "$call" = apply ] && ! is_second_cluster_risk_accepted; then
        stop "these nodes may already be in the cluster, because they accept no login, and their corosync port (UDP 5405) is open or filtered: $suspect_nodes. This node would then create a second cluster, and two clusters can never be merged" "Run there: pvecm status. If one is a member, move its [[node]] table to the top of the description, with its [[node.*]] tables, so that $node joins. pvegen apply then shows the next steps; without ssh access, use: pvegen diff --runbook change --replaced $node. If none is a member: sh $again apply --new-cluster"
    fi
}

# is_second_cluster_risk_accepted: returns whether the administrator has just approved a plan with that warning.
is_second_cluster_risk_accepted() {
    [ -n "${is_part_of_ask:-}${PVEGEN_ASKED:-}" ] && is_following_plan &&
        grep -q -e '^warning create: ' "$plan_from"
}

# list_nodes_in_state 'STATE...': prints the nodes that have one of them in $other_states.
list_nodes_in_state() {
    printf '%s\n' "$other_states" | awk -v states=" $1 " 'index(states, " " $1 " ") { print $2 }' |
        sort | paste -s -d ' ' -
}

# pause_for_silent_nodes: names the risk before the cluster is created, unless a plan or pvegen has done that.
pause_for_silent_nodes() {
    if [ -z "$silent_nodes" ] || is_following_plan || [ -n "${PVEGEN_RUN:-}" ]; then return 0; fi
    announce "cannot determine whether these nodes are in a cluster: $silent_nodes. If $node was a member of cluster $cluster and has been reinstalled, press ^C within 15 s, and check on those nodes: pvecm status"
    if [ -t 0 ] || [ -t 1 ]; then sleep 15; fi # without a terminal nobody can press ^C
}

# get_remote_cluster_state ADDRESS: prints "member" or "outsider" if root can log in by key. Nothing else proves either:
#   used     it has a certificate that no fresh installation has
#   suspect  it has a first certificate, and may run corosync
#   idle     it looks like a fresh installation
#   silent   it shows no certificate
get_remote_cluster_state() {
    if ssh_answer=$(ssh_to "$1" 'cat /etc/corosync/corosync.conf /etc/pve/corosync.conf; :' 2>&1); then
        load_corosync_conf <<END
$ssh_answer
END
        if [ "$corosync_cluster" = "$cluster" ]; then echo member; else echo outsider; fi
        return 0
    fi
    web_answer=$(SSL_CERT_FILE=/dev/null timeout 10 openssl s_client -connect "$1:8006" </dev/null 2>&1)
    case $web_answer in
        *'BEGIN CERTIFICATE'*)
            if ! is_first_certificate "$web_answer"; then
                echo used
            elif refuses_corosync_datagram "$1"; then
                echo idle
            else
                echo suspect
            fi
            ;;
        *'Connection refused'*)
            # That is expected only where new nodes, such as this one, run no pveproxy. Elsewhere it may hide a member.
            look_at_unit pveproxy
            if [ "$unit_active" = active ]; then echo silent; else echo idle; fi
            ;;
        *) echo silent ;;
    esac
}

# is_first_certificate TEXT: returns whether the text has the first certificate of a Proxmox VE CA. A node that has
# joined a cluster has a later one (gen_pve_ssl_cert in PVE::Cluster::Setup), but the node that has created it keeps
# the first (create in PVE::API2::ClusterConfig).
is_first_certificate() {
    certificate_facts=$(printf '%s\n' "$1" | openssl x509 -noout -issuer -serial)
    case $certificate_facts in
        issuer=*'PVE Cluster Manager CA'*"${line_break}serial=01") return 0 ;;
        *) return 1 ;;
    esac
}

# refuses_corosync_datagram ADDRESS: returns whether the node reports that nothing listens on UDP port 5405. corosync
# ignores an empty datagram. It is repeated, because Linux limits the rate of such reports (icmp_ratelimit).
refuses_corosync_datagram() {
    # shellcheck disable=SC2016 # for perl
    perl -MSocket=:DEFAULT,getaddrinfo -e '
        my ($error, $peer) = getaddrinfo($ARGV[0], 5405, { socktype => SOCK_DGRAM });
        my $socket;
        exit 1 if $error || !socket($socket, $peer->{family}, SOCK_DGRAM, 0) || !connect($socket, $peer->{addr});
        for my $round (0 .. 29) {
            exit 0 if $round % 10 == 0 && !defined(send($socket, "", 0)) && $!{ECONNREFUSED};
            select(undef, undef, undef, 0.1);
            exit 0 if !defined(recv($socket, my $answer, 1, MSG_DONTWAIT)) && $!{ECONNREFUSED};
        }
        exit 1' "$1"
}

# describe_create_cluster NAME [OPTION...]: describes the creation of the cluster, for a plan.
describe_create_cluster() {
    printf '%s\n' "cluster $1" 'mark irreversible'
    print_plan_command run pvecm create "$@"
}

# create_cluster NAME [OPTION...]: runs pvecm create. The result is read from the cluster state, because pvecm's status
# is unreliable.
create_cluster() {
    before_pvecm stop 'names root-login'
    need_no_cluster_elsewhere
    pause_for_silent_nodes
    run_pvecm create "$@"
    within "$limit_unit" pmxcfs_is_up # its last step restarts pmxcfs
    is_member || stop 'pvecm create did not create the cluster' "Fix the cause, then run apply here again. pvecm printed: $run_output"
    # "pvegen run" authorizes the joining nodes itself.
    if [ -n "${open_minutes:-}" ] && [ -z "${PVEGEN_RUN:-}" ]; then
        then_join="; then let the other nodes join: sh $again admit"
    fi
}

