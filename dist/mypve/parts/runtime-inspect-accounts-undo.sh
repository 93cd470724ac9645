# --- Undoing accounts. No account or home directory is ever deleted. The entries and their data are:
#   NAME                  "created"; "found" if it existed; "expired" if it existed and was expired
#   NAME/key/FINGERPRINT  "added" or "found", as for root's keys, which also explain the suffix ":options"
#   NAME/group/GROUP      likewise
#   NAME/-s, NAME/-c      the earlier shell and comment, by their options of usermod
# A function fails if its undo has to wait, so that the entry is kept. The login account is the one that has started
# this run: it never loses access.

# undo_accounts [KEPT-ENTRY...]: undoes the other entries.
undo_accounts() {
    kept_accounts=$*
    undo_entries undo_account_entry "$@" "$(printf '%s:options ' "$@")"
}

# undo_account_entry ENTRY DATA: undoes one entry. The account's own entry is the oldest, and therefore comes last.
undo_account_entry() {
    undone_account=${1%%/*}
    undone_part=${1#"$undone_account"} # empty for the account's own entry
    if ! is_regular_account "$undone_account"; then
        # Someone has deleted it, and a new account of that name must not inherit the rule.
        if [ -z "$undone_part" ]; then revoke_sudo "$undone_account"; fi
    elif is_word "$undone_account" "$kept_accounts" || is_restored_account "$undone_account"; then
        undo_account_part "$undone_account" "$undone_part" "$2"
    elif [ -z "$undone_part" ]; then
        want_account_closed "$undone_account"
    else
        # Closing the account takes the keys in its own files. If that has to wait, so do its other entries.
        if is_login_account "$undone_account"; then return 1; fi
        case $undone_part in
            /-?) set_account_field "$undone_account" "${undone_part#/}" "$2" ;;
            /group/*) revoke_group "$undone_account" "${undone_part#/group/}" ;;
            /key/*) require_unshared_key "$undone_account" "${undone_part#/key/}" ;;
        esac
    fi
}

# is_restored_account NAME: returns whether this is the rollback of an account that existed before.
is_restored_account() {
    [ "$call" = rollback ] && is_word "$(read_entry "$1")" 'found expired'
}

# require_unshared_key NAME FINGERPRINT: reports, and fails, if a shared file has the key of a closed account. The key
# then still logs in to the other users of that file.
require_unshared_key() {
    shared_key_file=$(list_files_with_key "$1" "$2" | sed -n 's/^shared //p' | head -n 1)
    [ -z "$shared_key_file" ] || leave_shared_key "$1" "$2" "$shared_key_file"
}

# undo_account_part NAME PART DATA: undoes the entry NAMEPART of an account that stays in use.
undo_account_part() {
    case $2 in
        /-?) set_account_field "$1" "${2#/}" "$3" ;;
        /key/*:options) undo_key_options "$1" "$1$2" "$3" ;;
        /key/*) is_kept_by_rollback "$3" || revoke_account_key "$1" "${2#/key/}" ;;
        /group/*) is_kept_by_rollback "$3" || revoke_group "$1" "${2#/group/}" ;;
        /*) is_kept_by_rollback "$3" || finish_account_undo "$1" ;;
        *)
            if [ "$call" = rollback ] && [ "$3" = expired ]; then want_account_expired "$1" || return 1; fi
            finish_account_undo "$1"
            ;;
    esac
}

# revoke_account_key NAME FINGERPRINT: ensures that the account lacks the key. Fails while it stays, or has a session.
revoke_account_key() {
    revoke_key_of "$1" "$2" || return 1
    record_node_removal "$1/key/$2"
    [ "$call" = rollback ] || require_no_key_session "$1" "$2" "$(list_key_sessions)"
}

# is_kept_by_rollback added|found: returns whether this is a rollback, and the access is older than our first change.
is_kept_by_rollback() {
    [ "$call" = rollback ] && [ "$1" = found ]
}

# finish_account_undo NAME: revokes sudo. Fails while that, or another entry of the account, is not undone.
finish_account_undo() {
    revoke_sudo "$1" || return 1
    all_entries=$(list_gone_entries) || stop_for_records
    case $line_break$all_entries in *"$line_break$1/"*) return 1 ;; esac
}

# want_account_expired NAME: ensures that an account which we have enabled is expired again. Fails if it is not.
want_account_expired() {
    if is_account_expired "$1"; then return 0; fi
    if is_login_account "$1"; then spare_revocation "$1" 'expire again' || return 1; fi
    differs "account/$1" 'expire again' '' expire_account "$1"
}

# describe_expire_account NAME: describes the expiry, for a plan.
describe_expire_account() {
    describe_call run usermod -e 1 "$1"
}

# spare_revocation NAME CHANGE: reports that the administrator's own account keeps some access, and fails.
spare_revocation() {
    note_access "account/$1"
    spare_login_account "$1" "$2"
}

# is_regular_account NAME: returns whether the account is local, and no system account.
is_regular_account() {
    ask_once read_regular_accounts
    case $line_break$regular_accounts in *"$line_break$1 "*) ;; *) return 1 ;; esac
}

# read_regular_accounts: sets $regular_accounts to the records of list_regular_accounts. A failure stops the run,
# because every account would seem to be deleted.
read_regular_accounts() {
    regular_accounts=$(list_regular_accounts) || stop 'the local accounts cannot be read' 'Check that /etc/passwd and /etc/login.defs are readable, and repeat the command.'
}

# want_account_closed NAME: ensures that the account has expired, and has no keys, sudo or processes. Fails otherwise.
want_account_closed() {
    track_closed_account "$1"
    if [ -n "$(print_account_access "$1")" ]; then
        if is_login_account "$1"; then spare_revocation "$1" 'expire, and remove its keys and sudo' || return 1; fi
        note_unrevoked "account/$1"
        closed_access=$(print_account_access "$1")
        differs --fault "account.undescribed|name=$1" "account $1 is no longer described, but still has access" "account/$1" 'expire, and remove its keys and sudo' \
            "$closed_access" close_account "$1" || return 1
        if printf '%s\n' "$closed_access" 2>/dev/null | grep -q -x -e -sudo; then record_revoked_sudo "$1"; fi
    fi
    # Its entry stays while it has processes, but its access has ended, here or manually.
    record_node_removal "$1"
    if was_granted_sudo "$1"; then record_revoked_sudo "$1"; fi
    require_nothing_left "$1"
}

# require_nothing_left NAME: reports, and fails, if a closed account has processes, or keys that close_account could not
# remove. The script ends no process, because it may be in the middle of important work.
require_nothing_left() {
    if ! is_account_expired "$1"; then return 0; fi
    left_processes=$(list_account_processes "$1")
    if [ -n "$left_processes" ]; then
        left_ids=$(printf '%s\n' "$left_processes" | cut -d ' ' -f 1 | paste -s -d ' ' -)
        left_names=$(printf '%s\n' "$left_processes" | awk '{ sub(/^[^ ]* /, "") } !seen[$0]++' | paste -s -d , -)
        leave_revocation "account/$1" --fault "account.processes|name=$1|found=$left_names" "account $1 is closed, but still has running processes: $left_names" \
            "end them: loginctl terminate-user $1; kill -KILL $left_ids"
        return 1
    fi
    left_key_file=$(list_uncleared_key_files "$1" | head -n 1)
    [ -z "$left_key_file" ] || leave_key_file "account/$1" "$1" "$left_key_file"
}

# list_uncleared_key_files NAME: prints the account's own key files that cannot be read, or that still have keys after
# close_account. check and verify report readable keys as a difference instead.
list_uncleared_key_files() {
    list_own_key_files "$1" | while read -r closed_file; do
        if ! left_keys=$(list_keys_of "$1" "$closed_file"); then
            printf '%s\n' "$closed_file"
        elif [ -n "$left_keys" ] && is_changing; then
            printf '%s\n' "$closed_file"
        fi
    done
}

# list_account_processes NAME: prints "PID PROGRAM [session-N]" for the account's processes, and for those that it has
# started with sudo, which stay in its slice. A privileged container has its own users with the same UIDs.
list_account_processes() {
    read_process_states | awk -F '[:\t]' -v uid="$(get_account_field passwd "$1" 3)" '
        # The value is that of a field in "status", or the path of a control group.
        { split($1, path, "/"); pid = path[3]; field = $2; value = $4 }
        field == "Name" { gsub(/[^A-Za-z0-9_.()-]/, "?", value); program[pid] = value; pids[++count] = pid; next }
        field == "Uid" && value == uid || index(value, "/user.slice/user-" uid ".slice/") == 1 { is_own[pid] = 1 }
        field == "State" && value ~ /^Z/ || value ~ /^\/lxc[.\/]/ { is_excluded[pid] = 1 }
        match(value, /\/session-[a-z0-9]+[.]scope$/) { session[pid] = " " substr(value, RSTART + 1, RLENGTH - 7) }
        END {
            for (i = 1; i <= count; i++)
                if (is_own[pids[i]] && !is_excluded[pids[i]]) print pids[i], program[pids[i]] session[pids[i]]
        }'
}

# read_process_states: prints "FILE:LINE" for the name, state, UIDs and control groups of each process.
read_process_states() {
    grep -a -s -H -E -e '^(Name|State|Uid|[0-9]+):' /proc/[0-9]*/status /proc/[0-9]*/cgroup
}

# is_user_manager_settled NAME: returns false while the account has a systemd instance but no session. logind stops it
# when lingering ends, and 10 seconds after the last session (UserStopDelaySec).
is_user_manager_settled() {
    list_account_processes "$1" | awk '$2 == "systemd" { runs = 1 } NF > 2 { is_used = 1 } END { exit runs && !is_used }'
}

# is_lingering NAME: returns whether logind runs the account's services without a login.
is_lingering() {
    [ -e "/var/lib/systemd/linger/$1" ]
}

# list_own_key_files NAME: prints the key files that only this account uses.
list_own_key_files() {
    list_key_files_of "$1" | sed -n 's/^own //p'
}

# print_account_access NAME: prints what close_account would take from the account, as the removed lines of a diff.
print_account_access() {
    is_account_expired "$1" || echo '-login'
    if [ -e "$(get_sudo_file "$1")" ]; then echo '-sudo'; fi
    if is_lingering "$1"; then echo '-linger'; fi
    list_sudo_groups "$1" | sed 's/^/-group /'
    list_own_key_files "$1" | while read -r own_key_file; do print_key_removals "$1" all "$own_key_file"; done
}

# list_sudo_groups NAME: prints the groups that grant sudo on Debian or ALT, unless the account is known to lack them.
list_sudo_groups() {
    for sudo_group in sudo wheel; do
        lacks_group "$1" "$sudo_group" || echo "$sudo_group"
    done
}

# is_in_group NAME GROUP: returns whether the group lists the account as a member. The status is 2 if that is unknown.
is_in_group() {
    if group_record=$(getent group "$2"); then
        case $group_record, in *:*:*:"$1",* | *:*:*:*,"$1",*) return 0 ;; esac
    # getent exits with 2 for a missing group, but also if it cannot read the file.
    elif [ "$?" != 2 ] || ! works cat /etc/group; then
        return 2
    fi
    return 1
}

# lacks_group NAME GROUP: returns whether the account is known not to be a member.
lacks_group() {
    is_in_group "$1" "$2"
    [ "$?" = 1 ]
}

# revoke_group NAME GROUP: ensures that the account is not in the group. Fails if it has to stay.
revoke_group() {
    if lacks_group "$1" "$2"; then return 0; fi
    if is_login_account "$1"; then spare_revocation "$1" "remove from group $2" || return 1; fi
    note_unrevoked "account/$1"
    differs --fault "account.extra_group|name=$1|group=$2" "account $1 is still in group $2, which is no longer described" "account/$1" "remove from group $2" '' \
        run "account/$1" gpasswd -d "$1" "$2"
}

# revoke_sudo NAME: ensures that the account has no sudo rule of ours. Fails if it has to stay.
revoke_sudo() {
    if [ "$phase" != want ]; then return 0; fi
    if [ ! -e "$(get_sudo_file "$1")" ]; then
        if was_granted_sudo "$1"; then record_revoked_sudo "$1"; fi
        return 0
    fi
    if is_login_account "$1"; then spare_revocation "$1" 'revoke sudo' || return 1; fi
    note_unrevoked "account/$1"
    differs --fault "account.extra_sudo|name=$1" "account $1 still has sudo, which is not described" "account/$1" 'revoke sudo' '' \
        run "account/$1" rm -f "$(get_sudo_file "$1")" || return 1
    record_revoked_sudo "$1"
}

# was_granted_sudo NAME: returns whether the account was last applied with sudo, even if its rule is gone.
# The record is not an entry, because scripts up to 0.12.0 revoke sudo for any entry that they do not know.
was_granted_sudo() {
    [ -e "$state_dir/sudo/$1.granted" ]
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

