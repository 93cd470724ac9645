step_root_keys() {
    made_by {{ maker }}
{% for key in ssh_keys %}
    want_cluster_key {{ key.fingerprint }} \
        {{ key.line | string }}{% if key.options %} \
        {{ key.options | string }}{% endif +%}
{% endfor %}
    undo_root_keys{% for key in ssh_keys %} \
        {{ key.fingerprint }}{% endfor %}

{% if is_exclusive %}
    want_exclusive_root_keys {{ kept | join(" ") | string }}{% for pattern in exceptions %} {{ pattern | string }}{% endfor %}

{% endif %}
    expect_shared_root_keys{% for key in ssh_keys %} \
        {{ key.fingerprint }}{% endfor %}

}
