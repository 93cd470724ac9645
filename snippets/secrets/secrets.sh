# ---------------------------------------------------------------------------
# Passwords, Ceph keys and API tokens. The "secret" command is an apply for one object. It passes the secret to Proxmox
# VE on standard input, because all users of a node can read command lines.
# $secret is that object, such as user/anna@pve. It is empty in all other runs, which only report missing secrets.
# CHAPTER secrets {{ digest }}
{!# request_secret reports a manual task; its last argument is a test, so "false" always reports. $described_objects and
    $last_objects list the objects of this script and of the last applied one. #!}

# wait_for_secret OBJECT [ADVICE]: reports a missing secret, and the command that sets it.
wait_for_secret() {
    if [ "$phase" = need ] || ! in_its_cluster "$1"; then return 0; fi
    thing=$1 actual='' described="${described:-}$1 "
    secret_do=$(as_typed sh "$again" secret "$1")
    is_made_here || return 0
    request_secret "$1" {{ fault("secret.missing", thing=v("$1")) }} \
        "$1" {{ m("unit.to_run", command=v("$secret_do")) }} "$secret_do${2:+$line_break$2}" false
}

# wait_for_password user/NAME: reports a missing password. The owner of a described token needs none, so check warns if
# the user's last token has just left the description.
wait_for_password() {
    wait_for_secret "$1" {{ m("secret.no_login_do") }}
    case ${described_objects:-} in *"token/${1#*/}!"*) return 0 ;; esac
    case $call:${last_objects:-} in check:*"token/${1#*/}!"*)
        set -- "$(decode_escapes "${1#*/}")"
        note_warning {{ m("secret.last_token", name=v("$1")) }}
        ;;
    esac
}

# has_secret OBJECT: returns whether Proxmox VE has a secret for the object. Its value cannot be checked.
has_secret() {
    secret_of=${1#*/}
    # The arguments become a pattern, and the files in which grep looks for it.
    if [ "$1" = "user/$secret_of" ]; then
        # A non-ASCII character is stored there as one byte.
        set -- "^$(printf '%s' "${secret_of%@pve}" | sed 's/%C[23]%../[^ -~]/g'):" shadow.cfg
    elif [ "$1" = "storage/$secret_of" ]; then
        set -- . "storage/$secret_of.pw" "$secret_of.cred" "ceph/$secret_of.keyring" "ceph/$secret_of.secret"
    elif [ "$1" = "status.cfg/$secret_of" ]; then
        set -- . "metricserver/$secret_of.pw"
    elif value_of "$1" client-key; then
        return 0
    else
        set -- . "realm/$secret_of.pw" "ldap/$secret_of.pw"
    fi
    [ -d /etc/pve/priv ] && (cd /etc/pve/priv && shift && query_file "$@") | grep -q -e "$1"
}

# want_secret realm/NAME|user/NAME [optional]: ensures that the password or key is set in Proxmox VE.
want_secret() {
    if [ "$phase" = need ] || ! in_its_cluster "$1"; then return 0; fi
    secret_of=${1#*/}
    if [ "${secret:-}" = "$1" ]; then
        ask_secret
        if [ "$1" = "user/$secret_of" ]; then
            confirm_password {{ m("secret.asks_again") }}
            password=$password$line_break$password # pveum asks twice
            hand_over pveum passwd "$secret_of"
        elif value_of "$1" client-id; then
            hand_over with_option client-key set "/access/domains/$secret_of"
        # Proxmox VE accepts this one only on the command line, so it is written directly to its file.
        elif package_older pve-manager 6.2; then
            hand_over keep_secret "/etc/pve/priv/ldap/$secret_of.pw"
        else
            hand_over keep_secret "/etc/pve/priv/realm/$secret_of.pw"
        fi
    elif has_secret "$1"; then
        same {{ m("secret.there", thing=v("$1")) }}
    elif [ -z "${2:-}" ]; then
        case $1 in user/*) wait_for_password "$1" ;; *) wait_for_secret "$1" ;; esac
    else
        note_optional_secret "$1"
    fi
}

# note_optional_secret OBJECT: marks an optional secret that Proxmox VE lacks, so that all_nodes.sh sets a sealed value.
note_optional_secret() {
    if [ -n "$makes" ] && [ "$call" != verify ]; then note "optional: $1"; fi
}

# ask_secret: reads the secret for $secret into $password, from the terminal or from --password-fd.
ask_secret() {
    stop_without_quorum
    ask_password {{ m("secret.asks", thing=v("$secret")) }} {{ m("secret.prompt", thing=v("$secret")) }}
}

# hand_over COMMAND...: sets the secret by running the command with $password as its input.
hand_over() {
    differs {{ m("secret.there", thing=v("$secret")) }} {{ m("secret.set") }} '' give_secret "$@"
}

# want_token USER NAME WORD...: ensures that the API token exists. Proxmox VE shows its value once, on creation. The
# value goes to the terminal or to --token-file, never to the output or the log.
want_token() {
    token=token/$1!$2 token_of="$1 $2"
    shift 2
    set -- "$token" "pveum user token add $token_of" "pveum user token modify $token_of" "$@"
    if [ "$phase" = want ] && ! value_of "$token" type; then
        if [ "${secret:-}" != "$token" ]; then
            wait_for_secret "$token"
            plan_after_secret want_thing "$@"
            return 0
        fi
        stop_without_quorum
        need_place_for_token
        thing_by=show_token # want_thing runs its command through this function
    fi
    want_thing "$@"
    token_by=${thing_by:-} thing_by=''
    if [ "$phase" = want ] && [ "${secret:-}" = "$token" ] && value_of "$token" type; then report_token_delivery; fi
}

# report_token_delivery: reports where the value of $token is. $token_by is empty if the token existed before this run.
report_token_delivery() {
    if is_token_delivered; then
        is_new_token=$token_by
        announce {{ m("secret.issued", file=v("${token_file:-/dev/tty}")) }}
    else
        token_wrong={{ m("secret.exists", token=v("$token")) }}
        if [ -n "$token_by" ]; then token_wrong={{ m("secret.lost", file=v("$token_file")) }}; fi
        failed "$token_wrong" help {{ m("secret.lost_do", command=v("pveum user token remove $token_of")) }}
    fi
}

# is_token_delivered: returns whether the value of $token has reached the terminal or --token-file.
is_token_delivered() {
    if [ -p "$token_file" ]; then
        [ -n "$token_by" ] && [ "$run_status" = 0 ]
    else
        if [ -n "$token_by" ] && [ -z "$token_file" ]; then return 0; fi
        grep -q -s -F -e "${token#*/}=" "$token_file"
    fi
}
