# ---------------------------------------------------------------------------
# Secrets that are due: the description has a higher version than the one under which the value was set.
# CHAPTER due-secrets {{ digest }}

# want_secret_versions MAKER "NAME=VERSION...": reports each due secret. MAKER's script asks for the cluster-wide ones.
want_secret_versions() {
    if [ "$phase" = need ]; then return 0; fi
    set_maker "$1"
    for_each_line want_secret_version "$(printf '%s\n' "$2" | tr ' ' '\n')"
}

# want_secret_version NAME=VERSION: reports the task of setting a new value, if the secret is due.
want_secret_version() {
    set -- "${1%=*}" "${1##*=}" "$(get_secret_scope "${1%=*}")"
    is_word "$1" "${secret_names:-}" || return 0
    # Its own step has already asked for a value.
    if is_word "$1" "${requested_secrets:-}"; then return 0; fi
    if [ "$3" = cluster ]; then
        end_verify_without_pmxcfs
        in_its_cluster "$1" || return 0
    fi
    recorded_versions=$(query_file "$(get_secret_version_file "$3" "$cluster")")
    thing=$1 actual=''
    if [ "$(get_secret_version "$1" "$recorded_versions")" -ge "$2" ]; then
        same {{ m("secret.current", name=v("$1"), version=v("$2")) }}
    elif [ "$3" != cluster ] || is_made_here; then
        replacing_command=$(format_replacing_command "$1")
        request_secret "$1" {{ fault("secret.due", name=v("$1"), version=v("$2")) }} "$1" \
            {{ m("unit.to_run", command=v("$replacing_command")) }} "$replacing_command" false
    fi
}

# format_replacing_command NAME: prints the command that sets the secret.
format_replacing_command() {
    case $(get_secret_form "$1") in
        file) set -- "$1" --data-file FILE ;;
        certificate) set -- "$1" --cert-file FILE --key-file FILE ;;
    esac
    printf 'sh %s %s\n' "$again" "$(as_typed secret "$@")"
}
