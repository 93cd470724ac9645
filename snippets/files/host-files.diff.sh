# --- Showing a change. The described content is in the script anyway, but the node's content may be secret

# may_show_content PATH: returns whether PATH is a world-readable text file that has not come from "secret".
may_show_content() {
    [ -f "$1" ] && [ ! -L "$1" ] && ! is_private_file "$1" && ! is_recorded_secret "$1" && is_text <"$1"
}

# is_recorded_secret PATH: returns whether the store lists the file without a copy of its content.
is_recorded_secret() {
    [ ! -e "$state_dir/written$1" ] && grep -q -s -e "$(print_path_pattern "$1")" "$state_dir/paths"
}

# print_content_diff PATH FUNCTION SHA-256 [plan]: prints the filtered diff from the file to the described content.
print_content_diff() {
    if has_checksum "$1" "$3"; then return 0; fi
    diff_from=/dev/null own_signs='+ '
    if [ -f "$1" ] && cmp -s "$1" "$state_dir/written$1" && is_text <"$1"; then
        diff_from=$state_dir/written$1 own_signs='-+ ' # this is from an earlier description
    elif may_show_content "$1"; then
        diff_from=$1
    elif is_there "$1"; then
        printf '\\ %s (hidden)\n' {{ m("files.present_content") }}
    fi
    if [ "$diff_from" = /dev/null ] && print_creation_diff; then
        return 0
    elif ! is_text_content "$2"; then
        printf '\\ %s\n' {{ m("files.binary", checksum=v("$3")) }}
    elif [ -n "${4:-}" ]; then
        "$2" | diff_to_input 3 "$diff_from" | hide_in_plan_diff "$1" '+ '
    else
        "$2" | diff_to_input 3 "$diff_from" | hide_secrets diff "$1" "$own_signs" | shorten_diff
    fi
}

# print_creation_diff: prints the diff for a new file with $short_content, and starts no program. It prints nothing and
# fails if there is no such content, or if hide_secrets or shorten_diff might change the diff.
print_creation_diff() {
    if [ -z "$short_content" ] || has_secret_name "$short_content" || may_need_filter "$short_content"; then
        return 1
    fi
    set -- 0 ''
    while IFS= read -r content_line; do
        if [ "$1" -ge 499 ] || [ "${#content_line}" -ge 1000 ]; then return 1; fi
        set -- "$(($1 + 1))" "$2+$content_line$line_break"
    done <<END
${short_content%"$line_break"}
END
    if [ "$1" = 1 ]; then printf '@@ -0,0 +1 @@\n%s' "$2"; else printf '@@ -0,0 +1,%s @@\n%s' "$1" "$2"; fi
}

# print_attribute_diff PATH MODE OWNER: prints how the mode and the owner of an existing path differ.
print_attribute_diff() {
    if [ ! -e "$1" ] || [ -L "$1" ]; then return 0; fi
    if ! has_attributes "$1" "$2" ''; then printf '\\ mode %04d -> %s\n' "$(stat -c %a "$1")" "$2"; fi
    if ! has_attributes "$1" '' "$3"; then printf '\\ owner %s -> %s\n' "$(stat -c %U:%G "$1")" "$3"; fi
}

# describe_write_host_file PATH FUNCTION SHA-256 MODE OWNER [secret]: describes a new content, for a plan.
describe_write_host_file() {
    describe_present_file "$1"
    printf 'after '
    print_salted_checksum "$3"
    printf '%s' ${4:+"mode $4$line_break"} ${5:+"owner $5$line_break"}
    call_validator describe_validator
    # The checksums bind apply to the plan. The diff is only for its reader.
    if [ -n "$plan_from" ] || [ -z "$change_difference" ]; then return 0; fi
    printf '%s\n' "--- $1" "+++ $1"
    print_attribute_diff "$1" "$4" "$5"
    if [ -z "${6:-}" ]; then print_content_diff "$1" "$2" "$3" plan; fi
}

# describe_present_file PATH: prints the start of a change of the file, with its present checksum if that is known.
describe_present_file() {
    printf 'file %s\n' "$1"
    if ! is_there "$1" && may_be_created_earlier "$1"; then
        printf 'mark unknown\n'
    elif ! is_unknown_in_plan "$1"; then
        host_sum=$(sum_of "$1")
        if [ -n "$host_sum" ]; then host_sum=$(print_salted_checksum "$host_sum"); fi
        printf 'before %s\n' "${host_sum:-none}"
    fi
}

# may_be_created_earlier PATH: returns whether an earlier step may bring the file: with a package, a site's command, or
# the home directory of a new account.
may_be_created_earlier() {
    will_provide package || will_provide command || { will_provide home "${1%/*}" && [ ! -d "${1%/*}/" ]; }
}

# is_unknown_in_plan PATH: returns whether the given plan could not know the content that apply finds in the file.
is_unknown_in_plan() {
    if [ -z "${approved_plan:-}" ]; then return 1; fi
    printf '%s\n' "$approved_plan" | heading="change $step file $1" awk '
        /^change / { is_inside = $0 == ENVIRON["heading"] }
        is_inside && $0 == "mark unknown" { is_unknown = 1 }
        END { exit !is_unknown }'
}

# describe_set_host_directory PATH MODE OWNER: describes a new or changed directory, for a plan.
describe_set_host_directory() {
    describe_make_directory "$1"
    if [ -n "$3" ]; then print_plan_command run chown "$3" "$1"; fi
    if [ -n "$2" ]; then print_plan_command run chmod "$2" "$1"; fi
}
