# --- What gives secrets to Proxmox VE

# give_secret COMMAND...: has it read $password for $secret; false where Proxmox VE has none then.
give_secret() {
    run "$secret" with_secret "$@"
    [ "$run_status" -eq 0 ] && has_secret "$secret"
}

# with_secret COMMAND...: runs it with $password on its standard input.
with_secret() {
    case $1 in keep_secret | with_option) with_password "$@" ;; *) with_password in_utf8 "$@" ;; esac
}

# with_option OPTION CALL PATH [WORD...]: has pvesh, a program in Perl, get the option with the secret once it runs.
with_option() {
    # shellcheck disable=SC2016 # for perl
    in_utf8 perl -e '
        chomp(my $secret = <STDIN>);
        (my $pvesh, my $option, @ARGV) = @ARGV;
        push @ARGV, "--$option", $secret;
        do $pvesh;
        die $@ if $@' "$(command -v pvesh)" "$@"
}

# keep_secret FILE: writes what it reads to the file, whole, for root alone. A file for which there is nothing goes.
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

# need_place_for_token: stops where a token's value could get neither to a terminal nor into a new file.
need_place_for_token() {
    secret_do=$(as_typed sh "$again" secret "$token")
    if [ -z "$token_file" ] && ! { true >/dev/tty; } 2>/dev/null; then
        stop {{ m("secret.no_terminal") }} {{ m("secret.no_terminal_do", command=v("$secret_do")) }}
    fi
    if [ -z "$token_file" ]; then return 0; fi
    # Its disk has room for more than the value.
    if is_there "$token_file" || ! printf '%0200d\n' 0 | keep_secret "$token_file"; then
        stop {{ m("secret.file", file=v("$token_file")) }} {{ m("secret.file_do") }}
    fi
}

# show_token COMMAND...: runs it, and shows or keeps the token that it prints, as programs send it to the API.
show_token() {
    in_utf8 "$@" --output-format json | sed -n "s/.*\"value\" *: *\"\([^\"]*\)\".*/${token#*/}=\1/p" |
        if [ -n "$token_file" ]; then keep_secret "$token_file"; else cat >/dev/tty; fi
}
