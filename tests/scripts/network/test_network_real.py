"""Brings up the network of each target with that target's own tools and compares it with the description.

ifupdown2 and, on PVE 6, classic ifupdown are Debian's packages; etcnet is a mock. `lab.inside.expected_network` reads the
expected state from the description's text, independently of the templates. The kernel is queried with `ip -j` and
`bridge -j`. Bonds, VLANs and VLAN-aware bridges need another kernel: see tests/lab/inside.
"""

from __future__ import annotations

import pytest
from faults.sample import EVERY
from lab.inside.actual_network import compare_with_description
from sandbox import Sandbox
from sandbox.systems import SYSTEMS, load_system

from scripts import support
from scripts.nodes import describe_nodes

pytestmark = pytest.mark.sandbox

TARGETS = sorted(folder.name for folder in SYSTEMS.iterdir())
NETWORKS = {
    "IPv6 and large frames": """
mtu = 9000
address6 = "fd00::251/64"
gateway6 = "fd00::1"
""",
    "several": """
address6 = "fd00::251/64"
[[node.bridge]]
name = "vmbr1"
port = "eth1"
address = "10.1.0.251/24"
mtu = 9000
[[node.bridge]]
name = "vmbr2"
[[node.bridge]]
name = "vmbr3"
address6 = "fd00:3::251/64"
[[node.bridge]]
name = "vmbr4"
address = "10.4.0.251/31"
mtu = 9000
[[node.interface]]
name = "eth2"
address = "10.2.0.251/24"
address6 = "fd00:2::251/64"
mtu = 9000
[[node.interface]]
name = "eth3"
mtu = 9000
[[node.interface]]
name = "eth4"
""",
}
"""The settings in the node's table, in addition to its address and NIC."""
# One target for each network manager: etcnet with brctl and without, ifupdown2, classic ifupdown.
CASES = [(target, "several") for target in ("alt-p8", "alt-p10", "pve-6", "pve-9")]
CASES += [("pve-9", "IPv6 and large frames")]
if EVERY:
    CASES = [(target, network) for target in TARGETS for network in NETWORKS]
NICS = {"eth0": ["10.0.0.251/24"], "eth1": [], "eth2": [], "eth3": [], "eth4": []}


def create_network_only_node(target: str, text: str) -> Sandbox:
    """Returns pve1, not yet booted, with only the network enabled. The system's own network tools do the first boot."""
    held = [unit for unit in load_system(target).units if unit not in ("network", "networking")]
    return Sandbox(target, "pve1", NICS, held=held, real_network=True)


def run_bridge_step(box: Sandbox, word: str) -> support.Run:
    return support.run(box, word, "--only", "bridge")


@pytest.mark.weekly
@pytest.mark.parametrize(("target", "network"), CASES)
def test_network_is_as_described_when_applied_and_after_a_reboot(target: str, network: str) -> None:
    text = describe_nodes(target, [NETWORKS[network]])
    with create_network_only_node(target, text) as box:
        box.switch.ip("address add fd00::1/64 dev sw0 nodad")
        box.put(support.PLACE, support.build(text)["pve1"])
        assert compare_with_description(box, text, "pve1") != []
        run_bridge_step(box, "apply").expect(0)
        assert compare_with_description(box, text, "pve1") == []
        assert run_bridge_step(box, "apply").expect(0).changes == 0
        box.reboot()
        assert compare_with_description(box, text, "pve1") == []
        run_bridge_step(box, "verify").expect(0)


# Makes ifupdown2 keep guest ports, like the Proxmox VE build. Debian's build has no such default.
KEEP_GUEST_PORTS = """
file=/usr/share/ifupdown2/addons/bridge.py
sed -i "/condone_regex)$/{n;s/return None/return re.compile('^(tap|veth|fwpr)')/}" $file && grep -q 'tap|veth' $file
"""


def test_guests_stay_on_their_bridge_when_another_interface_changes() -> None:
    """The change is refused if ifreload would detach them."""
    text = describe_nodes("pve-9", [""])
    more = describe_nodes("pve-9", ['[[node.interface]]\nname = "eth1"\naddress = "10.1.0.251/24"'])
    with create_network_only_node("pve-9", text) as box:
        box.put(support.PLACE, support.build(text)["pve1"])
        run_bridge_step(box, "apply").expect(0)
        box.run("ip link add tap100i0 type veth peer name x && ip link set tap100i0 master vmbr0 up").check()
        box.put(support.PLACE, support.build(more)["pve1"])
        assert "the network change would disconnect guests: tap100i0 on vmbr0" in str(
            run_bridge_step(box, "apply").expect(78).failures
        )
        box.run(KEEP_GUEST_PORTS).check()
        run_bridge_step(box, "apply").expect(0)
        assert "10.1.0.251" in box.run("ip address show eth1").stdout
        assert "master vmbr0" in box.run("ip link show tap100i0").stdout
