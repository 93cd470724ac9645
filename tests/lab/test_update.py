"""update.sh on booted clusters with real systemd, apt and dpkg: normal updates and interruptions."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from lab.update_scenario_support import start_updatable_cluster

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
    format_apt_repository,
    guest,
    reboot,
    run_all_update_steps,
    running,
    update,
)

# Scenarios that are kept outside the project import these two from here.
__all__ = ["carry", "describe"]

pytestmark = [pytest.mark.lab, pytest.mark.mock_only, pytest.mark.target("pve-8")]
LOCK = "/etc/pve/pvegen-update"


def race_for_update_lock(lab: Lab, *names: str) -> str:
    """Runs `update.sh guests` on two nodes at once. Returns the node that gets the lock; the other is refused."""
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


def test_nodes_are_updated_one_after_the_other(lab: MakeLab) -> None:
    """Guests migrate or stop, only one node gets the lock, a lost login and a power cut do no harm, and guests
    return.
    """
    nodes = start_updatable_cluster(lab)
    guest(nodes, "pve1", 100, "onboot: 1\n")
    guest(nodes, "pve1", 101, "mp0: /mnt/here,mp=/data\n", tool="pct")
    guest(nodes, "pve1", 102, tool="pct")
    guest(nodes, "pve1", 103, "usb0: host=1234:5678\n")
    guest(nodes, "pve1", 104, "# not on pve3\n")
    guest(nodes, "pve3", 105)
    before = running(nodes)
    output = update(nodes, "pve2")
    assert (output.status, output.stdout.count("4 updates are available")) == (2, 3)
    assert "Next, on pve1: sh update.sh guests" in output.stdout
    # Without input, the confirmation cannot be given.
    refused = update(nodes, "pve1", "guests", stdin=None)
    assert refused.status == 78 and "VM 103: shutdown: it uses the local resource usb0" in refused.stdout
    assert running(nodes) == before and not nodes["pve1"].exists(LOCK)
    if race_for_update_lock(nodes, "pve1", "pve3") == "pve3":  # cancel it, because this test's guests are on pve1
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
    # The installation continues as soon as its log is followed again.
    looked_at = "until grep -q -s -a -e ^tail /proc/[0-9]*/cmdline; do sleep 0.1; done; rm /root/hold"
    nodes["pve1"].run(f"setsid -f sh -c '{looked_at}' >/dev/null 2>&1 </dev/null").check()
    done = update(nodes, "pve1", "packages").check()
    assert (
        "Setting up proxmox-ve (8.4.14)" in done.stdout and "The new version is: /etc/edited.dpkg-dist" in done.stdout
    )
    assert nodes["pve1"].read("/etc/edited") == "by hand\n"
    assert "Next, on pve1: sh update.sh reboot" in done.stdout
    # The reboot would abort a running backup.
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
def test_major_upgrade_survives_a_power_cut(lab: MakeLab, series: int) -> None:
    """Pending updates come first, Proxmox's checker is obeyed, power fails during apt, and the repositories are
    switched.
    """
    nodes = start_updatable_cluster(lab, major=series)
    _, old, _, _, _, _ = RELEASES[series]
    _, new, _, _, _, kernel = RELEASES[series + 1]
    describe(nodes, f"pve-{series + 1}")
    guest(nodes, "pve3", 100)
    run_all_update_steps(nodes, "pve1")
    assert "Next, on pve2: sh update.sh guests" in update(nodes, "pve1").stdout
    refused = update(nodes, "pve1", "guests")
    assert refused.status == 78 and "the current release first, on: pve2 pve3" in refused.stderr
    for name in ("pve2", "pve3"):  # a manual update also counts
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
    # An old pvegen medium, and a mirror that lacks the next release.
    pve3.put("/etc/apt/sources.list.d/pvegen-ceph.list", format_apt_repository(old, "file:/mnt/2025-01-01"))
    assert "apt-get fails: " in update(nodes, "pve3", "guests").stderr
    pve3.run("mkdir -p /mnt/2025-01-01 && cp -r /srv/mirror/* /mnt/2025-01-01").check()
    refused = update(nodes, "pve3", "guests", stdin=None)
    assert refused.status == 78 and "VM 101: shutdown: it uses the local resource usb0" in refused.stdout
    if race_for_update_lock(nodes, "pve3", "pve2") == "pve2":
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
    assert pve3.read("/etc/apt/sources.list") == format_apt_repository(new)
    assert pve3.read("/etc/apt/sources.list.d/pvegen-ceph.list").startswith("# deb ")
    if series == 8:
        assert pve3.read("/etc/apt/sources.list.d/pve-enterprise.sources").endswith("Enabled: no\n")
    # The new kernel was there already when power came back.
    assert pve3.run("uname -r").stdout == f"{kernel}\n"
    update(nodes, "pve3", "back").check()
    assert running(nodes)["pve3"] == ["100", "101"]
    assert f"upgrade from Proxmox VE {series} to {series + 1}" in update(nodes, "pve1").stdout


def test_update_without_a_repository_is_refused_or_can_be_cancelled(lab: MakeLab) -> None:
    """Without a mirror no guest moves; if it is lost later, the guests return. A medium changes no source files."""
    nodes = start_updatable_cluster(lab)
    pve1 = nodes["pve1"]
    guest(nodes, "pve1", 100, "# deaf\n", memory=9500)
    guest(nodes, "pve1", 101)
    guest(nodes, "pve2", 102, memory=4000)
    pve1.put("/etc/apt/sources.list", format_apt_repository("bookworm", NOWHERE))
    refused = update(nodes, "pve1", "guests")
    assert refused.status == 78 and "apt-get fails: " in refused.stderr and running(nodes)["pve1"] == ["100", "101"]
    # With only a Debian repository, Proxmox VE would be removed.
    pve1.run(f"mkdir -p /mnt/medium && cp -r {MIRROR} /mnt/medium/mirror").check()
    pve1.put("/mnt/medium/update.list", format_apt_repository("bookworm", "file:/mnt/medium/mirror"))
    stays = update(nodes, "pve1", "guests", "/mnt/medium")
    assert (
        stays.status == 1
        and "VM 100: shutdown: " in stays.stdout
        and "pve2 has less than 9500 MB of free memory" in stays.stdout
    )
    assert running(nodes) == {"pve1": ["100"], "pve2": ["102"], "pve3": ["101"]}
    stays = update(nodes, "pve1", "guests", "off", "/mnt/medium")
    assert stays.status == 1 and "have not left this node: VM 100" in stays.stderr and running(nodes)["pve1"] == ["100"]
    pve1.run("sed -i /deaf/d /etc/pve/nodes/pve1/qemu-server/100.conf; qm shutdown 100").check()
    output = update(nodes, "pve1", "/mnt/medium").stdout
    assert (
        "pve2         has Proxmox VE 8, and needs the medium" in output
        and "Next, on pve1: sh update.sh packages /mnt/medium" in output
    )
    # The medium is gone.
    pve1.run("mv /mnt/medium /mnt/away").check()
    assert "Is the medium mounted?" in update(nodes, "pve1", "packages", "/mnt/medium").stderr
    update(nodes, "pve1", "back").check()
    assert running(nodes)["pve1"] == ["100", "101"] and not pve1.exists(LOCK)
    pve1.run("mv /mnt/away /mnt/medium").check()
    update(nodes, "pve1", "guests", "off", "/mnt/medium").check()
    update(nodes, "pve1", "packages", "/mnt/medium").check()
    assert pve1.read("/etc/apt/sources.list") == format_apt_repository("bookworm", NOWHERE)


@pytest.mark.parametrize("upgrades", [False, True], ids=["update", "upgrade"])
def test_remaining_node_of_two_is_not_fenced_during_a_reboot(lab: MakeLab, upgrades: bool) -> None:
    """Without a quorum device, HA is stopped on both nodes while one is off, and runs again afterwards."""
    nodes = start_updatable_cluster(lab, 2)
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
    output = update(nodes, "pve1", "guests").check().stdout
    assert "the cluster has no quorum" in output and "VM 100: live migration to a node that HA selects" in output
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
