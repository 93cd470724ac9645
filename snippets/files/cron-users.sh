# ---------------------------------------------------------------------------
# The users of the jobs in /etc/crontab and /etc/cron.d. They can come from a package, an account or a directory, so
# only the node knows them, and only once all steps have run.
# CHAPTER cron-users {{ digest }}

# expect_cron_users PATH: makes verify fail if a job names no existing user. Debian's cron then ignores the whole table.
expect_cron_users() {
    if ! is_verifying || [ ! -f "$1" ]; then return 0; fi
    expect {{ check("cron.users", path=v("$1")) }} 0 {{ m("cron.users_do") }} has_known_cron_users "$1"
}

# has_known_cron_users PATH: sets $actual to the numbers of the faulty lines. Their text may be secret.
has_known_cron_users() {
    # shellcheck disable=SC2016 # awk text
    cron_users=$(run_query awk '
        $1 ~ /^-?@/ && $2 != "root" { print NR, $2 }
        $1 ~ /^-?[*0-9]/ && $6 != "root" { print NR, $6 }' "$1")
    actual=$(printf '%s\n' "$cron_users" | while read -r cron_line cron_user; do
        if [ -n "$cron_line" ] && ! is_user_name "$cron_user"; then printf 'line %s\n' "$cron_line"; fi
    done)
    [ -z "$actual" ]
}

# is_user_name WORD: returns whether a user has this name. getent would also accept a number, but cron does not
# (load_entry in entry.c).
is_user_name() {
    case $1 in
        -*) return 1 ;;
        *[!0-9]*) run_query getent passwd "$1" >/dev/null ;;
        *) return 1 ;;
    esac
}
