step_address() {
{% for address, key in addresses %}
    need_address {{ address }} {{ key }}
{% endfor %}
{% if boot_units %}
    expect_network_at_boot {{ boot_units }}
{% endif %}
}
