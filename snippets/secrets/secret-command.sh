# ---------------------------------------------------------------------------
# The "secret" command: an apply for one object, which receives a password, key or token that no script may contain.
# CHAPTER secret-command {{ digest }}

secret=''

# option_secret NAME: parses the "secret" command and the name of its object.
option_secret() {
    is_word "$1" "$secret_names" || wrong_call {{ m("call.no_secret", names=v("$secret_names")) }}
    call=secret
    secret=$1
}

# call_secret: runs apply for the one object that "secret" names.
call_secret() {
    call_typed="secret $(as_typed "$secret")"
    call=apply
    only=${secret%%[./]*}
    case $secret in
        realm/* | user/* | token/*) only=access ;;
        status.cfg/*) only=metrics ;;
        storage-key/*) only=storage ;;
        copies) only=copy ;;
        account/*) only=accounts ;;
        file/etc/apt/*) only=apt-files ;;
        file/*) only=files ;;
    esac
    run_call
}
