step_certificate() {
    # A new certificate gets a warning if it has none of these names, or another fingerprint than a described one.
    certificate_names={{ node_names | string }} described_print={{ fingerprint | string }}
    # "secret certificate" runs "pvenode cert set", which replaces /etc/pve/local/pveproxy-ssl.pem and
    # /etc/pve/local/pveproxy-ssl.key. If pveproxy presents another one, runs "systemctl reload-or-restart pveproxy".
    want_custom_certificate {{ address }}
}
