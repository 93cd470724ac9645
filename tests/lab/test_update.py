"""update.sh on clusters of real nodes, with real systemd, apt and dpkg: what it does, and what it is broken off by."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from lab.update_scenario_support import ready

from .cluster import Lab
from .conftest import MakeLab
from .guest_support import add_to_ha
from .updating import (
    MIRROR,
    NOWHERE,
    RELEASES,
    begin_packages,
    carry,
    describe,
    guest,
    reboot,
    running,
    source,
    update,
    whole_turn,
)

# Scenarios that are kept outside the project import these two from here.
__all__ = ["carry", "describe"]

pytestmark = [pytest.mark.lab, pytest.mark.mock_only, pytest.mark.target("pve-8")]
TURN = "/etc/pve/pvegen-update"


def both(lab: Lab, *names: str) -> str:
    """Two people type `guests` at the same moment, each on a node. The one whose turn it is; the other is refused."""
    with ThreadPoolExecutor() as pool:
        calls = {name: pool.submit(update, lab, name, "guests") for name in names}
    done = {name: call.result() for name, call in calls.items()}
    refused = [name for name, one in done.items() if one.status == 78]
    assert refused and all(
        "update lock" in done[name].stderr or "another node started" in done[name].stderr for name in refused
    ), done
    if len(refused) == 2:  # each saw the other begin
        update(lab, names[0], "guests").check()
        return names[0]
    return next(name for name in names if name not in refused)


@pytest.mark.ci
def test_nodes_are_updated_one_after_the_other(lab: MakeLab) -> None:
    """Guests leave as they can, one of two people begins, a lost login and a power cut end nothing, what ran runs again."""
    nodes = ready(lab)
    guest(nodes, "pve1", 100, "onboot: 1\n")
    guest(nodes, "pve1", 101, "mp0: /mnt/here,mp=/data\n", tool="pct")
    guest(nodes, "pve1", 102, tool="pct")
    guest(nodes, "pve1", 103, "usb0: host=1234:5678\n")
    guest(nodes, "pve1", 104, "# not on pve3\n")
    guest(nodes, "pve3", 105)
    before = running(nodes)
    said = update(nodes, "pve2")
    assert (said.status, said.stdout.count("4 updates are available")) == (2, 3)
    assert "Next, on pve1: sh update.sh guests" in said.stdout
    # Nobody is there to be asked.
    refused = update(nodes, "pve1", "guests", stdin=None)
    assert refused.status == 78 and "VM 103: shutdown: it uses the local resource usb0" in refused.stdout
    assert running(nodes) == before and not nodes["pve1"].exists(TURN)
    if both(nodes, "pve1", "pve3") == "pve3":  # it is given up again, for the guests of this test are on the other one
        update(nodes, "pve3", "back").check()
        assert running(nodes) == before
        update(nodes, "pve1", "guests").check()
    away = running(nodes)
    assert away["pve1"] == [] and "104" in away["pve2"] and {"100", "102"} <= {*away["pve2"], *away["pve3"]}
    assert not {"101", "103"} & {*away["pve2"], *away["pve3"]}
    assert update(nodes, "pve2", "guests").status == 78
    begin_packages(nodes, "pve1", "kill -HUP -$(cat /run/login)")
    nodes.until_whole()  # corosync has been restarted
    assert "Next, on pve1: sh update.sh packages" in update(nodes, "pve2").stdout
    # They go on once somebody looks at them again.
    looked_at = "until grep -q -s -a -e ^tail /proc/[0-9]*/cmdline; do sleep 0.1; done; rm /root/hold"
    nodes["pve1"].run(f"setsid -f sh -c '{looked_at}' >/dev/null 2>&1 </dev/null").check()
    done = update(nodes, "pve1", "packages").check()
    assert (
        "Setting up proxmox-ve (8.4.14)" in done.stdout and "The new version is: /etc/edited.dpkg-dist" in done.stdout
    )
    assert nodes["pve1"].read("/etc/edited") == "by hand\n"
    assert "Next, on pve1: sh update.sh reboot" in done.stdout
    # A backup would end with the node.
    nodes["pve1"].put("/run/tasks", "vzdump")
    assert "wait until these tasks have ended: vzdump" in update(nodes, "pve1", "reboot").stderr
    nodes["pve1"].remove("/run/tasks")
    reboot(nodes, "pve1")
    back = update(nodes, "pve1", "back").check()
    assert running(nodes) == before
    assert "Next, on pve2: sh update.sh guests" in back.stdout
    assert "is up to date" in update(nodes, "pve1", "guests").check().stdout and running(nodes) == before
    update(nodes, "pve2", "guests").check()
    begin_packages(nodes, "pve2")
    nodes["pve2"].cut_power()
    # It does not come back.
    assert "is offline\n" in update(nodes, "pve1").stdout
    assert "pve2 is being updated" in update(nodes, "pve3", "guests").stderr and running(nodes)["pve3"] == ["105"]
    nodes["pve2"].start()
    nodes["pve2"].remove("/root/hold")
    assert "partly installed" in update(nodes, "pve3").stdout
    update(nodes, "pve2", "packages").check()
    update(nodes, "pve2", "back").check()
    assert "Next, on pve3: sh update.sh guests" in update(nodes, "pve1").stdout


@pytest.mark.parametrize("series", [8, 7, 6])
def test_the_next_release_after_a_power_cut(lab: MakeLab, series: int) -> None:
    """The last updates come first, Proxmox's checker is heard, power fails amid apt, sources are the new ones."""
    nodes = ready(lab, series=series)
    _, old, _, _, _, _ = RELEASES[series]
    _, new, _, _, _, kernel = RELEASES[series + 1]
    describe(nodes, f"pve-{series + 1}")
    guest(nodes, "pve3", 100)
    whole_turn(nodes, "pve1")
    assert "Next, on pve2: sh update.sh guests" in update(nodes, "pve1").stdout
    refused = update(nodes, "pve1", "guests")
    assert refused.status == 78 and "the current release first, on: pve2 pve3" in refused.stderr
    for name in ("pve2", "pve3"):  # by hand, which is as good
        nodes[name].run("apt-get -o Dpkg::Options::=--force-confold -y dist-upgrade", timeout=120).check()
        nodes[name].reboot(wait=False)
    for name in ("pve2", "pve3"):
        nodes[name].until_up()
    nodes.until_whole()
    pve3 = nodes["pve3"]
    pve3.run(["qm", "start", "100"]).check()
    guest(nodes, "pve3", 101, "usb0: host=1234:5678\n")
    add_to_ha(nodes, "vm:100")
    pve3.put("/root/fails", "FAIL: systemd-boot is installed\n")
    refused = update(nodes, "pve3", "guests")
    assert refused.status == 78 and "\nFAIL: systemd-boot" in refused.stdout
    pve3.remove("/root/fails")
    # An old medium of ours, and a mirror that has no next release.
    pve3.put("/etc/apt/sources.list.d/pvegen-ceph.list", source(old, "file:/mnt/2025-01-01"))
    assert "apt-get fails: " in update(nodes, "pve3", "guests").stderr
    pve3.run("mkdir -p /mnt/2025-01-01 && cp -r /srv/mirror/* /mnt/2025-01-01").check()
    refused = update(nodes, "pve3", "guests", stdin=None)
    assert refused.status == 78 and "VM 101: shutdown: it uses the local resource usb0" in refused.stdout
    if both(nodes, "pve3", "pve2") == "pve2":
        update(nodes, "pve2", "back").check()
        update(nodes, "pve3", "guests").check()
    assert running(nodes)["pve3"] == []
    begin_packages(nodes, "pve3", "kill -HUP -$(cat /run/login)")
    pve3.cut_power()
    assert "is offline\n\nNext is pve3. Fix its problem" in update(nodes, "pve1").stdout
    assert "pve3 is being updated" in update(nodes, "pve1", "guests").stderr
    pve3.start()
    pve3.remove("/root/hold")
    assert "Next, on pve3: sh update.sh packages" in update(nodes, "pve3").stdout
    update(nodes, "pve3", "packages").check()
    assert pve3.read("/etc/issue") == "Welcome to Proxmox VE\n"
    assert pve3.read("/etc/apt/sources.list") == source(new)
    assert pve3.read("/etc/apt/sources.list.d/pvegen-ceph.list").startswith("# deb ")
    if series == 8:
        assert pve3.read("/etc/apt/sources.list.d/pve-enterprise.sources").startswith("Enabled: no\n")
    # The new kernel was there already when power came back.
    assert pve3.run("uname -r").stdout == f"{kernel}\n"
    update(nodes, "pve3", "back").check()
    assert running(nodes)["pve3"] == ["100", "101"]
    assert f"upgrade from Proxmox VE {series} to {series + 1}" in update(nodes, "pve1").stdout


def test_an_update_that_cannot_go_on_is_given_up(lab: MakeLab) -> None:
    """No mirror, no guest moves; if it is lost on the way, guests come back. A medium is good for one call."""
    nodes = ready(lab)
    pve1 = nodes["pve1"]
    guest(nodes, "pve1", 100, "# deaf\n", memory=9500)
    guest(nodes, "pve1", 101)
    guest(nodes, "pve2", 102, memory=4000)
    pve1.put("/etc/apt/sources.list", source("bookworm", NOWHERE))
    refused = update(nodes, "pve1", "guests")
    assert refused.status == 78 and "apt-get fails: " in refused.stderr and running(nodes)["pve1"] == ["100", "101"]
    # With a source of Debian alone Proxmox VE would go.
    pve1.run(f"mkdir -p /mnt/medium && cp -r {MIRROR} /mnt/medium/mirror").check()
    pve1.put("/mnt/medium/update.list", source("bookworm", "file:/mnt/medium/mirror"))
    stays = update(nodes, "pve1", "guests", "/mnt/medium")
    assert (
        stays.status == 1
        and "VM 100: shutdown: " in stays.stdout
        and "pve2 has less than 9500 MB of free memory" in stays.stdout
    )
    assert running(nodes) == {"pve1": ["100"], "pve2": ["102"], "pve3": ["101"]}
    stays = update(nodes, "pve1", "guests", "off", "/mnt/medium")
    assert (
        stays.status == 1 and "still running on this node: VM 100" in stays.stderr and running(nodes)["pve1"] == ["100"]
    )
    pve1.run("sed -i /deaf/d /etc/pve/nodes/pve1/qemu-server/100.conf; qm shutdown 100").check()
    said = update(nodes, "pve1", "/mnt/medium").stdout
    assert (
        "pve2         has no APT source files in /mnt/medium" in said
        and "Next, on pve1: sh update.sh packages /mnt/medium" in said
    )
    # The medium is gone.
    pve1.run("mv /mnt/medium /mnt/away").check()
    assert "Is the medium mounted?" in update(nodes, "pve1", "packages", "/mnt/medium").stderr
    update(nodes, "pve1", "back").check()
    assert running(nodes)["pve1"] == ["100", "101"] and not pve1.exists(TURN)
    pve1.run("mv /mnt/away /mnt/medium").check()
    update(nodes, "pve1", "guests", "off", "/mnt/medium").check()
    update(nodes, "pve1", "packages", "/mnt/medium").check()
    assert pve1.read("/etc/apt/sources.list") == source("bookworm", NOWHERE)


@pytest.mark.parametrize("upgrades", [False, True], ids=["update", "upgrade"])
def test_of_two_nodes_the_one_that_stays_is_not_reset(lab: MakeLab, upgrades: bool) -> None:
    """Without a quorum device high availability rests on both while one is off, and works again afterwards."""
    nodes = ready(lab, 2)
    if upgrades:
        describe(nodes, "pve-9")
        for name in nodes.node:
            nodes[name].run(
                "apt-get update && apt-get -o Dpkg::Options::=--force-confold -y dist-upgrade", timeout=120
            ).check()
            nodes[name].reboot()
        nodes.until_whole()
    guest(nodes, "pve1", 100)
    add_to_ha(nodes, "vm:100")
    said = update(nodes, "pve1", "guests").check().stdout
    assert "the cluster has no quorum" in said and "VM 100: live migration to a node that HA selects" in said
    assert running(nodes) == {"pve1": [], "pve2": ["100"]}
    update(nodes, "pve1", "packages").check()
    active = "systemctl is-active pve-ha-lrm pve-ha-crm"
    update(nodes, "pve1", "reboot").check()
    nodes["pve1"].until_down()
    assert nodes["pve2"].run(active).stdout == "inactive\ninactive\n"
    assert running(nodes)["pve2"] == ["100"]
    nodes["pve1"].start()
    update(nodes, "pve1", "back").check()
    assert nodes["pve2"].run(active).stdout == "active\nactive\n" == nodes["pve1"].run(active).stdout
