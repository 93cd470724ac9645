# ---------------------------------------------------------------------------
# ACME accounts and DNS plugins, as stored in /etc/pve/priv/acme. Only apply contacts an ACME server.
# CHAPTER acme {{ digest }}

{!# flatten_json prints one line for each value, such as "/account/contact/0 mailto:admin@example.com". #!}
# read_acme_account NAME: sets $account_directory, $account_contacts (separated by commas) and $account_url. The URL is
# empty unless the server has registered the account (__new_account in PVE::ACME). The private key is skipped.
read_acme_account() {
    account_file=/etc/pve/priv/acme/$1
    account_facts=$(flatten_json <"$(existing "$account_file")" | grep -E -e '^/(directory|location|account/contact/[0-9]+) ')
    account_directory=$(printf '%s\n' "$account_facts" | sed -n 's|^/directory ||p')
    account_url=$(printf '%s\n' "$account_facts" | sed -n 's|^/location ||p')
    account_contacts=$(printf '%s\n' "$account_facts" | sed -n 's|^/account/contact/[0-9]* mailto:||p' | paste -s -d , -)
}

# has_acme_plugin_option ID OPTION: returns whether the plugin has this option. Its value stays out of the shell.
has_acme_plugin_option() {
    cluster_values "priv/acme/plugins.cfg/$1" "$2" | grep -q .
}

# postpone_acme_change FAULT ADVICE [FOUND]: reports a change that apply could not make as a manual task.
postpone_acme_change() {
    point 'not ok' "$1" {{ m("acme.postponed", again=v("$again")) }}
    detail found "${3:-}" help "$2"
}

# fail_acme_change --fault ID FAULT ADVICE [FOUND]: reports that the ACME server has not done what a change asked for.
# While nodes have yet to join, this is only a manual task, because a failed apply would keep them from joining.
fail_acme_change() {
    if have_all_nodes_joined; then
        failed --fault "$2" "$3" found "${5:-}" help "$4"
    else
        postpone_acme_change "$3" "$4" "${5:-}"
    fi
    differs_how='' differs_shown='' # so that "differs" reports no change
}

# describe_acme_object OBJECT COMMAND...: describes a change of an ACME account or of a node's domains, for a plan.
describe_acme_object() {
    printf 'object %s\n' "$1"
    shift
    if is_cluster_state_unknown; then printf 'mark unknown\n'; fi
    print_plan_command run "$@"
    print_change_difference
}
