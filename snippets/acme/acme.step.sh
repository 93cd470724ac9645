step_acme() {
{% include 'steps/collection/things.sh' %}
{% for id in plugins %}
    want_acme_credentials {{ id }}
{% endfor %}
{% for account in accounts %}
{% if loop.first %}
    # Registers the account at the CA with "pvesh create /cluster/acme/account", or updates its contacts. The
    # arguments are its name, the directory, the contacts and the accepted terms of service.
{% endif %}
    want_acme_account {{ account.name }} {{ account.directory }} \
        {{ account.contacts }} {{ account.terms }}
{% endfor %}
}
