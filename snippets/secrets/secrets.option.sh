token_file=''

# option_token_file FILE: parses --token-file, the new file that receives a token's value.
option_token_file() {
    case $1 in '' | -* | */) false ;; /*) token_file=$1 ;; *) token_file=$PWD/$1 ;; esac
}
