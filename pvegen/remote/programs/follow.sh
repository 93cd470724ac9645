# Streams the script's output from byte $offset on, then exits with the script's status.
cd /run/pvegen/desk 2>/dev/null && [ -r "$id.lines" ] && read -r pid <"$id.pid" || exit 254
echo pvegen-lines
{
    head -c "$offset" >/dev/null
    while :; do
        # Checked before reading, so that no output is missed.
        ended=''
        if [ -e "$id.status" ] || ! kill -0 "$pid" 2>/dev/null; then ended=yes; fi
        cat || exit
        [ -z "$ended" ] || break
        sleep 0.3
    done
} <"$id.lines"
status=137
[ ! -r "$id.status" ] || read -r status <"$id.status"
exit "$status"
