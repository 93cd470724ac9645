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
        value/*) select_value_steps ;;
    esac
    run_call want_recorded_version
}

# want_recorded_version: records the version of $secret, if this run has set it. A run that is killed before that leaves
# the secret due. For a sealed value, all_nodes.sh passes the version in PVEGEN_SEALED_VERSION.
want_recorded_version() {
    if [ "$bad" != 0 ]; then return 0; fi
    # A repeated command succeeds for a token whose value is already in --token-file.
    case $secret in token/*) [ -n "${is_new_token:-}" ] || return 0 ;; esac
    new_version=${PVEGEN_SEALED_VERSION:-$(get_secret_version "$secret" "${secret_versions:-}")}
    version_file=$(get_secret_version_file "$(get_secret_scope "$secret")" "$cluster")
    version_lines=$(query_file "$version_file")
    if [ "$(get_secret_version "$secret" "$version_lines")" = "$new_version" ] && ! has_unanswered_query; then
        return 0
    fi
    subtest versions
    step_of_secret=$step step=versions
    differs "$secret" {{ m("secret.record", version=v("$new_version")) }} '' \
        record_secret_version "$version_file" "$version_lines" "$secret" "$new_version"
    subtest_end
    step=$step_of_secret
}

# select_value_steps: selects the script's steps of [[file]], as both can use a value. An absent step would be undone.
select_value_steps() {
    if is_word files "$absent_steps" || ! is_word files "$step_names"; then
        only=apt-files
    else
        only=files
        is_word apt-files "$absent_steps" || further_step=apt-files
    fi
}
