# Prints the time, the digest of the last applied script, and the record of the last applies, if the node has a store.
# The listed removals come first. One counts only while its name is not among the applied ones again.
store=/var/lib/pvegen/$cluster
[ -s "$store/builds" ] || exit 0
{
    sed -n 's/^object /applied /p; s|^firewall |applied firewall/|p' /etc/pve/pvegen-described
    awk '{ sub(/[|].*/, "", $2); print "applied", $1, $2 }' "$store/entries"
    awk '{ print "applied", $1, $4 }' "$store/paths"
    printf '%s\n' /etc/sudoers.d/pvegen-* | tr + . | sed 's|^[^:]*/pvegen-\(.*\)|applied accounts \1/sudo|'
    sed 's/^/cluster /' /etc/pve/pvegen-removals
    sed 's/^/node /' "$store/removals"
} 2>/dev/null | awk '
    sub(/^applied /, "") { is_applied[$0]; next }
    { name = $1 == "node" ? $3 " " $4 : $4 }
    !(name in is_applied) { print "pvegen-removal", $0 }'
echo "pvegen-record $(date +%s) $(tail -n 1 "$store/builds")"
[ ! -e "$store/applies.json" ] || cat "$store/applies.json"
