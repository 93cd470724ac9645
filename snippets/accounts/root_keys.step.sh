step_root_keys() {
    made_by {{ maker }}
{% for key in ssh_keys %}
{% if loop.first %}
    # Adds the key to /root/.ssh/authorized_keys, that is, to /etc/pve/priv/authorized_keys.
{% endif %}
    want_cluster_key {{ key.fingerprint }} \
        {{ key.line | string }}{% if key.options %} \
        {{ key.options | string }}{% endif +%}
{% endfor %}
    # Removes the keys that an earlier script added and that are not listed here. Only the node can find root's other
    # key files, from which they are removed too. /etc/pve/pvegen-described records the listed ones.
    undo_other_root_keys{% for key in ssh_keys %} \
        {{ key.fingerprint }}{% endfor %}

{% if is_exclusive %}
    # Removes every key from root's key files that is not listed here, a node's, or excepted by a pattern. Only the
    # node can find them, and only apply --plan does it. Irreversible.
    want_exclusive_root_keys {{ kept | join(" ") | string }}{% for pattern in exceptions %} {{ pattern | string }}{% endfor %}

    # Reports the open sessions of removed keys.
    want_no_revoked_root_keys "$(list_excepted_root_keys '*')" ''
{% else %}
    # Removes the revoked keys that have returned, and the imported ones in the last argument, unless a pattern excepts
    # them. Only apply --plan does it. Irreversible.
    want_no_revoked_root_keys {% if exceptions %}"$(list_excepted_root_keys{% for pattern in exceptions %} {{ pattern | string }}{% endfor %})"{% else %}''{% endif %} {{ deleted_imports | join(" ") | string }}
{% endif %}
{% if ssh_keys or is_exclusive or deleted_imports %}
    expect_shared_root_keys{% for key in ssh_keys %} \
        {{ key.fingerprint }}{% endfor %}

{% endif %}
}
