# ---------------------------------------------------------------------------
# Linux accounts. They are changed only with the shadow tools, which on ALT also maintain /etc/tcb.
# A closed account has the expiry day 1, in field 8 of its shadow record. An entry records a change for its undo.
# CHAPTER accounts {{ digest }}
{!# track_return notices access that was removed earlier and would now return. An entry's data is "created" or "added"
    for our own changes, and "found" for what already existed. #!}

# want_account NAME UID SHELL COMMENT: ensures that the account exists and is usable. An empty value is left unchanged.
want_account() {
    account_name=$1 account_uid=$2 account_shell=$3 account_comment=$4
    track_return "$account_name" is_unclosed_account "$account_name"
    if ! is_regular_account "$account_name"; then
        ask_once read_account_defaults
        provide account "$account_name"
        provide home "$default_home/$account_name"
    fi
    if [ "$phase" = need ]; then
        need_account "$@"
    elif ! is_regular_account "$account_name"; then
        differs {{ fault("account.missing", name=v("$account_name")) }} "account/$account_name" {{ m("file.create") }} '' \
            create_account "$account_name" -m -p '*' -K PASS_MAX_DAYS=-1 -s "${account_shell:-/bin/bash}" \
            ${account_uid:+-u "$account_uid"} ${account_comment:+-c "$account_comment"}
    else
        want_account_open "$account_name"
        want_no_aging "$account_name"
        want_account_field "$account_name" -s "$account_shell"
        want_account_field "$account_name" -c "$account_comment"
    fi
}

# is_unclosed_account NAME: returns whether the account exists, and lacks the expiry date that close_account sets.
is_unclosed_account() {
    is_regular_account "$1" && [ "$(get_account_field shadow "$1" 8)" != 1 ]
}

# describe_create_account NAME OPTION...: describes a new account, for a plan.
describe_create_account() {
    new_account=$1
    shift
    describe_call run useradd "$@" "$new_account"
}

# need_account NAME UID SHELL: requires that the account can be created, or is a regular one with this UID.
need_account() {
    needed_account=$1 needed_uid=$2 needed_shell=$3
    if [ -n "$needed_shell" ] && [ ! -x "$needed_shell" ] && ! will_provide package; then
        need_failed {{ fault("account.no_shell", name=v("$needed_account"), shell=v("$needed_shell")) }} {{ m("account.no_shell_do") }}
    fi
    present_uid=$(get_account_field passwd "$needed_account" 3)
    ask_once read_account_defaults
    new_home=$default_home/$needed_account
    if [ -n "$present_uid" ]; then
        if ! is_regular_account "$needed_account"; then
            need_failed {{ fault("account.system", name=v("$needed_account")) }} {{ m("account.system_do") }}
        elif [ "${needed_uid:-$present_uid}" != "$present_uid" ]; then
            need_failed {{ fault("account.other_uid", name=v("$needed_account"), found=v("$present_uid")) }} {{ m("account.other_uid_do") }}
        fi
    elif [ -n "$needed_uid" ] && [ -n "$(get_account_field passwd "$needed_uid" 1)" ]; then
        need_failed {{ fault("account.uid_taken", name=v("$needed_account"), uid=v("$needed_uid")) }} {{ m("account.uid_taken_do", uid=v("$needed_uid")) }}
    elif [ -n "$needed_uid" ] && [ "$needed_uid" -lt "$lowest_uid" ]; then
        need_failed {{ fault("account.system_uid", name=v("$needed_account"), uid=v("$needed_uid")) }} {{ m("account.system_uid_do") }}
    elif getent group "$needed_account" >/dev/null; then
        need_failed {{ fault("account.group_taken", name=v("$needed_account")) }} {{ m("account.group_taken_do") }}
    elif is_there "$new_home" && [ "$(stat -c %u "$new_home")" != "$needed_uid" ]; then
        # useradd would leave it to its present owner.
        need_failed {{ fault("account.home_taken", name=v("$needed_account"), path=v("$new_home")) }} {{ m("account.home_taken_do") }}
    fi
}

# read_account_defaults: sets $default_home and $lowest_uid to the values that useradd uses.
read_account_defaults() {
    default_home=$(useradd -D | sed -n 's/^HOME=//p')
    lowest_uid=$(awk '$1 == "UID_MIN" { low = $2 } END { print low ? low : 1000 }' /etc/login.defs)
}

# want_account_open NAME: ensures that the account has not expired. Only the date that close_account sets is replaced,
# by the one that the account had before.
want_account_open() {
    if [ "$(get_account_field shadow "$1" 8)" = 1 ]; then
        differs {{ fault("account.expired", name=v("$1")) }} "account/$1" {{ m("account.open") }} '' \
            open_account "$1" "$(read_saved_expiry "$1")"
        if ! is_changing || ! is_account_expired "$1"; then return 0; fi
    elif ! is_account_expired "$1" || ! has_entry "$1"; then
        want_entry "account/$1" "$1" found
    fi
    if is_account_expired "$1"; then
        leave_access {{ fault("account.expired", name=v("$1")) }} {{ m("account.expired_do", name=v("$1")) }}
    fi
}

# read_saved_expiry NAME: prints the date that save_expiry has kept, or nothing for "never". Fails if there is none.
read_saved_expiry() {
    saved_expiry=$(awk -v name="$1" '$1 == name { print "day=" $2 }' "$(existing "$state_dir/expiries")")
    case $saved_expiry in
        '') return 1 ;;
        day=[0-9]*) date -u -d "@$((${saved_expiry#day=} * 86400))" +%Y-%m-%d ;;
    esac
}

# was_found_open NAME: returns whether we have closed the account, and it was open before our first change.
was_found_open() {
    awk -v name="$1" '$1 == name && $3 != "ours" { is_found = 1 } END { exit !is_found }' \
        "$(existing "$state_dir/expiries")"
}

# describe_open_account NAME DATE: describes the new expiry date, for a plan.
describe_open_account() {
    describe_call run usermod -e "$2" "$1"
}

# want_no_aging NAME: ensures that the missing password of an account that we have created does not expire, because PAM
# would then reject its keys too. Scripts up to 0.5.0 left that to /etc/login.defs.
want_no_aging() {
    if [ "$(read_entry "$1")" != created ] || has_account_password "$1"; then return 0; fi
    case $(get_account_field shadow "$1" 5) in '' | -1 | 99999) return 0 ;; esac
    differs {{ fault("account.ages", name=v("$1")) }} "account/$1" {{ m("unit.to_run", command=v("chage -M -1 $1")) }} '' \
        run "account/$1" chage -M -1 "$1"
}

# want_account_field NAME -s|-c VALUE: ensures the shell or comment, unless VALUE is empty.
want_account_field() {
    if [ -z "$3" ] || [ "$(print_account_field "$1" "$2")" = "$3" ]; then return 0; fi
    adopt_entry "$1/$2" "$(print_account_field "$1" "$2")"
    set_account_field "$@"
}

# want_account_group NAME GROUP: ensures that the account is in the group. Its other groups are left unchanged.
want_account_group() {
    track_return "$1/group/$2" is_in_group "$1" "$2"
    if [ "$phase" = need ]; then
        if ask_once getent group "$2" >/dev/null || will_provide package; then return 0; fi
        if will_provide group "$2" || will_provide account "$2"; then return 0; fi
        need_failed {{ fault("account.no_group", name=v("$1"), group=v("$2")) }} {{ m("account.no_group_do", group=v("$2")) }}
    elif is_in_group "$1" "$2"; then
        has_entry "$1/group/$2" || want_entry "account/$1 $2" "$1/group/$2" found
    else
        adopt_entry "$1/group/$2" added
        differs {{ fault("account.lacks_group", name=v("$1"), group=v("$2")) }} "account/$1" {{ m("account.join_group", group=v("$2")) }} '' \
            run "account/$1" usermod -a -G "$2" "$1"
    fi
}

# want_account_key NAME FINGERPRINT LINE [OPTIONS]: ensures that the key can log in to the account. OPTIONS are those
# that LINE starts with.
want_account_key() {
    track_key_return "$1/key/$2" "$3" has_account_key "$1" "$2"
    provide key "$2"
    if [ "$phase" = need ]; then return 0; fi
    if is_regular_account "$1"; then
        if has_key "$1" "$2"; then
            want_entry "$(name_key "$1" "$2")" "$1/key/$2" found
            want_key_options "$1" "$2" "$3" "${4:-}" "$1/key/$2"
            return 0
        fi
        if ! can_edit_key_file "$1" "$(get_key_file "$1")"; then
            leave_access {{ fault("key.file", name=v("$1")) }} {{ m("key.file_do", name=v("$1")) }}
            return 0
        fi
    fi
    grant_key "$1" "$2" "$3" "$1/key/$2"
    if is_changing; then want_key_options "$1" "$2" "$3" "${4:-}" "$1/key/$2"; fi
}

# has_account_key NAME FINGERPRINT: returns whether the account exists, and has the key.
has_account_key() {
    is_regular_account "$1" && has_key "$1" "$2"
}

# expect_account_keys NAME [FINGERPRINT...]: tests that sshd accepts these keys, and trusts the account's key file. No
# other user may be able to change it (safe_path in OpenSSH; Debian's also trusts a group that has only the user).
expect_account_keys() {
    if ! is_regular_account "$1"; then return 0; fi
    expect_key_logins "$@"
    if ! is_verifying; then return 0; fi
    # shellcheck disable=SC2016 # for that shell
    find_unsafe_paths='[ ! -s "$1/authorized_keys" ] || find -H "${1%/*}" "$1" "$1/authorized_keys" -prune \
        "(" -perm -002 -o -perm -020 ! -group "$(id -g)" -o ! -user 0 ! -user "$(id -u)" ")"'
    if [ -z "$(run_as_account "$1" "$find_unsafe_paths" </dev/null)" ]; then return 0; fi
    if print_sshd_settings "$1" 0.0.0.0 | grep -q -x 'strictmodes yes'; then
        failed {{ fault("key.writable", name=v("$1")) }} help {{ m("key.writable_do", name=v("$1")) }}
    fi
}

# want_sudo NAME MODE: ensures that the account may run any command as any user, without a password.
want_sudo() {
    if is_removed_access "$1/sudo"; then track_return "$1/sudo" test -e "$(get_sudo_file "$1")"; fi
    if [ "$phase" = need ]; then return 0; fi
    record_granted_sudo "$1"
    sudo_mode=$2 sudo_rule_file=$(get_sudo_file "$1") sudo_rule="$1 ALL=(ALL:ALL) NOPASSWD: ALL"
    if ! has_content "$sudo_rule_file" "$sudo_rule$line_break" "$sudo_mode"; then
        differs {{ fault("account.lacks_sudo", name=v("$1")) }} "account/$1" {{ m("account.grant_sudo") }} "+$sudo_rule" \
            write_sudo_rule "$sudo_rule_file" "$sudo_mode" "$sudo_rule"
    fi
    expect {{ check("account.sudo", name=v("$1")) }} 0 {{ m("account.sudo_do", name=v("$1")) }} can_use_sudo "$1"
}

# describe_write_sudo_rule PATH MODE RULE: describes the rule, for a plan.
describe_write_sudo_rule() {
    printf '%s\n' "file $1" "mode $2"
    print_change_difference
}

# can_use_sudo NAME: returns whether the account may start sudo, which ALT's "control sudo" restricts, and whether our
# rule is its last one for all commands. sudo applies the last rule that matches.
can_use_sudo() {
    run_as_account "$1" '[ -x /usr/bin/sudo ]' </dev/null >/dev/null &&
        COLUMNS=999 timeout 30 sudo -l -U "$1" 2>/dev/null | grep -e '^ *(.* ALL$' | tail -n 1 |
            grep -q -e ' NOPASSWD: '
}

# want_account_password NAME: reports a missing password, and the command that sets it.
want_account_password() {
    if [ "$phase" = need ]; then return 0; fi
    password_command=$(as_typed sh "$again" secret "account/$1") actual=''
    request_secret "account/$1" {{ fault("secret.missing", thing=v("account/$1")) }} \
        {{ m("secret.there", thing=v("account/$1")) }} \
        {{ m("unit.to_run", command=v("$password_command")) }} "$password_command" has_account_password "$1"
}

# set_account_secret NAME: sets the account's password, for the "secret" command.
set_account_secret() {
    if [ "$phase" = want ]; then
        ask_password {{ m("secret.asks", thing=v("account/$1")) }} {{ m("secret.prompt", thing=v("account/$1")) }}
        confirm_password {{ m("secret.asks_again") }}
        differs {{ m("secret.there", thing=v("account/$1")) }} {{ m("account.set_password") }} '' set_account_password "$1"
    elif ! is_regular_account "$1"; then
        need_failed {{ fault("account.missing", name=v("$1")) }} {{ m("account.missing_do", again=v("$again")) }}
    fi
}
