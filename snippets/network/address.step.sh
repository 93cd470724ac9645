step_address() {
{% for address, key in addresses %}
    need_address {{ address }} {{ key }}
{% endfor %}
}
