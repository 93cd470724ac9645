# --- Only with etcnet: merging the description into its files

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_model={{ awk("etcnet/model", "etcnet/parse") }}
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_edits={{ awk("etcnet/edit", "etcnet/edit_moves", "etcnet/edit_addresses", "etcnet/edit_options",
    "etcnet/edit_comments") }}
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_main={{ awk("etcnet/print", "etcnet/main") }}
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_queries={{ awk("etcnet/queries") }}

# new_network whole|moves|addresses|leases: prints the new files of the described interfaces as lines NAME/FILE:TEXT, or
# one aspect of the change (see awk/etcnet/print.awk above).
new_network() {
    resolver_differs=''
    if command -v lacks_servers >/dev/null; then resolver_differs=$(lacks_servers); fi
    {
        printf '= described\n%s\n= missing\n%s\n= files\n' "$network_state" "${network_lacks:-}"
        print_described_files
        echo '= wanted'
        network_file
    } | awk -v Output="$1" -v Ours="$network_interfaces" -v Files="$etcnet_files" -v OwnAddress="${own_now:-}" \
        -v ResolverDiffers="$resolver_differs" \
        "$awk_common$awk_state_lines$awk_heirs$awk_etcnet_model$awk_etcnet_edits$awk_etcnet_main"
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

# query_etcnet QUERY [DIR]: answers a query (see awk/etcnet/queries.awk above) about the files of all interfaces, or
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
