# Removes temporary keys whose run no longer exists, for example after a power failure.
[ -r "$keys" ] || exit 0
sed -n "s/.* pvegen \([0-9a-f]*\) on $host: .*/\1/p" "$keys" | while read -r id; do
    holds=''
    [ ! -r "/run/pvegen/desk/$id.holds" ] || read -r holds <"/run/pvegen/desk/$id.holds"
    if [ -n "$holds" ] && kill -0 "$holds" 2>/dev/null; then continue; fi
    revoke_key "$id" || exit 1
    rm -f "/run/pvegen/desk/$id.holds"
done
