# --- Showing a change. The described content is in the script anyway, but the node's content may be secret.
# FUNCTION prints the described content, and $short_content has it if it is short plain text. The store has our last
# content in written/PATH. The secret filter is told the signs of the diff lines that come from a description.
{!# A sign is the first character of a diff line: '+ ' selects the added and the unchanged lines. The describe_
    functions print the lines of a plan, where "mark unknown" means that the earlier content could not be known.
    $approved_plan is the text of the plan that --plan names, and $change_difference the diff that is being
    reported. #!}

# may_show_content PATH: returns whether PATH is a world-readable text file that has not come from "secret", and is
# not about to get a secret value.
may_show_content() {
    if [ "$1" = "${confidential_path:-}" ]; then return 1; fi
    [ -f "$1" ] && [ ! -L "$1" ] && ! is_private_file "$1" && ! is_recorded_secret "$1" && is_text <"$1"
}

# is_recorded_secret PATH: returns whether the store lists the file without a copy of its content.
is_recorded_secret() {
    [ ! -e "$state_dir/written$1" ] && grep -q -s -e "$(print_path_pattern "$1")" "$state_dir/paths"
}

# print_content_diff PATH FUNCTION SHA-256 [plan]: prints the filtered diff from the file to the described content.
print_content_diff() {
    diffed_path=$1 diffed_printer=$2 diffed_checksum=$3 is_diff_for_plan=${4:-}
    if has_checksum "$diffed_path" "$diffed_checksum"; then return 0; fi
    if [ -f "$state_dir/templates$diffed_path" ]; then
        print_template_diff "$diffed_path" "$diffed_printer" "$is_diff_for_plan"
        return 0
    fi
    diff_from=/dev/null own_signs='+ '
    if [ -f "$diffed_path" ] && cmp -s "$diffed_path" "$state_dir/written$diffed_path" && is_text <"$diffed_path"; then
        diff_from=$state_dir/written$diffed_path own_signs='-+ ' # this is from an earlier description
    elif may_show_content "$diffed_path"; then
        diff_from=$diffed_path
    elif is_there "$diffed_path"; then
        printf '\\ %s (hidden)\n' {{ m("files.present_content") }}
    fi
    if [ "$diff_from" = /dev/null ] && print_creation_diff; then
        return 0
    elif ! is_text_content "$diffed_printer"; then
        printf '\\ %s\n' {{ m("files.binary", checksum=v("$diffed_checksum")) }}
    elif [ -n "$is_diff_for_plan" ]; then
        "$diffed_printer" | diff_to_input 3 "$diff_from" | hide_in_plan_diff "$diffed_path" '+ '
    else
        "$diffed_printer" | diff_to_input 3 "$diff_from" | hide_secrets diff "$diffed_path" "$own_signs" | shorten_diff
    fi
}

# print_template_diff PATH FUNCTION plan|'': prints the diff from the last template with secret values to the described
# text. It shows nothing of the file, and nothing of a template in which a new placeholder may have replaced a secret.
print_template_diff() {
    last_template=$(existing "$state_dir/templates$1")
    if has_new_placeholder "$last_template" "$2"; then last_template=/dev/null; fi
    if is_there "$1" && { [ "$last_template" = /dev/null ] || ! is_ours "$1"; }; then
        printf '\\ %s (hidden)\n' {{ m("files.present_content") }}
    fi
    if ! "$2" | is_text || ! is_text <"$last_template"; then
        "$2" | cmp -s - "$last_template" || printf '\\ %s\n' {{ m("files.binary_template") }}
    elif [ -n "$3" ]; then
        "$2" | diff_to_input 3 "$last_template" | hide_in_plan_diff "$1" '-+ '
    else
        "$2" | diff_to_input 3 "$last_template" | hide_secrets diff "$1" '-+ ' | shorten_diff
    fi
}

# has_new_placeholder TEMPLATE FUNCTION: returns whether the described text has a placeholder more often than TEMPLATE.
has_new_placeholder() {
    { list_template_values <"$1" && echo - && "$2" | list_template_values; } | awk '
        $0 == "-" { is_new = 1; next }
        !is_new { count[$0]++; next }
        --count[$0] < 0 { is_found = 1 }
        END { exit !is_found }'
}

# print_creation_diff: prints the diff for a new file with $short_content, and starts no program. It prints nothing and
# fails if there is no such content, or if hide_secrets or shorten_diff might change the diff.
print_creation_diff() {
    if [ -z "$short_content" ] || has_secret_name "$short_content" || may_need_filter "$short_content"; then
        return 1
    fi
    created_count=0 created_lines=''
    while IFS= read -r content_line; do
        if [ "$created_count" -ge 499 ] || [ "${#content_line}" -ge 1000 ]; then return 1; fi
        created_count=$((created_count + 1)) created_lines=$created_lines+$content_line$line_break
    done <<END
${short_content%"$line_break"}
END
    if [ "$created_count" = 1 ]; then created_range=1; else created_range=1,$created_count; fi
    printf '@@ -0,0 +%s @@\n%s' "$created_range" "$created_lines"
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
    if is_following_plan || [ -z "$change_difference" ]; then return 0; fi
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
