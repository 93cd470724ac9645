"""Tests that "PermitRootLogin yes", which pvecm writes in every major version, never takes effect."""

from __future__ import annotations

import re

import pytest
from sandbox import Sandbox
from sandbox.requirements import require_system

from scripts.nodes import ANSWERS, Nodes, describe_plain_nodes, read_root_login_settings
from scripts.plan_support import PLAN, make_plan

pytestmark = pytest.mark.sandbox

ONLY = ("--only", "root-login")


def get_sshd_config_path(box: Sandbox) -> str:
    return "/etc/ssh/sshd_config" if box.exists("/etc/debian_version") else "/etc/openssh/sshd_config"


def count_pvecm_lines(box: Sandbox) -> int:
    """Returns the number of PermitRootLogin lines in pvecm's format. In pvegen's own line, the keyword is quoted."""
    return len(re.findall(r"^PermitRootLogin yes$", box.read(get_sshd_config_path(box)), re.MULTILINE))


@pytest.mark.parametrize("target", ["pve-9"])
def test_the_permit_root_login_line_from_pvecm_never_takes_effect(target: str) -> None:
    require_system(target)
    with Nodes(describe_plain_nodes(target), system=target) as nodes:
        first = nodes["pve1"]
        path = get_sshd_config_path(first)
        own = re.sub(r"(?m)^#PermitRootLogin", "PermitRootLogin", first.read(path))
        first.put(path, own)
        second = nodes["pve2"]
        without = re.sub(r"(?m)^#PermitRootLogin.*\n", "", second.read(path))
        second.put(path, without)
        assert own != without and [count_pvecm_lines(box) for box in (first, second)] == [0, 0]
        nodes.form()
        nodes.call("pve1", "close").expect(0)
        # Create has replaced a line, and add has appended one where there was none.
        assert [count_pvecm_lines(box) for box in (first, second)] == [1, 1]
        for name, box in nodes.node.items():
            assert read_root_login_settings(box)[0] == "prohibit-password"
            nodes.verify(name).expect(0)
            assert nodes.apply(name).expect(0).changes == 0


def test_apply_restores_the_root_login_after_pvecm_has_overwritten_an_old_block() -> None:
    """Up to 0.15.0, the keyword was only indented. pve-cluster 9.1.16 replaces such a line."""
    with Nodes(describe_plain_nodes("pve-9"), ["pve1"], system="pve-9") as nodes:
        box = nodes["pve1"]
        path = get_sshd_config_path(box)
        original = box.read(path)
        nodes.apply("pve1").expect(0)
        marker = "pvegen mypve: root login"
        box.put(path, f"# BEGIN {marker}\nPermitRootLogin yes\n# END {marker}\n{original}")
        box.run("systemctl reload-or-restart ssh").check()
        assert read_root_login_settings(box)[0] == "yes"
        nodes.call("pve1", "verify", "--only", "root-login").expect(1)
        nodes.call("pve1", "apply", "--only", "root-login").expect(0)
        assert read_root_login_settings(box)[0] == "prohibit-password"
        nodes.call("pve1", "verify", "--only", "root-login").expect(0)


@pytest.mark.weekly
@pytest.mark.parametrize("target", ["alt-p8"])
def test_a_later_pvecm_edit_does_not_change_the_effective_root_login(target: str) -> None:
    """When a node is removed manually and joins again, pvecm sets every line that it recognizes to yes."""
    require_system(target)
    with Nodes(
        describe_plain_nodes(target, tables='[ssh]\nroot_login = "prohibit-password"\n'), ["pve1"], system=target
    ) as nodes:
        box = nodes["pve1"]
        nodes.apply("pve1").expect(0)
        path = get_sshd_config_path(box)
        box.put(
            path, re.sub(r"(?m)^#?PermitRootLogin.*", "PermitRootLogin yes", box.read(path)) + "\nPermitRootLogin yes\n"
        )
        unit = "ssh" if target.startswith("pve-") else "sshd"
        box.run(f"systemctl reload-or-restart {unit}").check()
        assert read_root_login_settings(box)[0] == "prohibit-password"
        nodes.verify("pve1").expect(0)
        assert nodes.apply("pve1").expect(0).changes == 0


@pytest.mark.weekly
@pytest.mark.parametrize("target", ["alt-p11"])
def test_rollback_restores_sshd_config_after_leaving_a_single_node_cluster(target: str) -> None:
    """The node leaves with the commands that rollback prints. The edit by pvecm is then reverted with the rest."""
    require_system(target)
    with Nodes(describe_plain_nodes(target, 2), ["pve1"], system=target) as nodes:
        box = nodes["pve1"]
        before, was = box.read(get_sshd_config_path(box)), read_root_login_settings(box)
        nodes.apply("pve1").expect(0)
        output = nodes.call("pve1", "rollback").expect(0).stdout
        commands = re.findall(r"^# ((?:systemctl|pmxcfs|rm|killall) .*)$", output, re.MULTILINE)
        assert len(commands) == 6, output
        for command in commands:
            box.run(command).check()
        nodes.call("pve1", "rollback").expect(0)
        assert (box.read(get_sshd_config_path(box)), read_root_login_settings(box)) == (before, was)
        # The copies of the cluster's state may be all that is left of it.
        assert box.run("ls -A /var/lib/pvegen/*").stdout.split() == ["copies"]


@pytest.mark.weekly
def test_a_failed_join_is_rolled_back_completely() -> None:
    """`pvecm add` edited sshd_config before it failed."""
    with Nodes(describe_plain_nodes("alt-p11", 2)) as nodes:
        nodes.apply("pve1").expect(0)
        box = nodes["pve2"]
        before = box.read(get_sshd_config_path(box))
        nodes.prepare("pve2")
        nodes["pve1"].fail("pvecm-addnode")
        nodes.call("pve1", "admit").expect(0)
        assert nodes.apply("pve2", answers=ANSWERS).status == 1
        assert count_pvecm_lines(box) == 1
        nodes.call("pve2", "rollback").expect(0)
        assert box.read(get_sshd_config_path(box)) == before
        # The copies of the cluster's state may be all that is left of it.
        assert box.run("ls -A /var/lib/pvegen/*").stdout.split() == ["copies"]


@pytest.mark.weekly
@pytest.mark.parametrize("is_remembered", [True, False], ids=["current block", "block of 0.16.0"])
def test_deleting_root_login_restores_the_value_that_pvecm_has_overwritten(is_remembered: bool) -> None:
    text = describe_plain_nodes("pve-9", 2, tables='[ssh]\nroot_login = "yes"\n')
    with Nodes(text, ["pve1"], system="pve-9") as nodes:
        box = nodes["pve1"]
        nodes.apply("pve1").expect(0)
        assert count_pvecm_lines(box) == 1
        if not is_remembered:
            box.run(f"sed -i '/^# Without ssh/d' {get_sshd_config_path(box)}").check()

        nodes.rebuild(describe_plain_nodes("pve-9", 2))
        assert "ssh/root-login # TODO by plan" in nodes.apply("pve1", *ONLY).expect(0).stdout
        assert read_root_login_settings(box)[0] == "yes"
        nodes.call("pve1", "verify", *ONLY).expect(1)
        make_plan(box, *ONLY, path="/root/pve1.sh")
        nodes.apply("pve1", *ONLY, "--plan", PLAN).expect(0)
        assert read_root_login_settings(box)[0] == "prohibit-password"
        nodes.call("pve1", "verify", *ONLY).expect(0)
