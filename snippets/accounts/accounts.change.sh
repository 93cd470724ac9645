{!# These are the state-changing functions of accounts. record_entry stores the account's earlier state for its undo;
    undo.host.sh lists the states. #!}
# create_account NAME OPTION...: creates the account. Its password is "*" instead of useradd's "!", with which an sshd
# without PAM rejects keys too (allowed_user in OpenSSH's auth.c).
create_account() {
    new_account=$1
    shift
    record_entry "$new_account" created
    run "account/$new_account" useradd "$@" "$new_account"
}

# open_account NAME DATE: gives a closed account this expiry date.
open_account() {
    if was_found_open "$1"; then record_entry "$1" found; else record_entry "$1" expired; fi
    run "account/$1" usermod -e "$2" "$1" || return 1
    forget_expiry "$1"
}

# write_sudo_rule PATH MODE RULE: installs the rule once visudo has accepted it. sudo skips the temporary file, because
# its name has a dot.
write_sudo_rule() {
    new_rule=$(beside "$1")
    rm -f "$new_rule"
    if (umask 077 && printf '%s\n' "$3" >"$new_rule") && chmod "$2" "$new_rule" &&
        run visudo visudo -c -q -f "$new_rule" && replace "$new_rule" "$1"; then return 0; fi
    rm -f "$new_rule"
    return 1
}

# set_account_password NAME: sets the password to $password.
set_account_password() {
    run "account/$1" with_account_name "$1" chpasswd && has_account_password "$1"
}

# with_account_name NAME COMMAND...: runs the command with "NAME:PASSWORD" on its standard input.
with_account_name() {
    printf '%s:%s\n' "$1" "$password" 2>/dev/null | (shift && "$@")
}

# record_granted_sudo NAME: records that an apply has described the account with sudo.
record_granted_sudo() {
    if ! is_changing || was_granted_sudo "$1"; then return 0; fi
    mkdir -p "$state_dir/sudo" || cannot_write
    save "$state_dir/sudo/$1.granted" ''
}
