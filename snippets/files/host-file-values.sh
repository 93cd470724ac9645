# ---------------------------------------------------------------------------
# Files whose template has secret values, which come from "secret value/NAME". The store has each value in values/NAME,
# and the last applied template in templates/PATH. The filled file is recorded like a secret file, without a copy.
# FUNCTION prints the template, and NAMES are the values in it. The entries are "PATH|template" and "NAME|value".
# CHAPTER host-file-values {{ digest }}
{!# $secret is "value/NAME" during that command. Until all validators have accepted the new value, it is in
    $state_dir/value.new, which tidy removes. #!}

# want_secret_value NAME: reports the value if it is missing.
want_secret_value() {
    if [ "$phase" != want ]; then return 0; fi
    value_command=$(as_typed sh "$again" secret "value/$1") actual=''
    request_secret "value/$1" {{ fault("secret.missing", thing=v("value/$1")) }} {{ m("secret.there", thing=v("value/$1")) }} \
        {{ m("unit.to_run", command=v("$value_command")) }} "$value_command" has_secret_values "$1"
}

# has_secret_values NAMES: returns whether the node has each of them, or is being given it.
has_secret_values() {
    for tested_value in $1; do
        [ -s "$state_dir/values/$tested_value" ] || [ "$secret" = "value/$tested_value" ] || return 1
    done
}

# set_secret_value NAME FUNCTION: reads the value, and keeps it unless FUNCTION, which runs the validators, stops.
set_secret_value() {
    if [ "$phase" != want ]; then return 0; fi
    ask_password {{ m("secret.asks", thing=v("value/$1")) }} {{ m("secret.prompt", thing=v("value/$1")) }}
    differs {{ m("secret.there", thing=v("value/$1")) }} {{ m("files.keep_value") }} '' save_secret_value "$@"
}

# want_filled_file PATH FUNCTION NAMES MODE [OWNER]: ensures that the file has the template with the node's values.
want_filled_file() {
    select_template "$@"
    provide file "$1"
    if [ -n "$secret" ] && ! has_applied_template; then
        skip_unapplied_template
    elif ! has_secret_values "$template_values"; then
        wait_for_values
    elif [ -n "$secret" ] && [ "$phase" = need ]; then
        accept_filled_file_change ''
    else
        want_filled_content
    fi
}

# select_template PATH FUNCTION NAMES MODE [OWNER]: makes this the current template.
select_template() {
    template_path=$1 template_printer=$2 template_values=$3 template_mode=$4 template_owner=${5:-}
}

# print_template: prints the current template.
print_template() {
    run_query "$template_printer"
}

# print_filled_template: prints the current template with its values, which perl reads from the store.
print_filled_template() {
    # shellcheck disable=SC2016,SC2086 # for perl; split into words
    print_template | perl -0777 -e '
        my ($store, $new, @names) = @ARGV;
        my %values;
        for my $name (@names) {
            my $path = $new eq "value/$name" && -e "$store/value.new" ? "$store/value.new" : "$store/values/$name";
            open(my $file, "<", $path) or exit 1;
            $values{$name} = <$file>;
        }
        $_ = <STDIN>;
        s{[{][{] secret[.](\w+) [}][}]}{$values{$1} // $&}ge;
        print' "$state_dir" "$secret" $template_values
}

# print_filled_checksum: prints the SHA-256 of that content. If it cannot be printed, no file has this checksum.
print_filled_checksum() {
    { print_filled_template || echo "the template has failed in $$"; } | sha256sum | cut -c -64
}

# has_applied_template: returns whether the current template is the one that was applied last.
has_applied_template() {
    [ -f "$state_dir/templates$template_path" ] &&
        [ "$(print_template | sha256sum)" = "$(sha256sum <"$state_dir/templates$template_path")" ]
}

# skip_unapplied_template: keeps "secret" from writing a text that no apply has got. A new file is left to apply, because
# a plan may need the value first, as for a protected repository.
skip_unapplied_template() {
    postpone_file_command
    if has_entry "$template_path|template" || has_path_record "$template_path"; then
        require_twice need_failed {{ fault("files.template_unapplied", path=v("$template_path")) }} \
            {{ m("files.template_unapplied_do", again=v("$again"), name=v("$step")) }}
    elif [ "$phase" = want ]; then
        note "also: "{{ m("files.template_new", path=v("$template_path")) }}
    fi
}

# wait_for_values: leaves the file as it is. apply keeps its template, from which "secret" writes it.
wait_for_values() {
    postpone_file_command
    if ! is_there "$template_path"; then units_without_secret="${units_without_secret:-} $(print_unit_of_file)"; fi
    if [ -n "$secret" ] || [ "$call" = verify ]; then return 0; fi
    accept_filled_file_change '' || return 0
    if [ "$phase" != want ]; then return 0; fi
    if has_applied_template && is_ours "$template_path"; then
        conditionally plan_secret_file "$template_path" "$template_mode" "$template_owner"
    else
        differs "$template_path" {{ m("files.keep_template") }} "$(print_filled_file_diff)" \
            keep_waiting_template "$template_path" "$template_printer"
        if ! has_file_command; then conditionally plan_file_reload; fi
    fi
}

# want_filled_content: works like want_host_file, but shows and stores only the template.
want_filled_content() {
    filled_checksum=$(print_filled_checksum)
    expect_stated_attributes "$template_path" "$template_mode" "$template_owner"
    if has_applied_template && has_checksum "$template_path" "$filled_checksum" && has_given_secret "$template_path" &&
        has_attributes "$template_path" "$template_mode" "$template_owner"; then
        if [ "$phase" = want ]; then same "$template_path"; fi
        record_follow_up "$template_path"
        # A killed "secret" may have left the reload.
        if [ -f "$state_dir/pending/$on_change" ]; then touched="$touched $on_change"; fi
        return 0
    fi
    accept_filled_file_change "$filled_checksum" || return 0
    if [ "$phase" != want ]; then return 0; fi
    if is_there "$template_path"; then filled_how={{ m("file.change") }}; else filled_how={{ m("file.create") }}; fi
    path_differs "$template_path" "$filled_how" "$(print_filled_file_diff)" write_filled_file "$template_path" \
        "$template_printer" "$filled_checksum" "$template_mode" "$template_owner" "$template_values"
}

# accept_filled_file_change SHA-256: tests the requirements of a new content, whose checksum is empty if it is unknown.
# Fails if the file is left to the owner of its directory.
accept_filled_file_change() {
    confidential_path=$template_path
    if [ -z "$secret" ] && report_user_file "$template_path" "$1"; then return 1; fi
    require_twice need_host_file "$template_path" "$template_owner"
    provide change "$template_path"
    if [ "$phase" = need ] && [ -z "$overwrite" ] && ! has_checksum "$template_path" "$1"; then
        need_unedited "$template_path"
    fi
    return 0
}

# print_filled_file_diff [plan]: prints the changes of the attributes and of the template.
print_filled_file_diff() {
    print_attribute_diff "$template_path" "$template_mode" "$template_owner"
    print_template_diff "$template_path" print_template "${1:-}"
}

# remember_filled_apt_file PATH FUNCTION NAMES MODE [OWNER]: gives APT's simulation the content, if it is known.
remember_filled_apt_file() {
    select_template "$@"
    if has_secret_values "$template_values"; then remember_apt_file "$1" print_filled_template; fi
}

# describe_write_filled_file PATH FUNCTION SHA-256 MODE OWNER NAMES: describes the new content, for a plan.
describe_write_filled_file() {
    template_difference=$change_difference change_difference=''
    describe_write_host_file "$@"
    if is_following_plan || [ -z "$template_difference" ]; then return 0; fi
    printf '%s\n' "--- $1" "+++ $1"
    print_filled_file_diff plan
}

# describe_keep_waiting_template PATH FUNCTION: describes the content that "secret" will write, for a plan.
describe_keep_waiting_template() {
    describe_write_filled_file "$1" "$2" "$("$2" | sha256sum)" "$template_mode" "$template_owner"
}
