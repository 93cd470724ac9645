# ---------------------------------------------------------------------------
# DNS servers that the description specifies.
# resolvconf, if it is installed, generates /etc/resolv.conf from one record for each interface. Only a network change
# renews a record, and $servers_lack tells it that one is outdated. A failed test shows $actual.
# CHAPTER nameservers {{ digest }}

# expect_nameserver ADDRESS: tests that the DNS server is in /etc/resolv.conf.
expect_nameserver() {
    expect {{ check("net.nameserver", server=v("$1")) }} "$limit_network" {{ m("net.nameserver_do") }} \
        find_nameserver "$1"
}

# find_nameserver ADDRESS: works like uses_nameserver, and sets $actual to the lines that set the present servers.
find_nameserver() {
    if uses_nameserver "$1"; then return 0; fi
    actual=$(locate_configured_nameservers "$(list_nameservers_before "$1")")
    return 1
}

# list_nameservers_before SERVERS: prints the servers of /etc/resolv.conf that are queried before one of these.
list_nameservers_before() {
    list_preceding_nameservers "$1" <"$(existing /etc/resolv.conf)"
}

# expect_nameservers_first INTERFACE ADDRESS...: reports a manual task if resolvconf puts other DNS servers before
# those of the interface. A missing server is left to expect_nameserver.
expect_nameservers_first() {
    if [ "$phase" != want ] || ! command -v resolvconf >/dev/null; then return 0; fi
    resolver_interface=$1
    shift
    early_servers=$(list_nameservers_before "$*")
    if [ "$call" = check ] && ! has_resolvconf_record "$resolver_interface" "$*"; then
        # apply replaces the interface's present servers, so only the prepended ones are sure to stay first.
        actual=$(locate_prepended_nameservers "$early_servers")
    elif uses_nameservers "$@"; then
        actual=$(locate_configured_nameservers "$early_servers")
    else
        return 0
    fi
    leave_to_people {{ check("net.nameservers_first", servers=v("$*")) }} {{ m("net.nameservers_first_task") }} \
        {{ m("net.nameservers_first_do") }} test -z "$actual"
}

# read_resolvconf_record INTERFACE: prints what resolvconf has stored for the interface. etcnet passes the plain name,
# and the hooks of ifupdown2 add the address family.
read_resolvconf_record() {
    cat /run/resolvconf/interface*/"$1" /run/resolvconf/interface*/"$1".inet* 2>/dev/null
}

# has_resolvconf_record INTERFACE SERVERS: returns whether resolvconf has got these servers for the interface.
has_resolvconf_record() {
    read_resolvconf_record "$1" | awk -v servers="$2 " '
        $1 == "nameserver" { found = found $2 " " }
        END { exit index(found, servers) != 1 }'
}

# uses_nameservers ADDRESS...: returns whether /etc/resolv.conf lists all of these DNS servers.
uses_nameservers() {
    for name_server in "$@"; do
        uses_nameserver "$name_server" || return 1
    done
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
        /^(search|domain)[ \t]/ {
            $1 = ""
            listed = tolower($0) " "
            gsub(/[.] /, " ", listed) # a final dot makes no difference
        }
        END { for (i = split(tolower(domains), domain, " "); i > 0; i--) if (!index(listed, " " domain[i] " ")) exit 1 }
    ' "$(existing /etc/resolv.conf)"
}

# prepare_resolvconf_for ADDRESS...: makes the network change pass these DNS servers to resolvconf, if it lacks one.
prepare_resolvconf_for() {
    if has_resolvconf; then takes_nameservers "$@"; fi
}

# prepare_resolvconf_order INTERFACE SERVERS: makes the network change put these DNS servers first in resolvconf.
prepare_resolvconf_order() {
    if ! has_resolvconf || [ -z "$(list_nameservers_before "$2")" ]; then return 0; fi
    if [ -n "$(read_resolvconf_record "$1" | list_preceding_nameservers "$2")" ]; then servers_lack=yes; fi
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
