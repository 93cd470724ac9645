secret=''
token_file=''

# option_secret NAME: parses the "secret" command and the name of its object.
option_secret() {
    is_word "$1" "$secret_names" || wrong_call {{ m("call.no_secret", names=v("$secret_names")) }}
    call=secret
    secret=$1
}

# option_token_file FILE: parses --token-file, the new file that receives a token's value.
option_token_file() {
    case $1 in '' | -* | */) false ;; /*) token_file=$1 ;; *) token_file=$PWD/$1 ;; esac
}

# call_secret: runs apply for the one object that "secret" names.
call_secret() {
    call_typed="secret $(as_typed "$secret")"
    call=apply
    only=${secret%%[./]*}
    case $secret in realm/* | user/* | token/*) only=access ;; status.cfg/*) only=metrics ;; esac
    run_call
}
