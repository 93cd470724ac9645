step_firewall() {
    made_by {{ maker }}
{% if members %}
    want_let_in {{ members }}
{% if lines or are_all %}
    {{ ("want_only_ports" if are_all else "want_ports") | sh }}{{ " " | sh if lines }}{{ lines }}
{% endif %}
{% endif %}
{% if described %}
    want_firewall_lines {{ described | join("\n") | lines }}
{% endif %}
{% if members and enable %}
    need_ceph_not_blocked{{ " unless-off" | sh if is_new }}
    need_overlays_not_blocked {{ sdn_objects | join(" ") }}{{ " unless-off" | sh if is_new }}
{% endif %}
    want_firewall {{ enable }}{{ " unless-off" | sh if is_new }}
}
