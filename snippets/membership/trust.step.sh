step_trust() {
{% if trust == "keys" or joins %}
    # Unless root has a key pair, runs ssh-keygen to create /root/.ssh/id_rsa and /root/.ssh/id_rsa.pub.
    want_root_key
{% endif %}
{% if trust == "password" %}
    want_no_block /root/.ssh/known_hosts keys
{% else %}
{% if missing %}
    need_described_keys_of {{ missing | string }}
{% endif %}
{% if user_keys %}
    # Adds these keys to /root/.ssh/authorized_keys, or to /etc/pve/priv/authorized_keys if it is a link to that.
    want_authorized_keys {{ key_owners }} {{ user_keys | heredoc }}
{% endif %}
{% if host_keys %}
    want_block /root/.ssh/known_hosts keys last {{ host_keys | heredoc }}
{% endif %}
{% endif %}
}
