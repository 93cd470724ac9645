step_sysctl() {
    # Reads the node's other sysctl files, to find conflicts. The argument names a network manager that has such files.
    begin_sysctl_step {{ "etcnet" if has_etcnet else "" }}
    # Restores the keys of earlier scripts that are not listed here.
    undo_entries undo_sysctl_value \
{% for key in keys[:-1] %}
        {{ key }} \
{% endfor %}
        {{ keys[-1] }}
{% for setting in settings %}
{% if setting.key in ("net.bridge.bridge-nf-call-iptables", "net.bridge.bridge-nf-call-ip6tables") and setting.value == "1" %}
    need_open_bridges_for_sysctl {{ setting.key }} {{ 6 if "ip6" in setting.key else 4 }}
{% endif %}
{% if setting.resets %}
    prepare_sysctl_reset {{ setting.key }} {{ setting.value }}{% for key in setting.resets %} \
        {{ key }}{% endfor %}

{% endif %}
    want_sysctl {{ setting.key }} {{ setting.value }}{% if setting.is_of_described_interface %} interface{% elif setting.is_set_by_firewall %} firewall{% endif %}

{% endfor %}
    want_file {{ path }} 644 {{ text | heredoc }}
}
