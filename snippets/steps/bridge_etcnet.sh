step_bridge() {
    need {{ check("net.etcnet") }} {{ m("net.etcnet_do") }} test -d /etc/net/ifaces
    need_not_disabled
{% if bridge_options %}
    need {{ check("net.bridge_options") }} {{ m("net.bridge_options_do") }} \
        grep -r -q -s -F -w -e BRIDGE_OPTIONS /etc/net/scripts
{% endif %}
    # Scripts up to 0.2.0 try a network in the profile "pvegen"; apply waits for the end of that.
    need {{ check("net.no_profile") }} {{ m("net.no_profile_do") }} \
        test -z "$(grep -s -v -x -e default -e pvegen /etc/net/profile)"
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
    # No profile has such a file, and no change of it asks for a switch.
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
{% include 'steps/bridge/reached.sh' %}
    want_units required boot {{ boot_units }}
}

# What the switch of the network has to know.
network_unit={{ restart }}
{% include 'steps/bridge/state.sh' %}

# What the files in /etc/net/ifaces are to say; all else in them stays. A line with "?" for ":" is for a file that is
# made, and one with "~" also for one that says otherwise.
network_file() {
    cat {{ files | heredoc }}
}
