step_accounts() {
{% if accounts %}
    if [ -n "$secret" ]; then
        set_account_secret "${secret#*/}"
        return 0
    fi
{% endif %}
{% if accounts | selectattr("sudo") | list %}
    if [ "$phase" = need ]; then need_packages sudo; fi
{% endif %}
{% for account in accounts %}
    want_account {{ account.name }} {{ account.uid | string }} {{ account.shell | string }} {{ account.comment | string }}
{% for group in account.groups %}
    want_account_group {{ account.name }} {{ group }}
{% endfor %}
{% for key in account.ssh_keys %}
    want_account_key {{ account.name }} {{ key.fingerprint }} \
        {{ key.line | string }}{% if key.options %} \
        {{ key.options | string }}{% endif +%}
{% endfor %}
{% if account.ssh_keys %}
    expect_account_keys {{ account.name }}{% for key in account.ssh_keys %} \
        {{ key.fingerprint }}{% endfor %}

{% endif %}
{% if account.sudo %}
    want_sudo {{ account.name }} {{ sudoers_mode }}
{% else %}
    revoke_sudo {{ account.name }}
{% endif %}
{% if account.needs_password %}
    want_account_password {{ account.name }}
{% endif %}
{% endfor %}
    undo_accounts{% for row in kept | rows %} \
        {{ row }}{% endfor %}

{% if is_exclusive %}
    want_exclusive_accounts{% for pattern in exceptions %} {{ pattern | string }}{% endfor %}

{% endif %}
}
