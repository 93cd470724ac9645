# ---------------------------------------------------------------------------
# Why another node does not respond although it is up: a filter, its sshd, or a network that loses large packets.
# CHAPTER network-path 68e6533f0361a4b328fd2b57a14b3fcc6a87c613750f0eb90c6bb2acdee8ef7e

# find_path_fault NAME ADDRESS 22|8006: returns whether the network explains a failed connection. Only then it sets
# $path_fault to the ID, $wrong to the fault, and $wrong_do to the fix.
find_path_fault() {
    answers_ping "$2" 100 2 || return 1
    case $(get_port_state "$2" "$3") in
        blocked) set_filter_fault "$@" ;;
        open) find_mtu_fault "$1" "$2" ;;
        *) return 1 ;;
    esac
}

# get_port_state ADDRESS PORT: prints whether the TCP port is "open", "closed" (refused), or "blocked".
get_port_state() {
    # shellcheck disable=SC2016 # for perl
    perl -MIO::Socket::IP -e '
        my $socket = IO::Socket::IP->new(PeerHost => $ARGV[0], PeerPort => $ARGV[1], Timeout => 5);
        print $socket ? "open" : $!{ECONNREFUSED} ? "closed" : "blocked"' "$1" "$2" 2>/dev/null
}

# set_filter_fault NAME ADDRESS 22|8006: sets the results of find_path_fault for a blocked port.
set_filter_fault() {
    port_advice="Allow TCP port $3 between all nodes, in both directions. Check the firewalls on the nodes and between them."
    if [ "$3" = 22 ]; then
        set_path_fault --fault "path.ssh|name=$1|address=$2" "$1 is up, but a filter blocks SSH connections to $2" "$port_advice"
    else
        set_path_fault --fault "path.web|name=$1|address=$2" "$1 is up, but a filter blocks connections to its API at $2" "$port_advice"
    fi
}

# find_mtu_fault NAME ADDRESS: works like find_path_fault, for packets of the full size of the outgoing interface.
find_mtu_fault() {
    path_interface=$(ip -o route get "$2" 2>/dev/null | sed -n 's/.* dev \([^ ]*\).*/\1/p')
    read -r path_mtu 2>/dev/null <"/sys/class/net/$path_interface/mtu" || return 1
    if answers_ping "$2" "$path_mtu" 3; then return 1; fi
    set_path_fault --fault "health.mtu|name=$1|address=$2|mtu=$path_mtu" "$1 answers small packets at $2, but none of $path_mtu bytes" 'Large transfers in this network hang. Allow this MTU on every switch port between the nodes, or lower mtu on the nodes.'
}

# find_refused_port NAME ADDRESS PORT UNIT: returns whether the port refuses connections, and only then sets $wrong_do.
# Without a login, a filter's REJECT looks the same as a stopped service.
find_refused_port() {
    [ "$(get_port_state "$2" "$3")" = closed ] || return 1
    wrong_do="Port $3 of $1 is closed. See there whether its service listens on it: ss -l -t -n. If not, run there: systemctl restart $4. Otherwise a filter rejects the connection. Allow TCP port $3 between all nodes, in both directions."
}

# is_closed_by_sshd SSH-ERROR: returns whether the server has accepted the connection, and closed it before the login
# (kex_exchange_identification and sshpkt_vfatal in OpenSSH). TCP wrappers, PAM and connection limits all do that.
is_closed_by_sshd() {
    case $1 in
        *'Connection closed by '* | *'Connection reset by '*) return 0 ;;
        *) return 1 ;;
    esac
}

# advise_on_closed_login NAME: prints where that node may reject the login.
advise_on_closed_login() {
    printf '%s\n' "sshd logs why it has closed the connection, for example because of /etc/hosts.deny. See on $1: journalctl -b -u $sshd_unit"
}

# set_path_fault --fault ID TEXT ADVICE: sets the results of find_path_fault.
set_path_fault() {
    path_fault=$2 wrong=$3 wrong_do=$4
}

# explain_failed_login NAME ADDRESS: reports the fault of the network, if any, that keeps root from logging in.
explain_failed_login() {
    if find_path_fault "$1" "$2" 22; then
        fail_or_warn health --fault "$path_fault" "$wrong" '' "$wrong_do"
    elif find_refused_port "$1" "$2" 22 "$sshd_unit"; then
        fail_or_warn health --fault "path.refused|name=$1|address=$2" "$1 is up, but refuses SSH connections to $2" '' "$wrong_do"
    fi
}

# expect_open_api_port NAME ADDRESS: reports a filter on the port through which this node's web interface manages a
# member that is up (proxy_request in PVE::APIServer::AnyEvent). That member itself reports a stopped pveproxy.
expect_open_api_port() {
    case $(get_port_state "$2" 8006) in
        blocked) ;;
        closed) is_api_port_rejected "$1" "$2" || return 0 ;;
        *) return 0 ;;
    esac
    set_filter_fault "$1" "$2" 8006
    fail_or_warn health --fault "$path_fault" "$wrong" '' "$wrong_do"
}

# is_api_port_rejected NAME ADDRESS: returns whether the member listens on that port, but connections are refused. A
# filter's REJECT looks like a closed port (PVEFW-reject in PVE::Firewall).
is_api_port_rejected() {
    ssh_to "$1=$2" ss -l -t -n 2>/dev/null | awk -v address="$2" '
        { endpoint = $4; gsub(/[][]/, "", endpoint) }
        endpoint == address ":8006" || endpoint == "*:8006" || endpoint == ":::8006" { is_listening = 1 }
        endpoint == "0.0.0.0:8006" && address !~ /:/ { is_listening = 1 }
        END { exit !is_listening }' || return 1
    # pveproxy may have started since the first attempt.
    [ "$(get_port_state "$2" 8006)" = closed ]
}

