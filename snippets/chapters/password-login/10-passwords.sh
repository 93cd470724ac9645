# ---------------------------------------------------------------------------
# SSH logins without passwords. The block is global, so the Match block of "admit" overrides it.
# CHAPTER password-login {{ digest }}

# want_no_password_login UNIT: ensures that sshd accepts no passwords, unless the administrator may depend on them.
want_no_password_login() {
    need {{ check("ssh.fine") }} {{ m("ssh.fine_do") }} sshd_accepts
    if [ "$call" != verify ] && ! are_passwords_disabled && ! can_log_in_again_by_key; then
        if [ "$phase" = want ]; then leave_access {{ fault("login.password") }} {{ m("login.password_do") }}; fi
        return 0
    fi
    adopt_entry unit "$1"
    # PAM also asks for the password by keyboard-interactive, which ChallengeResponseAuthentication enables before
    # OpenSSH 8.7. The lines are indented, like the one for root's login, so that tools do not rewrite them.
    want_password_block "$1" ' PasswordAuthentication no
 KbdInteractiveAuthentication no
 ChallengeResponseAuthentication no
'
    expect {{ check("ssh.no_passwords") }} 5 {{ m("ssh.no_passwords_do") }} are_passwords_disabled
}

# are_passwords_disabled: returns whether sshd accepts no passwords outside of Match blocks.
are_passwords_disabled() {
    [ "$(print_sshd_settings - 0.0.0.0 | grep -c -x -E -e '(password|kbdinteractive)authentication no')" = 2 ]
}

# can_log_in_again_by_key: returns whether this run was started without SSH, or by a login that needs only a key.
can_log_in_again_by_key() {
    print_login | {
        while read -r login_kind login_name login_method login_key login_authority; do
            if [ "$login_kind" != ssh ]; then continue; fi
            is_word "$login_method" 'publickey relayed' || exit 1
            login_settings=$(print_sshd_settings "$login_name" "$(print_login_address | grep . || echo 0.0.0.0)")
            printf '%s\n' "$login_settings" | grep -q -E -e '^authenticationmethods (.* )?(any|publickey)( |$)' ||
                ! printf '%s\n' "$login_settings" | grep -q -e '^authenticationmethods .' || exit 1
            if [ "$login_name$login_authority" = root ]; then is_root_key_in_use "$login_key" "$login_settings" || exit 1; fi
        done
    }
}

# is_root_key_in_use FINGERPRINT SSHD-SETTINGS: returns whether sshd still finds this key of root. Another node may have
# removed it since the login.
is_root_key_in_use() {
    if printf '%s\n' "$2" | grep -q -e '^authorizedkeyscommand /'; then return 0; fi
    printf '%s\n' "$2" | sed -n 's/^authorizedkeysfile //p' | tr ' ' '\n' | sed 's|%u|root|; s|%h|/root|; s|^[^/]|/root/&|' |
        while read -r root_key_file; do awk 1 "$(existing "$root_key_file")"; done |
        read_authorized_keys | grep -q -F -e "$1 "
}
