step_firewall() {
{% if members and enable %}
    retest_requirements step_firewall
{% endif %}
    made_by {{ maker }}
{% if members %}
    want_let_in {{ members }}
    want_only_ports{{ " " | sh if first_lines }}{{ first_lines }}
{% endif %}
{% if last_lines or not members %}
    want_last_ports{{ " " | sh if last_lines }}{{ last_lines }}
{% endif %}
{% if described %}
    want_firewall_lines {{ described | join("\n") | lines }}
{% endif %}
{% if members and enable %}
{% if subnet_test %}
    need_no_public_subnet {{ subnet_test.trusted | join(" ") | string }} \
        {{ subnet_test.unknown | join(" ") | string }}{{ " unless-off" | sh if is_new }}
{% endif %}
    need_ceph_not_blocked{{ " unless-off" | sh if is_new }}
    need_overlays_not_blocked {{ sdn_objects | join(" ") }}{{ " unless-off" | sh if is_new }}
{% if last_lines %}
    need_open_ssh_and_acme_ports {{ acme_nodes | join(" ") | string }}{{ " unless-off" | sh if is_new }}
{% endif %}
{% endif %}
    # {{ ("Enables" if enable else "Disables") | sh }} the firewall, and writes the lines above. Every node loads them, which can block connections:
    #   /etc/pve/firewall/cluster.fw
{% for line in described if line.startswith("@file node/") %}
    #   {{ "/etc/pve/nodes/" ~ line.removeprefix("@file node/") ~ "/host.fw" }}
{% endfor %}
    # Until the change is confirmed, it is kept in /etc/pve/pvegen-firewall, /etc/pvegen-firewall.sh and
    # /etc/systemd/system/pvegen-firewall.service.
{% if is_new %}
    # With "unless-off", a firewall that was disabled manually stays disabled.
{% endif %}
    want_firewall {{ enable }}{{ " unless-off" | sh if is_new }}
}
