{!# Configures the described interfaces in /etc/network/interfaces. The template values are:
      bridge              the interface with the node's main address
      nics, made, uppers  the physical NICs; the bonds and VLANs; the bridges and bonds
      existing_addresses  addresses that the node must already have, on none of the interfaces in "configured"
      beside_kept         true if an interface keeps its present address and also gets described ones
      commands            the sysctl and iptables commands for routing and NAT, each as a list of words
      search              the DNS search domains
      boot_units          the systemd units that start the network at boot
      may_be_classic      true if this OS may have classic ifupdown instead of ifupdown2
      kinds               the features that classic ifupdown must then support, such as "bond"
      several_aware       true if more than one bridge is VLAN-aware
      described           the described stanzas
    The need_ functions are tested before any change, wherever they appear:
      need_free           the interface is a port of no undescribed bridge or bond
      need_name_servers   the DNS servers do not come from a DHCP lease, which the change would drop
      need_leases_alone   no interface gets a described address in addition to a DHCP lease
    on_change names the service to reload if a following file changes. The included guests.sh applies "commands",
    reached.sh tests the gateways and DNS servers, and state.sh sets the variables that switch_network reads. #!}
step_bridge() {
{% for existing in existing_addresses %}
    need_address_elsewhere {{ existing }} {{ configured }}
{% endfor %}
{% include 'network/nics.fragment.sh' %}
{% if may_be_classic %}
    need_brings_up {{ kinds }}
{% endif %}
{% if several_aware %}
    need_several_vlan_aware_bridges
{% endif %}
{% if nameservers %}
    prepare_resolvconf_for {{ nameservers }}
    prepare_resolvconf_order {{ bridge }} {{ nameservers | join(" ") | string }}
{% endif %}
{% for name in made %}
    need_free {{ name }} {{ uppers | string }}
{% endfor %}
{% if commands | selectattr(0, "equalto", "iptables") | list %}
    need_commands iptables
{% endif %}
    on_change network
    # Writes the file of network_files below. If it or the running network differs, it reloads the network:
    #   "ip address flush", "ip link set", "sysctl" and "resolvconf -d" clear the described interfaces that must change,
    #   which interrupts their traffic; "ifreload -a" brings up the new network.
{% if may_be_classic %}
    # Without ifupdown2 it runs "ifdown" for every interface, and "ifup -a" instead.
{% endif %}
    # Until its test ends, the change is kept in /etc/pvegen-switch and /etc/systemd/system/pvegen-switch*.
    switch_network
    check_pending_interfaces
{% if not nameservers %}
    need_name_servers
{% endif %}
{% if beside_kept or has_ipv6 %}
    need_leases_alone
{% endif %}
{% if has_ipv6 %}
    need_ipv6_on
{% endif %}
{% if has_ipv6 and may_be_classic %}
    need_last_stanza_reached
{% endif %}
{% include 'steps/bridge/guests.sh' %}
{% if has_bonds %}
    expect_bond_ports
{% endif %}
{% if nics %}
    expect_carriers {{ nics }}
{% endif %}
{% if nameservers %}
    # Without resolvconf, these DNS servers are written to /etc/resolv.conf, unless it already begins with them.
    # After a change, restarts Postfix if it is running.
    # The search domains follow. If they are empty, the file keeps its own, or else gets the last argument.
    want_resolv_conf_without_resolvconf {{ nameservers | join(" ") | string }} {{ search | string }} {{ domain }}
{% endif %}
{% include 'steps/bridge/reached.sh' %}
{% if nameservers %}
    expect_nameservers_respond {{ nameservers }}
{% endif %}
    want_units {{ ("present" if boot_units | length > 1 else "required") | sh }} boot {{ boot_units }}
}

# Settings for applying the network. An empty path of ifup or of its add-ons stands for the default.
network_ifup={{ ifup | string }} network_addons={{ addons | string }}
{% include 'steps/bridge/state.sh' %}
{% for parent in vlan_parents | default([]) %}

# If this parent of a VLAN is a bridge port, it must not be cleared: that would take it out of its bridge.
if [ -d {{ "/sys/class/net/" ~ parent.name ~ "/brport" }} ]; then
    network_interfaces=$(echo "$network_interfaces" | tr ' ' '\n' | grep -v -x -F -e {{ parent.name }} | paste -s -d ' ' -)
fi
{% endfor %}

# The described lines of /etc/network/interfaces. All other lines are kept. A line that ends in "# if new" is
# added only with a new interface, or with a new option just above it.
network_files() {
    want_interfaces {{ described | heredoc }}
}
