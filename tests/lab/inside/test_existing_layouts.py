"""An existing network needs no change if it runs as described, however its file is written, and survives additions."""

from __future__ import annotations

import pytest
from sandbox import Sandbox
from sandbox.systems import load_system
from scripts import support

from .existing_layouts import INSTALLED, INSTALLED_FILE, LAYOUTS, VLAN_ON_UPLINK
from .trunk import Trunk

pytestmark = [pytest.mark.lab, pytest.mark.vm, pytest.mark.xdist_group("vm")]


@pytest.mark.parametrize("name", LAYOUTS)
def test_check_finds_nothing_to_do(name: str) -> None:
    target, description, file = LAYOUTS[name]
    held = [unit for unit in load_system(target).units if unit != "networking"]
    nics: dict[str, list[str]] = {"eth0": [], "eth1": []}
    files = {"/etc/network/interfaces": file.encode()}
    with Sandbox(target, "pve1", nics, gateway=None, files=files, held=held, real_network=True) as box:
        box.put(support.PLACE, support.build(description)["pve1"], 0o755)
        done = box.run_file(support.PLACE, "check", "--only", "bridge", timeout=500)
        assert done.status == 0, done.stdout + done.stderr + box.run("ip -d link").stdout


@pytest.mark.parametrize("name", INSTALLED)
def test_the_bond_and_the_vlan_of_the_installer_are_taken_over(name: str) -> None:
    held = [unit for unit in load_system("pve-9").units if unit != "networking"]
    nics: dict[str, list[str]] = {"eth0": [], "eth1": []}
    files = {"/etc/network/interfaces": INSTALLED_FILE.encode()}
    with (
        Trunk({"lag0": ("802.3ad", ("eth0", "eth1"))}, {10: "10.0.0.1/24"}) as switch,
        Sandbox("pve-9", "pve1", nics, switch=switch, gateway=None, files=files, held=held, real_network=True) as box,
    ):
        box.put(support.PLACE, support.build(INSTALLED[name])["pve1"], 0o755)
        box.run("ping -c 1 -w 120 10.0.0.1", timeout=200).check()
        planned = box.run_file(support.PLACE, "check", "--only", "bridge", timeout=900)
        assert planned.status == (0 if name == "as-installed" else 2), planned.stdout
        box.run_file(support.PLACE, "apply", "--only", "bridge", "--confirm-within", "300", timeout=900).check()
        box.run("ping -c 1 -w 120 10.0.0.1", timeout=200).check()
        box.run_file(support.PLACE, "verify", "--only", "bridge", timeout=900).check()


ETCNET_BRIDGE = {
    "/etc/net/ifaces/nic0/ipv4address": "",
    "/etc/net/ifaces/nic0/ipv4route": "",
    "/etc/net/ifaces/vmbr0/options": "TYPE=bri\nHOST=nic0\nBOOTPROTO=static\nONBOOT=yes\n",
    "/etc/net/ifaces/vmbr0/ipv4address": "10.0.0.251/24\n",
    "/etc/net/ifaces/vmbr0/ipv4route": "default via 10.0.0.1\n",
}


@pytest.mark.parametrize("target", VLAN_ON_UPLINK)
def test_the_uplink_stays_in_its_bridge_when_it_gets_a_vlan(target: str) -> None:
    system = load_system(target)
    held = [unit for unit in system.units if not unit.startswith("network")]
    files = ETCNET_BRIDGE if system.network == "etcnet" else {}
    with Sandbox(target, "pve1", {"nic0": ["10.0.0.251/24"]}, files=files, held=held, real_network=True) as box:
        box.put(support.PLACE, support.build(VLAN_ON_UPLINK[target])["pve1"], 0o755)
        # The kernel forgets this setting if the port leaves the bridge, even briefly.
        box.run("bridge link set dev nic0 root_block on").check()
        applied = box.run_file(support.PLACE, "apply", "--only", "bridge", "--confirm-within", "300", timeout=900)
        assert "PVE927" in applied.check().stdout
        assert "10.0.40.1/24" in box.run("ping -c 1 10.0.0.1 && ip address show up dev nic0.40").check().stdout
        box.run_file(support.PLACE, "check", "--only", "bridge", timeout=900).check()
        box.run_file(support.PLACE, "rollback", "--confirm-within", "300", timeout=900).check()
        assert "nic0.40" not in box.run("ping -c 1 10.0.0.1 && ip link").check().stdout
        # The other network managers restart all interfaces.
        assert system.network != "ifupdown2" or "root_block on" in box.run("bridge -d link show dev nic0").stdout
