"""A description with one node is a standalone installation: it has no cluster steps and does not set up SSH."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.nodes import get_node_address, get_root_key, list_leftover_files

pytestmark = pytest.mark.sandbox


@pytest.fixture(scope="module")
def local() -> Iterator[Sandbox]:
    """Yields the node after its first apply."""
    text = support.ONE.format(target="alt-p8")
    with Sandbox("alt-p8", "pve1") as box:
        box.put("/root/pve1.sh", support.build(text)["pve1"])
        support.apply(box).expect(0)
        yield box


def test_a_standalone_script_has_no_cluster_steps(local: Sandbox) -> None:
    listed = support.run(local, "steps", tap=False).expect(0).stdout.split("\n")
    names = {line.split()[0] for line in listed if line}
    assert not names & {"ssh", "trust", "create", "join"}
    assert {"host", "time", "bridge", "names", "services", "manager"} <= names


def test_cluster_commands_are_usage_errors(local: Sandbox) -> None:
    for call in ("keys", "admit", "close"):
        assert support.run(local, call, tap=False).status == 64, call


def test_verify_passes_and_the_web_interface_responds(local: Sandbox) -> None:
    seen = support.verify(local).expect(0)
    assert seen.tap.find("the API responds on https://10.0.0.251:8006").ok
    words = "printf 'GET /api2/json/version HTTP/1.0\\r\\n\\r\\n' | openssl s_client -quiet -connect 10.0.0.251:8006"
    assert local.run(words).stdout.startswith("HTTP/1.")


def test_ssh_keys_and_cluster_files_are_not_touched(local: Sandbox) -> None:
    """Proxmox VE creates root's key when its services start. It would also enable root login, so the script keeps
    that setting.
    """
    ours = [line.split()[-1] for line in local.read(f"{support.STATE}/alone/paths").splitlines()]
    assert [path for path in ours if "ssh" in path or "/var/lib/corosync" in path] == ["/etc/openssh/sshd_config"]
    assert {words[1] for words in local.calls("pvecm")} <= {"updatecerts"}
    assert not local.exists("/etc/pve/corosync.conf")
    commands = re.findall(r"^ *# \+ (.*)$", local.read(f"{support.LOG}/alone.log"), re.M)
    assert [command for command in commands if "ssh" in command] == ["systemctl reload-or-restart sshd"]


def test_verify_waits_for_a_unit_that_is_still_starting(local: Sandbox) -> None:
    """This happens right after a boot. Here the unit finishes starting once the script has queried it twice."""
    own = local.read("/usr/lib/systemd/system/pvestatd.service")
    local.run("systemctl stop pvestatd").check()
    asked = "until [ $(grep -c -e ',Job' /var/lib/standin/calls) -ge 2 ]; do sleep 0.05; done"
    local.put("/tmp/comes", f"#!/bin/sh\n{asked}\n", 0o755)
    local.set_unit("pvestatd", Type="oneshot", RemainAfterExit="yes", ExecStart="/tmp/comes")
    local.forget_calls()
    local.run("systemctl start pvestatd >/dev/null 2>&1 &").check()
    local.run("until systemctl show -p ActiveState pvestatd | grep -q activating; do sleep 0.05; done").check()
    support.verify(local).expect(0)
    local.run("systemctl stop pvestatd").check()
    local.put("/usr/lib/systemd/system/pvestatd.service", own)
    local.run("systemctl start pvestatd").check()


def test_a_second_apply_changes_nothing(local: Sandbox) -> None:
    before = support.take_snapshot(local, skip=[support.LOG])
    local.forget_calls()
    assert support.apply(local).expect(0).changes == 0
    assert support.list_unit_changes(local) == []
    assert support.diff_snapshots(before, support.take_snapshot(local, skip=[support.LOG])) == []
    assert list_leftover_files(local) == []


def test_the_node_passes_verify_after_a_reboot(local: Sandbox) -> None:
    local.reboot()
    support.verify(local).expect(0)
    assert support.apply(local).expect(0).changes == 0


@pytest.mark.weekly
def test_a_standalone_node_can_become_the_first_node_of_a_cluster(local: Sandbox) -> None:
    """A second node is added to the description. apply adds the missing configuration and keeps the rest."""
    table = f'\n[[node]]\nname = "pve2"\naddress = "{get_node_address(2)}/24"\nnic = "eth0"\n'
    private, public = get_root_key("pve1")
    local.put("/root/.ssh/id_rsa", private, 0o600)
    local.put("/root/.ssh/id_rsa.pub", public)
    local.put("/root/pve1.sh", support.build(support.ONE.format(target="alt-p8") + table)["pve1"])
    support.apply(local).expect(0)
    support.verify(local).expect(0)
    assert '"alone"' in local.read("/etc/pve/.members")
