step_bridge() {
    need_etcnet
    need_not_disabled
{% if bridge_options %}
    need_bridge_options
{% endif %}
    need_no_etcnet_profile
{% for existing in existing_addresses %}
    need_address_elsewhere {{ existing }} {{ configured }}
{% endfor %}
{% for nic in nics %}
    need_interface {{ nic }} {{ uppers | string }}
{% endfor %}
{% if brctl %}
    need_commands brctl
{% endif %}
{% for name in made %}
    need_free {{ name }} {{ uppers | string }}
{% endfor %}
{% if commands | selectattr(0, "equalto", "iptables") | list %}
    need_commands iptables
{% endif %}
{% if bridges_have_macs %}
    want_macs_of_ports
{% endif %}
    on_change network
    switch_network
{% if not nameservers %}
    need_name_servers
{% endif %}
{% if beside_kept %}
    need_leases_alone
{% endif %}
{% for hook in hooks %}
    # This file belongs to no profile, and changing it needs no network restart.
    on_change ''
    want_file {{ hook.path }} 755 {{ hook.text | heredoc }}
{% endfor %}
{% if nameservers %}
    want_resolver {{ bridge }}
{% endif %}
{% include 'steps/bridge/guests.sh' %}
{% if has_bonds %}
    expect_bond_ports
{% endif %}
{% if nics %}
    expect_carriers {{ nics }}
{% endif %}
{% include 'steps/bridge/reached.sh' %}
{% if nameservers %}
    expect_nameservers_respond {{ nameservers }}
{% endif %}
    want_units required boot {{ boot_units }}
}

# Settings for applying the network.
network_unit={{ restart }}
{% include 'steps/bridge/state.sh' %}

# The described lines of the files in /etc/net/ifaces; all other lines are kept. A line with "?" in place of ":" applies
# only to a new file, and one with "~" also to a file that sets another value.
network_file() {
    cat {{ files | heredoc }}
}
