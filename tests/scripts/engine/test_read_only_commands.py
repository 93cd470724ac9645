"""check, plan and verify change nothing: they run where the kernel forbids changes, and attempt none."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox
from sandbox.requirements import require_system

from scripts import support
from scripts.ceph_support import install_ceph
from scripts.nodes import Nodes, describe_nodes
from scripts.plan_support import OBJECTS
from scripts.read_only_support import assert_read_only, run_confined

pytestmark = pytest.mark.sandbox

# The mocks record their calls there.
MOCK_LOG = ["/var/lib/standin/calls"]
DISK = "/dev/disk/by-id/ata-A"
CEPH = '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\npools = ["guests"]\n'


@pytest.fixture(scope="module")
def fresh() -> Iterator[Sandbox]:
    with Nodes(describe_nodes("pve-9", 2, tables=OBJECTS), ["pve1"], system="pve-9:iso") as nodes:
        yield nodes["pve1"]


@pytest.mark.core
def test_plan_is_read_only_on_a_fresh_node(fresh: Sandbox) -> None:
    assert_read_only(fresh, support.PLACE, "plan", MOCK_LOG)


@pytest.mark.parametrize(
    "command",
    [
        "sysctl -w net.ipv4.ip_forward=1",
        "ip link set eth0 mtu 1400",
        "echo x >>/etc/hosts",
        "touch /run/x",
        "systemctl stop cron",
        "pveum groupadd intruders",
        'kill -CONT "$(cat /run/sshd.pid)"',
    ],
)
def test_a_hidden_change_in_a_step_is_noticed(fresh: Sandbox, command: str) -> None:
    step = "\nstep_host() {\n"
    support.edit(fresh, (step, f"{step}({command}) >/dev/null 2>&1\n"), to="/root/bad.sh")
    done = run_confined(fresh, "sh", "/root/bad.sh", "check", "--only", "host", writable=MOCK_LOG)
    assert done.status == 0 and done.denied_calls != [], done.output


@pytest.mark.parametrize("target", ["pve-9", "alt-p10"])
@pytest.mark.weekly
def test_check_plan_and_verify_are_read_only_before_and_after_apply(target: str) -> None:
    require_system(target)
    has_ceph = target == "pve-9"
    own = [f'ceph_disks = ["{DISK}"]' if has_ceph else "", ""]
    with Nodes(describe_nodes(target, own, tables=OBJECTS + (CEPH if has_ceph else ""))) as nodes:
        for name, box in nodes.node.items():
            install_ceph(box, DISK)
            # verify calls "pvesm status", which activates storages. On a real node pvestatd has done so already.
            box.run("pvesm status")
            script = f"/root/{name}.sh"
            for command in ("check", "plan"):
                assert_read_only(box, script, command, MOCK_LOG)
            if box.exists("/etc/pve/local"):
                assert_read_only(box, script, "verify", MOCK_LOG)
            else:
                # pve-cluster does not run on a new ALT node, so verify stops there.
                done = run_confined(box, "sh", script, "verify", writable=MOCK_LOG)
                assert done.denied_calls == [] and "# id: cluster.down" in done.output, done.output
        nodes.form()
        for command in ("check", "plan", "verify"):
            assert_read_only(nodes["pve1"], support.PLACE, command, MOCK_LOG)
