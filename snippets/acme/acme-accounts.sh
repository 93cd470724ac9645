# ---------------------------------------------------------------------------
# ACME accounts. An account belongs to one server, and is never registered again or deactivated.
# read_acme_account sets the $account_ variables to the stored values. $account_url is empty until it is registered.
# CHAPTER acme-accounts {{ digest }}
{!# DIRECTORY is the URL of the ACME server. Accounts are cluster-wide. #!}

# want_acme_account NAME DIRECTORY CONTACTS TERMS: ensures that the account is registered. CONTACTS are separated by
# commas, and TERMS is the URL of the accepted terms of service. An empty value is one that is not described.
want_acme_account() {
    acme_name=$1 acme_url=$2 acme_contacts=$3 acme_terms=${4:-}
    thing=acme/account/$acme_name
    if [ "$phase" = need ] || ! in_its_cluster "$thing"; then return 0; fi
    read_acme_account "$acme_name"
    actual=''
    if [ -z "$account_url" ] && [ -n "$acme_url" ] && [ -n "$acme_contacts" ]; then
        is_made_here || return 0
        differs {{ fault("acme.unregistered", name=v("$acme_name")) }} "$thing" {{ m("acme.register", directory=v("$acme_url")) }} \
            "+directory=$acme_url$line_break+contact=$acme_contacts${acme_terms:+$line_break+tos_url=$acme_terms}" \
            register_acme_account "$@"
    elif [ ! -e "$account_file" ]; then
        is_made_here || return 0
        leave_to_people {{ fault("acme.unregistered", name=v("$acme_name")) }} \
            "$thing" {{ m("acme.incomplete_todo") }} {{ m("acme.incomplete_do", name=v("$acme_name")) }} false
    elif [ "${acme_url:-$account_directory}" != "$account_directory" ]; then
        is_made_here || return 0
        actual=$account_directory
        leave_to_people {{ fault("acme.other_directory", name=v("$acme_name"), directory=v("$acme_url")) }} \
            "$thing" {{ m("acme.other_directory_todo") }} {{ m("acme.other_directory_do") }} false
    elif has_acme_contacts "$acme_contacts"; then
        same "$thing"
    elif is_made_here; then
        differs {{ fault("acme.other_contact", name=v("$acme_name")) }} "$thing" {{ m("acme.set_contact") }} \
            "-contact=$account_contacts$line_break+contact=$acme_contacts" \
            update_acme_contacts "$acme_name" "$acme_contacts"
    fi
}

# has_acme_contacts CONTACTS: returns whether the account has these addresses, in any order. Proxmox VE stores only what
# the server returns, so there is nothing to compare if the server keeps no addresses.
has_acme_contacts() {
    [ -z "$1" ] || [ -z "$account_contacts" ] || [ "$(sort_contacts "$1")" = "$(sort_contacts "$account_contacts")" ]
}

# sort_contacts CONTACTS: prints the addresses in lower case, one on each line.
sort_contacts() {
    printf '%s\n' "$1" | tr ',[:upper:]' '\n[:lower:]' | sort -u
}

# describe_register_acme_account NAME DIRECTORY CONTACTS TERMS: describes the registration, for a plan.
describe_register_acme_account() {
    describe_acme_object "$thing" pvesh create /cluster/acme/account --name "$1" --directory "$2" --contact "$3" \
        ${4:+--tos_url "$4"}
    if is_cluster_state_unknown; then print_plan_command may-run pvenode acme account update "$1"; fi
    if [ -e "$account_file" ]; then printf 'info %s\n' {{ m("acme.remains", file=v("$account_file")) }}; fi
}

# describe_update_acme_contacts NAME CONTACTS: describes the change of the addresses, for a plan.
describe_update_acme_contacts() {
    describe_acme_object "$thing" pvenode acme account update "$1" --contact "$2"
}
