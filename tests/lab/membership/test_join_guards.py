"""A filter between two nodes, and a member that is off, on real Proxmox VE with an HA resource."""

import shlex

import pytest
from helpers.messages import has_failure, has_script_message
from scripts.join_support import drop_arriving_udp, force_join_and_follow_advice, get_link_test_program
from scripts.nodes import PASSWORD, is_quorate, read_members
from scripts.support import remove_nic

from lab import real
from lab.cluster import Lab
from lab.descriptions import describe_cluster

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.release]

SLOW = 900


def describe(**more: str) -> str:
    return remove_nic(describe_cluster(real.get_target(), 2, **more))


def start_ha_guest(nodes: Lab) -> str:
    """Starts a guest through HA on pve1, and returns its process ID."""
    member = nodes["pve1"]
    member.run("qm create 100 --kvm 0 --memory 64 && ha-manager add vm:100", timeout=SLOW).check()
    nodes.until(lambda: member.exists("/run/qemu-server/100.pid"), "HA has started the guest", 300, every=2)
    return member.read("/run/qemu-server/100.pid")


def assert_api_join_is_refused(nodes: Lab) -> None:
    nodes.rebuild(describe(cluster='join = "api"'))
    fingerprint = nodes.call("pve1", "fingerprint").expect(0).stdout.split('"')[1]
    refused = nodes.apply("pve2", "--fingerprint", fingerprint, answers={"password on pve1: ": PASSWORD}, timeout=SLOW)
    assert has_script_message(refused.stdout, "join.untested_with_ha", member="pve1"), str(refused)


def assert_link_test_passes_beside_corosync(nodes: Lab) -> None:
    """With two members, corosync holds the port. A further address of pve2 stands for a third node."""
    assert "10.0.0.11:5405" in nodes["pve1"].run("ss -uln").stdout
    program = get_link_test_program(nodes.scripts["pve2"])
    send, answer = (
        shlex.join(["perl", "-e", program, role, "0 10.0.0.11 10.0.0.13 5405"]) for role in ("send", "answer")
    )
    nodes["pve2"].run("ip address add 10.0.0.13/32 dev lo").check()
    done = nodes["pve2"].run(f"ssh -n 10.0.0.11 {shlex.quote(send)} | {answer}")
    assert done.stdout.strip() == "passed 0" and nodes.is_healthy()


def test_a_filtered_join_and_a_run_without_quorum_are_refused() -> None:
    with Lab(describe()) as nodes:
        member, joiner = nodes["pve1"], nodes["pve2"]
        nodes.apply("pve1", timeout=SLOW).expect(0)
        guest_pid = start_ha_guest(nodes)
        assert_api_join_is_refused(nodes)

        nodes.rebuild(describe())
        member.run("cat >>/root/.ssh/authorized_keys", stdin=joiner.read("/root/.ssh/id_rsa.pub")).check()
        joiner.run("ssh-keyscan -T 30 10.0.0.11 >>/root/.ssh/known_hosts").check()
        with drop_arriving_udp(member, "10.0.0.12"):
            refused = nodes.apply("pve2", "--overwrite", timeout=SLOW).expect(78)
        assert has_failure(refused.stdout, "join.links_blocked"), str(refused)
        assert is_quorate(member) and read_members(member) == {"pve1": True}

        # The advised pause also keeps pve1 from being fenced when pve2 is off.
        assert has_script_message(refused.stdout, "join.pause_ha_do", member="pve1")
        member.run("systemctl stop pve-ha-lrm; systemctl stop pve-ha-crm; sleep 30", timeout=SLOW).check()
        with drop_arriving_udp(member, "10.0.0.12"):
            force_join_and_follow_advice(nodes)

        joined = nodes.apply("pve2", timeout=SLOW).expect(0)
        assert not has_script_message(joined.stdout, "join.links_untested")
        nodes.until_whole()
        assert_link_test_passes_beside_corosync(nodes)

        nodes.rebuild(describe(tables='[[group]]\nname = "staff"'))
        joiner.cut_power()
        nodes.until(lambda: not is_quorate(member), "pve1 has lost quorum")
        refused = nodes.apply("pve1", timeout=SLOW).expect(78)
        assert has_script_message(refused.stdout, "quorum.missing", names="pve2"), str(refused)
        assert has_script_message(refused.stdout, "quorum.start_do")
        assert not has_script_message(refused.stdout, "cluster.removed_do")
        nodes.apply("pve1", "--only", "names", timeout=SLOW).expect(0)
        assert member.exists(f"/proc/{guest_pid.strip()}")
