# Prints the time, the digest of the last applied script, and the record of the last applies, if the node has a store.
store=/var/lib/pvegen/$cluster
[ -s "$store/builds" ] || exit 0
echo "pvegen-record $(date +%s) $(tail -n 1 "$store/builds")"
[ ! -e "$store/applies.json" ] || cat "$store/applies.json"
