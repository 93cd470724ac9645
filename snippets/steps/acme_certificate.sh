step_acme_certificate() {
    made_by {{ maker }}
{% if since %}
    need_version_for ACME {{ since }}
{% endif %}
    want_acme_domains {{ settings | heredoc }}
{% if order %}
    acme_timer={{ timer | string }}
    want_acme_certificate {{ address }}{{ " " | sh if directory }}{{ directory }}
{% endif %}
}
