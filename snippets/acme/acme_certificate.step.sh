step_acme_certificate() {
    made_by {{ maker }}
{% if since %}
    need_version_for ACME {{ since }}
{% endif %}
    # Runs "pvenode config set", so that /etc/pve/local/config has exactly these ACME settings.
    want_acme_domains {{ settings | heredoc }}
{% if order %}
    acme_timer={{ timer | string }}
    # Unless the certificate is valid for these domains, runs "pvenode acme cert order --force 1". That replaces
    # /etc/pve/local/pveproxy-ssl.pem and /etc/pve/local/pveproxy-ssl.key, and reloads pveproxy.
    want_acme_certificate {{ address }}{{ " " | sh if directory }}{{ directory }}
{% endif %}
}
