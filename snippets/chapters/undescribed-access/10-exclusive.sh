# ---------------------------------------------------------------------------
# Exclusive accounts and root keys. An undescribed one is drift, and only "apply --plan" removes it. One that the step
# has recorded is left to its undo.
# CHAPTER undescribed-access {{ digest }}

# want_exclusive_accounts [PATTERN...]: ensures that each regular account is described, excepted or closed.
want_exclusive_accounts() {
    if [ "$phase" = need ]; then return 0; fi
    for other_account in $(list_regular_accounts | cut -d ' ' -f 1); do
        if is_word "$other_account" "$kept_accounts" || is_excepted "account/$other_account" "$@" ||
            read_entry "$other_account" >/dev/null || [ -z "$(print_account_access "$other_account")" ]; then continue; fi
        if is_login_account "$other_account"; then
            spare_login_account "$other_account" {{ m("account.close") }}
        else
            remove_by_plan "account/$other_account" "$(print_account_access "$other_account")" "$node" \
                close_account "$other_account"
        fi
    done
}

# want_exclusive_root_keys 'FINGERPRINT...' [PATTERN...]: ensures that each of root's keys is one of these, a node's, or
# excepted by its fingerprint or its comment.
want_exclusive_root_keys() {
    if [ "$phase" = need ] || ! in_its_cluster ''; then return 0; fi
    if is_cluster_state_unknown; then
        point ok root-key {{ m("exclusive.later") }}
        return 0
    fi
    if ! root_key_records=$(list_keys_of root); then
        failed {{ fault("key.unreadable") }} help {{ m("key.unreadable_do") }}
        return 0
    fi
    described_keys=$1 known_node_keys=''
    shift
    for other_key in $(printf '%s\n' "$root_key_records" | awk 'NF && !seen[$1]++ { print $1 }'); do
        key_comment=$(printf '%s\n' "$root_key_records" | grep -m 1 -F -e "$other_key " | cut -d ' ' -f 6-)
        if is_word "$other_key" "$described_keys" || read_entry "$other_key" >/dev/null ||
            is_excepted "root-key/$other_key" "$@" || is_excepted "root-key/$key_comment" "$@"; then continue; fi
        known_node_keys=${known_node_keys:-$(list_node_keys)}
        case $(judge_root_key "$other_key" "$known_node_keys") in
            node) ;;
            unsure) spare_possible_node_key "$other_key" ;;
            *) remove_undescribed_root_key "$other_key" ;;
        esac
    done
}

# remove_undescribed_root_key FINGERPRINT: handles a key that neither the description nor a node has.
remove_undescribed_root_key() {
    if defer_for_upgrade "root-key/$1"; then return 0; fi
    if [ "$node" = "$maker" ] && is_login_key root "$1"; then
        spare_login_key root "$1"
    else
        remove_by_plan "root-key/$1" "$(print_key_removals root "$1")" "$maker" remove_keys_of root "$1"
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

# remove_by_plan NAME DIFF NODE FUNCTION...: handles an undescribed object, which the function removes on NODE.
remove_by_plan() {
    removed_name=$1 removed_lines=$2 removed_by={{ m("exclusive.by_plan", maker=v("$3")) }}
    if [ "$call" = verify ]; then
        failed {{ fault("exclusive.undescribed", thing=v("$1")) }} diff "$2" help {{ m("exclusive.undescribed_do", removal=v("$removed_by")) }}
    elif [ "$node" != "$3" ]; then
        point ok "$1" {{ m("exclusive.of_other", maker=v("$3")) }}
        others_changes=$((others_changes + 1))
    elif [ "$call" = check ] || { [ -n "$plan_from" ] &&
        printf '%s\n' "$approved_plan" | grep -q -x -F -e "change $step removal $1"; }; then
        shift 3
        irreversible differs "$removed_name" {{ m("exclusive.remove") }} "$removed_lines" remove_access "$removed_name" "$@"
        if [ -z "$is_planning$plan_from" ]; then note "also: "{{ m("exclusive.needs_plan", again=v("$again")) }}; fi
    else
        point 'not ok' "$1" "TODO by plan: "{{ m("exclusive.remove") }}
        detail diff "$2" help {{ m("exclusive.undescribed_do", removal=v("$removed_by")) }}
    fi
}

# describe_remove_access NAME FUNCTION...: describes the removal, for a plan.
describe_remove_access() {
    printf 'removal %s\n' "$1"
    print_change_difference
}
