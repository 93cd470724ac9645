# Runs update.sh in a session of its own. The first line of standard input is the answer to the script's question.
# The end of standard input means that pvegen is gone: the script and its children then get SIGTERM. A package
# installation is a systemd unit, so it is not part of the session and keeps running.

# list_groups SESSION: the process groups that are still alive. timeout(1), for example, creates its own group.
list_groups() {
    ps -o pgid= -o stat= -s "$1" | awk '$2 !~ /^Z/ && !seen[$1]++ { print $1 }'
}

signal_session() {
    for group in $(list_groups "$1"); do
        kill -s TERM -- "-$group" 2>/dev/null
    done
}

# end_session SESSION: a migration needs some time to abort. After a minute, update.sh reports what is left.
end_session() {
    signal_session "$1"
    tries=300
    while [ -n "$(list_groups "$1")" ] && [ "$tries" -gt 0 ]; do
        tries=$((tries - 1))
        sleep 0.2
    done
}

require_own_uploads
calls=/run/pvegen/desk/$id
(umask 077 && mkdir -p "${calls%/*}" && mkfifo "$calls.$$.answer") || exit 1
# If sshd has not noticed a lost connection, the previous call of this run is still alive and holds the lock.
for file in "$calls".*.session; do
    if [ -r "$file" ] && read -r session <"$file"; then
        end_session "$session"
        rm -f "$file"
    fi
done

# Everything after this line is the output of update.sh.
echo pvegen-update
export PVEGEN_MARKERS=yes
# The FIFO is opened after setsid, so the session exists by the time the watcher below gets past its own open.
# shellcheck disable=SC2016
setsid sh -c 'exec sh "$@" <"$0"' "$calls.$$.answer" "$@" 2>&1 &
session=$!
echo "$session" >"$calls.$$.session"
# A background job has /dev/null as standard input unless it is redirected.
exec 3<&0
{
    trap '' PIPE
    { read -r answer && printf '%s\n' "$answer"; } >"$calls.$$.answer"
    while read -r _; do :; done
    signal_session "$session"
} <&3 >/dev/null 2>&1 &
watcher=$!
wait "$session"
status=$?
kill "$watcher" 2>/dev/null
# The script may have died of SIGPIPE before the watcher could signal its children.
end_session "$session"
rm -f "$calls.$$.answer" "$calls.$$.session"
# 255 is reserved for a lost connection.
[ "$status" -ne 255 ] || status=1
exit "$status"
