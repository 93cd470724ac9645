{!# Configures the described interfaces with etcnet, the network manager of ALT Linux. The template values are:
      bridge              the interface with the node's main address
      nics, made, uppers  the physical NICs; the bonds and VLANs; the bridges and bonds
      existing_addresses  addresses that the node must already have, on none of the interfaces in "configured"
      beside_kept         true if an interface keeps its present address and also gets described ones
      commands            the sysctl and iptables commands for routing and NAT, each as a list of words
      search              the DNS search domains
      boot_units          the systemd units that start the network at boot
      bridges, ports      the names of the bridges; pairs of a NIC and its topmost bridge or bond
      bridge_options      true if this OS configures bridges with BRIDGE_OPTIONS
      brctl               true if this OS needs the program brctl
      bridges_have_macs   true if udev gives each new bridge a MAC address of its own
      restart             the systemd unit that restarts the network
      hooks               the ifup-post scripts of the bridges that masquerade their guests
      file_calls          the described lines by file; each function says when its lines are written
    The need_ functions are tested before any change, wherever they appear:
      need_free           the interface is a port of no undescribed bridge or bond
      need_name_servers   the DNS servers do not come from a DHCP lease, which the change would drop
      need_leases_alone   no interface gets a described address in addition to a DHCP lease
    on_change names the service to reload if a following file changes. The included guests.sh applies "commands",
    reached.sh tests the gateways and DNS servers, and state.sh sets the variables that switch_network reads. #!}
step_bridge() {
    need_etcnet
    need_unix_line_endings
{% if bridge_options %}
    need_bridge_options
{% endif %}
    need_no_etcnet_profile
{% for existing in existing_addresses %}
    need_address_elsewhere {{ existing }} {{ configured }}
{% endfor %}
{% include 'network/nics.fragment.sh' %}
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
    # So that a new bridge keeps the MAC address of its port, it gets a link file for udev:
{% for name in bridges.split() %}
    #   {{ "/etc/systemd/network/90-" ~ name ~ ".link" }}
{% endfor %}
    want_macs_of_ports
{% endif %}
    on_change network
    # Writes the files of network_file below. If they or the running network differ, it restarts the network:
    #   "systemctl stop {{ restart }}" takes down every interface;
    #   "ip address flush", "ip link set" and "sysctl" clear the described ones;
    #   "systemctl start {{ restart }}" brings up the new network.
    # Until its test ends, the change is kept in /etc/pvegen-switch and /etc/systemd/system/pvegen-switch*.
    switch_network
{% if not nameservers %}
    need_name_servers
{% endif %}
{% if beside_kept %}
    need_leases_alone
{% endif %}
{% for hook in hooks %}
    on_change '' # changing this file needs no network restart
    want_file {{ hook.path }} 755 {{ hook.text | heredoc }}
{% endfor %}
{% if nameservers %}
    # Passes the DNS servers on to /etc/resolv.conf, with "resolvconf -a" if that is installed.
    want_resolver {{ bridge }}{% if search %} {{ search | string }}{% endif +%}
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

# The described lines of etcnet's files. Missing directories are created, and all other lines are kept.
{% if ports %}
# The settings of a port move to its bridge or bond, and the emptied files are deleted:
{% for port, upper in ports %}
{% for file in ("ipv4address", "ipv4route", "resolv.conf") %}
#   {{ "/etc/net/ifaces/" ~ port ~ "/" ~ file }} -> {{ "/etc/net/ifaces/" ~ upper ~ "/" ~ file }}
{% endfor %}
{% endfor %}
{% endif %}
# Only the node can find further files to move or edit in these directories, such as ipv6address, ipv4rule or iplink.
network_file() {
{% for call in file_calls %}
    {{ call.function | sh }} {{ call.path }} {{ call.text | heredoc }}
{% endfor %}
}

# Settings for applying the network.
network_unit={{ restart }}
{% include 'steps/bridge/state.sh' %}
