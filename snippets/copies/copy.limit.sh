# --- The number of copies that are kept. A lower number that deletes existing copies is a removal.
# $copy_keep is the described number. Until a plan has approved the removal, the earlier, higher number is in effect.
{!# A copy is an encrypted archive of /etc/pve in $copy_folder, with a name like 2026-01-31T020000Z_1a2b3c4d.copy.
    The second part is the random ID of this installation of the node. $state_dir/newest.sh is the last applied
    script. #!}

# record_build calls this before it replaces the last applied script.
copy_limit_keeper='keep_copy_limit'

# print_copy_limit: prints the number in effect. A script of 0.9.0 has stored none, so its own number counts too.
print_copy_limit() {
    {
        printf '%s\n' "$copy_keep"
        cat "$(existing "$state_dir/copy/keep")"
        get_script_copy_limit "$(existing "$state_dir/newest.sh")"
    } | grep -x -E -e '[0-9]+' | sort -n | tail -n 1
}

# list_copies_with_osd_keys: prints the copies that are the newest with the key of an encrypted OSD.
list_copies_with_osd_keys() {
    cut -d ' ' -f 2 "$(existing "$state_dir/copy/osds")" | sort -u
}

# list_surplus_copies LIMIT NEWEST-NAME: prints this installation's copies beyond the limit, except those with the last
# instance of an OSD's key. If the folder cannot be read, it prints the error and fails.
list_surplus_copies() {
    read -r own_installation <"$state_dir/copy/installation"
    if ! stored_names=$(access_copy_storage ls "$copy_folder"); then
        printf '%s\n' "$stored_names"
        return 1
    fi
    printf '%s\n' "$stored_names" | grep -x -E "[0-9-]{10}T[0-9]{6}Z_${own_installation}[.]copy" |
        sort_copies_by_age "$2" | sed "1,${1}d" | grep -v -x -F -e "$(list_copies_with_osd_keys)"
    return 0
}

# want_copy_limit: ensures that the described number is in effect. Call find_copy_folder first.
want_copy_limit() {
    if [ ! -s "$state_dir/copy/installation" ]; then return 0; fi
    earlier_limit=$(print_copy_limit)
    if [ "$earlier_limit" = "$copy_keep" ]; then return 0; fi
    # The next copy creates a missing folder, or reports why it cannot.
    surplus_copies=$(list_surplus_copies "$copy_keep" '') || return 0
    if [ -n "$surplus_copies" ]; then
        request_copy_removal "copies/$node" "$(printf '%s\n' "$surplus_copies" | grep -c .)"
    elif [ "$call" = apply ]; then
        record_copy_limit "$copy_keep"
    fi
}

# request_copy_removal NAME COUNT: handles the copies beyond the described number. Only a plan removes them.
request_copy_removal() {
    copy_removal={{ m("copy.remove", count=v("$2"), keep=v("$copy_keep")) }}
    if request_consent_unless_checking "$1" "$copy_removal" \
        {{ fault("copy.surplus", keep=v("$copy_keep"), count=v("$2"), not_in_id="count") }} \
        help {{ m("copy.remove_do", limit=v("$earlier_limit"), again=v("$again")) }}; then
        irreversible differs "$1" "$copy_removal" '' lower_copy_limit "$1"
    fi
}

# describe_lower_copy_limit NAME: describes the removal, for a plan. The count is not compared, because the timer may
# add a copy before the plan is applied.
describe_lower_copy_limit() {
    printf '%s\n' "removal $1" "-keep=$earlier_limit" "+keep=$copy_keep"
    print_effect 1 "$copy_removal"
}
