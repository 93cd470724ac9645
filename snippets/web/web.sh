# ---------------------------------------------------------------------------
# Access control for the web interface.
# CHAPTER web {{ digest }}

# need_let_in POLICY ALLOW DENY: requires that the administrator's SSH client address keeps its access. The policy
# decides for an address that is in both lists or in neither (check_host_access in PVE::APIServer::AnyEvent).
need_let_in() {
    if [ "$phase" = want ]; then return 0; fi
    admin=$(print_login_address)
    if [ -z "$admin" ]; then return 0; fi
    web_policy=$1 web_deny=$3
    if is_within "$admin" "$2"; then
        if [ -z "$web_deny" ] || ! is_within "$admin" "$web_deny"; then web_policy=allow; fi
    elif [ -n "$web_deny" ] && is_within "$admin" "$web_deny"; then
        web_policy=deny
    fi
    need {{ check("web.let_in", admin=v("$admin")) }} {{ m("web.let_in_do") }} [ "$web_policy" = allow ]
}

# is_within ADDRESS NETWORKS: returns whether the address is in one of the networks.
is_within() {
    perl -MSocket=inet_pton,AF_INET,AF_INET6 -e '
        sub bits { unpack "B*", inet_pton($_[0] =~ /:/ ? AF_INET6 : AF_INET, $_[0]) }
        my ($own, @networks) = map { split } @ARGV;
        $own =~ s/^::ffff:(?=.*[.])//;
        for (@networks) {
            my ($network, $length) = split m{/};
            exit 0 if length bits($network) == length bits($own) &&
                substr(bits($network), 0, $length) eq substr(bits($own), 0, $length);
        }
        exit 1' "$1" "$2" 2>/dev/null
}
