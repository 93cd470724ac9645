step_trust() {
{% if trust == "keys" or joins %}
    want_root_key
{% endif %}
{% if trust == "password" %}
    want_no_block /root/.ssh/known_hosts keys
{% else %}
{% if missing %}
    need_described_keys_of {{ missing | join(", ") | string }}
{% endif %}
{% if user_keys %}
    want_authorized_keys {{ user_keys | heredoc }}
{% endif %}
{% if host_keys %}
    want_block /root/.ssh/known_hosts keys last {{ host_keys | heredoc }}
{% endif %}
{% endif %}
}
