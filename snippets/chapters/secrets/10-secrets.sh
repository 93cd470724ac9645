# ---------------------------------------------------------------------------
# Passwords, Ceph's keys, the values of tokens: each is asked for by the call "secret", which is an apply for that one
# thing, and goes to Proxmox VE by standard input: all users of a node can read the words of a command.
# CHAPTER secrets {{ digest }}

# wait_for_secret THING: tells which call brings what is missing.
wait_for_secret() {
    if [ "$phase" = need ] || ! in_its_cluster "$1"; then return 0; fi
    thing=$1 actual=''
    secret_do=$(as_typed sh "$again" secret "$1")
    is_made_here || return 0
    leave_to_people {{ fault("secret.missing", thing=v("$1")) }} \
        "$1" {{ m("unit.to_run", command=v("$secret_do")) }} "$secret_do" false
}

# has_secret THING: tells whether PVE has one; what it is cannot be compared with anything.
has_secret() {
    secret_of=${1#*/}
    if [ "$1" = "user/$secret_of" ]; then
        # A letter that is not ASCII is one byte there.
        set -- "^$(printf '%s' "${secret_of%@pve}" | sed 's/%C[23]%../[^ -~]/g'):" shadow.cfg
    elif [ "$1" = "storage/$secret_of" ]; then
        set -- . "storage/$secret_of.pw" "$secret_of.cred" "ceph/$secret_of.keyring" "ceph/$secret_of.secret"
    elif value_of "$1" client-key; then
        return 0
    else
        set -- . "realm/$secret_of.pw" "ldap/$secret_of.pw"
    fi
    (cd /etc/pve/priv 2>/dev/null && grep -q -s -e "$@")
}

# want_secret realm/NAME|user/NAME [optional]: has the password or key in PVE.
want_secret() {
    if [ "$phase" = need ] || ! in_its_cluster "$1"; then return 0; fi
    secret_of=${1#*/}
    if [ "${secret:-}" = "$1" ]; then
        ask_secret
        if [ "$1" = "user/$secret_of" ]; then
            password=$password$line_break$password # it asks twice
            hand_over pveum passwd "$secret_of"
        elif value_of "$1" client-id; then
            hand_over with_option client-key set "/access/domains/$secret_of"
        # PVE has no way to be given this one that does not show it: so it is written where PVE itself keeps it.
        elif package_older pve-manager 6.2; then
            hand_over keep_secret "/etc/pve/priv/ldap/$secret_of.pw"
        else
            hand_over keep_secret "/etc/pve/priv/realm/$secret_of.pw"
        fi
    elif has_secret "$1"; then
        same {{ m("secret.there", thing=v("$1")) }}
    elif [ -z "${2:-}" ]; then
        wait_for_secret "$1"
    fi
}

# ask_secret: puts what $secret asks for into $password, from the terminal or from --password-fd.
ask_secret() {
    stop_without_quorum
    ask_password {{ m("secret.asks", thing=v("$secret")) }} {{ m("secret.prompt", thing=v("$secret")) }}
}

# hand_over COMMAND...: gives it $password.
hand_over() {
    differs {{ m("secret.there", thing=v("$secret")) }} {{ m("secret.set") }} '' give_secret "$@"
}

# want_token USER NAME WORD...: has the token there. PVE shows its value once, when it makes it: that gets to the
# terminal or into the file of --token-file, and into no output of a run.
want_token() {
    token=token/$1!$2 token_of="$1 $2"
    shift 2
    if [ "$phase" = want ] && ! value_of "$token" type; then
        if [ "${secret:-}" != "$token" ]; then
            wait_for_secret "$token"
            return 0
        fi
        stop_without_quorum
        need_place_for_token
        thing_by=show_token
    fi
    want_thing "$token" "pveum user token add $token_of" "pveum user token modify $token_of" "$@"
    token_by=${thing_by:-} thing_by=''
    if [ "$phase-${secret:-}" != "want-$token" ] || ! value_of "$token" type; then return 0; fi
    if [ "$token_by$token_file" = show_token ] || grep -q -s -F -e "${token#*/}=" "$token_file"; then
        announce {{ m("secret.issued", file=v("${token_file:-/dev/tty}")) }}
    else
        token_wrong={{ m("secret.exists", token=v("$token")) }}
        if [ -n "$token_by" ]; then token_wrong={{ m("secret.lost", file=v("$token_file")) }}; fi
        failed "$token_wrong" help {{ m("secret.lost_do", command=v("pveum user token remove $token_of")) }}
    fi
}
