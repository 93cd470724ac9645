"""pvecm of every series sets PermitRootLogin to yes: in the file, and never in force."""

from __future__ import annotations

import re

import pytest
from sandbox import Sandbox
from sandbox.requirements import require_system

from .nodes import ANSWERS, Nodes, description, login

pytestmark = pytest.mark.sandbox


def sshd_config(box: Sandbox) -> str:
    return "/etc/ssh/sshd_config" if box.exists("/etc/debian_version") else "/etc/openssh/sshd_config"


def of_pvecm(box: Sandbox) -> int:
    """How many lines are as pvecm writes them; ours are indented."""
    return len(re.findall(r"^PermitRootLogin yes$", box.read(sshd_config(box)), re.MULTILINE))


@pytest.mark.parametrize("target", ["pve-9"])
def test_what_pvecm_writes_into_sshd_s_file_never_comes_into_force(target: str) -> None:
    require_system(target)
    with Nodes(description(target), system=target) as nodes:
        first = nodes["pve1"]
        path = sshd_config(first)
        own = re.sub(r"(?m)^#PermitRootLogin", "PermitRootLogin", first.read(path))
        first.put(path, own)
        second = nodes["pve2"]
        without = re.sub(r"(?m)^#PermitRootLogin.*\n", "", second.read(path))
        second.put(path, without)
        assert own != without and [of_pvecm(box) for box in (first, second)] == [0, 0]
        nodes.form()
        nodes.call("pve1", "close").expect(0)
        # Create has replaced a line, and add has appended one where there was none.
        assert [of_pvecm(box) for box in (first, second)] == [1, 1]
        for name, box in nodes.node.items():
            assert login(box)[0] == "prohibit-password"
            nodes.verify(name).expect(0)
            assert nodes.apply(name).expect(0).changes == 0


@pytest.mark.parametrize("target", ["alt-p8"])
def test_pvecm_that_writes_once_more_changes_nothing_in_force(target: str) -> None:
    """As it does when a node is taken out by hand and joins again: every line of the file that it knows is yes."""
    require_system(target)
    with Nodes(
        description(target, tables='[ssh]\nroot_login = "prohibit-password"\n'), ["pve1"], system=target
    ) as nodes:
        box = nodes["pve1"]
        nodes.apply("pve1").expect(0)
        path = sshd_config(box)
        box.put(
            path, re.sub(r"(?m)^#?PermitRootLogin.*", "PermitRootLogin yes", box.read(path)) + "\nPermitRootLogin yes\n"
        )
        unit = "ssh" if target.startswith("pve-") else "sshd"
        box.run(f"systemctl reload-or-restart {unit}").check()
        assert login(box)[0] == "prohibit-password"
        nodes.verify("pve1").expect(0)
        assert nodes.apply("pve1").expect(0).changes == 0


@pytest.mark.ci
@pytest.mark.parametrize("target", ["alt-p11"])
def test_who_leaves_a_cluster_of_one_gets_all_back(target: str) -> None:
    """By the commands that rollback prints. What pvecm has written into sshd's file goes with the rest."""
    require_system(target)
    with Nodes(description(target, 2), ["pve1"], system=target) as nodes:
        box = nodes["pve1"]
        before, was = box.read(sshd_config(box)), login(box)
        nodes.apply("pve1").expect(0)
        told = nodes.call("pve1", "rollback").expect(0).stdout
        commands = re.findall(r"^# ((?:systemctl|pmxcfs|rm|killall) .*)$", told, re.MULTILINE)
        assert len(commands) == 6, told
        for command in commands:
            box.run(command).check()
        nodes.call("pve1", "rollback").expect(0)
        assert (box.read(sshd_config(box)), login(box)) == (before, was)
        # The copies of the cluster's state may be all that is left of it.
        assert box.run("ls -A /var/lib/pvegen/*").stdout.split() == ["copies"]


def test_a_join_that_failed_is_rolled_back_as_a_whole() -> None:
    """pvecm add has written into sshd's file before it failed."""
    with Nodes(description("alt-p11", 2)) as nodes:
        nodes.apply("pve1").expect(0)
        box = nodes["pve2"]
        before = box.read(sshd_config(box))
        nodes.prepare("pve2")
        nodes["pve1"].fail("pvecm-addnode")
        nodes.call("pve1", "admit").expect(0)
        assert nodes.apply("pve2", answers=ANSWERS).status == 1
        assert of_pvecm(box) == 1
        nodes.call("pve2", "rollback").expect(0)
        assert box.read(sshd_config(box)) == before
        # The copies of the cluster's state may be all that is left of it.
        assert box.run("ls -A /var/lib/pvegen/*").stdout.split() == ["copies"]
