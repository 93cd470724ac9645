# Streams the script's output from byte $offset on, then exits with the script's status. Standard input has the
# workstation's answers, which thus reach the script even if the node accepts no new login.
cd /run/pvegen/desk 2>/dev/null && [ -r "$id.lines" ] && read -r pid <"$id.pid" || exit 254
reader=''
if [ -e "$id.answers" ]; then { cat <&3 >>"$id.answers" 2>/dev/null & reader=$!; } 3<&0; fi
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
[ -z "$reader" ] || kill "$reader" 2>/dev/null
status=137
[ ! -r "$id.status" ] || read -r status <"$id.status"
exit "$status"
