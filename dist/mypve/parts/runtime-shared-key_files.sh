# print_key_file NAME PATH: prints the file if sshd can read it, which it does with the user's permissions. Fails if
# that cannot be told: the file is not regular, has 1 MiB or more, or is unreadable in a way that the user can change.
print_key_file() {
    if [ "$1" = root ]; then
        [ ! -e "$2" ] || { [ -f "$2" ] && awk 1 "$2"; }
        return
    fi
    # shellcheck disable=SC2016 # for that shell
    run_as_account "$1" '[ ! -e "$1" ] || { [ ! -r "$1" ] && [ ! -O "$1" ] && [ ! -w "${1%/*}" ]; } ||
        { [ -f "$1" ] && [ "$(wc -c <"$1")" -lt 1048576 ] && awk 1 "$1"; }' "$2" </dev/null
}

