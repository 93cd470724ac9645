step_acme() {
{% include 'steps/collection/things.sh' %}
{% for id in plugins %}
    want_acme_credentials {{ id }}
{% endfor %}
{% for account in accounts %}
    want_acme_account {{ account.name }} {{ account.directory }} \
        {{ account.contacts }} {{ account.terms }}
{% endfor %}
}
