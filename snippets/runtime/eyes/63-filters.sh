# --- Rules of the firewall that a start of the network takes away: its commands and hooks may load a file of them anew

# filters_now: prints those of iptables, ip6tables and nft, each line behind the name of its program.
filters_now() {
    for filter in iptables ip6tables; do "$filter-save" | sed "s/^/$filter /"; done
    nft list ruleset | sed 's/^/nft /'
} 2>/dev/null

# lost_filters: prints commands that bring back what is gone since the switch began: whole tables of nft, and each rule
# of iptables in its old place, unless the old files delete it or pve-firewall makes it.
lost_filters() {
    {
        grep -r -h -e 'tables.* -D ' "$switch/old" | sed -E "s/.* -D|[\"']|\/32| --?[a-z-]+| [0-9]?[|&;>].*//g; s/^/deleted - /"
        filters_now | sed 's/^/now /'
        sed 's/^/before /' "$switch/filters"
    } 2>/dev/null | awk "$awk_names"'
        { part = $1; filter = $2; sub(/^[^ ]+ [^ ]+ /, "") }
        part == "deleted" { deleted[$0]; next }
        /^([*]|table )/ { table = filter SUBSEP $0; lost = $0 "\n"; is_lost = 0 }
        part == "now" { runs[table, /^:/ ? $1 : $0]++; runs[table]; next }
        /^:/ && !runs[table, $1] && $2 != "ACCEPT" || /^[\t}]/ && !(table in runs) { lost = lost $0 "\n" }
        /^-A / && runs[table, $0]-- > 0 { place[table, $2]++; next }
        /^-A / && !/PVEFW|PVESIG/ {
            for (words in deleted) if (has_all($0 " ", words)) next
            lost = lost "-I " $2 " " (++place[table, $2]) substr($0, length($2) + 4) "\n"
            is_lost = 1
        }
        /^COMMIT/ && is_lost { print filter "-restore --noflush <<\"END\"\n" lost "COMMIT\nEND" }
        # The tables of iptables may be among those of nft.
        /^}/ && !(table in runs) && lost !~ /^table ip6? [a-z]+ .*\tchain (INPUT|FORWARD|OUTPUT|P[A-Z]+ROUTING) / {
            print "nft -f - <<\"END\"\n" lost "END"
        }'
}
