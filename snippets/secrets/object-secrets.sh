# ---------------------------------------------------------------------------
# Secrets that are an option of their object, such as the token or password of a server.
# $secret is the object that the "secret" command names. objects/objects.sh explains the variables $thing....
# CHAPTER object-secrets {{ digest }}
{!# thing_is compares the object, and make_thing runs its command through the function $thing_by. With $thing_always set
    to "all", the command gets every described option, and $thing_more has further arguments. #!}

# want_secret_thing OPTION[?] OBJECT CREATE CHANGE WORD...: ensures that an object exists whose OPTION is a secret.
# Without "?" the secret is required, and the object is created or changed only once it has one. See want_thing.
want_secret_thing() {
    secret_option=$1
    shift
    if [ "$phase" = want ] && [ "${secret:-}" = "$1" ]; then
        ask_secret
        give_thing_secret "$@"
    elif [ "$phase" = want ] && lacks_required_secret "$secret_option" "$@"; then
        wait_for_secret "$1"
        plan_after_secret want_thing "$@"
        return 0
    elif [ "$phase" = want ] && [ "$secret_option" != "${secret_option%\?}" ] && ! has_secret "$1"; then
        note_optional_secret "$1"
    fi
    want_thing "$@"
}

# lacks_required_secret OPTION[?] OBJECT WORD...: returns whether the secret is required, and has not been given yet.
lacks_required_secret() {
    case $1 in *\?) return 1 ;; esac
    ! value_of "$2" type || lacks_notification_secret "$@"
}

# give_thing_secret OBJECT CREATE CHANGE WORD...: creates or updates the object, with its described options and its
# secret.
give_thing_secret() {
    thing=$1
    thing_create=$2
    thing_change=$3
    thing_by=with_thing_secret
    thing_always=all
    # An update drops each secret of a webhook that it does not name (update_endpoint in proxmox-notify).
    thing_more=$(list_notification_secrets "$1" | grep -v -x -F -e "$secret_option" |
        sed -n 's/^secret/--secret name/p')
    shift 3
    thing_is "$@" # this finds the options to pass
    if make_thing; then
        report_outcome test "$run_status" = 0
    fi
    thing_by=''
    thing_always=''
    thing_more=''
}
