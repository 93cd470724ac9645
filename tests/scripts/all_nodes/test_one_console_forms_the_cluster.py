"""all_nodes.sh creates a cluster and joins nodes from one console, through real sshd and root's password."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from sandbox.machine import Machine
from sandbox.waiting import wait_until

from scripts.medium import ALL_NODES, MOUNT, Medium
from scripts.nodes import ANSWERS, PASSWORD, Nodes, describe_plain_nodes

pytestmark = pytest.mark.sandbox

APPLY = f"{ALL_NODES} apply"
ISO = "pve-9:iso-lvm"


def describe(count: int) -> str:
    return describe_plain_nodes("pve-9", count)


def is_member(node: Machine) -> bool:
    return node.run("test -e /etc/pve/corosync.conf").status == 0


def list_temporary_keys(node: Machine) -> str:
    return node.run("grep ' joins$' /root/.ssh/authorized_keys").stdout


@pytest.fixture
def nodes() -> Iterator[Nodes]:
    with Nodes(describe(3), system=ISO) as fresh:
        yield fresh


@pytest.mark.core
def test_the_first_node_forms_the_cluster_and_a_member_adds_a_node(nodes: Nodes, tmp_path: Path) -> None:
    first = Medium(nodes["pve1"], tmp_path)
    first.carry(describe(2))
    output = first.run(0, APPLY, ANSWERS)
    assert output.count("'s password:") == 1 and output.count("key fingerprint is") == 1
    summary, _ = output.split("Type yes")
    assert "Irreversible: pve1: create cluster mypve pve2: join cluster mypve through pve1" in summary
    assert "q: cancel" not in output and "pvecm add" not in summary
    assert output.endswith("As described, and no fault was found: pve1, pve2.")
    first.fetch_report()
    first.pvegen(0, "receipts", "mypve.report")

    first.console = nodes["pve2"]
    first.carry(describe(3), with_runbook=True)
    assert first.run(0, APPLY, ANSWERS).endswith("As described, and no fault was found: pve1, pve2, pve3.")
    for node in nodes.node.values():
        assert is_member(node) and list_temporary_keys(node) == ""
        assert node.run(f"grep -r -l -w -e {PASSWORD} /run/pvegen /root/.ssh {MOUNT}/mypve.report").stdout == ""
        assert node.run("pgrep -f 'all-nodes.*socke[t]'").stdout == ""


@pytest.mark.weekly
def test_the_same_command_finishes_after_a_wrong_password_despite_a_lost_login(nodes: Nodes, tmp_path: Path) -> None:
    medium = Medium(nodes["pve1"], tmp_path)
    medium.carry(describe(2))
    before_second_prompt = medium.run(1, APPLY, ANSWERS | {"assword": "wrong"}).split("'s password:")[1]
    assert "Permission denied" in before_second_prompt
    assert not is_member(nodes["pve1"])

    has_join_lock = "[ -e /etc/pve/priv/pvegen-join ]"
    close_login = "ssh -S /run/pvegen/all-nodes/pve2.socket -O exit pve2"
    output = medium.run(0, f"(until {has_join_lock}; do sleep 0.05; done; {close_login}) & exec {APPLY}", ANSWERS)
    assert "The login to pve2 was lost" in output
    assert is_member(nodes["pve2"])
    wait_until(lambda: list_temporary_keys(nodes["pve1"]) == "", "the temporary key is gone")


@pytest.mark.weekly
def test_a_reinstalled_first_node_creates_no_second_cluster(nodes: Nodes, tmp_path: Path) -> None:
    nodes["pve2"].run("systemctl start pve-cluster && pvecm create mypve").check()
    medium = Medium(nodes["pve1"], tmp_path)
    medium.carry(describe(2))
    assert medium.run(1, f"{APPLY} --node pve1", ANSWERS).endswith("pvegen diff --runbook DIR --replaced pve1")
    assert not is_member(nodes["pve1"])


@pytest.mark.weekly
def test_a_described_host_key_is_not_asked_for_and_no_other_is_accepted(nodes: Nodes, tmp_path: Path) -> None:
    def pin_key_of(name: str) -> str:
        keys = nodes[name].run("cat /etc/ssh/ssh_host_*_key.pub").stdout.splitlines()
        return describe_plain_nodes("pve-9", ["", f"ssh_host_keys = {json.dumps(keys)}"])

    medium = Medium(nodes["pve1"], tmp_path)
    medium.carry(pin_key_of("pve3"))
    output = medium.run(1, f"{ALL_NODES} check", ANSWERS)
    assert "Host key verification failed" in output and "password:" not in output
    medium.carry(pin_key_of("pve2"))
    output = medium.run(4, f"{ALL_NODES} check", ANSWERS)
    assert "pvecm add" in output and "fingerprint" not in output
