# ---------------------------------------------------------------------------
# DNS servers that the description specifies.
# CHAPTER nameservers {{ digest }}

# expect_nameserver ADDRESS: tests that the DNS server is in /etc/resolv.conf.
expect_nameserver() {
    expect {{ check("net.nameserver", server=v("$1")) }} "$limit_network" {{ m("net.nameserver_do") }} uses_nameserver "$1"
}

# uses_nameserver ADDRESS: returns whether /etc/resolv.conf lists this DNS server.
uses_nameserver() {
    grep -q -s -E -e "^[[:blank:]]*nameserver[[:blank:]]+$1([[:blank:]]|\$)" /etc/resolv.conf
}

# expect_search_domains DOMAINS: reports a manual task unless /etc/resolv.conf has these search domains. The DNS dialog
# keeps only the first one (update_etc_resolv_conf in PVE::INotify), and apply does not edit a generated file.
expect_search_domains() {
    if [ "$phase" != want ] || [ "$call" = check ]; then return 0; fi
    actual=''
    leave_to_people {{ check("net.search", domains=v("$1")) }} {{ m("net.search_task") }} {{ m("net.search_do") }} \
        uses_search_domains "$1"
}

# uses_search_domains DOMAINS: returns whether the last "search" or "domain" line of /etc/resolv.conf has them all.
uses_search_domains() {
    awk -v domains="$1" '
        /^(search|domain)[ \t]/ { $1 = ""; found = tolower($0) " "; gsub(/[.] /, " ", found) }
        END { for (i = split(tolower(domains), domain, " "); i > 0; i--) if (!index(found, " " domain[i] " ")) exit 1 }
    ' "$(existing /etc/resolv.conf)"
}

# prepare_resolvconf_for ADDRESS...: makes the network change pass these DNS servers to resolvconf, if it lacks one.
prepare_resolvconf_for() {
    if has_resolvconf; then takes_nameservers "$@"; fi
}

# takes_nameservers ADDRESS...: returns whether these DNS servers are in /etc/resolv.conf, or resolvconf will put them
# there. It sets $servers_lack if one of them is missing now.
takes_nameservers() {
    for name_server in "$@"; do
        uses_nameserver "$name_server" || servers_lack=yes
    done
    [ -z "${servers_lack:-}" ] || has_resolvconf
}

# expect_nameservers_respond ADDRESS...: fails verify for each of these DNS servers that does not respond.
expect_nameservers_respond() {
    if [ "$call" != verify ]; then return 0; fi
    for queried_server in "$@"; do
        expect {{ check("net.nameserver_responds", server=v("$queried_server")) }} 0 \
            {{ m("net.nameserver_responds_do") }} does_nameserver_respond "$queried_server"
    done
}

# does_nameserver_respond ADDRESS: returns whether the DNS server responds within six seconds. An error counts as a
# response, because the server of an air-gapped site resolves only the site's names. Such a server must not wait for
# the internet, so the queries are for "localhost", and for the root zone without recursion (RFC 1035, 4.1). TCP is for
# a resolver with the option use-vc.
does_nameserver_respond() {
    # shellcheck disable=SC2016 # for perl
    perl -MIO::Socket::IP -MIO::Select -e '
        my @queries = (pack("n6 C/a x n2", $$, 0x100, 1, 0, 0, 0, "localhost", 1, 1), pack("n6 x n2", $$, 0, 1, 0, 0, 0, 2, 1));
        my %server = (PeerHost => $ARGV[0], PeerPort => 53, Timeout => 2);
        open my $settings, "<", "/etc/resolv.conf";
        exit !IO::Socket::IP->new(%server) if grep { /^options\b.*\suse-vc\b/ } <$settings>;
        my $socket = IO::Socket::IP->new(%server, Proto => "udp") or exit 1;
        for (1 .. 3) {
            send $socket, $_, 0 for @queries;
            next if !IO::Select->new($socket)->can_read(2);
            recv $socket, my $response, 512, 0;
            exit 0 if length $response >= 12 && unpack("n", $response) == $$ % 65536;
        }
        exit 1' "$1" 2>/dev/null
}
