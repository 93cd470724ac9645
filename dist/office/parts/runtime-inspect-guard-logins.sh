# --- The condition "logins": the administrator can log in again, and so can the other nodes, with the tunnel that
# migration needs. sshd and the account database answer. PAM's rules and sudo are not asked

# list_logins_inputs: prints the files of sshd, the account database, and the key files of root and the administrator.
list_logins_inputs() {
    printf '%s\n' "$ssh_dir" /usr/sbin/sshd /etc/passwd /etc/shadow /etc/group /etc/gshadow /etc/tcb /etc/nologin \
        /root/.ssh
    cat "$sshd_config" "$sshd_config".d/*.conf 2>/dev/null | awk 'tolower($1) ~ /^(include|authorizedkeysfile)$/ {
        for (i = 2; i <= NF; i++) {
            path = $i
            sub("/[^/]*[*?%].*", "", path)
            if (path ~ "^/.*/") print path
        }
    }'
    for login_uid in $(list_login_traces | sed -n 's/^\(SUDO_UID\|User\)=\([1-9][0-9]*\)$/\2/p' | sort -u); do
        get_account_field passwd "$login_uid" 6 | sed 's|$|/.ssh|'
    done
}

# judge_logins: judges the login of this run, and root's login and tunnel from each other node. On the console, root's
# key login is tested instead of the first.
judge_logins() {
    sshd_error=$(consult /usr/sbin/sshd -t 2>&1) && sshd_error=''
    own_logins=$(print_login | grep -e '^ssh ' || printf 'ssh root assumed\n')
    client_address=$(print_login_address | grep . || printf 0.0.0.0)
    printf '%s\n' "$own_logins" | while read -r _ user method key _; do
        subject="the SSH login of $user from $client_address"
        if [ "$client_address" = 0.0.0.0 ]; then subject="the SSH login of $user"; fi
        judge_own_login "$user" "$client_address" "$method" "$key" | print_login_verdict "$subject"
    done
    for other_node in $other_nodes; do
        other_name=${other_node%%=*}
        list_login_faults root "${other_node#*=}" pubkey |
            print_login_verdict "the SSH login of root from $other_name"
        list_tunnel_faults "${other_node#*=}" | print_login_verdict "the migration tunnel from $other_name"
    done
}

# print_logins_repair: prints the advice for a broken login.
print_logins_repair() {
    say 'Keep this session open until a new login works. See: sshd -t; sshd -T -C user=NAME,addr=ADDRESS; chage -l NAME'
}

# judge_own_login USER ADDRESS METHOD [FINGERPRINT]: prints the faults of the administrator's login. If its method is
# not known, either method will do, and no fault is certain.
judge_own_login() {
    case $3 in
        publickey | relayed) list_login_faults "$1" "$2" pubkey "${4:-}" ;;
        password) list_login_faults "$1" "$2" password ;;
        keyboard-interactive*) list_login_faults "$1" "$2" kbdinteractive ;;
        *)
            if [ "$3" != assumed ] && [ -z "$(list_login_faults "$1" "$2" password)" ]; then return 0; fi
            list_login_faults "$1" "$2" pubkey | sed 's/^broken /unsure /'
            ;;
    esac
}

# print_login_verdict SUBJECT <FAULTS: prints the verdict for lines "broken CAUSE" and "unsure CAUSE".
print_login_verdict() {
    subject=$1 awk '
        NF > 1 { causes[$1] = causes[$1] "; " substr($0, length($1) + 2) }
        END {
            verdict = ("broken" in causes) ? "broken" : ("unsure" in causes) ? "unsure" : "works"
            print verdict "|" ENVIRON["subject"] "|" substr(causes[verdict], 3)
        }'
}

# list_login_faults USER ADDRESS pubkey|password|kbdinteractive [FINGERPRINT]: prints "broken CAUSE" for whatever blocks
# this login, and "unsure CAUSE" for whatever may block it.
list_login_faults() {
    if [ -n "$sshd_error" ]; then
        # Only a running sshd has its directory in /run.
        case $sshd_error in *'privilege separation directory'*) printf 'unsure ' ;; *) printf 'broken ' ;; esac
        printf '%s\n' "$sshd_error" | tr -d '\r' | head -n 1
        return 0
    fi
    login_settings=$(print_sshd_settings "$1" "$2")
    {
        # The key files are judged by their contents. ListenAddress is judged below, and any port will do.
        list_login_blockers "$1" "$2" "$3" | grep -v -e '^authorizedkeysfile ' -e '^listenaddress '
        list_account_faults "$1" "$3" "$login_settings"
    } | sed 's/^/broken /; s/^broken \(authenticationmethods .*,\)/unsure \1/' # a second factor may be at hand
    if [ "$3" = pubkey ]; then list_key_faults "$1" "${4:-}" "$login_settings"; fi
    printf '%s\n' "$login_settings" | list_session_blockers | sed 's/^/unsure /'
}

# list_account_faults USER METHOD SSHD-SETTINGS: prints why the account cannot get a shell by this method.
list_account_faults() {
    if ! getent passwd "$1" >/dev/null; then say 'the account does not exist' && return 0; fi
    list_account_blockers "$1" "$3"
    if is_account_expired "$1"; then say 'the account has expired'; fi
    case $(get_account_field passwd "$1" 7) in */nologin | */false) say 'the account has no login shell' ;; esac
    if [ "$1" != root ] && [ -e /etc/nologin ]; then say '/etc/nologin exists'; fi
    # An account that is not in the shadow file has its password elsewhere.
    if [ "$2" != pubkey ] && getent shadow "$1" >/dev/null && ! has_account_password "$1"; then
        say 'the account'\''s password is locked'
    fi
}

# list_key_faults USER FINGERPRINT SSHD-SETTINGS: prints a fault if no file that sshd trusts has the key, or any key if
# FINGERPRINT is empty. Keys may also come from a command or a CA, and the nodes exchange theirs when they join.
list_key_faults() {
    if printf '%s\n' "$3" | grep -q -E -e '^(authorizedkeyscommand|trustedusercakeys) /'; then return 0; fi
    key_patterns=$(printf '%s\n' "$3" | sed -n 's/^authorizedkeysfile //p')
    key_verdict=unsure key_cause="the key is in none of $key_patterns"
    if [ -n "$2" ]; then key_verdict=broken; fi
    while read -r trusted_kind trusted_file; do
        case $trusted_kind in '' | unseen) continue ;; esac
        trusted_keys=$(print_key_file "$1" "$trusted_file") || key_verdict=unsure
        printf '%s\n' "$trusted_keys" | read_authorized_keys | grep -q -e "^${2:-SHA256}" || continue
        case $3 in *'strictmodes no'*) return 0 ;; esac
        unsafe_path=$(find_unsafe_key_path "$1" "$trusted_file" "$(get_account_field passwd "$1" 6)")
        if [ -z "$unsafe_path" ]; then return 0; fi
        key_verdict=broken key_cause="sshd ignores the keys, because other users can change $unsafe_path"
    done <<END
$(printf '%s\n' "$3" | list_trusted_key_files "$1")
END
    printf '%s %s\n' "$key_verdict" "$key_cause"
}

# list_trusted_key_files USER <SSHD-SETTINGS: prints the records of list_matching_key_files for each AuthorizedKeysFile.
list_trusted_key_files() {
    expand_key_settings "$1" | while read -r pattern_kind key_pattern; do
        if [ "$pattern_kind" != unseen ]; then list_matching_key_files "$1" own "$key_pattern"; fi
    done
}

# find_unsafe_key_path USER FILE HOME: prints the first of the file and its parents, up to HOME, that others may change
# (safe_path in OpenSSH's misc.c). Debian's sshd accepts write access for a group of only that user.
find_unsafe_key_path() {
    set -- "$1" "$(readlink -f "$2")" "$(readlink -f "$3")"
    while [ -n "$2" ]; do
        find "$2" -prune '(' ! -user 0 ! -user "$1" -o -perm -002 -o -perm -020 ! -gid "$(id -g "$1")" ')' |
            grep . && return 0
        if [ "$2" = "$3" ]; then return 0; fi
        set -- "$1" "${2%/*}" "$3"
    done
}

# list_tunnel_faults ADDRESS: prints the settings that keep root from forwarding a Unix socket, as secure migration does
# (fork_ssh_tunnel in PVE/Tunnel.pm). The TCP settings apply to sockets too (channel_connect_to_path in OpenSSH).
list_tunnel_faults() {
    tunnel_verdict=broken
    if grep -q -s -E -e '^migration:.*insecure' /etc/pve/datacenter.cfg; then tunnel_verdict=unsure; fi
    print_sshd_settings root "$1" | awk -v verdict="$tunnel_verdict" '
        /^allow(tcp|streamlocal)forwarding (no|remote)$/ || $0 == "disableforwarding yes" { print verdict, $0 }
        $1 == "permitopen" && $2 != "any" { print verdict, $0 }'
}

