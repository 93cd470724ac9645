step_manager() {
    end_verify_without_pmxcfs
{% for some in after | rows %}
    want_units present run {{ some }}
{% endfor %}
{% if onboot %}
    want_units present boot {{ onboot }}
{% endif %}
    # If /etc/pve/local/pve-ssl.pem is missing or from another cluster, replaces it and its key: runs
    # "pvecm updatecerts --force" and "systemctl try-restart pveproxy". Irreversible.
    want_certificate
    expect_api {{ address }}
    expect_pvedaemon
{% if others %}
    expect_own_certificate {{ address }}
    expect_logins
{% endif %}
    report_orphaned_guests
    record_tested {{ m("area.services") }}
{% if others %}
    record_tested {{ m("area.cluster") }}
{% endif %}
}
