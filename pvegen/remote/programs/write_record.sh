# Atomically replaces the record of the last applies with standard input, if its SHA-256 checksum is $sum.
umask 077
record=/var/lib/pvegen/$cluster/applies.json
new=$record.new.$$
trap 'rm -f "$new"' EXIT
cat >"$new" && [ "$(sha256sum <"$new")" = "$sum  -" ] && mv -f "$new" "$record" && exit 0
exit 1
