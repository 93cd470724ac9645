# ---------------------------------------------------------------------------
# The lines of /etc/hosts for machines other than the nodes.
# CHAPTER extra-hosts {{ digest }}
{!# $extra_hosts has the described lines, "ADDRESS NAME...". "provide network" tells the requirements of later steps
    that the network will change, in this case its names. #!}

# set_extra_hosts <<END: adds these lines to our block in /etc/hosts. Requires that no other line contradicts them.
set_extra_hosts() {
    extra_hosts=$(cat)
    if [ "$phase" != need ]; then return 0; fi
    case $(cat /etc/hosts 2>/dev/null) in
        *"$extra_hosts"*) ;;
        *) provide network "$step" ;;
    esac
    contradicting_hosts=$(printf '%s\n' "$extra_hosts" | list_contradicting_hosts | paste -s -d ' ' -)
    if [ -z "$contradicting_hosts" ]; then return 0; fi
    need_failed {{ fault("names.contradicts", entries=v("$contradicting_hosts")) }} {{ m("names.contradicts_do") }}
}

# list_contradicting_hosts <LINES: prints "NAME=ADDRESS" for each entry outside our block that gives one of these names
# another address of the same IP version.
list_contradicting_hosts() {
    awk -v tag="pvegen $cluster: names" '
        { sub(/\r$/, "") }
        $0 == "# BEGIN " tag, $0 == "# END " tag { next }
        {
            sub(/#.*/, "")
            for (i = 2; i <= NF; i++) {
                key = tolower($i) " " (index($1, ":") > 0)
                if (part == "want") address[key] = $1
                else if ((key in address) && address[key] != tolower($1)) print $i "=" $1
            }
        }' part=want - part=have "$(existing /etc/hosts)"
}

# want_only_extra_hosts: ensures that our block in /etc/hosts has the extra hosts, and no lines for the nodes.
want_only_extra_hosts() {
    need_hosts_kept
    want_block /etc/hosts names last <<END
$extra_hosts
END
}

# expect_extra_hosts: tests that the first name of each extra host resolves to its address.
expect_extra_hosts() {
    while read -r extra_address extra_name _; do
        expect {{ check("names.extra", name=v("$extra_name"), address=v("$extra_address")) }} 5 \
            {{ m("names.resolves_do", name=v("$extra_name")) }} has_host_address "$extra_name" "$extra_address"
    done <<END
$extra_hosts
END
}

# has_host_address NAME ADDRESS: returns whether the name resolves to this address. "getent ahosts" omits an IP version
# that the node lacks, and "getent hosts" prefers IPv6.
has_host_address() {
    case $2 in *:*) actual=$(getent hosts "$1") ;; *) actual=$(getent ahostsv4 "$1") ;; esac
    actual=$(printf '%s\n' "$actual" | awk '!seen[$1]++ { printf "%s ", $1 }')
    is_word "$2" "$actual"
}
