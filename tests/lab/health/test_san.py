"""The SAN recipe with real open-iscsi, multipath and Proxmox VE, in a virtual machine (docs/development/lab-vm.md).

The tests run in order on one node. tests/shell/health/test_san_paths.py has the same verdicts on text.
Proxmox VE's daemons are too slow under emulation, so their steps are left out, and `pvesm status` activates the storages
in place of pvestatd.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from helpers.manual import read_section
from scripts import support
from scripts.support import Run
from scripts.tap import parse

from lab import real
from lab.vm.requirements import require_vm
from lab.vm.san_node import SanNode
from pvegen.compose import plan_node_scripts
from pvegen.compose.update import UPDATE, plan_update_script
from pvegen.targets import get_builtin_targets, load_builtin_target

pytestmark = [pytest.mark.vm, pytest.mark.real, pytest.mark.xdist_group("san")]

GUIDE = read_section("storage", "Use a SAN")
CONNECTION, STORAGE = re.findall(r"(?s)```toml\n(.*?)```", GUIDE)
(VGCREATE,) = re.findall(r"(?m)^vgcreate .*", GUIDE)
WWID = VGCREATE.rpartition("/")[2]
NQN = "nqn.2014-08.org.example:fast"
STEPS = ("host", "bridge", "install", "files", "units", "storage", "health")
HEAD = """\
format = 3
[cluster]
name = "alone"
target = "{target}"
domain = "example.org"
[network]
nic = "eth0"
[limits]
unit = 900
network = 900
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SanNode]:
    require_vm()
    with SanNode(tmp_path_factory.mktemp("san")) as booted:
        yield booted


def install_scripts(node: SanNode, tables: str) -> None:
    view = support.load_view(HEAD.format(target=real.get_target()) + tables)
    renderer = support.get_renderer()
    (script,) = plan_node_scripts(view, load_builtin_target(real.get_target()))
    steps = [step for step in script.steps if step.name in STEPS]
    node.put("/root/pve1.sh", renderer.render_script(script._replace(steps=steps)).text)
    # Without a node script beside it, update.sh relies only on its own notes.
    values = plan_update_script(view, get_builtin_targets())
    node.put("/opt/update.sh", renderer.render_auxiliary_script(UPDATE, values[UPDATE]))


def run_script(node: SanNode, words: str) -> Run:
    done = node.run(f"sh /root/pve1.sh {words}")
    print(done.stdout)
    return Run(done.status, done.stdout, done.stderr, parse(done.stdout))


def list_faults(node: SanNode) -> list[str]:
    return run_script(node, "verify --only health").failure_ids


def wait_until(node: SanNode, condition: str) -> None:
    node.run("timeout 900 sh -s", f"until {condition}; do sleep 5; done").check()


def wait_for_paths(node: SanNode, count: int) -> None:
    wait_until(node, f"[ $(multipathd show topology | grep -c 'active ready') = {count} ]")


def test_the_guide_leads_to_shared_lvm_on_two_paths(node: SanNode) -> None:
    install_scripts(node, CONNECTION)
    run_script(node, "apply").expect(0)
    wait_for_paths(node, 2)
    assert node.run("multipath -l -v1").check().stdout.split() == [WWID]
    node.run(f"cmp -n 1048576 /dev/zero /dev/mapper/{WWID}").check()

    node.run(VGCREATE).check()
    install_scripts(node, CONNECTION + STORAGE)
    run_script(node, "apply").expect(0)
    node.run("pvesm alloc guests 100 vm-100-disk-0 4M && lvchange -ay guests/vm-100-disk-0").check()
    node.run("echo guest data | dd of=/dev/guests/vm-100-disk-0 conv=fsync").check()
    assert WWID in run_script(node, "verify").expect(0).stdout


def test_verify_fails_while_a_path_is_cut(node: SanNode) -> None:
    node.run("array cut 2").check()
    wait_for_paths(node, 1)
    assert list_faults(node) == [f"health.san|device={WWID}"]
    node.run("array restore 2").check()
    wait_for_paths(node, 2)
    assert list_faults(node) == []


def test_verify_judges_the_controllers_of_nvme_over_tcp(node: SanNode) -> None:
    node.run(f"""set -e; modprobe nvme-tcp
        for port in 1 2; do echo transport=tcp,traddr=10.10.$port.9,trsvcid=4420,nqn={NQN} >/dev/nvme-fabrics; done
        until [ -b /dev/nvme1n1 ]; do sleep 1; done
        vgcreate fast /dev/nvme1n1; pvesm add lvm fast --vgname fast --shared 1""").check()
    assert NQN in run_script(node, "verify --only health").expect(0).stdout
    node.run("array cut 2").check()
    wait_until(node, "grep -q connecting /sys/class/nvme/nvme2/state")
    assert f"health.san|device={NQN}" in list_faults(node)
    node.run("""array restore 2 && pvesm remove fast &&
        for controller in 1 2; do echo 1 >/sys/class/nvme/nvme$controller/delete_controller; done""").check()
    wait_for_paths(node, 2)


def test_an_update_waits_for_a_path_that_is_absent_after_the_reboot(node: SanNode) -> None:
    node.run("touch /run/reboot-required && sh /opt/update.sh guests", "yes\n").check()
    assert f"paths {WWID} 2\n" in node.run("cat /etc/pve/pvegen-update/pve1").check().stdout
    node.run("array cut 2").check()
    node.reboot()
    node.run("pvesm status").check()
    wait_for_paths(node, 1)
    assert list_faults(node) == [f"health.san|device={WWID}"]
    stopped = node.run("sh /opt/update.sh back")
    assert stopped.status == 1 and f"{WWID}: 1 of 2" in stopped.stderr, stopped.stderr

    node.run("array restore 2 && pvesm status && sh /opt/update.sh back && test ! -e /etc/pve/pvegen-update").check()
    assert node.run("multipathd show topology | grep -c 'active ready'").stdout == "2\n"


def test_one_apply_connects_a_reinstalled_node_to_its_data(node: SanNode) -> None:
    node.reinstall()
    install_scripts(node, CONNECTION + STORAGE)
    run_script(node, "apply").expect(0)
    wait_for_paths(node, 2)
    data = node.run("lvchange -ay guests/vm-100-disk-0 && head -n 1 /dev/guests/vm-100-disk-0")
    assert data.check().stdout == "guest data\n"
    assert WWID in run_script(node, "verify").expect(0).stdout
