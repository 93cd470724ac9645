# --- Prompts for missing secrets. This part needs only the functions for plans and questions on a console

# list_missing_secrets RECEIPT...: prints the name of each secret that the receipts request, once.
list_missing_secrets() {
    awk '$1 == "secret" && !seen[$2]++ { print $2 }' "$@" </dev/null
}

# summarize_findings RECEIPT...: prints the first failure or task in the receipts, and the number of the other ones.
summarize_findings() {
    awk '
        !sub(/^point not ok - /, "") { next }
        { sub(/ # TODO( by (hand|plan):)?/, ":"); gsub(/\\#/, "#"); sub(/[.]$/, "") }
        !seen[$0]++ && !count++ { first = $0 }
        END { if (count) print first (count > 1 ? " (and " count - 1 " more)" : "") }' "$@" </dev/null
}

# get_secret_scope NAME: prints whether the secret is stored once for the "cluster", with one value on all "nodes" that
# take it, or for each "node".
get_secret_scope() {
    case ${1%%/*} in
        account | file | value) echo nodes ;;
        certificate | subscription) echo node ;;
        *) echo cluster ;;
    esac
}

# get_secret_form NAME: prints what the "secret" command takes: a "line", a "file", a "certificate" with its key, or
# nothing for a "token".
get_secret_form() {
    case ${1%%/*} in
        acme | file | storage-key) echo file ;;
        certificate | token) echo "${1%%/*}" ;;
        *) echo line ;;
    esac
}

# is_secret_chosen NAME: returns whether the administrator chooses the secret, so that nothing would reveal a typo.
is_secret_chosen() {
    case ${1%%/*} in
        account | copies | user) return 0 ;;
        *) return 1 ;;
    esac
}

# is_secret_needed_to_plan NAME: returns whether a node may be unable to plan without the secret.
is_secret_needed_to_plan() {
    [ "$1" = subscription ]
}

# can_secret_lock_out NAME: returns whether setting the secret is a node's own change on which logins may depend.
can_secret_lock_out() {
    [ "$(get_secret_scope "$1")" != cluster ] && [ "$1" != subscription ]
}

# prompt_secret NAME NODES: asks for a secret, and fails if the user skips it. It sets $secret_form, and for that form
# $secret_value, or $secret_path and $secret_key_path.
prompt_secret() {
    secret_form=$(get_secret_form "$1")
    secret_value='' secret_path='' secret_key_path=''
    case $secret_form in
        token)
            read_typed_answer "Create $1 now? Its value is shown only once. [y/N]" || return 1
            case $typed_answer in [Yy] | [Yy][Ee][Ss]) ;; *) return 1 ;; esac
            ;;
        file)
            prompt_path "File with the content of $1:" || return 1
            secret_path=$typed_answer
            ;;
        certificate)
            prompt_path "File with the certificate chain of $2:" || return 1
            secret_path=$typed_answer secret_key_path=$typed_answer
            if prompt_path 'File with its private key (Enter if it is the same file):'; then secret_key_path=$typed_answer; fi
            ;;
        *) prompt_secret_line "$1" "$2" ;;
    esac
}

# prompt_path PROMPT: reads the path of an existing file into $typed_answer. Fails if the answer is empty.
prompt_path() {
    while read_typed_answer "$1" && [ -n "$typed_answer" ]; do
        case $typed_answer in
            /*) ;;
            \~/*) typed_answer=$HOME/${typed_answer#*/} ;;
            *) typed_answer=$PWD/$typed_answer ;;
        esac
        if [ -f "$typed_answer" ]; then return 0; fi
        print_wrapped 'There is no such file on this node.'
    done
    return 1
}

# prompt_secret_line NAME NODES: reads $secret_value without an echo, twice if it is chosen. Fails if it is empty.
prompt_secret_line() {
    # shellcheck disable=SC3045 # all supported shells have it
    ulimit -c 0 # a core file would contain the secret
    secret_prompt="Password or key of $1: "
    if [ "$(get_secret_scope "$1")" = node ]; then secret_prompt="Key for the $1 of $2: "; fi
    if [ "$1" = copies ]; then print_wrapped 'Create the secret with: openssl rand -base64 24. Keep it outside the cluster: no copy can be opened without it.'; fi
    while secret_value=$(read_hidden_line "$secret_prompt") && [ -n "$secret_value" ]; do
        if ! is_secret_chosen "$1"; then return 0; fi
        if [ "$(read_hidden_line 'Type it again: ')" = "$secret_value" ]; then return 0; fi
        print_wrapped 'The two entries differ, so nothing was set.'
    done
    return 1
}

# read_hidden_line PROMPT: prints a line that is typed without an echo. It must run in a subshell.
read_hidden_line() {
    exec </dev/tty
    terminal_settings=$(stty -g) || exit 1
    trap 'stty "$terminal_settings"; echo >/dev/tty' EXIT
    trap 'exit 1' HUP INT TERM
    stty -echo susp undef quit undef || exit 1
    # The reader itself prompts. A signal just before its start would leave the trap waiting for a line.
    sh -c 'printf %s "$1" >/dev/tty && exec head -n 1' sh "$1"
    exit
}

