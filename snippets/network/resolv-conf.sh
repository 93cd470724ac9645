# ---------------------------------------------------------------------------
# Described DNS servers that the main bridge does not pass on to /etc/resolv.conf.
# CHAPTER resolv-conf {{ digest }}
{!# want_content takes a text with a final "x", which protects trailing newlines and shows that the text is complete.
    Its arguments '' and "edited" give no mode, and mark a file that also has lines of others. $state_dir/written has a
    copy of each file that pvegen has written. #!}

# want_resolv_conf SERVERS SEARCH DOMAIN: ensures that /etc/resolv.conf has exactly these servers and search domains.
# With an empty SEARCH it keeps its own, or else gets DOMAIN. A file that a program generates is only checked.
want_resolv_conf() {
    want_resolver_settings "$@"
    # Postfix copies the file into its chroot only when it starts (update_dns in PVE::API2::Nodes). A reload that
    # another step has left pending is that step's.
    if is_word postfix "$touched" ||
        { [ -e "$state_dir/pending/postfix" ] && grep -q -s -e "^$step postfix " "$state_dir/paths"; }; then
        settle postfix systemctl try-restart postfix
    fi
}

# want_resolver_settings SERVERS SEARCH DOMAIN: handles the file itself, and marks a running Postfix for a restart.
want_resolver_settings() {
    if has_resolver_settings "$1" "$2"; then
        if [ "$phase" = want ]; then same /etc/resolv.conf; fi
        return 0
    fi
    resolver_generator=$(print_resolver_generator)
    if [ -z "$resolver_generator" ]; then
        provide network "$step" # tells the requirements of later steps that the network will change
        look_at_unit postfix
        if [ "$unit_active" = active ]; then on_change postfix; else on_change ''; fi
        want_content /etc/resolv.conf "$(print_resolv_conf "$@" && printf x)" '' edited
        on_change ''
    elif [ "$phase" = need ]; then
        need_failed {{ fault("net.resolver_generated", found=v("$resolver_generator")) }} {{ m("net.resolver_generated_do") }} \
            '' "$(locate_configured_nameservers "$(list_nameservers_before "$1")")"
    elif is_changing; then
        stop {{ m("net.resolver_generated", found=v("$resolver_generator")) }} {{ m("net.resolver_generated_do") }}
    fi
}

# want_resolv_conf_without_resolvconf SERVERS SEARCH DOMAIN: writes the DNS servers to /etc/resolv.conf, unless the node
# has resolvconf. A file that lists them first and that we have never written is left unchanged, unless it lacks a
# search domain and no program generates it.
want_resolv_conf_without_resolvconf() {
    if has_resolvconf; then return 0; fi
    if uses_search_domains "$2" || [ -n "$(print_resolver_generator)" ]; then
        # shellcheck disable=SC2086 # split into words
        if [ ! -e "$state_dir/written/etc/resolv.conf" ] && uses_nameservers_first $1; then return 0; fi
    fi
    want_resolv_conf "$@"
}

# uses_nameservers_first ADDRESS...: returns whether /etc/resolv.conf begins with these DNS servers, in this order.
uses_nameservers_first() {
    uses_nameservers "$@" && [ -z "$(list_nameservers_before "$*")" ]
}

# has_resolver_settings SERVERS SEARCH: returns whether the file has these servers, and these search domains unless
# SEARCH is empty. Its last "search" or "domain" line counts (resolv.conf(5)).
has_resolver_settings() {
    awk -v servers=" $1" -v search="$2" '
        /^nameserver[ \t]/ { found_servers = found_servers " " $2 }
        /^(search|domain)[ \t]/ { $1 = ""; found_search = substr($0, 2) }
        END { exit found_servers != servers || search != "" && found_search != search }' "$(existing /etc/resolv.conf)"
}

# print_resolv_conf SERVERS SEARCH DOMAIN: prints the new file. Like update_etc_resolv_conf in PVE/INotify.pm, it puts
# these settings first, and keeps all other lines.
print_resolv_conf() {
    awk -v servers="$1" -v search="$2" -v domain="$3" '
        /^(search|domain)[ \t]/ { own_search = $0; next }
        !/^nameserver[ \t]/ { rest = rest $0 "\n" }
        END {
            if (search != "") print "search " search
            else if (own_search != "") print own_search
            else print "search " domain
            count = split(servers, server, " ")
            for (i = 1; i <= count; i++) print "nameserver", server[i]
            printf "%s", rest
        }' "$(existing /etc/resolv.conf)"
}
