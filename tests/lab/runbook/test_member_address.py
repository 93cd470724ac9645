"""A member of a real cluster moves to another subnet, with the firewall enabled and an HA guest."""

from __future__ import annotations

import re
import subprocess
import tempfile
from pathlib import Path

import pytest
from scripts.workstation import SSHWorkstation

from lab import states
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, description

pytestmark = [pytest.mark.lab, pytest.mark.real]

OLD, NEW, NEW_GATEWAY = "10.0.0.12", "10.0.5.12", "10.0.5.1"
TABLES = f"""
[[link]]
number = 0
network = "10.10.100.0/24"

[firewall]
management = ["10.0.0.1/32", "{NEW_GATEWAY}/32"]
"""
TEXT = description(
    PVE, [f'[[node.interface]]\nname = "eth1"\naddress = "10.10.100.{number}/24"' for number in (1, 2)], tables=TABLES
)
SSH_OPTIONS = ("-tt", "-o", "StrictHostKeyChecking=accept-new", "-o", "ServerAliveInterval=5")
APPLY = ("apply", "--yes", "--no-lint")


def connect(nodes: Lab, folder: Path) -> SSHWorkstation:
    return SSHWorkstation(nodes, folder, lambda number: f"10.0.0.{10 + number}")


def expect(status: int, result: subprocess.CompletedProcess[str]) -> str:
    print(result.stdout + result.stderr, flush=True)
    assert result.returncode == status
    return result.stdout + result.stderr


@states.recipe(scripts=False)
def form_cluster(nodes: Lab) -> None:
    """Forms the cluster, and enables its firewall."""
    with tempfile.TemporaryDirectory() as folder:
        expect(0, connect(nodes, Path(folder)).pvegen(*APPLY))


def test_a_member_changes_its_address_and_a_guest_migrates_to_it(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(TEXT, form_cluster)
    nodes.until_whole()
    pve1, pve2, workstation = nodes["pve1"], nodes["pve2"], connect(nodes, tmp_path)
    pve1.run("qm create 100 --kvm 0 --memory 64 && qm start 100 && ha-manager add vm:100", timeout=300).check()
    corosync_conf = pve1.read("/etc/pve/corosync.conf")

    def run(address: str, command: str) -> subprocess.CompletedProcess[str]:
        words = [*nodes.switch.enter(), str(tmp_path / "bin/ssh"), *SSH_OPTIONS, f"root@{address}", command]
        return subprocess.run(words, input="", capture_output=True, text=True, check=False)

    def get_advice(output: str) -> str:
        [command] = re.findall(r"Next, on pve2: (.*)", output)
        return str(command)

    (tmp_path / "cluster.toml").write_text(TEXT.replace(f'"{OLD}/24"', f'"{NEW}/24"\ngateway = "{NEW_GATEWAY}"'))
    output = expect(4, workstation.pvegen(*APPLY))
    output = expect(0, run(OLD, get_advice(output)))
    assert {OLD, NEW, "enable: 1"} <= set(pve1.read("/etc/pve/firewall/cluster.fw").splitlines())
    change_address = get_advice(expect(0, run(OLD, get_advice(output))))
    assert '"disarmed"' in pve1.read("/etc/pve/ha/manager_status")

    # The new gateway does not exist yet, so the node returns to its old address.
    failed = pve2.run(change_address, timeout=600)
    assert "the old one is restored" in " ".join(failed.stdout.split()) and "arm-ha" in failed.stderr
    assert get_advice(expect(2, run(OLD, "sh /root/change.sh"))) == change_address

    nodes.switch.ip(f"address add {NEW_GATEWAY}/24 dev sw0")
    subprocess.run([*nodes.switch.enter(), "sysctl", "-q", "-w", "net.ipv4.conf.sw0.forwarding=1"], check=True)
    assert f"log in to {NEW}" in expect(255, run(OLD, change_address))
    pve2.run("flock /root/change.sh true", timeout=600).check()
    assert get_advice(expect(2, run(NEW, "sh /root/change.sh"))) != change_address
    # HA is still suspended, so the change must not count as finished.
    output = expect(4, workstation.pvegen(*APPLY))
    output = expect(0, run(NEW, get_advice(output)))
    assert "All steps are done" in expect(0, run(NEW, get_advice(output)))
    expect(0, workstation.pvegen(*APPLY))

    assert pve1.read("/etc/pve/corosync.conf") == corosync_conf
    for path in ("/etc/hosts", "/etc/pve/.members", "/etc/pve/firewall/cluster.fw"):
        assert all(NEW in node.read(path) and OLD not in node.read(path) for node in (pve1, pve2))
    assert NEW in pve1.run(f"openssl s_client -connect {NEW}:8006 </dev/null | openssl x509 -noout -text").stdout
    pve1.run("ha-manager migrate vm:100 pve2", timeout=120).check()
    nodes.until(lambda: "100.conf" in pve2.run("ls /etc/pve/qemu-server/").stdout, "the guest has migrated", 300)
    assert "running" in pve2.run("qm status 100", timeout=120).stdout
