# ---------------------------------------------------------------------------
# Secrets that are given as files. Each is read once, so a pipe works too, and stays in this shell's memory.
# CHAPTER secret-files {{ digest }}

# read_secret_file PATH: sets $file_text to the file's text, with Unix line ends and no byte order marks. If that
# fails, $wrong is the fault and $wrong_do the fix. A terminal is refused, because it would echo the secret.
read_secret_file() {
    # shellcheck disable=SC3045 # all supported shells have it
    ulimit -c 0 # a core file would contain the secret
    file_text='' wrong={{ m("secret.unreadable", file=v("$1")) }} wrong_do={{ m("secret.unreadable_do") }}
    if [ ! -r "$1" ] || { [ ! -f "$1" ] && [ ! -p "$1" ]; }; then return 1; fi
    # Without its zero bytes, ASCII text that Windows has saved as UTF-16 is plain ASCII.
    # shellcheck disable=SC2016 # for perl
    file_text=$(timeout --foreground "$limit_password" perl -e '
        open(my $file, "<", $ARGV[0]) or exit 1;
        defined read($file, $_, 1 << 18) && eof $file or exit 1;
        s/^(\xFF\xFE|\xFE\xFF)//;
        s/\xEF\xBB\xBF|\0//g;
        s/\r+\n?/\n/g;
        print' "$1" 2>/dev/null) && [ -n "$file_text" ] && return 0
    wrong={{ m("secret.no_text", file=v("$1"), seconds=v("$limit_password")) }}
    return 1
}
