"""Quorum options stop a QDevice, a join and a removal on real Proxmox VE, until the printed commands are typed."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.change_support import build_change_runbook
from helpers.messages import has_failure, has_script_message
from helpers.quorum_support import add_quorum_options, extract_edit
from scripts.nodes import PASSWORD, is_quorate
from scripts.support import remove_nic

from lab import addons, real, states
from lab.advice import collect_advice
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.node import Node
from lab.updating import offer_packages

pytestmark = [pytest.mark.lab, pytest.mark.real]

CONF = "/etc/pve/corosync.conf"
LOCAL_CONF = "/etc/corosync/corosync.conf"
PAIR = ("pve1", "pve2")
QDEVICE = '[qdevice]\naddress = "10.0.0.13"\n'
RESTART = "systemctl restart corosync"
SLOW = 900


def describe(count: int, **more: str) -> str:
    return remove_nic(description(PVE, count, **more))


def wait_for_flags(nodes: Lab, flags: str, *names: str) -> None:
    """Waits until the running corosync of each node has exactly these flags, and the node has the cluster's file."""

    def has_flags(node: Node) -> bool:
        status = node.run(f"cmp {CONF} {LOCAL_CONF} && corosync-quorumtool -s").stdout
        return bool(re.search(rf"(?m)^Flags: +{flags} *$", status)) and is_quorate(node)

    nodes.until(lambda: all(has_flags(nodes[name]) for name in names), f"the flags are {flags}", 180, every=2)


def set_options(node: Node, *options: str) -> None:
    edited = add_quorum_options(node.read(CONF), *options)
    node.run(f"cat >{CONF}.new && mv {CONF}.new {CONF}", stdin=edited).check()


def assert_line_is_named(node: Node, output: str, option: str) -> None:
    number = node.read(CONF).splitlines().index(f"  {option}") + 1
    assert f"{CONF}:{number}: {option} (" in output, output


def type_commands(node: Node, commands: str) -> None:
    print(f"{node.name}# {commands}", flush=True)
    node.run(["bash", "-e"], stdin=commands + "\n", timeout=120).check()


def is_writable(node: Node) -> bool:
    return node.run("mkdir /etc/pve/writable && rmdir /etc/pve/writable").status == 0


def wait_until_writable(nodes: Lab) -> None:
    nodes.until_whole(*PAIR, limit=300)
    nodes.until(lambda: all(is_writable(nodes[name]) for name in PAIR), "/etc/pve is writable")


def restart_corosync(nodes: Lab) -> None:
    for name in PAIR:
        type_commands(nodes[name], RESTART)
        wait_until_writable(nodes)


def install_qdevice_packages(nodes: Lab) -> None:
    """pve3 is the QDevice host until it joins."""
    root = real.find_root()
    assert root
    files = addons.download_packages(root.path, ["corosync-qdevice", "corosync-qnetd"])
    for name, node in nodes.node.items():
        offer_packages(node, *files)
        package = "corosync-qdevice" if name in PAIR else "corosync-qnetd"
        node.run(f"apt-get update && apt-get -y install {package}", timeout=SLOW).check()
    authorize(nodes["pve2"], nodes["pve3"], "10.0.0.13")


def authorize(client: Node, server: Node, address: str) -> None:
    server.run("cat >>/root/.ssh/authorized_keys", stdin=client.read("/root/.ssh/id_rsa.pub")).check()
    host_key = server.read("/etc/ssh/ssh_host_rsa_key.pub")
    client.run("cat >>/root/.ssh/known_hosts", stdin=f"{address} {host_key}").check()


def set_up_qdevice(nodes: Lab) -> None:
    maker = nodes["pve2"]
    set_options(maker, "two_node: 1", "last_man_standing: 1")
    wait_for_flags(nodes, "2Node Quorate WaitForAll", *PAIR)
    restart_corosync(nodes)
    nodes.rebuild(describe(2, tables=QDEVICE))
    refused = nodes.apply("pve2", "--only", "qdevice", timeout=SLOW).expect(78)
    assert has_failure(refused.stdout, "qdevice.options") and "device {" not in maker.read(CONF)
    for option in ("two_node: 1", "last_man_standing: 1"):
        assert_line_is_named(maker, refused.stdout, option)
    type_commands(maker, extract_edit(collect_advice(refused)))
    wait_for_flags(nodes, "Quorate LastManStanding", *PAIR)
    assert RESTART in collect_advice(refused)
    restart_corosync(nodes)
    nodes.apply("pve2", "--only", "qdevice", timeout=SLOW).expect(0)
    restart_corosync(nodes)
    wait_for_flags(nodes, "Quorate Qdevice", *PAIR)


def repair_stopped_corosync(nodes: Lab) -> None:
    """The cluster has both a QDevice and two_node, and its corosync has been restarted."""
    first = nodes["pve1"]
    set_options(first, "two_node: 1")
    nodes.until(lambda: all("two_node" in nodes[name].read(LOCAL_CONF) for name in PAIR), "both nodes have the file")
    for name in PAIR:
        assert nodes[name].run(RESTART, timeout=120).status != 0
    failed = nodes.call("pve1", "verify", "--only", "create", timeout=SLOW)
    assert has_failure(failed.stdout, "quorum.options"), str(failed)
    local_edit = re.search(rf"(?m)^sed .* {LOCAL_CONF}\n{RESTART}$", collect_advice(failed))
    assert local_edit, str(failed)
    for name in PAIR:
        type_commands(nodes[name], local_edit[0])
    wait_until_writable(nodes)
    type_commands(first, extract_edit(collect_advice(failed)))
    nodes.until(lambda: all("two_node" not in nodes[name].read(LOCAL_CONF) for name in PAIR), "two_node is gone")
    restart_corosync(nodes)
    repaired = nodes.call("pve1", "verify", "--only", "create", timeout=SLOW)
    assert has_script_message(repaired.stdout, "quorum.options"), str(repaired)


def join_third_node(nodes: Lab) -> None:
    member = nodes["pve1"]
    set_options(member, "two_node: 1")
    wait_for_flags(nodes, "2Node Quorate WaitForAll", *PAIR)
    nodes.rebuild(describe(3, cluster='join = "api"'))
    fingerprint = nodes.call("pve1", "fingerprint").expect(0).stdout.split('"')[1]
    refused = nodes.apply("pve3", "--fingerprint", fingerprint, answers={"password on pve1: ": PASSWORD}, timeout=SLOW)
    assert has_script_message(refused.stdout, "join.quorum_options"), str(refused)
    assert_line_is_named(member, refused.stdout, "two_node: 1")

    nodes.rebuild(describe(3))
    authorize(nodes["pve3"], member, "10.0.0.11")
    refused = nodes.apply("pve3", timeout=SLOW).expect(78)
    assert_line_is_named(member, refused.stdout, "two_node: 1")
    type_commands(member, extract_edit(collect_advice(refused)))
    wait_for_flags(nodes, "Quorate", *PAIR)
    nodes.apply("pve3", timeout=SLOW).expect(0)
    wait_for_flags(nodes, "Quorate", *nodes.node)


def remove_dead_node(nodes: Lab, folder: Path) -> None:
    """pve1 remains alone, with one vote, and has no quorum for the edit."""
    survivor = nodes["pve1"]
    set_options(survivor, "auto_tie_breaker: 1", "last_man_standing: 1")
    nodes.until(lambda: "auto_tie_breaker" in survivor.read(LOCAL_CONF), "pve1 has the file")
    survivor.put("/root/change.sh", build_change_runbook(folder, describe(2), describe(1))[1]["change.sh"])
    nodes["pve2"].cut_power()
    nodes.until(lambda: not is_quorate(survivor), "pve1 has lost quorum")
    refused = survivor.run("sh /root/change.sh 4", timeout=SLOW)
    assert refused.status == 78 and "pve2" in survivor.read(CONF)
    assert_line_is_named(survivor, refused.stderr, "last_man_standing: 1")
    type_commands(survivor, refused.stderr.partition("On pve1: ")[2].splitlines()[0])
    nodes.until(lambda: is_writable(survivor), "pmxcfs has noticed the loss of pve2")
    type_commands(survivor, extract_edit(refused.stderr))
    type_commands(survivor, RESTART)
    nodes.until(lambda: survivor.run("grep -q '\"online\": 1' /etc/pve/.members").status == 0, "pve1 is connected")
    survivor.run("sh /root/change.sh 4", timeout=SLOW).check()
    assert "pve2" not in survivor.read(CONF)
    type_commands(survivor, RESTART)
    wait_for_flags(nodes, "Quorate( AutoTieBreaker)?", "pve1")


def test_the_printed_edits_allow_a_qdevice_a_join_and_a_removal(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(description(PVE, 2), states.formed_by_pvecm)
    nodes.reinstall("pve3", description(PVE, 3))
    wait_until_writable(nodes)
    install_qdevice_packages(nodes)
    third = nodes.node.pop("pve3")
    set_up_qdevice(nodes)
    repair_stopped_corosync(nodes)
    nodes["pve1"].run("pvecm qdevice remove", timeout=SLOW).check()
    restart_corosync(nodes)
    nodes.node["pve3"] = third
    join_third_node(nodes)

    third.cut_power()
    nodes["pve1"].run("pvecm delnode pve3", timeout=SLOW)
    wait_until_writable(nodes)
    remove_dead_node(nodes, tmp_path)
