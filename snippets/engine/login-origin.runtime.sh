# --- Where a login from another node began
#
# The web interface opens another node's shell with "ssh -t root@ADDRESS", as a child of termproxy or vncterm
# (get_shell_command in PVE/API2/Nodes.pm). To sshd, that looks like the hop of an administrator whose own key must
# stay. Only the processes on the other node show the difference.

# This program gets the local ADDRESS:PORT of a connection. It prints "NAME PARENT-ID" for the only process that has the
# connection, and for each of its ancestors. It prints nothing for an ssh with a control socket, which others can share.
# shellcheck disable=SC2016 # for that shell
client_ancestry_program='
    process=$(ss -n -p -t state established src "$1" | grep -o -e "pid=[0-9]*" | cut -d = -f 2 | sort -u)
    [ -d "/proc/${process:-none}" ] || exit 1
    if ss -l -n -p -x | grep -q -F -e "pid=$process,"; then exit 1; fi
    while [ "${process:-0}" -gt 1 ]; do
        name=$(cat "/proc/$process/comm")
        process=$(sed -n "s/^PPid:.//p" "/proc/$process/status")
        printf "%s %s\n" "$name" "$process"
    done'

# is_relayed_from_console LOGIN: returns whether a member shows that it has made this login from its console or its web
# interface. LOGIN is the output of print_login.
is_relayed_from_console() {
    printf '%s\n' "$1" | grep -x -e 'client [0-9A-Fa-f:.]* port [0-9]*' | {
        read -r _ relay_address _ relay_port || exit 1
        list_client_ancestry "$relay_address" "$relay_port" | is_console_ancestry
    }
}

# list_client_ancestry ADDRESS PORT: runs the program above on the member with this address, if there is one. Under
# all_nodes.sh, that can be this node.
list_client_ancestry() {
    relay_node=$(read_members | awk -v address="$1" '$1 == "node" && $5 == address { print $2 }')
    case $1 in
        *:*) relay_socket="[$1]:$2" ;;
        *) relay_socket=$1:$2 ;;
    esac
    if [ "$relay_node" = "$node" ]; then
        /bin/sh -c "$client_ancestry_program" sh "$relay_socket"
    elif [ -n "$relay_node" ]; then
        ssh_to "$relay_node=$1" "sh -c '$client_ancestry_program' sh '$relay_socket'"
    fi
} 2>/dev/null

{!# For example, the lines "ssh 812" and "termproxy 790" mean that the web interface has started ssh. #!}
# is_console_ancestry <ANCESTRY: returns whether only shells lie between ssh and a terminal of the web interface, or a
# console's login. A parent outside the PID namespace has the ID 0: the node is a container, and its host has opened the
# shell. Root's login shell may print something first.
is_console_ancestry() {
    awk '
        !has_begun && !/^[^ ]+ [0-9]+$/ { next }
        !has_begun && $1 != "ssh" { exit }
        { has_begun = 1 }
        /^(termproxy|vncterm|spiceterm) [0-9]+$/ { is_console = 1; exit }
        !/^(ssh|login|su|sudo|sh|bash|dash|zsh) [0-9]+$/ { exit }
        $0 == "login 1" || $2 == 0 { is_console = 1; exit }
        END { exit !is_console }'
}
