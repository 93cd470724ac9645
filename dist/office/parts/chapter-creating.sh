# ---------------------------------------------------------------------------
# Cluster creation. The other nodes are queried first, because two clusters can never be merged.
# CHAPTER creating 18f0c0cbb35aa9a16652f5c328d5c9655fee89a128d839721c44d855dee839c6

# want_cluster NAME [OPTION...]: creates the cluster, unless this node is already a member.
want_cluster() {
    if [ "$phase" = need ]; then
        # shellcheck disable=SC2086 # split into words
        if [ "$call" = apply ] && must_ask_others; then ask_others $other_nodes; fi
    elif is_member; then
        same "this node is in cluster $cluster"
    else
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

# ask_others NAME=ADDRESS...: stops if one of these nodes is already in the cluster. It runs with the requirements, and
# again on the new network, where it also lists those whose state is unknown.
ask_others() {
    # Query them in parallel, because a node that is down takes until the timeout.
    other_states=$(
        for other in "$@"; do
            asked_name=${other%%=*} asked_address=${other#*=}
            printf '%s %s\n' "$(get_remote_cluster_state "$asked_address" "$asked_name")" "$asked_name" &
        done
        wait
    )
    found_members=$(printf '%s\n' "$other_states" | sed -n 's/^member //p' | paste -s -d ' ' -)
    unknown_nodes=$(printf '%s\n' "$other_states" | sed -n 's/^unknown //p' | paste -s -d ' ' -)
    if [ -n "$found_members" ]; then
        stop "already in a cluster: $found_members. This node would create a second cluster, and two clusters can never be merged" "If this node was a member and has been reinstalled, move the [[node]] table of a member ($found_members) to the top of the description, so that $node joins. pvegen apply then shows the next steps; without ssh access, use: pvegen diff --runbook change --replaced $node. If $found_members is standalone (after a rename or a renewal, its certificate looks like a cluster's), or you do want a separate cluster: sh $again apply --new-cluster"
    # If $PVEGEN_RUN is set, pvegen has asked the nodes itself, with its own login.
    elif [ -n "$unknown_nodes" ] && [ "$phase" = want ] && [ -z "${PVEGEN_RUN:-}" ]; then
        announce "cannot determine whether these nodes are in a cluster: $unknown_nodes. If $node was a member of cluster $cluster and has been reinstalled, press ^C within 15 s, and check on those nodes: pvecm status"
        if [ -t 0 ] || [ -t 1 ]; then sleep 15; fi # without a terminal nobody can press ^C
    fi
}

# get_remote_cluster_state ADDRESS [NAME]: prints member, outsider, down or unknown. If root cannot log in by key, the
# certificate decides: another CA that has signed several belongs to a cluster, as does a described custom or ACME one.
get_remote_cluster_state() {
    if ssh_answer=$(ssh_to "$1" 'cat /etc/corosync/corosync.conf /etc/pve/corosync.conf; :' 2>&1); then
        load_corosync_conf <<END
$ssh_answer
END
        if [ "$corosync_cluster" = "$cluster" ]; then echo member; else echo outsider; fi
        return 0
    fi
    web_answer=$(SSL_CERT_FILE=/dev/null timeout 10 openssl s_client -connect "$1:8006" </dev/null 2>&1)
    # A closed port is expected only where new nodes, such as this one, run no pveproxy. Elsewhere it may hide a member.
    look_at_unit pveproxy
    if [ "$unit_active" != active ]; then
        case $web_answer in *'Connection refused'*) echo down && return 0 ;; esac
    fi
    certificate_facts=$(printf '%s\n' "$web_answer" 2>/dev/null |
        openssl x509 -noout -issuer -serial -issuer_hash 2>/dev/null | tr '\n' ' ')
    own_authority=$(openssl x509 -noout -subject_hash -in /etc/pve/pve-root-ca.pem 2>/dev/null)
    # The facts are "issuer=NAME serial=NUMBER ISSUER-HASH ", or empty without a certificate.
    pve_issuer='PVE Cluster Manager CA' first_serial='serial=01 '
    case $certificate_facts in
        *"$pve_issuer"*"$first_serial"*) echo outsider ;;
        # A clone has the same CA, but so does a cluster that this node was removed from.
        *"$pve_issuer"*" ${own_authority:-none} "*) echo unknown ;;
        *"$pve_issuer"*) echo member ;;
        issuer=*) if is_word "${2:-}" "${certified_joiners:-}"; then echo member; else echo unknown; fi ;;
        *) case $ssh_answer in *'connect to host'*) echo down ;; *) echo unknown ;; esac ;;
    esac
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
    if must_ask_others; then
        # shellcheck disable=SC2086 # split into words on purpose
        ask_others $other_nodes
    fi
    run_pvecm create "$@"
    within "$limit_unit" pmxcfs_is_up # its last step restarts pmxcfs
    is_member || stop 'pvecm create did not create the cluster' "Fix the cause, then run apply here again. pvecm printed: $run_output"
    # "pvegen run" authorizes the joining nodes itself.
    if [ -n "${open_minutes:-}" ] && [ -z "${PVEGEN_RUN:-}" ]; then
        then_join="; then let the other nodes join: sh $again admit"
    fi
}

