# --- Removing an account, a membership or an SSH key that has no undo record. Only "apply --plan" does that.
# For formerly described access, $former_item is its name in the lists of removals, and $keeping_exception its pattern.

# remove_by_plan NAME DIFF NODE FUNCTION...: handles an undescribed object, which the function removes on NODE. Returns
# whether it has been removed.
remove_by_plan() {
    removed_name=$1 removed_lines=$2 removing_node=$3
    shift 3
    note_revocation "$removing_node"
    if ! is_own_removal "$removed_name" "$removing_node"; then
        report_undescribed_access "$removed_name" "$removed_lines" "$removing_node"
        return 1
    fi
    irreversible differs "$removed_name" 'remove' "$removed_lines" \
        remove_access "$removed_name" "${former_item:-}" "$@"
    if ! uses_plan; then note "also: ""Only a plan removes objects: sh $again plan FILE; sh $again apply --plan FILE"; fi
    is_changing
}

# is_own_removal NAME NODE: returns whether the removal is a change of this run. check lists it; apply needs a plan.
is_own_removal() {
    [ "$node" = "$2" ] && { [ "$call" = check ] || has_consent "$1"; }
}

# report_undescribed_access NAME DIFF NODE: reports an object that stays until NODE applies a plan with its removal.
report_undescribed_access() {
    if [ "$call" = check ]; then
        point ok "$1" "SKIP not in the description; only the script of $3 removes objects"
        others_changes=$((others_changes + 1))
        return 0
    fi
    note_access "${1%% *}"
    report_undescribed_object "$1" "$3" diff "$2"
}

# describe_remove_access NAME ITEM FUNCTION...: describes the removal, for a plan.
describe_remove_access() {
    printf 'removal %s\n' "$1"
    if [ -n "${keeping_exception:-}" ]; then
        print_effect 3 "this access ends; to keep it, add $keeping_exception to except in [exclusive]"
    else
        print_effect 3 'can no longer log in'
    fi
    print_change_difference
}

