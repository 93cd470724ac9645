# --- Undoing accounts. No account or home directory is ever deleted. The entries and their data are:
#   NAME                  "created"; "found" if it existed; "expired" if it existed and was expired
#   NAME/key/FINGERPRINT  "added" or "found", as for root's keys
#   NAME/group/GROUP      likewise
#   NAME/-s, NAME/-c      the earlier shell and comment, by their options of usermod

# undo_accounts [KEPT-ENTRY...]: undoes the other entries.
undo_accounts() {
    kept_accounts=$*
    undo_entries undo_account_entry "$@"
}

# undo_account_entry ENTRY DATA: undoes one entry. The account's own entry is the oldest, and therefore comes last.
undo_account_entry() {
    set -- "${1%%/*}" "${1#"${1%%/*}"}" "$2"
    if ! is_regular_account "$1"; then
        # Someone has deleted it, and a new account of that name must not inherit the rule.
        if [ -z "$2" ]; then revoke_sudo "$1"; fi
    elif is_word "$1" "$kept_accounts" || [ "$call $(read_entry "$1")" = 'rollback found' ]; then
        undo_account_part "$@"
    elif [ -z "$2" ]; then
        want_account_closed "$1"
    else
        # Closing the account takes its keys. If that has to wait, so do its other entries.
        if is_login_account "$1"; then return 1; fi
        case $2 in /group/*) revoke_group "$1" "${2#/group/}" ;; esac
    fi
}

# undo_account_part NAME PART DATA: undoes the entry NAMEPART of an account that stays in use.
undo_account_part() {
    case $2:$call:$3 in
        /-?:*) set_account_field "$1" "${2#/}" "$3" ;;
        /*:rollback:found) ;;
        /key/*) revoke_key_of "$1" "${2#/key/}" ;;
        /group/*) revoke_group "$1" "${2#/group/}" ;;
        *) revoke_sudo "$1" && ! list_gone_entries | cut -d / -f 1 -s | grep -q -x -F -e "$1" ;;
    esac
}

# is_regular_account NAME: returns whether the account is local, and no system account.
is_regular_account() {
    list_regular_accounts | awk -v name="$1" '$1 == name { is_found = 1 } END { exit !is_found }'
}

# want_account_closed NAME: ensures that the account has expired, and has neither keys nor sudo. Fails if it has not.
want_account_closed() {
    if [ -z "$(print_account_access "$1")" ]; then return 0; fi
    if is_login_account "$1"; then spare_login_account "$1" 'expire, and remove its keys and sudo' || return 1; fi
    differs --fault "account.undescribed|name=$1" "account $1 is no longer described, but still has access" "account/$1" 'expire, and remove its keys and sudo' \
        "$(print_account_access "$1")" close_account "$1" || return 1
    ! is_changing || [ -z "$(print_account_access "$1")" ] || leave_access --fault "key.file|name=$1" "the SSH keys of $1 cannot be changed" "make ~$1/.ssh a directory, and authorized_keys in it a regular file, that $1 can read and write"
}

# print_account_access NAME: prints what close_account would take from the account, as the removed lines of a diff.
print_account_access() {
    is_account_expired "$1" || echo '-login'
    if [ -e "$(get_sudo_file "$1")" ]; then echo '-sudo'; fi
    list_sudo_groups "$1" | sed 's/^/-group /'
    print_key_removals "$1" all
}

# list_sudo_groups NAME: prints the account's groups that grant sudo on Debian or ALT.
list_sudo_groups() {
    for sudo_group in sudo wheel; do
        if is_in_group "$1" "$sudo_group"; then echo "$sudo_group"; fi
    done
}

# is_in_group NAME GROUP: returns whether the group lists the account as a member.
is_in_group() {
    is_word "$1" "$(getent group "$2" | cut -d : -f 4 | tr , ' ')"
}

# revoke_group NAME GROUP: ensures that the account is not in the group. Fails if it has to stay.
revoke_group() {
    is_in_group "$1" "$2" || return 0
    if is_login_account "$1"; then spare_login_account "$1" "remove from group $2" || return 1; fi
    differs --fault "account.extra_group|name=$1|group=$2" "account $1 is still in group $2, which is no longer described" "account/$1" "remove from group $2" '' \
        run "account/$1" gpasswd -d "$1" "$2"
}

# revoke_sudo NAME: ensures that the account has no sudo rule of ours. Fails if it has to stay.
revoke_sudo() {
    if [ "$phase" != want ] || [ ! -e "$(get_sudo_file "$1")" ]; then return 0; fi
    if is_login_account "$1"; then spare_login_account "$1" 'revoke sudo' || return 1; fi
    differs --fault "account.extra_sudo|name=$1" "account $1 still has sudo, which is not described" "account/$1" 'revoke sudo' '' \
        run "account/$1" rm -f "$(get_sudo_file "$1")"
}

# set_account_field NAME -s|-c VALUE: ensures that the account has this shell or comment. Fails if it cannot have it.
set_account_field() {
    if [ "$(print_account_field "$1" "$2")" = "$3" ]; then return 0; fi
    if [ "$2" = -s ] && ! grep -v -e nologin -e false /etc/shells | grep -q -x -F -e "$3" && is_login_account "$1"; then
        spare_login_account "$1" "usermod -s $3" || return 1
    fi
    field_command=$(as_typed usermod "$2" "$3" "$1")
    differs --fault "account.differs|name=$1|command=$field_command" "account $1 differs from the description. To fix it: $field_command" "account/$1" "run $field_command" '' \
        run "account/$1" usermod "$2" "$3" "$1"
}

# print_account_field NAME -s|-c: prints the account's shell or comment.
print_account_field() {
    if [ "$2" = -s ]; then get_account_field passwd "$1" 7; else get_account_field passwd "$1" 5; fi
}

