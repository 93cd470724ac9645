# ---------------------------------------------------------------------------
# Secrets that Proxmox VE takes together with the thing that they are for: tokens and passwords of servers.
# CHAPTER secret-things {{ digest }}

# want_secret_thing OPTION[?] THING CREATE CHANGE WORD...: does the same as want_thing, and gives PVE its secret by this
# option. One that cannot do without it is made together with it.
want_secret_thing() {
    secret_option=$1
    shift
    if [ "$phase-${secret:-}" = "want-$1" ]; then
        ask_secret
        give_thing_secret "$@"
    elif [ "$phase$secret_option" = "want${secret_option%\?}" ] && ! value_of "$1" type; then
        wait_for_secret "$1"
        return 0
    fi
    want_thing "$@"
}

# give_thing_secret THING CREATE CHANGE WORD...: makes or changes the thing, with all that is described and its secret.
give_thing_secret() {
    thing=$1
    thing_create=$2
    thing_change=$3
    thing_by=with_thing_secret
    thing_always=all
    shift 3
    thing_is "$@"
    if make_thing; then
        tell_outcome test "$run_status" = 0
    fi
    thing_by=''
    thing_always=''
}
