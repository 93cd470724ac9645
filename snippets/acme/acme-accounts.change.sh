# --- Registering and updating ACME accounts

# register_acme_account NAME DIRECTORY CONTACTS TERMS: registers the account, if the server's terms of service are the
# accepted ones. pvesh exits with 0 even if its task fails, so the account's file decides.
register_acme_account() {
    query_acme_server "$2" || return 0
    server_terms=$(printf '%s\n' "$run_output" | sed -n 's/^"\(.*\)"$/\1/p; s/.*"termsOfService":"\([^"]*\)".*/\1/p')
    if [ "${server_terms:-$4}" != "$4" ]; then
        fail_acme_change {{ fault("acme.terms", name=v("$1")) }} {{ m("acme.terms_do", terms=v("$server_terms")) }}
    elif printf '%s\n' "$run_output" 2>/dev/null | grep -q -E -e '"externalAccountRequired":(true|1)'; then
        fail_acme_change {{ fault("acme.binding", name=v("$1")) }} \
            {{ m("acme.binding_do", name=v("$1"), contacts=v("$3"), directory=v("$2")) }}
    else
        remove_unregistered_account "$1"
        run "$thing" timeout --foreground 90 pvesh create /cluster/acme/account --name "$1" --directory "$2" --contact "$3" \
            ${4:+--tos_url "$4"}
        remove_unregistered_account "$1"
        if [ -n "$account_url" ]; then return 0; fi
        fail_acme_change {{ fault("acme.not_registered", name=v("$1")) }} {{ m("acme.rejected_do") }} "$run_output"
    fi
}

# remove_unregistered_account NAME: removes the file of an interrupted registration, which would block the next one.
# Proxmox VE saves the key before it contacts the server (register_account in PVE::API2::ACMEAccount).
remove_unregistered_account() {
    read_acme_account "$1"
    if [ -z "$account_url" ]; then rm -f "$account_file"; fi
}

# update_acme_contacts NAME CONTACTS: sends the new addresses to the account's server.
update_acme_contacts() {
    query_acme_server "$account_directory" || return 0
    run "$thing" timeout --foreground 90 pvenode acme account update "$1" --contact "$2"
    read_acme_account "$1"
    if has_acme_contacts "$2"; then return 0; fi
    fail_acme_change {{ fault("acme.not_updated", name=v("$1")) }} {{ m("acme.rejected_do") }} "$run_output"
}
