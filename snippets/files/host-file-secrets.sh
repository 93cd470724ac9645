# ---------------------------------------------------------------------------
# Files whose content comes from "secret file/PATH". The store has its checksum, but no copy.
# $secret is "file/PATH" during that command. Units in $units_without_secret wait for such a file, and are not reloaded.
# CHAPTER host-file-secrets {{ digest }}

# want_secret_file PATH MODE [OWNER]: ensures that the file has the content from the "secret" command.
want_secret_file() {
    set -- "$1" "$2" "${3:-}"
    provide file "$1"
    secret_do="$(as_typed secret "file$1") --data-file FILE"
    secret_do="sh $again $secret_do"
    if [ "$phase" = need ] && [ "$secret" = "file$1" ]; then need_secret_content "$1"; fi
    if [ "$secret" = "file$1" ]; then
        want_secret_content "$1" print_given_secret "$(print_given_secret | sha256sum | cut -c -64)" "$2" "$3"
    elif has_given_secret "$1"; then
        want_secret_content "$1" cat "$(sum_of "$1")" "$2" "$3"
    else
        postpone_file_command
        if [ "$phase" != want ]; then return 0; fi
        request_secret_file "$1"
        conditionally plan_secret_file "$@"
    fi
}

# request_secret_file PATH: reports that the file is waiting for its content.
request_secret_file() {
    actual=''
    if ! is_there "$1"; then units_without_secret="${units_without_secret:-} $(print_unit_of_file)"; fi
    if [ -f "$1" ] && is_recorded_secret "$1"; then actual={{ m("files.secret_edited") }}; fi
    request_secret "file$1" {{ fault("secret.missing", thing=v("file$1")) }} \
        "file$1" {{ m("unit.to_run", command=v("$secret_do")) }} "$secret_do" false
}

{!# The content is not known yet, so "true" and "unknown" replace the function that prints it and its checksum. #!}
# plan_secret_file PATH MODE OWNER: reports the change that "secret" will make, with the file's validator and reload.
plan_secret_file() {
    differs "$1" {{ m("file.change") }} '' write_host_file "$1" true unknown "$2" "$3" secret
    if ! has_file_command; then plan_file_reload; fi
}

# want_secret_content PATH FUNCTION SHA-256 MODE OWNER: works like want_host_file, but shows and stores no content.
want_secret_content() {
    secret_target=$1 secret_checksum=$3 secret_mode=$4 secret_owner=$5
    expect_stated_attributes "$secret_target" "$secret_mode" "$secret_owner"
    if has_given_secret "$secret_target" && has_checksum "$secret_target" "$secret_checksum" &&
        has_attributes "$secret_target" "$secret_mode" "$secret_owner"; then
        if [ "$phase" = want ]; then same "$secret_target"; fi
        record_follow_up "$secret_target"
        return 0
    fi
    if [ -z "$secret" ] && report_user_file "$secret_target" "$secret_checksum"; then return 0; fi
    require_twice need_host_file "$secret_target" "$secret_owner"
    provide change "$secret_target"
    if [ "$phase" = want ]; then
        path_differs "$secret_target" {{ m("file.change") }} "$(print_attribute_diff "$secret_target" "$secret_mode" "$secret_owner")" write_host_file "$@" secret
    fi
}

# with_secret_files PATHS COMMAND...: runs the command, for which $missing_secret_files lists those of the files that
# have not got their content.
with_secret_files() {
    missing_secret_files=''
    for awaited_secret_file in $1; do
        if has_given_secret "$awaited_secret_file"; then continue; fi
        missing_secret_files=${missing_secret_files:+$missing_secret_files }$awaited_secret_file
    done
    shift
    "$@"
    missing_secret_files=''
}

# has_given_secret PATH: returns whether the file has a content that has come from "secret".
has_given_secret() {
    [ -f "$1" ] && [ ! -L "$1" ] && is_recorded_secret "$1" &&
        printf '%s\n' " $(sum_of "$1")$(print_path_pattern "$1")" | grep -q -f - "$state_dir/paths"
}

# need_secret_content PATH: reads --data-file into $given_secret, in base64. A terminal is refused, because it would
# echo the secret. A descriptor is duplicated, because it cannot be opened again if it is a socket.
need_secret_content() {
    # shellcheck disable=SC3045 # all supported shells have it
    ulimit -c 0 # a core file would contain the secret
    # shellcheck disable=SC2016 # for perl
    given_secret=$(timeout --foreground "$limit_password" perl -e '
        my @source = $ARGV[0] =~ m{^/dev/(?:stdin|fd/([0-9]))$} ? ("<&=", $1 || 0) : ("<", $ARGV[0]);
        open(my $file, $source[0], $source[1]) or exit 1;
        -f $file || -p $file || -S $file or exit 1;
        defined read($file, $_, 1 << 20) && eof $file or exit 1;
        print' "$data_file" 2>/dev/null | base64 -w 0)
    if [ -z "$data_file" ]; then
        need_failed {{ fault("files.no_data_file") }} "$secret_do"
    elif [ -z "$given_secret" ]; then
        need_failed {{ fault("files.no_data", file=v("$data_file"), seconds=v("$limit_password")) }} {{ m("secret.unreadable_do") }}
    elif is_given_secret_empty "$1"; then
        need_failed {{ fault("secret.empty", file=v("$data_file")) }} {{ m("secret.empty_do") }}
    fi
}

# is_given_secret_empty PATH: returns whether the secret for this file is blank, or lacks a value that APT needs.
is_given_secret_empty() {
    ! print_given_secret | grep -a -q '[^[:space:]]' || print_given_secret | has_empty_apt_credentials "$1"
} 2>/dev/null

# print_given_secret: prints the content that need_secret_content has read.
print_given_secret() {
    printf '%s' "$given_secret" | base64 -d
}
