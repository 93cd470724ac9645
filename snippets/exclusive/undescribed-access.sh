# ---------------------------------------------------------------------------
# Exclusive accounts and root keys. An undescribed one is drift, and only "apply --plan" removes it. One that the step
# has recorded is left to its undo.
# CHAPTER undescribed-access {{ digest }}

# want_exclusive_accounts [PATTERN...]: ensures that each regular account is described, excepted or closed.
want_exclusive_accounts() {
    if [ "$phase" = need ]; then return 0; fi
    for other_account in $(list_regular_accounts | cut -d ' ' -f 1); do
        if is_word "$other_account" "$kept_accounts" || is_excepted "account/$other_account" "$@" ||
            has_entry "$other_account"; then continue; fi
        track_closed_account "$other_account"
        if [ -z "$(print_account_access "$other_account")" ]; then
            require_nothing_left "$other_account"
        elif is_login_account "$other_account"; then
            spare_revocation "$other_account" {{ m("account.close") }}
        elif remove_by_plan "account/$other_account" "$(print_account_access "$other_account")" "$node" \
            close_account "$other_account"; then
            require_nothing_left "$other_account"
        fi
    done
}

# want_exclusive_root_keys 'FINGERPRINT...' [PATTERN...]: ensures that each key in each of root's files is one of these,
# a node's, or excepted by its fingerprint or its comment.
want_exclusive_root_keys() {
    if [ "$phase" = need ] || ! in_its_cluster ''; then return 0; fi
    if is_cluster_state_unknown; then
        point ok root-key {{ m("exclusive.later") }}
        return 0
    fi
    if ! list_keys_of root >/dev/null; then
        failed {{ fault("key.unreadable") }} help {{ m("key.unreadable_do") }}
        return 0
    fi
    note_unseen_keys root
    described_keys=$1 known_node_keys=''
    shift
    # These records have the real comments, which may hold secrets and are never output.
    root_key_records=$(print_all_key_files_of root | parse_authorized_keys .)
    for other_key in $(printf '%s\n' "$root_key_records" | awk 'NF && !seen[$1]++ { print $1 }'); do
        if is_word "$other_key" "$described_keys" || has_entry "$other_key" ||
            is_key_excepted "$other_key" "$@"; then continue; fi
        known_node_keys=${known_node_keys:-$(list_node_keys)}
        case $(judge_root_key "$other_key" "$known_node_keys") in
            node) ;;
            other) for_each_line remove_undescribed_root_key "$(list_files_with_key root "$other_key")" ;;
            *) spare_possible_node_key "$other_key" ;;
        esac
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

# remove_undescribed_root_key 'KIND PATH': handles $other_key, which neither the description nor a node has, in one
# file. The cluster's file is changed by $maker.
remove_undescribed_root_key() {
    track_key revoked account/root "$other_key"
    set -- "$other_key" "${1#* }" "${1%% *}" "$node"
    if [ "$3" = cluster ]; then
        if defer_for_upgrade "root-key/$1"; then return 0; fi
        set -- "$1" "$2" "$3" "$maker"
    fi
    if [ "$3" = shared ]; then
        leave_shared_key root "$1" "$2"
    elif ! can_edit_key_file root "$2"; then
        leave_key_file "root-key/$1" root "$2"
    elif [ "$node" = "$4" ] && is_login_key root "$1"; then
        spare_login_key root "$1"
    else
        remove_by_plan "$(name_key root "$1" "$2")" "$(print_key_removals root "$1" "$2")" "$4" \
            remove_keys_of root "$1" "$2"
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

# remove_by_plan NAME DIFF NODE FUNCTION...: handles an undescribed object, which the function removes on NODE. Returns
# whether it has been removed.
remove_by_plan() {
    removed_name=$1 removed_lines=$2 removed_by={{ m("exclusive.by_plan", maker=v("$3")) }}
    note_revocation "$3"
    if [ "$call" = verify ]; then
        note_access "${1%% *}"
        failed {{ fault("exclusive.undescribed", thing=v("$1")) }} diff "$2" help {{ m("exclusive.undescribed_do", removal=v("$removed_by")) }}
    elif [ "$call" = check ] && [ "$node" != "$3" ]; then
        point ok "$1" {{ m("exclusive.of_other", maker=v("$3")) }}
        others_changes=$((others_changes + 1))
    elif [ "$call" = check ] || { [ "$node" = "$3" ] && [ -n "$plan_from" ] &&
        printf '%s\n' "$approved_plan" 2>/dev/null | grep -q -x -F -e "change $step removal $1"; }; then
        shift 3
        irreversible differs "$removed_name" {{ m("exclusive.remove") }} "$removed_lines" remove_access "$removed_name" "$@"
        if [ -z "$is_planning$plan_from" ]; then note "also: "{{ m("exclusive.needs_plan", again=v("$again")) }}; fi
        if is_changing; then return 0; fi
    else
        note_access "${1%% *}"
        point 'not ok' "$1" "TODO by plan: "{{ m("exclusive.remove") }}
        detail diff "$2" help {{ m("exclusive.undescribed_do", removal=v("$removed_by")) }}
    fi
    return 1
}

# describe_remove_access NAME FUNCTION...: describes the removal, for a plan.
describe_remove_access() {
    printf 'removal %s\n' "$1"
    print_effect 3 {{ m("effect.user") }}
    print_change_difference
}
