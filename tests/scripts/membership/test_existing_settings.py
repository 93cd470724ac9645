"""Settings that were made manually stop a cluster from being formed, until the printed commands have changed them."""

from __future__ import annotations

import pytest
from helpers.messages import has_failure, has_script_message
from helpers.quorum_support import add_quorum_options, extract_edit

from scripts import join_api_support
from scripts.join_support import authorize_joiner
from scripts.nodes import Nodes, describe_plain_nodes
from scripts.qdevice_support import install_qdevice
from scripts.support import Run, build

pytestmark = pytest.mark.sandbox

CONF = "/etc/pve/corosync.conf"
QDEVICE = '[qdevice]\naddress = "10.0.0.9"\n'


def get_advice(run: Run) -> str:
    return "\n".join(point.yaml["help"] for point in run.tap.failures() if "help" in (point.yaml or {}))


@pytest.mark.parametrize("line", ["Port 2222", "ListenAddress 127.0.0.1"])
def test_no_cluster_is_created_until_sshd_listens_on_port_22(line: str) -> None:
    with Nodes(describe_plain_nodes("pve-9", 2), ["pve1"]) as nodes:
        box = nodes["pve1"]
        box.run(f"sed -i '1i {line}' /etc/ssh/sshd_config && systemctl restart ssh").check()
        refused = nodes.apply("pve1").expect(78)
        assert has_failure(refused.stdout, "ssh.port") and f"/etc/ssh/sshd_config:1:{line}" in refused.stdout
        box.run(get_advice(refused).partition("\n")[2]).check()
        assert box.run("ssh-keyscan -T 30 10.0.0.251").stdout
        nodes.call("pve1", "check").expect(2)


def test_a_qdevice_and_a_third_node_wait_until_two_node_is_removed() -> None:
    with Nodes(describe_plain_nodes("pve-9", 3)) as nodes:
        member = nodes["pve1"]
        nodes.apply("pve1").expect(0)
        member.run(f"cat >{CONF}", stdin=add_quorum_options(member.read(CONF), "two_node: 1")).check()
        for name in ("pve2", "pve3"):
            authorize_joiner(nodes, name)
        nodes.apply("pve2").expect(0)
        refused = nodes.apply("pve3").expect(78)
        assert has_script_message(refused.stdout, "join.quorum_options"), str(refused)

        second = nodes["pve2"]
        install_qdevice(second)
        second.put("/root/pve2.sh", build(describe_plain_nodes("pve-9", 2, tables=QDEVICE))["pve2"])
        assert has_failure(second.run("sh /root/pve2.sh check --only qdevice").stdout, "qdevice.options")

        member.run(extract_edit(get_advice(refused))).check()
        assert "two_node" not in member.read(CONF)


@pytest.mark.weekly
def test_a_join_through_the_api_reads_the_options_from_the_system_report() -> None:
    with join_api_support.start_pair() as nodes:
        member = nodes["pve1"]
        conf = member.read(CONF).replace("quorum_votes: 1", "quorum_votes: 2")
        edited = add_quorum_options(conf, "auto_tie_breaker: 1", "last_man_standing: 1")
        member.run(f"cat >{CONF}", stdin=edited).check()
        refused = join_api_support.join(nodes, "pve2").expect(78)
        number = edited.splitlines().index("  last_man_standing: 1") + 1
        assert f"{CONF}:{number}: last_man_standing: 1" in refused.stdout
