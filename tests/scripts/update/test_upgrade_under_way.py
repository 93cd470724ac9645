"""The node script during and after a major upgrade or a planned stop, and HA rules that have to wait."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from pvegen.node_output.receipts import tasks
from pvegen.node_output.receipts.parser import parse_receipt
from pvegen.remote.planned_stop import power_message
from scripts.nodes import Nodes, describe_plain_nodes
from scripts.scheduled_check_support import fetch_subjects, inject_drift, run_scheduled_check
from scripts.workstation import SSHWorkstation

pytestmark = pytest.mark.sandbox

MARKER = "/etc/pve/pvegen-upgrade"
GROUPS = "/etc/pve/ha/groups.cfg"
TABLES = """
[watch]
patience = 10
[[role]]
name = "Monitoring"
privileges = ["VM.Audit"]
[[ha.resource]]
sid = "vm:100"
[[ha.rule]]
rule = "ha-group-fast"
type = "node-affinity"
resources = ["vm:100"]
nodes = ["pve1"]
"""
DESCRIPTION = describe_plain_nodes("pve-9", 2) + TABLES
ROLE_DRIFT = ("pveum rolemod Monitoring --privs Sys.Audit", "pveum rolemod Monitoring --privs VM.Audit")


@pytest.fixture(scope="module")
def cluster() -> Iterator[Nodes]:
    """Yields the first node of a cluster, with a guest. The second node has not joined."""
    with Nodes(DESCRIPTION, ["pve1"]) as nodes:
        nodes.apply("pve1").expect(0)
        identity = "smbios1: uuid=00000000-0000-4000-8000-000000000100\n"
        nodes["pve1"].put("/etc/pve/nodes/pve1/qemu-server/100.conf", identity)
        nodes.apply("pve1", "--only", "ha").expect(0)
        yield nodes


def test_cluster_objects_are_left_alone_during_an_upgrade(cluster: Nodes) -> None:
    box = cluster["pve1"]
    with inject_drift(box, *ROLE_DRIFT), inject_drift(box, f"touch {MARKER}", f"rm {MARKER}"):
        checked = cluster.call("pve1", "check").expect(0)
        assert "role/Monitoring # SKIP an upgrade is under way" in checked.stdout
        assert (run_scheduled_check(box).status, fetch_subjects(box)) == (0, [])
        assert "role/Monitoring # TODO by hand" in cluster.apply("pve1").expect(2).stdout
        assert cluster.call("pve1", "check", "--only", "access").expect(2).changes == 1


def test_a_planned_stop_fails_verify_but_apply_still_revokes_a_privilege(cluster: Nodes, tmp_path: Path) -> None:
    box, folder = cluster["pve1"], "/etc/pve/pvegen-update"
    with inject_drift(box, f"mkdir {folder}; touch {folder}/pve2.stop", f"rm -r {folder}"):
        box.run(ROLE_DRIFT[0]).check()
        cluster.apply("pve1").expect(0)
        assert "Sys.Audit" not in box.read("/etc/pve/user.cfg")
        workstation = SSHWorkstation(cluster, tmp_path)
        for command, status in (("status", 1), ("verify", 4)):
            done = workstation.pvegen(command, "--node", "pve1", "--no-lint")
            assert done.returncode == status and power_message("in_progress") in done.stdout, done


def test_a_node_with_the_other_release_names_the_upgrade(cluster: Nodes) -> None:
    box, version = cluster["pve1"], "/etc/debian_version"
    start = f"cp {version} /run/version; echo 12.9 >{version}; touch {MARKER}; mkdir /etc/pve/pvegen-update"
    with inject_drift(box, start, f"cp /run/version {version}; rm -r {MARKER} /etc/pve/pvegen-update"):
        refused = cluster.call("pve1", "plan", "/run/plan", "--only", "time", "--receipt", "/root/r").expect(78)
        assert tasks.is_waiting_for_upgrade(parse_receipt("", box.read("/root/r").encode()))
        assert "# id: upgrade.other_release" in refused.stdout and "need.release" not in refused.stdout
        box.run("touch /etc/pve/pvegen-update/pve1").check()
        assert (run_scheduled_check(box).status, fetch_subjects(box)) == (0, [])


def test_rules_wait_until_the_groups_are_converted(cluster: Nodes) -> None:
    box, rules = cluster["pve1"], "/etc/pve/ha/rules.cfg"
    box.run(f"mv {rules} /run/rules; printf 'group: fast\\n\\tnodes pve1\\n' >{GROUPS}").check()
    assert "# id: ha.groups" in cluster.call("pve1", "verify", "--only", "ha").expect(1).stdout
    # This stands for the HA manager.
    done = box.run(f"""sh /root/pve1.sh apply --only ha --tap >/run/said &
        until grep -q 'to convert' /run/said || ! kill -0 $!; do sleep 0.1; done
        cp /run/rules {rules}; rm {GROUPS}; wait $! && cat /run/said""").check()
    assert "to convert" in done.stdout and "changed:" not in done.stdout


def test_a_manual_check_reports_at_once_and_a_scheduled_one_waits(cluster: Nodes) -> None:
    box = cluster["pve1"]
    with inject_drift(box, *ROLE_DRIFT):
        box.run("""systemctl start pvegen-watch &
            until pid=$(pgrep -x -f 'sleep 10m'); do kill -0 $! || exit 1; sleep 0.1; done
            kill "$(systemctl show -p MainPID --value pvegen-watch)" "$pid"; wait""").check()
        assert fetch_subjects(box) == []
        done = box.run("sh /root/pve1.sh watch now")
        assert done.status == 1 and "role/Monitoring" in done.stdout


def test_an_existing_rule_waits_for_a_node_that_has_not_joined(cluster: Nodes) -> None:
    cluster.rebuild(DESCRIPTION.replace('nodes = ["pve1"]', 'nodes = ["pve1", "pve2"]'))
    done = cluster.apply("pve1", "--only", "ha").expect(0)
    assert done.changes == 0 and "once this exists: node/pve2" in done.stdout
