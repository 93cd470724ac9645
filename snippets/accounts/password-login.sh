# ---------------------------------------------------------------------------
# SSH logins without passwords. The block is global, so the Match block of "admit" overrides it.
# CHAPTER password-login {{ digest }}
{!# The block is our marked section of sshd_config. The undo record "unit" names the sshd service that must reload
    it. SETTINGS are sshd's effective settings, such as "passwordauthentication no". Where they cover several sample
    connections, each part starts with "connection ADDRESS PORT". The address 0.0.0.0 stands for an unknown client. #!}

# want_no_password_login UNIT: ensures that sshd accepts no passwords, unless the administrator may depend on them.
want_no_password_login() {
    need {{ check("ssh.fine") }} {{ m("ssh.fine_do") }} sshd_accepts
    if [ "$call" != verify ] && ! are_passwords_disabled && ! can_log_in_again_by_key; then
        if [ "$phase" = want ]; then leave_access {{ fault("login.password") }} {{ m("login.password_do") }}; fi
        return 0
    fi
    if grep -q -x -F -e "# BEGIN pvegen $cluster: password login" "$sshd_config"; then
        has_entry unit || want_entry {{ m("ssh.no_passwords") }} unit "$1"
    else
        adopt_entry unit "$1"
    fi
    # PAM also asks for the password by keyboard-interactive, which ChallengeResponseAuthentication enables before
    # OpenSSH 8.7. The lines are indented, like the one for root's login, so that tools do not rewrite them.
    want_password_block "$1" ' PasswordAuthentication no
 KbdInteractiveAuthentication no
 ChallengeResponseAuthentication no
'
    expect {{ check("ssh.no_passwords") }} 5 {{ m("ssh.no_passwords_do") }} are_passwords_disabled
    if ! is_verifying || ! are_passwords_disabled; then return 0; fi
    password_logins=$(list_password_logins | paste -s -d ';' -)
    if [ -z "$password_logins" ]; then return 0; fi
    failed {{ fault("ssh.password_override", found=v("$password_logins")) }} help {{ m("ssh.password_override_do") }}
}

# expect_key_with_shell OWNER=FINGERPRINT...: in verify, fails if the node forces a command on every one of these keys.
# Cloud images do that to root's keys.
expect_key_with_shell() {
    if ! is_verifying; then return 0; fi
    for login_key in "$@"; do
        has_forced_command "${login_key%%=*}" "${login_key#*=}" || return 0
    done
    failed {{ fault("ssh.only_forced_commands") }} help {{ m("ssh.only_forced_commands_do") }}
}

# has_forced_command OWNER FINGERPRINT: returns whether the owner has the key, and only with the option "command".
has_forced_command() {
    list_key_files_of "$1" | while read -r _ forcing_file; do print_key_lines "$1" "$2" "$forcing_file"; done | awk '
        { gsub(/\\"/, ""); gsub(/"[^"]*"/, "") }
        tolower($1) !~ /(^|,)command=/ { is_free = 1 }
        END { exit is_free || !NR }'
}

# list_password_logins: prints the local users with a password whom a Match block lets use it, each with one connection.
list_password_logins() {
    for password_user in root $(list_regular_accounts | cut -d ' ' -f 1); do
        if ! has_account_password "$password_user" || is_account_expired "$password_user"; then continue; fi
        print_user_sshd_settings "$password_user" | find_password_connection "$password_user" | {
            read -r password_address password_port || exit 0
            printf '%s\n' {{ m("ssh.login_from", name=v("$password_user"), address=v("$password_address"), port=v("$password_port")) }}
        }
    done
}

# find_password_connection NAME <SETTINGS: prints "ADDRESS PORT" of each connection on which a password alone logs in.
find_password_connection() {
    awk -v user="$1" '
        $1 == "connection" { connection[++count] = $2 " " $3 }
        /^(password|kbdinteractive)authentication yes$/ { is_offered[count] = 1 }
        user == "root" && $1 == "permitrootlogin" && $2 != "yes" { is_blocked[count] = 1 }
        $1 == "authenticationmethods" && !/ (any|password|keyboard-interactive[^, ]*)( |$)/ { is_blocked[count] = 1 }
        END { for (i = 1; i <= count; i++) if (is_offered[i] && !is_blocked[i]) print connection[i] }'
}

# are_passwords_disabled: returns whether sshd accepts no passwords outside of Match blocks.
are_passwords_disabled() {
    [ "$(print_sshd_settings - 0.0.0.0 | grep -c -x -E -e '(password|kbdinteractive)authentication no')" = 2 ]
}

# can_log_in_again_by_key: returns whether this run was started without SSH, or by a login that needs only a key.
can_log_in_again_by_key() {
    # A key that only this run adds does not count, because its plan could not know it.
    if [ -n "${lacks_key_login:-}" ]; then return 1; fi
    if print_login | are_key_logins; then return 0; fi
    lacks_key_login=${PVEGEN_LOGIN:+yes}
    return 1
}

{!# An SSH login is "ssh NAME METHOD [FINGERPRINT...]". METHOD is "relayed" for root's key login from another node. #!}
# are_key_logins <RECORDS: returns whether each SSH login of print_login can be repeated with a key alone. all_nodes.sh
# passes its own login in $PVEGEN_LOGIN.
are_key_logins() {
    while read -r login_kind login_name login_method login_key login_authority; do
        if [ "$login_kind" != ssh ]; then continue; fi
        is_word "$login_method" 'publickey relayed' || return 1
        login_settings=$(print_sshd_settings "$login_name" "$(print_login_address | grep . || echo 0.0.0.0)")
        is_key_sufficient "$login_settings" || return 1
        # Another node may have removed root's key since, and the login of all_nodes.sh was made to another node.
        if { [ "$login_name" = root ] && [ -z "$login_authority" ]; } || [ -n "${PVEGEN_LOGIN:-}" ]; then
            is_key_in_use "$login_name" "${login_authority:-$login_key}" "$login_settings" || return 1
        fi
    done
}

# is_key_sufficient SSHD-SETTINGS: returns whether sshd asks for no second factor after a key.
is_key_sufficient() {
    printf '%s\n' "$1" 2>/dev/null | grep -q -E -e '^authenticationmethods (.* )?(any|publickey)( |$)' ||
        ! printf '%s\n' "$1" 2>/dev/null | grep -q -e '^authenticationmethods .'
}

{!# expand_key_settings prints "KIND PATH". The kind "unseen" is a key source that no script can read. #!}
# is_key_in_use ACCOUNT FINGERPRINT SSHD-SETTINGS: returns whether sshd finds this key of the account.
is_key_in_use() {
    if printf '%s\n' "$3" 2>/dev/null | grep -q -e '^authorizedkeyscommand /'; then return 0; fi
    printf '%s\n' "$3" | expand_key_settings "$1" | while read -r used_key_kind used_key_file; do
        if [ "$used_key_kind" != unseen ]; then print_key_file "$1" "$used_key_file"; fi
    done | read_authorized_keys | grep -q -F -e "$2 "
}
