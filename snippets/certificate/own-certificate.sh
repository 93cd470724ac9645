# ---------------------------------------------------------------------------
# A custom certificate that the administrator supplies, through the command "secret certificate". Its key stays in this
# shell's memory and in pipes until Proxmox VE stores it.
# read_certificate_files reads it into $new_chain and $new_key. A failed test has its fault in $wrong, and the fix in
# $wrong_do. The step sets $certificate_names to the node's names, and $described_print to any described fingerprint.
# CHAPTER own-certificate {{ digest }}

# want_custom_certificate ADDRESS: ensures that the web interface presents a valid custom certificate.
want_custom_certificate() {
    web_address=$1
    install_command="$(as_typed sh "$again") secret certificate --cert-file FILE --key-file FILE"
    if [ "$phase" = need ]; then
        need_certificate_files
    elif [ "$secret" = certificate ]; then
        want_given_certificate
    elif judge_web_certificate && ! is_cluster_state_unknown; then
        same {{ m("certificate.valid", file=v("$web_certificate")) }}
        want_web_certificate_served "$web_address"
        note_certificate_expiry 30 {{ m("certificate.renew_do", command=v("$install_command")) }}
        if [ "$call" = verify ]; then warn_of_acme_domains; fi
    else
        request_certificate
    fi
}

# request_certificate: reports the fault that judge_web_certificate has found, and the command that fixes it.
request_certificate() {
    # Each node needs its own command, so the text names the node: "pvegen receipts" merges identical tasks.
    case ${certificate_fault:-missing} in
        missing) wrong={{ m("certificate.waits", node=v("$node")) }} ;;
        *) wrong={{ m("certificate.of_node", node=v("$node"), fault=v("$wrong")) }} ;;
    esac
    actual=''
    request_secret certificate --fault "certificate.$certificate_fault" "$wrong" '' \
        {{ m("unit.to_run", command=v("$install_command")) }} "$install_command" false
    # The cluster that this node joins may still have its certificate from an earlier membership.
    if is_cluster_state_unknown; then
        conditionally differs pveproxy {{ m("certificate.reload") }} '' load_web_certificate "$web_address"
    fi
}

# need_certificate_files: requires that "secret certificate" has usable files, and that this node can install them.
need_certificate_files() {
    if [ "$secret" != certificate ] && [ -z "$cert_file$key_file" ]; then return 0; fi
    if [ "$secret" != certificate ] || [ -z "$cert_file" ] || [ -z "$key_file" ]; then
        need_failed {{ fault("certificate.usage") }} {{ m("certificate.usage_do", command=v("$install_command")) }}
        return 0
    fi
    call_typed="secret certificate $(as_typed --cert-file "$cert_file" --key-file "$key_file")"
    need_commands pvenode
    if is_word join "$step_names" && ! is_member; then
        need_failed {{ fault("certificate.not_joined", node=v("$node")) }} {{ m("certificate.not_joined_do", again=v("$again")) }}
    else
        stop_without_quorum
    fi
    if ! uses_default_web_key; then
        need_failed {{ fault("certificate.key_elsewhere", file=v("$web_key")) }} {{ m("certificate.key_elsewhere_do") }}
    fi
    if read_certificate_files && judge_given_chain; then
        point ok "$step: "{{ m("certificate.usable", file=v("$cert_file")) }}
    else
        need_failed "$wrong" "$wrong_do"
    fi
}

# want_given_certificate: ensures that $new_chain and $new_key are installed, and that the web interface presents them.
want_given_certificate() {
    new_print=$(printf '%s\n' "$new_chain" | print_fingerprint)
    if ! judge_web_certificate || [ "$(tidy_pem <"$web_certificate" | print_chain)" != "$new_chain" ]; then
        differs "$web_certificate" {{ m("certificate.install") }} '' install_certificate "$web_address" "$new_print"
    elif serves_web_certificate "$web_address"; then
        same {{ m("certificate.served", file=v("$web_certificate")) }}
    else
        differs pveproxy {{ m("certificate.reload") }} '' load_web_certificate "$web_address"
    fi
    valid_time=$(format_utc "$(get_certificate_time "$new_chain" -enddate)")
    announce {{ m("certificate.facts", time=v("$valid_time"), fingerprint=v("$new_print")) }}
    if [ "${described_print:-$new_print}" != "$new_print" ]; then
        announce {{ m("certificate.old_fingerprint", node=v("$node")) }}
    fi
    warn_of_other_names
    warn_of_acme_domains
}

# warn_of_other_names: warns if $new_chain is valid for none of this node's names and addresses. It is no error, because
# users may reach the node under a name that the description does not have.
warn_of_other_names() {
    for certificate_name in $certificate_names; do
        if covers_name "$new_chain" "$certificate_name"; then return 0; fi
    done
    announce {{ m("certificate.other_names", names=v("$certificate_names")) }}
}

# warn_of_acme_domains: warns if this node has ACME domains. Proxmox VE then replaces the custom certificate.
warn_of_acme_domains() {
    if has_acme_domains; then
        announce {{ m("certificate.acme_domains") }}
    fi
}
