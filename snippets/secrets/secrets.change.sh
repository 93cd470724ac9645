# --- State-changing functions of the "secret" command. $secret is its object, such as token/anna@pve!ci, $password the
# value that was entered, and $token_file the value of --token-file.
{!# with_password pipes $password into a command, and in_utf8 runs a program in a UTF-8 locale. #!}

# give_secret COMMAND...: runs the command with $password as its input. Fails unless Proxmox VE then has a secret for
# $secret.
give_secret() {
    run "$secret" with_secret "$@"
    [ "$run_status" -eq 0 ] && has_secret "$secret"
}

# with_secret COMMAND...: runs it with $password on its standard input.
with_secret() {
    case $1 in keep_secret | with_option) with_password "$@" ;; *) with_password in_utf8 "$@" ;; esac
}

# with_option OPTION CALL PATH [WORD...]: runs pvesh with the secret from standard input as that option. It is added
# inside the Perl process, so it never appears in a command line.
with_option() {
    # shellcheck disable=SC2016 # for perl
    in_utf8 perl -e '
        chomp(my $secret = <STDIN>);
        (my $pvesh, my $option, @ARGV) = @ARGV;
        push @ARGV, "--$option", $secret;
        do $pvesh;
        die $@ if $@' "$(command -v pvesh)" "$@"
}

# keep_secret FILE: atomically writes its input to a file that only root can read. With empty input it removes the file,
# and fails.
keep_secret() {
    case $1 in /etc/pve/*) mkdir -p "${1%/*}" ;; esac
    rm -f "$1.new"
    if (umask 077 && set -C && cat >"$1.new") 2>/dev/null; then
        if [ -s "$1.new" ] && mv "$1.new" "$1"; then return 0; fi
        rm -f "$1"
    fi
    rm -f "$1.new"
    return 1
}

# need_place_for_token: stops unless the token's value can be written to a terminal, a pipe or a new file.
need_place_for_token() {
    secret_do=$(as_typed sh "$again" secret "$secret")
    if [ -z "$token_file" ] && ! { true >/dev/tty; } 2>/dev/null; then
        stop {{ m("secret.no_terminal") }} {{ m("secret.no_terminal_do", command=v("$secret_do")) }}
    fi
    if [ -z "$token_file" ] || [ -p "$token_file" ]; then return 0; fi
    # Test that the disk has more than enough space for the value.
    if is_there "$token_file" || ! printf '%0200d\n' 0 | keep_secret "$token_file"; then
        stop {{ m("secret.file", file=v("$token_file")) }} {{ m("secret.file_do") }}
    fi
}

# show_token COMMAND...: runs the command that creates a token, and shows or saves the token in the form that API
# clients send.
show_token() {
    in_utf8 "$@" --output-format json | sed -n "s/.*\"value\" *: *\"\([^\"]*\)\".*/${secret#*/}=\1/p" |
        if [ -p "$token_file" ]; then
            grep . >"$token_file"
        elif [ -n "$token_file" ]; then
            keep_secret "$token_file"
        else
            cat >/dev/tty
        fi
}
