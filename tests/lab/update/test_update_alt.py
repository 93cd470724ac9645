"""update.sh upgrades ALT Linux to its next branch. APT and rpm are mocks; ifupdown2 is real."""

from __future__ import annotations

import pytest

from lab import updating
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.guest_support import add_to_ha, guest, running, stand_in
from lab.updating import begin_packages, carry, describe, format_alt_repository, reboot, update

pytestmark = [pytest.mark.lab, pytest.mark.mock_only, pytest.mark.target("alt-p10")]
INTERFACES = "/etc/network/interfaces"
ROUTE = "10.8.0.0/16 via 10.0.0.1"


def provide_interfaces_file(nodes: Lab) -> None:
    """Give pve1 a route, an MTU and a DNS server, and the file that `guests` then prints."""
    pve1 = nodes["pve1"]
    pve1.run(
        f"cd /etc/net/ifaces/vmbr0 && echo '{ROUTE}' >>ipv4route && ip route add {ROUTE} && echo 'mtu 1400' >>iplink &&"
        " ip link set vmbr0 mtu 1400 && echo 'nameserver 10.0.0.1' >resolv.conf"
    ).check()
    refused = update(nodes, "pve1", "guests")
    assert (
        refused.status == 78 and "does not read /etc/net" in refused.stdout and running(nodes)["pve1"] == ["100", "101"]
    )
    printed = refused.stdout[refused.stdout.index("auto lo\n") :]
    assert "    address 10.0.0.11/24\n    gateway 10.0.0.1\n    bridge-ports eth0\n" in printed
    assert "    mtu 1400\n    dns-nameservers 10.0.0.1\n" in printed and "MANUAL" not in printed
    pve1.put(INTERFACES, printed.replace("post-up", "# post-up"))
    refused = update(nodes, "pve1", "guests")
    assert refused.status == 78 and f"missing: route {ROUTE}\n" in refused.stderr
    pve1.put(INTERFACES, printed)


def test_status_reports_a_held_package_and_how_to_release_it(lab: MakeLab) -> None:
    nodes = lab(description("alt-p10"), updating.alt)
    nodes.until_whole()
    stand_in(nodes)
    carry(nodes)
    nodes["pve1"].run("sed -i 's/^corosync .*/corosync 99.0-alt1/' /srv/branches/p10/packages").check()
    nodes["pve1"].put("/etc/apt/apt.conf.d/hold.conf", 'RPM::Hold { "^coro"; };\n')
    status = update(nodes, "pve1").stdout
    assert (
        "kept back: corosync (to release the hold: remove corosync from RPM::Hold in /etc/apt/apt.conf.d/hold.conf)"
        in status
    )


@pytest.mark.parametrize("number", [9, 10])
def test_alt_linux_is_upgraded_to_its_next_branch(lab: MakeLab, number: int) -> None:
    """The upgrade survives a power cut, switches the real repositories, and on p11 keeps the network."""
    nodes = lab(description(f"alt-p{number}"), updating.alt)
    nodes.until_whole()
    stand_in(nodes)
    describe(nodes, f"alt-p{number + 1}")
    pve1 = nodes["pve1"]
    guest(nodes, "pve1", 100)
    guest(nodes, "pve1", 101, tool="pct")
    add_to_ha(nodes, "vm:100")
    assert "Next, on pve1: sh update.sh guests" in update(nodes, "pve2").stdout
    if number == 10:
        provide_interfaces_file(nodes)
    done = update(nodes, "pve1", "guests").check()
    assert f"from Proxmox VE {number - 3} to {number - 2}" in done.stdout and running(nodes)["pve1"] == []
    begin_packages(nodes, "pve1")
    pve1.cut_power()
    pve1.start()
    pve1.remove("/root/hold")
    assert "partly installed" in update(nodes, "pve1").stdout
    done = update(nodes, "pve1", "packages").check()
    assert "/etc/edited.rpmnew" in done.stdout and "Next, on pve1: sh update.sh reboot" in done.stdout
    assert pve1.read("/etc/apt/sources.list") == format_alt_repository(f"p{number + 1}")
    assert pve1.run("rpm -qa --qf '%{NAME}\\n' | sort | uniq -d").stdout == ""
    reboot(nodes, "pve1")
    assert pve1.run("uname -r").stdout == {9: "5.10.204-std-def-alt1\n", 10: "6.12.41-6.12-alt1\n"}[number]
    update(nodes, "pve1", "back").check()
    assert running(nodes)["pve1"] == ["100", "101"]
    if number == 10:
        assert pve1.run("systemctl is-enabled network").status != 0
        # ifupdown2 cannot set an MTU here, as /sys is read-only. inside/test_update_network.py covers that.
        assert ROUTE in pve1.run("ip route").stdout
    assert "Next, on pve2: sh update.sh guests" in update(nodes, "pve1").stdout
