# with_thing_secret pvesh CALL PATH WORD...: runs pvesh through with_option. "secret=NAME" is for an option that holds
# several named secrets.
with_thing_secret() {
    set +x
    shift
    thing_secret=${secret_option#*=}
    case $secret_option in
        *=*) printf 'name=%s,value=%s\n' "$thing_secret" "$(printf '%s' "$password" | base64 -w 0)" ;;
        *) printf '%s\n' "$password" ;;
    esac 2>/dev/null | with_option "${secret_option%%[=?]*}" "$@"
}
