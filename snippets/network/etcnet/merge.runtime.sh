# --- Only with etcnet: merging the description into its files
# A wanted line is NAME/FILE, a mark (one of : ? ~ +) that says when to write it, and its text. A state line is the "ip"
# command for one part of a network: $network_state has the described ones, and $network_lacks those not in effect.
# $own_now is the address that the node's name resolves to before the change.

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_model={{ awk("network/etcnet/model", "network/etcnet/parse") }}
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_edits={{ awk("network/etcnet/edit", "network/etcnet/edit_moves", "network/etcnet/edit_addresses", "network/etcnet/edit_options",
    "network/etcnet/edit_comments") }}
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_main={{ awk("network/etcnet/print", "network/etcnet/main") }}
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_queries={{ awk("network/etcnet/queries") }}

{!# A wanted line looks like "vmbr0/options:TYPE=bri". lacks_servers prints "yes" if the described DNS servers are
    not in effect, and not every script has that function. #!}
# new_network whole|moves|addresses|leases: prints the new files of the described interfaces as lines NAME/FILE:TEXT, or
# one aspect of the change (see network/etcnet/print.awk above).
new_network() {
    resolver_differs=''
    if command -v lacks_servers >/dev/null; then resolver_differs=$(lacks_servers); fi
    {
        printf '= described\n%s\n= missing\n%s\n= files\n' "$network_state" "${network_lacks:-}"
        print_described_files
        echo '= wanted'
        network_file | sort_options
    } | awk -v Output="$1" -v Ours="$network_interfaces" -v Files="$etcnet_files" -v OwnAddress="${own_now:-}" \
        -v ResolverDiffers="$resolver_differs" \
        "$awk_common$awk_state_lines$awk_heirs$awk_etcnet_model$awk_etcnet_edits$awk_etcnet_main"
}

# network_lines PATH <<END: these lines are always set. The step's function network_file consists of such calls.
network_lines() {
    print_wanted_lines "$1" :
}

# network_lines_if_new PATH <<END: only for a file that does not exist yet.
network_lines_if_new() {
    print_wanted_lines "$1" '?'
}

# network_lines_if_new_or_different PATH <<END: for a new file, or if etcnet would use another value.
network_lines_if_new_or_different() {
    print_wanted_lines "$1" '~'
}

# network_lines_if_unset PATH <<END: only where the option is not set.
network_lines_if_unset() {
    print_wanted_lines "$1" +
}

# print_wanted_lines PATH MARK <<END: prints the lines as network/etcnet/main.awk above reads them.
print_wanted_lines() {
    while IFS= read -r wanted_line; do printf '%s\n' "${1#*/ifaces/}$2$wanted_line"; done
}

# sort_options <LINES: puts the wanted lines of each options file into the order in which they are written. Other lines
# keep their order.
sort_options() {
    awk -v Known='BOOTPROTO CONFIG_WIRELESS CONFIG_IPV4 CONFIG_IPV6 HOST ONBOOT TYPE BONDMODE BONDOPTIONS VID' '
        function print_file(    keys, count, i) {
            count = split(Known " other", keys, " ")
            for (i = 1; i <= count; i++) {
                printf "%s", Lines[keys[i]]
                Lines[keys[i]] = ""
            }
        }
        {
            file = substr($0, 1, match($0, /[:~+?]/) - 1)
            key = substr($0, RSTART + 1)
            sub(/=.*/, "", key)
            if (file != Previous) print_file()
            Previous = file
            if (file !~ /options$/ || !index(" " Known " ", " " key " ")) key = "other"
            Lines[key] = Lines[key] $0 "\n"
        }
        END { print_file() }'
}

# print_described_files: prints NAME/FILE:TEXT for the files of the described interfaces, and for their defaults.
print_described_files() {
    (
        cd /etc/net/ifaces 2>/dev/null || exit 0
        set -- default/options* default/options*.d/* default/sysctl.conf-*
        for name in $network_interfaces; do
            for file in $etcnet_files; do set -- "$@" "$name/$file"; done
            set -- "$@" "$name"/options.d/*
        done
        grep -a -s -H -e '' -- "$@"
    )
}

# query_etcnet QUERY [DIR]: answers a query (see network/etcnet/queries.awk above) about the files of all interfaces, or
# about their copies below DIR.
query_etcnet() {
    (cd "${2:-}/etc/net/ifaces" 2>/dev/null &&
        grep -a -s -H -e '' -- */options* */options*.d/* */ipv?address */ipv?route */iplink) |
        awk -v Query="$1" "$awk_common$awk_etcnet_model$awk_etcnet_queries"
}

# what_boots: prints the addresses and ports that the files configure, as state lines.
what_boots() {
    query_etcnet boot
}

# print_configured_mtus DIR: prints the interfaces whose MTU is set by the copies of etcnet's files below DIR.
print_configured_mtus() {
    query_etcnet mtus "$1"
}

# print_configured_gateways DIR: prints the routers of the default routes in those copies.
print_configured_gateways() {
    query_etcnet gateways "$1"
}
