"""The interfaces file that update.sh prints for ALT p11 gives the same network with the real ifupdown2."""

from __future__ import annotations

from pathlib import Path

import pytest
from sandbox import Sandbox
from sandbox.systems import load_system

pytestmark = [pytest.mark.lab, pytest.mark.vm, pytest.mark.xdist_group("vm")]
SCRIPT = Path("/run/lab/carried/update-alt-p11.sh")
NETWORKS = {
    "lacp": """
        ip link add bond0 type bond mode 802.3ad miimon 100 updelay 200 lacp_rate fast xmit_hash_policy layer3+4 min_links 1
        ip link set eth0 master bond0; ip link set eth1 master bond0; ip link set bond0 mtu 9000 up
        ip link add vmbr0 type bridge vlan_filtering 1; ip link set bond0 master vmbr0
        ip link set eth2 mtu 9000 master vmbr0 up; ip link set vmbr0 up
        bridge vlan add dev bond0 vid 10-20; bridge vlan add dev bond0 vid 30
        bridge vlan del dev eth2 vid 1; bridge vlan add dev eth2 vid 30 pvid untagged
        ip link add link vmbr0 name vmbr0.10 mtu 1500 type vlan id 10; bridge vlan add dev vmbr0 vid 10 self
        ip link add link vmbr0 name storage type vlan id 20; bridge vlan add dev vmbr0 vid 20 self
        ip link set vmbr0.10 up; ip link set storage up
        ip address add 10.0.0.251/24 dev vmbr0.10; ip address add 10.0.1.251/24 dev vmbr0.10
        ip address add 2001:db8::11/64 dev vmbr0.10; ip address add 10.20.0.11/24 dev storage
        ip route add default via 10.0.0.1; ip -6 route add default via 2001:db8::1
        ip route add 10.8.0.0/16 via 10.0.0.2 metric 5; ip -6 route add 2001:db8:8::/48 via fe80::1 dev vmbr0.10
        ip route add default via 10.20.0.1 table 20; ip rule add from 10.20.0.11 table 20 priority 100
        ip route add blackhole 10.66.0.0/16
    """,
    "active-backup": """
        ip link add bond0 type bond mode active-backup miimon 50
        ip link set eth0 master bond0; ip link set eth1 master bond0; ip link set bond0 type bond primary eth1
        ip link set bond0 up; ip link add link bond0 name bond0.5 type vlan id 5; ip link set bond0.5 up
        ip link add vmbr0 type bridge stp_state 1 priority 4096 forward_delay 400 mcast_snooping 0
        ip link set bond0.5 master vmbr0; ip link set vmbr0 up; ip address add 10.0.0.251/24 dev vmbr0
        ip route add 10.7.0.1 dev vmbr0; ip route add default via 10.7.0.1
    """,
}
STATE = """
    ip -o address show scope global | awk '{ print $2, $4 }'
    ip route show table all | grep -v -e 'table local' -e '^fe80' | sed -E 's/ (proto [a-z]+|onlink|linkdown)//g; s/ *$//'
    ip rule show; bridge -compressvlans vlan show dev bond0; bridge vlan show dev eth2 | sed 1d
    cd /sys/class/net; grep -s . bond*/mtu vmbr*/mtu storage/mtu eth[012]/mtu vmbr0/bridge/stp_state vmbr0/bridge/priority
    cd bond0/bonding; grep . mode miimon updelay lacp_rate xmit_hash_policy min_links primary; ls /sys/class/net/vmbr0/brif
"""
CLEAR = """
    ip link del vmbr0; ip link del bond0; ip rule del priority 100; ip route del blackhole 10.66.0.0/16
    for nic in eth0 eth1 eth2; do ip link set $nic nomaster down mtu 1500; ip address flush dev $nic; done
"""


@pytest.mark.parametrize("name", NETWORKS)
def test_the_converted_file_restores_the_network(name: str) -> None:
    nics: dict[str, list[str]] = {"eth0": [], "eth1": [], "eth2": []}
    with Sandbox(
        "alt-p11", "pve1", nics, gateway=None, held=list(load_system("alt-p11").units), real_network=True
    ) as box:
        box.put("/root/functions.sh", SCRIPT.read_text().removesuffix('main "$@"\n'))
        box.run(f"rm -rf /etc/net; echo '10.0.0.251 pve1' >/etc/hosts\n{CLEAR}\nset -e\n{NETWORKS[name]}").check()
        before = sorted(box.run(STATE).stdout.splitlines())
        converted = box.run(". /root/functions.sh; convert_network", timeout=300).check().stdout
        assert "MANUAL" not in converted, converted
        box.put("/etc/network/interfaces", converted)
        box.run(CLEAR)
        box.run(
            ". /root/functions.sh; require_interfaces_syntax; /usr/share/ifupdown2/sbin/ifup --all && ifreload --all",
            timeout=600,
        ).check()
        after = sorted(box.run(STATE).stdout.splitlines())
        assert after == before, f"lost: {set(before) - set(after)}\nnew: {set(after) - set(before)}\n{converted}"
        compared = box.run('. /root/functions.sh; compare_interfaces_file "$(cat)"', stdin=converted).check()
        assert compared.stdout == ""
