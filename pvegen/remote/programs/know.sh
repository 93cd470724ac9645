# Adds the lines on standard input to root's known_hosts, unless they are already there.
umask 077
mkdir -p /root/.ssh && cd /root/.ssh || exit
[ ! -s known_hosts ] || [ -z "$(tail -c 1 known_hosts)" ] || echo >>known_hosts
while read -r line; do
    grep -q -s -F -x -e "$line" known_hosts || printf '%s\n' "$line" >>known_hosts || exit
done
