# --- Undoing secret values and their templates, after the step has restored or rewritten their files. A value stays in
# $state_dir/values while a step has its entry "NAME|value". $released_values lists those that check would forget.

# undo_other_values: forgets the templates, and removes the values, that undo_other_files was not told to keep.
undo_other_values() {
    if [ ! -d "$state_dir/values" ] && [ ! -d "$state_dir/templates" ]; then return 0; fi
    needed_values=''
    undo_entries undo_template_entry "$described_file_keys"
    undo_entries undo_value_entry "$described_file_keys"
}

# undo_template_entry KEY: forgets a template, unless its file stays. Always fails, because that is no removal to list.
undo_template_entry() {
    case $1 in *'|template') set -- "${1%'|'*}" ;; *) return 1 ;; esac
    if ! is_word "$1" "$described_file_keys" && has_path_record "$1" && ! will_provide original "$1" &&
        ! is_restored "$1"; then
        needed_values="$needed_values $(list_template_values <"$(existing "$state_dir/templates$1")" | tr '\n' ' ')"
    elif is_changing; then
        forget_template "$1"
    fi
    return 1
}

# list_template_values <TEMPLATE: prints the name in each placeholder.
list_template_values() {
    grep -a -o -e '[{][{] secret[.][a-z0-9_]* [}][}]' | sed 's/^[^.]*[.]//; s/ .*//'
}

# undo_value_entry KEY: handles a value that no file needs as a removal. Always fails, like undo_template_entry.
undo_value_entry() {
    case $1 in *'|value') set -- "${1%'|'*}" ;; *) return 1 ;; esac
    if is_word "$1" "$needed_values"; then
        return 1
    elif [ ! -e "$state_dir/values/$1" ] || is_value_of_other_step "$1"; then
        if [ "$call" = check ]; then released_values="${released_values:-} $1"; fi
        forget_entry "$1|value"
    elif [ "$call" = rollback ] || { ! is_word "value/$1" "${secret_names:-}" && request_value_removal "$1"; }; then
        differs "value/$1" 'remove: no longer described' '' remove_secret_value "$1"
    fi
    return 1
}

# is_value_of_other_step NAME: returns whether the other step of [[file]] still has an entry for the value.
is_value_of_other_step() {
    ! is_word "$1" "${released_values:-}" && [ "$(grep -c -e "^[a-z-]*files $1|value " "$state_dir/entries")" -gt 1 ]
}

# request_value_removal NAME: returns whether this run may make or list the removal.
request_value_removal() {
    request_consent_unless_checking "value/$1" 'remove: no longer described' \
        --fault "files.value_left|name=value/$1" "value/$1 is no longer used by a described file, but is still on the node" \
        help "Confirm its removal with: sh $again apply --ask"
}

# describe_remove_secret_value NAME: describes the removal, for a plan.
describe_remove_secret_value() {
    printf '%s\n' "removal value/$1" "run rm $state_dir/values/$1" 'mark irreversible'
    print_effect 4 'no described file uses this secret any more'
}

