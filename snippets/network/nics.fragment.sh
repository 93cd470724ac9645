{% for nic in nics if nic not in vlan_parents | default([]) | map(attribute="name") %}
    need_interface {{ nic }} {{ uppers | string }}
{% endfor %}
{% for parent in vlan_parents | default([]) %}
    need_vlan_parent {{ parent.name }} {{ uppers | string }} {{ parent.mtu | string }}
{% for vlan in parent.vlans %}
    need_vlan_beside_bridge {{ parent.name }} {{ vlan }}
{% endfor %}
{% endfor %}
