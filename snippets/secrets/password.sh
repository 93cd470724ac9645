# ---------------------------------------------------------------------------
# Password prompts. A password is requested once. It stays in this shell's memory and in pipes, never in a command line
# or a file.
# CHAPTER password {{ digest }}
{!# Here, $undo turns the echo on again. #!}

# with_password COMMAND...: runs the command with the password on its standard input.
with_password() {
    printf '%s\n' "$password" 2>/dev/null | "$@"
}

# read_line: reads $password from standard input, and waits at most $limit_password seconds.
read_line() {
    # shellcheck disable=SC3045 # all supported shells have it
    ulimit -c 0 # a core file would contain the password
    password=$(timeout --foreground "$limit_password" head -n 1 2>/dev/null)
}

# read_password: reads the password from the descriptor of --password-fd. A terminal is refused, because it would echo
# it.
read_password() {
    if [ -t "$password_fd" ]; then refuse {{ m("api.fd_terminal", number=v("$password_fd")) }}; fi
    { read_line <&"$password_fd"; } 2>/dev/null
    if [ -z "$password" ]; then
        refuse {{ m("api.fd_late", number=v("$password_fd"), seconds=v("$limit_password")) }}
    fi
}

# ask_password NOTICE PROMPT: prompts for the password on the terminal, with echo turned off.
ask_password() {
    if [ -n "${password:+known}" ]; then return 0; fi
    announce "$1"
    {
        terminal_was=$(stty -g </dev/tty) && undo=show_typing && stty -echo susp undef quit undef </dev/tty
    } 2>/dev/null || stop {{ m("api.no_terminal") }} {{ m("api.no_terminal_do") }}
    printf '%s' "$2" >/dev/tty
    read_line </dev/tty
    show_typing
    if [ -z "$password" ]; then
        stop {{ m("api.late", seconds=v("$limit_password")) }} {{ m("api.no_terminal_do") }}
    fi
}

# confirm_password NOTICE: prompts for a new password a second time, and stops if the two entries differ.
confirm_password() {
    if [ -n "$password_fd" ]; then return 0; fi
    first_password=$password password=''
    ask_password "$1" {{ m("copy.prompt_again") }}
    if [ "$password" != "$first_password" ]; then stop {{ m("copy.mistyped") }}; fi
}

# show_typing: restores the terminal settings that ask_password changed.
show_typing() {
    undo=''
    stty "$terminal_was" </dev/tty
    printf '\n' >/dev/tty
}
