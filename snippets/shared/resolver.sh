# /etc/resolv.conf and its DNS servers.

# print_resolver_generator: prints the sign that a program would overwrite /etc/resolv.conf, if there is one. dhclient
# does so at each renewal, and leaves no comment in the file (make_resolv_conf in dhclient-script).
print_resolver_generator() {
    {
        readlink /etc/resolv.conf
        command -v resolvconf
        grep -s -l -e '^nameserver' /etc/net/ifaces/*/resolv.conf
        grep -s -i -o -E -e '^[#;].*(generated|created) by [a-z][a-z0-9_-]*' /etc/resolv.conf | sed 's/.* //'
        ip -4 -o address show dynamic | awk '{ print "DHCP on " $2 }'
    } | sed -n 1p
}

# list_preceding_nameservers SERVERS: reads a resolv.conf file, and prints the servers that are queried too early if
# SERVERS should come first, in this order.
list_preceding_nameservers() {
    awk -v servers="$1" '
        BEGIN { count = split(servers, server, " ") }
        $1 != "nameserver" || matched == count || seen[$2]++ { next }
        $2 == server[matched + 1] { matched++; next }
        { print $2 }'
}

# locate_nameservers SERVERS FILE...: prints "FILE:LINE: TEXT" for each line that sets one of these DNS servers. It
# knows the syntax of resolv.conf, resolvconf.conf and /etc/network/interfaces.
locate_nameservers() {
    located_servers=$(printf '%s' "$1" | tr '\n' ' ')
    shift
    grep -s -H -n -E -e '^[[:blank:]]*(dns-|prepend_)?name_?servers?[=[:blank:]]' "$@" |
        awk -v servers=" $located_servers " '{
            sub(/[ \t]*#.*/, "")
            sub(/:[0-9]+:[ \t]*/, "& ")
            $1 = $1
            count = split($0, word, /[ ="\047]+/)
            for (i = 2; i <= count; i++) if (word[i] != "" && index(servers, " " word[i] " ")) { print; next }
        }'
}

# locate_prepended_nameservers SERVERS: prints the lines that put one of them before the servers of all interfaces
# (make_vars and the subscriber libc in openresolv; update.d/libc in Debian's resolvconf).
locate_prepended_nameservers() {
    locate_nameservers "$1" /etc/resolvconf.conf /etc/resolv.conf.head /etc/resolvconf/resolv.conf.d/head
}

# locate_configured_nameservers SERVERS: prints the lines from which they get into a generated /etc/resolv.conf. If
# there are none, it prints the lines of that file.
locate_configured_nameservers() {
    {
        locate_prepended_nameservers "$1"
        locate_nameservers "$1" /etc/resolvconf/resolv.conf.d/base /etc/net/ifaces/*/resolv.conf \
            /etc/network/interfaces /etc/network/interfaces.d/* /run/resolvconf/interface*/*
    } | grep . || locate_nameservers "$1" /etc/resolv.conf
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
