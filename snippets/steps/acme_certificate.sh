step_acme_certificate() {
    made_by {{ maker }}
{% if since %}
    need_version pve-manager {{ since }} {{ m("access.version", what="ACME") }} {{ m("access.version_do") }}
{% endif %}
    want_acme_domains {{ settings | heredoc }}
{% if order %}
    acme_timer={{ timer | string }}
    want_acme_certificate {{ address }}{{ " " | sh if directory }}{{ directory }}
{% endif %}
}
