# ---------------------------------------------------------------------------
# Exclusive accounts and root keys. An undescribed one is drift, and only "apply --plan" removes it. One that the step
# has recorded (has_entry) is left to its undo. An account is closed, not deleted. The functions spare_... and leave_...
# report access that stays, because removing it could lock out the administrator or a node, or is unsafe.
# CHAPTER undescribed-access {{ digest }}
{!# $kept_accounts lists the described accounts. $root_key_records has lines "FINGERPRINT LINE-NUMBER plain|options TYPE
    KEY COMMENT"; the pattern "." keeps every comment. note_unseen_keys names the key sources that no script can read,
    such as an AuthorizedKeysCommand. #!}

# want_exclusive_accounts [PATTERN...]: ensures that each regular account is described, excepted or closed.
want_exclusive_accounts() {
    if [ "$phase" = need ]; then return 0; fi
    other_accounts=$(list_regular_accounts) || stop {{ m("account.unreadable") }} {{ m("account.unreadable_do") }}
    for other_account in $(printf '%s\n' "$other_accounts" | cut -d ' ' -f 1); do
        if is_word "$other_account" "$kept_accounts" || is_excepted "account/$other_account" "$@" ||
            has_entry "$other_account"; then continue; fi
        close_undescribed_account "$other_account"
    done
}

# close_undescribed_account NAME: ensures that the account is closed, by a plan.
close_undescribed_account() {
    track_closed_account "$1"
    if [ -z "$(print_account_access "$1")" ]; then
        require_nothing_left "$1"
    elif is_login_account "$1"; then
        spare_revocation "$1" {{ m("account.close") }}
    elif remove_by_plan "account/$1" "$(print_account_access "$1")" "$node" close_account "$1"; then
        require_nothing_left "$1"
    fi
}

# want_exclusive_root_keys 'FINGERPRINT...' [PATTERN...]: ensures that each key in each of root's files is one of these,
# a node's, or excepted by its fingerprint or its comment.
want_exclusive_root_keys() {
    read_root_key_records || return 0
    described_keys=$1
    shift
    for present_key in $(printf '%s\n' "$root_key_records" | awk 'NF && !seen[$1]++ { print $1 }'); do
        is_word "$present_key" "$described_keys" || revoke_undescribed_root_key "$present_key" "$@"
    done
}

# read_root_key_records: sets $root_key_records. Fails if this run cannot judge root's keys.
read_root_key_records() {
    if [ "$phase" = need ] || ! in_its_cluster ''; then return 1; fi
    if is_cluster_state_unknown; then
        point ok root-key {{ m("exclusive.later") }}
        return 1
    fi
    if ! list_keys_of root >/dev/null; then
        failed {{ fault("key.unreadable") }} help {{ m("key.unreadable_do") }}
        return 1
    fi
    note_unseen_keys root
    # These records have the real comments, which may hold secrets and are never output.
    root_key_records=$(print_all_key_files_of root | parse_authorized_keys .)
    known_node_keys=''
}

# revoke_undescribed_root_key FINGERPRINT [PATTERN...]: ensures, by a plan, that root's files lack the key, unless it is
# recorded, excepted or a node's.
revoke_undescribed_root_key() {
    other_key=$1
    if has_entry "$other_key" || is_key_excepted "$@"; then return 0; fi
    known_node_keys=${known_node_keys:-$(list_node_keys)}
    case $(judge_root_key "$other_key" "$known_node_keys") in
        node) ;;
        other) for_each_line remove_undescribed_root_key "$(list_files_with_key root "$other_key")" ;;
        *) spare_possible_node_key "$other_key" ;;
    esac
}

# list_excepted_root_keys PATTERN...: prints the fingerprints of root's excepted keys, on one line.
list_excepted_root_keys() {
    root_key_records=$(print_all_key_files_of root | parse_authorized_keys .)
    printf '%s\n' "$root_key_records" | while read -r listed_key _; do
        if is_key_excepted "$listed_key" "$@"; then printf '%s ' "$listed_key"; fi
    done
}

# is_key_excepted FINGERPRINT [PATTERN...]: returns whether a pattern matches the fingerprint, or the comment of one of
# the key's lines.
is_key_excepted() {
    printf '%s\n' "$root_key_records" | grep -a -e "^$1 " | {
        shift
        while read -r key_fingerprint _ _ _ _ key_comment; do
            if is_excepted "root-key/$key_fingerprint" "$@" || is_excepted "root-key/$key_comment" "$@"; then exit 0; fi
        done
        exit 1
    }
}

# remove_undescribed_root_key 'KIND PATH': handles the key with the fingerprint $other_key in one file. KIND is "own",
# "shared" with other users, or "cluster" for the file in /etc/pve, which only the node $maker changes.
remove_undescribed_root_key() {
    other_key_kind=${1%% *} other_key_file=${1#* } key_remover=$node
    track_key revoked account/root "$other_key"
    if [ "$other_key_kind" = cluster ]; then
        if defer_for_upgrade "root-key/$other_key"; then return 0; fi
        key_remover=$maker
    fi
    if [ "$other_key_kind" = shared ]; then
        leave_shared_key root "$other_key" "$other_key_file"
    elif ! can_edit_key_file root "$other_key_file"; then
        leave_key_file "root-key/$other_key" root "$other_key_file"
    elif [ "$node" = "$key_remover" ] && is_login_key root "$other_key"; then
        spare_login_key root "$other_key"
    else
        remove_by_plan "$(name_key root "$other_key" "$other_key_file")" \
            "$(print_key_removals root "$other_key" "$other_key_file")" "$key_remover" \
            remove_keys_of root "$other_key" "$other_key_file" && record_root_keys "$other_key"
    fi
}

# is_excepted NAME [PATTERN...]: returns whether a pattern matches the name. "*" is their only special character.
is_excepted() {
    excepted_name=$1
    shift
    for exception in "$@"; do
        # shellcheck disable=SC2254 # it is a pattern
        case $excepted_name in $exception) return 0 ;; esac
    done
    return 1
}
