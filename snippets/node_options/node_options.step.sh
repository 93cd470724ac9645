step_node_options() {
    # Runs "pvenode config set", which changes only these options in /etc/pve/local/config. One that is no longer listed
    # here returns to its earlier value.
    undo_node_options {{ options | map(attribute="name") | list }}
{% for option in options %}
{% if option.since %}
    need_version_for {{ option.name }} {{ option.since }}
{% endif %}
    want_node_option {{ option.name }} {{ option.value | string }}
{% endfor %}
}
