{!# "accounts" lists this node's described accounts, and "kept" their entries in the node's undo records, such as
    "alice" or "alice/group/adm". "sudoers_mode" is the file mode of a sudo rule. "is_exclusive" closes undescribed
    accounts, except those that match "exceptions". $secret is "account/NAME" during the command "secret", which only
    sets that account's password. #!}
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
{% if loop.first %}
    # Runs "useradd" or "usermod" with this UID, shell and comment; an empty value is left unchanged. They edit
    # /etc/passwd, /etc/shadow and /etc/group. Keys go to .ssh/authorized_keys in the account's home directory.
{% endif %}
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
    # Allows any command without a password, in {{ "/etc/sudoers.d/pvegen-" ~ account.name | replace(".", "+") }}.
    want_sudo {{ account.name }} {{ sudoers_mode }}
{% else %}
    # Deletes {{ "/etc/sudoers.d/pvegen-" ~ account.name | replace(".", "+") }}, if it exists.
    revoke_sudo {{ account.name }}
{% endif %}
{% if account.needs_password %}
    want_account_password {{ account.name }}
{% endif %}
{% endfor %}
    # Revokes the keys, groups and sudo rules that an earlier script gave and that are not listed here, and closes such
    # accounts with "usermod -e 1". Only the node can find them.
    undo_accounts{% for row in kept | rows %} \
        {{ row }}{% endfor %}

{% if deleted_imports %}
    # Closes these imported accounts with "usermod -e 1", and revokes these imported keys and groups, because the
    # description no longer has them. Only apply --plan does it. Irreversible.
    want_no_imported_accounts{% for name in deleted_imports %} \
        {{ name }}{% endfor %}

{% endif %}
{% if is_exclusive %}
    # Closes every other regular account with "usermod -e 1", and removes its keys and sudo, unless it matches a
    # pattern. Only the node can find them, and only apply --plan does it. Irreversible.
    want_exclusive_accounts{% for pattern in exceptions %} {{ pattern | string }}{% endfor %}

{% endif %}
}
