# Authorizes the public key on standard input until that input is closed, whether by the workstation or by a lost
# connection.
umask 077
trap '' HUP PIPE
mkdir -p /run/pvegen/desk /root/.ssh && read -r key || exit
echo "$$" >"/run/pvegen/desk/$id.holds"
# print_expiry_time: sshd reads a local time as standard time (parse_absolute_time in misc.c). Where the clocks are
# behind that, as in the Irish winter, the difference is added. Only OpenSSH 9.1 and later accept UTC.
print_expiry_time() {
    perl -MPOSIX -e '
        my $end = time + 60 * shift;
        my $read_by_sshd = mktime((localtime $end)[0 .. 5], 0, 0, 0);
        $end += $end - $read_by_sshd if $read_by_sshd < $end;
        print strftime("%Y%m%d%H%M", localtime $end)' "$minutes"
}
# The key expires even if this machine loses power meanwhile. sshd supports expiry-time since OpenSSH 7.7.
limit=''
case $(ssh -V 2>&1) in
    OpenSSH_[1-6].* | OpenSSH_7.[0-6]*) ;;
    *) limit="expiry-time=\"$(print_expiry_time)\" " || exit ;;
esac
[ ! -s "$keys" ] || [ -z "$(tail -c 1 "$keys")" ] || echo 2>/dev/null >>"$keys"
# For any failed write, dash prints only "I/O error".
if ! printf '%s%s pvegen %s on %s: %s joins\n' "$limit" "$key" "$id" "$host" "$node" 2>/dev/null >>"$keys"; then
    echo "$keys is not writable. The cluster may have no quorum, or the disk may be full. See: pvecm status" >&2
    exit 1
fi
echo pvegen-open
timeout "${minutes}m" cat >/dev/null
tries=$((join_minutes * 60 + 60))
until revoke_key "$id"; do
    tries=$((tries - 1))
    [ "$tries" -gt 0 ] || exit 1
    sleep 1
done
rm -f "/run/pvegen/desk/$id.holds"
