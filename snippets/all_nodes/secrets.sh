# --- Secrets. Their values and new tokens are only in this shell's memory and in pipes
# A secret's scope is cluster (set once), nodes (one value, set on each node) or node (a value for each). prompt_secret
# sets $secret_form: line ($secret_value), file ($secret_path), certificate (also $secret_key_path) or token (no input).

offered_secrets='' # a run asks for each secret only once
has_explained_prompts=''

# offer_secrets NODES [FILTER]: asks for the secrets that are missing or due on these nodes, and for whose names the
# command FILTER succeeds. An optional secret is set only from the sealed file. Returns whether any was set.
offer_secrets() {
    has_terminal || return 1
    has_new_secret=''
    # Setting a secret replaces the node's output.
    optional_secrets=$(with_results output "$1" sed -n 's/^    # optional: //p')
    for missing_secret in $(with_results receipt "$1" list_missing_secrets); do
        if is_word "$missing_secret" "$offered_secrets" || ! "${2:-true}" "$missing_secret"; then continue; fi
        offered_secrets="$offered_secrets $missing_secret"
        lacking_nodes=$(list_nodes_with_line "$1" -x -F -e "secret $missing_secret")
        case $(get_secret_scope "$missing_secret") in
            cluster) offer_secret "$missing_secret" "${lacking_nodes%% *}" ;;
            nodes) offer_secret "$missing_secret" "$lacking_nodes" ;;
            node) for lacking_node in $lacking_nodes; do offer_secret "$missing_secret" "$lacking_node"; done ;;
        esac
    done
    for optional_secret in $optional_secrets; do
        if is_word "$optional_secret" "$offered_secrets" || ! "${2:-true}" "$optional_secret"; then continue; fi
        offered_secrets="$offered_secrets $optional_secret"
        # A file without an index has no optional secrets, so its key would not help.
        if has_sealed_index; then offer_sealed_secret "$optional_secret" "$first_node"; fi
    done
    [ -n "$has_new_secret" ]
}

# offer_secret NAME NODES: sets the sealed value, or else asks until these nodes have accepted one value, or the
# administrator skips it.
offer_secret() {
    offer_sealed_secret "$1" "$2"
    if [ -z "$unserved_nodes" ]; then return 0; fi
    if [ -z "$has_explained_prompts" ]; then print_wrapped '' {{ m("ask.secrets_missing") }}; fi
    has_explained_prompts=yes
    while prompt_secret "$1" "$(join_words "$unserved_nodes")"; do
        set_secret "$1" "$unserved_nodes" || continue
        has_new_secret=yes
        if [ "$secret_form" = token ]; then read_typed_answer {{ m("ask.store_token") }}; fi
        break
    done
    secret_value=''
}

{!# A secret may lock the administrator out. expose_node records that risk, and pause_for_login waits for a test
    login, once until $has_paused is cleared. need_new_login ends the run if SSH to the node no longer works. #!}
# set_secret NAME NODES [SEALED-ENTRY VERSION]: sets it on one node after another, and fails as soon as one does.
set_secret() {
    has_paused=''
    for receiving_node in $2; do
        if can_secret_lock_out "$1"; then expose_node "$receiving_node"; fi
        begin_node_change "$receiving_node"
        # The script writes a new token only to a pipe.
        encode_secret "${3:-}" | send_secret "$receiving_node" "$1" "${4:-}" 2>"$results/$receiving_node.output" | cat
        need_new_login "$receiving_node"
        if ! has_finished "$receiving_node"; then
            print_findings "$receiving_node"
            return 1
        fi
        can_secret_lock_out "$1" || continue
        secret_command=$(quote_words sh "/root/$receiving_node.sh" secret "$1")
        case $secret_form in
            file) secret_command="$secret_command --data-file FILE" ;;
            certificate) secret_command="$secret_command --cert-file FILE --key-file FILE" ;;
        esac
        pause_for_login "$receiving_node" 'If a login fails, set another value at its console:' "$secret_command"
    done
}

# encode_secret SEALED-ENTRY: prints that value, or without one the answer of prompt_secret, as two lines of base64. Only
# a certificate uses the second one.
encode_secret() {
    if [ -n "$1" ]; then
        encode_sealed_secret "$1"
        return
    fi
    case $secret_form in
        line) printf '%s\n' "$secret_value" | base64 -w 0 || return 1 ;;
        file | certificate) base64 -w 0 <"$secret_path" || return 1 ;;
    esac
    echo
    if [ "$secret_form" = certificate ]; then base64 -w 0 <"$secret_key_path" || return 1; fi
    echo
}

{!# On the node, $script is the node script. It reads the first decoded line from standard input, and the second (a
    private key) from descriptor 4. It writes a new API token to descriptor 3, which is this function's standard
    output. #!}
# send_secret NODE NAME [VERSION] <LINES: runs the script's command "secret". Its output goes to standard error. A line
# without its end was cut off, and sets nothing.
send_secret() {
    case $secret_form in
        line) secret_options='--password-fd 0' ;;
        file) secret_options='--data-file /dev/stdin' ;;
        certificate) secret_options='--cert-file /dev/stdin --key-file /dev/fd/4' ;;
        token) secret_options='--token-file /dev/fd/3' ;;
    esac
    # shellcheck disable=SC2016,SC2086 # for the node's shell; split into words
    start_script "$1" '
        ulimit -c 0
        export PVEGEN_SEALED_VERSION="$1"
        shift
        read -r first && read -r second || exit 1
        printf "%s\n" "$second" | base64 -d | {
            printf "%s\n" "$first" | base64 -d | sh "$script" "$@" 3>&1 >&2
        } 4<&0' "${3:-}" secret "$2" --tap $secret_options
}
