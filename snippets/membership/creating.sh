# ---------------------------------------------------------------------------
# Cluster creation. The other nodes are queried first, because two clusters can never be merged.
# CHAPTER creating {{ digest }}

# want_cluster NAME [OPTION...]: creates the cluster, unless this node is already a member.
want_cluster() {
    if [ "$phase" = need ]; then
        # shellcheck disable=SC2086 # split into words
        if [ "$call" = apply ] && must_ask_others; then ask_others $other_nodes; fi
    elif is_member; then
        same {{ m("cluster.member", cluster=v("$cluster")) }}
    else
        differs {{ fault("cluster.not_member", cluster=v("$cluster")) }} \
            {{ m("cluster.name", cluster=v("$cluster")) }} {{ m("cluster.to_run", command=v("pvecm create $*")) }} '' create_cluster "$@"
        predict_membership create
    fi
}

# expect_token_coefficient VALUE: checks that corosync.conf has this token_coefficient. It is changed manually.
expect_token_coefficient() {
    if [ "$phase" != want ] || ! is_member; then return 0; fi
    actual=$(get_corosync_option totem token_coefficient <"$member_file")
    leave_to_people {{ check("cluster.has_coefficient", value=v("$1")) }} {{ m("links.by_hand") }} \
        {{ m("cluster.has_coefficient_do") }} test "$actual" = "$1"
}

{!# $new_cluster is set by the option --new-cluster. #!}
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
        stop {{ m("create.exists", names=v("$found_members")) }} {{ m("create.exists_do", names=v("$found_members"), node=v("$node"), again=v("$again")) }}
    # If $PVEGEN_RUN is set, pvegen has asked the nodes itself, with its own login.
    elif [ -n "$unknown_nodes" ] && [ "$phase" = want ] && [ -z "${PVEGEN_RUN:-}" ]; then
        announce {{ m("create.silent", names=v("$unknown_nodes"), cluster=v("$cluster"), node=v("$node")) }}
        if [ -t 0 ] || [ -t 1 ]; then sleep 15; fi # without a terminal nobody can press ^C
    fi
}

{!# $certified_joiners lists the nodes that get a custom or ACME certificate once they have joined. #!}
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
