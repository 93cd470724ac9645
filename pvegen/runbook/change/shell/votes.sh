# A change of corosync.conf resets the expected votes that "pvecm expected" has lowered (votequorum_refresh_config in
# corosync's votequorum.c). A node with HA guests is fenced a minute after it has lost quorum.
# $conf is corosync.conf, $host this node, and $number the current step. load_corosync_conf sets $corosync_votes.

# count_votes expected|total|quorum|own: prints that number, or 0 if corosync does not answer.
count_votes() {
    run_query pvecm status | parse_votes | awk -v kind="$1" '$1 == kind { votes = $2 } END { print votes + 0 }'
}

# find_lowered_votes: prints the expected votes, and fails unless they are fewer than the members have.
find_lowered_votes() {
    expected_votes=$(count_votes expected)
    load_corosync_conf <"$conf"
    [ "$expected_votes" -gt 0 ] && [ "$expected_votes" -lt "$corosync_votes" ] && echo "$expected_votes"
}

# explain_missing_quorum NODE: prints how to get quorum without the node.
explain_missing_quorum() {
    needed_nodes=$(list_offline_nodes "$1")
    echo "There is no quorum.${needed_nodes:+ Start these nodes: ${needed_nodes% }}"
    echo 'To continue without the missing votes, see: sh dead_cluster.sh'
}

# pvecm_sees_quorum: tests the mode that check_cfs_quorum in PVE::Cluster tests. The kernel caches it for a second, so
# it changes later than the result of has_quorum.
pvecm_sees_quorum() {
    case $(stat -c %A /etc/pve/local) in ??w*) ;; *) return 1 ;; esac
}

# keep_lowered_votes VOTES COMMAND...: runs a command that changes corosync.conf, with HA suspended, and then expects
# these votes again if quorum needs that. Neither Ctrl+C nor a lost login interrupts it.
keep_lowered_votes() {
    kept_votes=$1 failure=''
    shift
    ha_services=$(list_running_ha_services) ||
        refuse "HA cannot be suspended, because $host cannot log in to all online nodes. On each, run: pvecm updatecerts"
    echo 'This step resets the lowered votes for a moment, so HA is suspended meanwhile. Guests keep running.'
    echo 'It can take some minutes, and cannot be interrupted.'
    trap '' HUP INT QUIT PIPE TERM TSTP
    # The LRMs need a running CRM to freeze their guests (shutdown_request in PVE::HA::LRM).
    if control_ha_service stop pve-ha-lrm && control_ha_service stop pve-ha-crm; then
        "$@"
        regain_quorum "$kept_votes" || failure="There is no quorum. Run: pvecm expected $kept_votes"
    else
        failure='HA could not be suspended, so the members are unchanged. See: ha-manager status'
    fi
    for resumed_service in pve-ha-crm pve-ha-lrm; do
        control_ha_service start "$resumed_service" ||
            failure=$(printf '%s\n' ${failure:+"$failure"} "HA is not running. On each node: systemctl start $resumed_service")
    done
    trap - HUP INT QUIT PIPE TERM TSTP
    if [ -n "$failure" ]; then
        printf '%s\n' "Step $number failed." "$failure" >&2
        exit 1
    fi
}

# regain_quorum VOTES: expects these votes whenever quorum is lost, until it has lasted for five seconds. Each online
# node makes all of them reload corosync.conf (dcdb_sync_corosync_conf in pmxcfs), so it can be lost several times.
regain_quorum() {
    quorate_seconds=0
    for _ in $(seq 60); do
        if has_quorum; then
            quorate_seconds=$((quorate_seconds + 1))
        else
            quorate_seconds=0
            accept_failed_queries # nothing may hold up the votes
            run pvecm expected "$1"
        fi
        [ "$quorate_seconds" -le 5 ] || return 0
        sleep 1
    done
    return 1
}

# list_running_ha_services: prints "SERVICE NODE" for the online nodes. It fails if one of them cannot be asked.
list_running_ha_services() {
    for ha_node in $(list_member_nodes online); do
        for ha_service in pve-ha-lrm pve-ha-crm; do
            case $(on_node "$ha_node" systemctl is-active "$ha_service") in
                '') return 1 ;;
                inactive | failed | unknown) ;;
                *) echo "$ha_service $ha_node" ;;
            esac
        done
    done
}

# control_ha_service stop|start SERVICE: does that on each node that $ha_services lists for it, and fails if one fails.
# The services are stopped because "disarm-ha" never finishes while a guest of a dead node cannot be recovered
# (handle_disarm in PVE::HA::Manager).
control_ha_service() {
    control_status=0
    for ha_node in $(printf '%s\n' "$ha_services" | sed -n "s/^$2 //p"); do
        echo "+ systemctl $1 $2    # on $ha_node"
        on_node "$ha_node" timeout 300 systemctl "$1" "$2" || control_status=1
    done
    return "$control_status"
}

# on_node NODE COMMAND...
on_node() {
    pipe_to_node "$@" </dev/null
}

# ask_node NODE COMMAND... <INPUT: runs a query there. The caller deals with its failure.
ask_node() {
    try_query pipe_to_node "$@"
}

# pipe_to_node NODE COMMAND... <INPUT
pipe_to_node() {
    login=''
    [ "$1" = "$host" ] || login=$(format_ssh_command "$1" "$(get_member_address "$1")")
    shift
    $login "$@"
}
