# ---------------------------------------------------------------------------
# Described DNS servers, with etcnet.
# CHAPTER resolver {{ digest }}
{!# $is_network_reloaded is set once check has reported a network change. "provide network" tells the requirements of
    later steps that the network will change. #!}

# want_resolver INTERFACE [SEARCH]: ensures that /etc/resolv.conf lists the interface's DNS servers first, and has these
# search domains. etcnet sets them only when it brings the interface up, which would disconnect the guests.
want_resolver() {
    if [ "$phase" = need ]; then
        if [ -n "$(lacks_servers)" ]; then provide network "$step"; fi
        return 0
    fi
    resolver_file=/etc/net/ifaces/$1/resolv.conf
    # In check, a pending network change may set the servers by itself. A plan then lists this change as conditional.
    if [ -n "$is_network_reloaded" ]; then
        conditionally differs /etc/resolv.conf {{ m("net.resolver") }} '' pass_on_name_servers "$1" "$resolver_file"
        return 0
    fi
    wanted_servers=$(with_planned_file "$resolver_file" name_servers)
    if are_servers_passed_on "$1" "${wanted_servers% }" && uses_search_domains "${2:-}"; then return 0; fi
    differs {{ fault("net.resolver_differs") }} \
        /etc/resolv.conf {{ m("net.resolver") }} '' pass_on_name_servers "$1" "$resolver_file"
}

# are_servers_passed_on INTERFACE SERVERS: returns whether the servers are in effect, as far as the interface can
# achieve that. Others that resolvconf puts first are reported by expect_nameservers_first.
are_servers_passed_on() {
    # shellcheck disable=SC2086 # split into words
    uses_nameservers $2 || return 1
    [ -z "$(list_nameservers_before "$2")" ] || has_resolvconf_record "$1" "$2"
}

# name_servers FILE: prints the DNS servers in a resolv.conf file, on one line.
name_servers() {
    awk '$1 == "nameserver" { printf "%s ", $2 }' "$1" 2>/dev/null
}

{!# network_file prints the described lines of etcnet's files, such as "vmbr0/resolv.conf:nameserver 10.0.0.1". #!}
# lacks_servers: prints "yes" unless /etc/resolv.conf lists the described DNS servers first.
lacks_servers() {
    described_dns_servers=$(network_file | sed -n 's|^[^/]*/resolv.conf.nameserver ||p' | tr '\n' ' ')
    case $(name_servers /etc/resolv.conf) in
        "$described_dns_servers"*) ;;
        *) echo yes ;;
    esac
}

# describe_pass_on_name_servers INTERFACE FILE: describes the update of /etc/resolv.conf, for a plan.
describe_pass_on_name_servers() {
    printf 'file /etc/resolv.conf\n'
    if [ -x /sbin/resolvconf ]; then
        printf 'run resolvconf -a %s <%s\n' "$1" "$2"
        print_plan_command run resolvconf -u
    else
        print_plan_command run install -m 644 "$2" /etc/resolv.conf
    fi
}
