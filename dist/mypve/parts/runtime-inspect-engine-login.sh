# --- The login that started this run
#
# all_nodes.sh reaches other nodes with the cluster's key, which is no administrator's login. It passes its own login in
# PVEGEN_LOGIN instead: the lines of print_login, and for an SSH login "connection CLIENT PORT SERVER PORT".

# print_login_connection: prints "CLIENT PORT SERVER PORT" for the ssh login that started this run. Under sudo, only a
# parent process still has SSH_CONNECTION.
print_login_connection() {
    if [ -n "${PVEGEN_LOGIN:-}" ]; then
        printf '%s\n' "$PVEGEN_LOGIN" | sed -n 's/^connection //p'
        return 0
    fi
    login_process=$$
    while [ "${login_process:-0}" -gt 1 ]; do
        tr '\0' '\n' <"/proc/$login_process/environ" | awk '
            !is_found && sub(/^SSH_CONNECTION=/, "") && NF { print; is_found = 1 }
            END { exit !is_found }' && break
        login_process=$(get_parent_process "$login_process")
    done 2>/dev/null
    return 0
}

# get_parent_process PID: prints the ID of its parent, without starting a program.
get_parent_process() {
    while read -r status_key status_value; do
        if [ "$status_key" = PPid: ]; then printf '%s\n' "$status_value" && break; fi
    done <"/proc/$1/status"
}

# print_login_address: prints the client address of that login.
print_login_address() {
    print_login_connection | sed -n 's/^\([0-9A-Fa-f:.]*\) .*/\1/p'
}

# list_login_traces: prints as NAME=VALUE what this process and its parents, the nearest first, reveal about the login.
# A detached run has lost its parents, but logind still knows its session.
list_login_traces() {
    if [ -n "${PVEGEN_LOGIN:-}" ]; then
        printf '%s\n' "$PVEGEN_LOGIN" | sed -n 's/^account //p' | while read -r traced_account; do
            get_account_field passwd "$traced_account" 3 | sed 's/^/User=/'
        done
        return 0
    fi
    traced=$$
    while [ "${traced:-0}" -gt 1 ]; do
        tr '\0' '\n' <"/proc/$traced/environ" | grep -e '^SSH_CONNECTION=.' -e '^SUDO_UID='
        sed -n 's/^Name:./Program=/p; s/^Uid:.\([0-9]*\).*/User=\1/p' "/proc/$traced/status"
        traced=$(get_parent_process "$traced")
    done
    timeout 5 loginctl show-session "$(cat /proc/self/sessionid)" -p User -p Service
} 2>/dev/null

# print_login: prints "account NAME" for each account that the login has passed through, and for an SSH login
# "ssh NAME METHOD [FINGERPRINT...]". Only sshd's log has the method (auth_log in OpenSSH). It is "relayed" for root's
# key login from another node, and "unknown" for each possible account if the log lacks the login. It is also unknown in
# tmux and screen, whose environment may be that of an earlier login. Outside them, it adds "client ADDRESS port PORT".
print_login() {
    if [ -n "${PVEGEN_LOGIN:-}" ]; then
        printf '%s\n' "$PVEGEN_LOGIN" | sed '/^connection /d'
        return 0
    fi
    login_traces=$(list_login_traces)
    login_accounts=$(printf '%s\n' "$login_traces" User=0 | sed -n 's/^\(SUDO_UID\|User\)=\([0-9][0-9]*\)$/\2/p' |
        sort -u | while read -r login_uid; do get_account_field passwd "$login_uid" 1; done)
    printf '%s\n' "$login_accounts" | sed 's/^/account /'
    case $login_traces in *SSH_CONNECTION=* | *Program=sshd* | *Service=sshd*) ;; *) return 0 ;; esac
    login_client=$(printf '%s\n' "$login_traces" | awk -F '[= ]' '$1 == "SSH_CONNECTION" { print $2, "port", $3; exit }')
    case $login_traces in *Program=tmux* | *Program=screen* | *Program=SCREEN*) login_client='' ;; esac
    if [ -n "$login_client" ]; then
        printf 'client %s\n' "$login_client"
        print_logged_login "$login_client" && return 0
    fi
    printf '%s\n' "$login_accounts" | sed 's/.*/ssh & unknown/'
}

# print_logged_login 'ADDRESS port PORT': prints the lines "account" and "ssh" for this client. Fails unless sshd has
# logged "Accepted METHOD for USER from ADDRESS port PORT ssh2: TYPE FINGERPRINT".
print_logged_login() {
    read_sshd_log | client=$1 awk -v nodes="$other_nodes " '
        $1 == "Accepted" && $6 " " $7 " " $8 == ENVIRON["client"] {
            method = $2; user = $4; address = $6
            for (i = 10; i <= NF; i++) if ($i ~ /^SHA256:/) keys = keys " " $i
            if (method == "publickey" && keys == "") exit
            if (method == "publickey" && user == "root" && index(nodes, "=" address " ")) method = "relayed"
            print "account " user "\nssh", user, method keys
            is_found = 1
            exit
        }
        END { exit !is_found }'
}

# read_sshd_log: prints sshd's messages since the boot, the newest first. Since OpenSSH 9.8, sshd-session logs them.
read_sshd_log() {
    timeout 20 journalctl -b -r -q -o cat _UID=0 SYSLOG_IDENTIFIER=sshd SYSLOG_IDENTIFIER=sshd-session 2>/dev/null
}

