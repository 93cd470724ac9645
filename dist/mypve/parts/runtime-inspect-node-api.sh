# --- The API daemons: pveproxy, and pvedaemon behind it

# The list of realms needs no ticket (PVE::HTTPServer, auth_handler). Both daemons delay every 401 by three seconds.
api_request='GET /api2/json/access/domains HTTP/1.0\r\n\r\n'

# get_web_address ADDRESS: prints this node's ADDRESS, or the address to which LISTEN_IP binds pveproxy instead.
get_web_address() {
    listen_address=$(get_pveproxy_setting LISTEN_IP)
    case $listen_address in
        *[1-9A-Fa-f]*) ;;
        *) listen_address=$1 ;; # unset, or a wildcard address
    esac
    case $listen_address in *:*) listen_address="[$listen_address]" ;; esac
    printf '%s\n' "$listen_address"
}

# get_pveproxy_setting NAME: prints the value of a variable in /etc/default/pveproxy. pveproxy runs that file with bash
# (read_proxy_config in PVE::APIServer::Utils). We run nothing, so a value that bash would compute is not seen.
get_pveproxy_setting() {
    if [ ! -f /etc/default/pveproxy ]; then return 0; fi
    sed -n -E "s/^[[:blank:]]*(export[[:blank:]]+)?$1=[\"']?([-0-9A-Za-z_.:%/, ]*).*/\\2/p" /etc/default/pveproxy |
        sed -n '$s/ *$//p'
}

# has_pveproxy_access_rules: returns whether pveproxy is configured to deny some clients. ALLOW_FROM alone denies none.
has_pveproxy_access_rules() {
    [ -n "$(get_pveproxy_setting DENY_FROM)" ] || [ "$(get_pveproxy_setting POLICY)" = deny ]
}

# expect_api ADDRESS: tests that the API responds on port 8006.
expect_api() {
    api_address=$(get_web_address "$1")
    expect --fault "manager.api|address=$api_address" "the API does not respond on https://$api_address:8006" \
        "the API responds on https://$api_address:8006" "$limit_api" 'See: systemctl status pveproxy pvedaemon; journalctl -b -u pveproxy; ss -tln sport = 8006' api_answers "$1"
}

# connect_to_pveproxy ADDRESS [-quiet] <REQUEST: prints the details of the TLS connection, or with -quiet only the
# response. No caller uses OpenSSL's verdict on the certificate, so it skips the slow loading of the system's CAs.
connect_to_pveproxy() {
    try_query env SSL_CERT_FILE=/dev/null timeout 10 openssl s_client ${2:+-quiet} -connect "$1:8006"
}

# api_answers ADDRESS: returns whether the API responds on port 8006.
api_answers() {
    set -- "$(get_web_address "$1")"
    # shellcheck disable=SC2059 # the request contains escapes
    actual=$(printf "$api_request" 2>/dev/null | connect_to_pveproxy "$1" -quiet | awk '{ print $2; exit }')
    case $actual in 200 | 401) return 0 ;; esac
    is_denied_by_pveproxy "$1" && note "also: "'the access rules in /etc/default/pveproxy exclude this node, so it cannot test the web interface further'
}

# is_denied_by_pveproxy ADDRESS: returns whether pveproxy is running, but its access rules exclude this node. A worker
# then closes the connection at once (accept_connections in PVE::APIServer::AnyEvent). It waits five seconds for a
# client that it admits, and a frozen one never closes the connection.
is_denied_by_pveproxy() {
    has_pveproxy_access_rules && denial_text=$(exchange_over_tcp "$1:8006" 3 '') && [ -z "$denial_text" ]
}

# expect_pvedaemon: makes verify test pvedaemon. pveproxy still responds without it, but passes it every login and every
# request that needs root (rest_handler in PVE::HTTPServer).
expect_pvedaemon() {
    if [ "$call" != verify ]; then return 0; fi
    expect --fault 'manager.daemon' 'pvedaemon does not respond, so logins and most API requests fail' \
        'pvedaemon responds' 0 'See: systemctl status pvedaemon; journalctl -b -u pvedaemon; pvesm status (a dead storage can block its workers). To restart it: systemctl restart pvedaemon' does_pvedaemon_answer
    expect --fault 'manager.loads' 'the API does not load from disk, so pvedaemon and pveproxy would not start after a reboot' \
        'the API loads from disk' 0 'Do not reboot yet. Find the damaged package with dpkg --verify or rpm -Va, and reinstall it. To test: pvesh get /version' does_api_load
}

# does_api_load: returns whether the API daemons could start again. pvesh loads the same modules (PVE::API2), but needs
# a second. So its last load, or else pvedaemon's own start, is the proof until a module or library changes.
does_api_load() {
    api_proof=/run/pvegen/api-loaded
    if [ ! -f "$api_proof" ]; then api_proof=/run/pvedaemon.pid; fi
    set --
    for api_path in /usr/bin/pvesh /usr/share/perl* /usr/lib/perl* /usr/lib/*-linux-gnu /usr/lib64; do
        if [ -e "$api_path" ]; then set -- "$@" "$api_path"; fi
    done
    [ -z "$(find "$@" -cnewer "$api_proof" -print -quit 2>&1)" ] || load_api
}

# does_pvedaemon_answer: returns whether pvedaemon responds on its local port (init in PVE::Service::pvedaemon).
does_pvedaemon_answer() {
    actual=$(exchange_over_tcp 127.0.0.1:85 10 "$api_request" | awk '{ print $2; exit }')
    [ "$actual" = 200 ] || [ "$actual" = 401 ]
}

# exchange_over_tcp ADDRESS:PORT SECONDS TEXT: sends the text, in which \r\n ends a line, and prints the start of
# the response. Fails unless the server responds or closes the connection within SECONDS.
exchange_over_tcp() {
    # IO::Socket::IP would take three times as long to load.
    # shellcheck disable=SC2016 # for perl
    try_query timeout "$2" perl -MSocket=getaddrinfo,SOCK_STREAM -e '
        my ($server, $text) = @ARGV;
        my ($host, $port) = $server =~ /^\[?(.*?)\]?:(\d+)$/;
        my ($error, $peer) = getaddrinfo($host, $port, { socktype => SOCK_STREAM });
        exit 1 if $error;
        socket my $socket, $peer->{family}, SOCK_STREAM, 0 or exit 1;
        connect $socket, $peer->{addr} or die "$server: $!\n";
        $text =~ s/\\r\\n/\r\n/g;
        syswrite $socket, $text;
        defined sysread $socket, my $response, 4096 or exit 1;
        print $response' "$1" "$3"
}

