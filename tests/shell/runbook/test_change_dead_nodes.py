"""How change.sh removes members while several are dead, and what it saves of their directories."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers.change_steps_support import MockCluster, create_mock_cluster
from helpers.change_support import QDEVICE, SECOND_LINK, describe_cluster
from helpers.library_support import write_files

pytestmark = pytest.mark.not_quick

FIVE_NODES = describe_cluster(1, 2, 3, 4, 5)
POWER_OFF, REMOVE, CLEAN = "3", "4", "5"
STOP_HA, START_HA = ["stop pve-ha-lrm here", "stop pve-ha-crm here"], ["start pve-ha-crm here", "start pve-ha-lrm here"]


def lose_nodes(folder: Path, count: int, alive: int) -> MockCluster:
    """Returns a cluster whose last nodes are dead and no longer described. A minority has lowered the votes."""
    numbers = range(1, count + 1)
    cluster = create_mock_cluster(folder, describe_cluster(*numbers), describe_cluster(*numbers[:alive]))
    for number in numbers[alive:]:
        cluster.set_offline(f"pve{number}")
    if alive * 2 <= count:
        (folder / "expected").write_text(str(alive))
    return cluster


def prepend_to_mock(cluster: MockCluster, program: str, line: str) -> None:
    path = cluster.folder / "bin" / program
    path.write_text(path.read_text().replace("\n", f"\n{line}\n", 1))


def has_quorum(cluster: MockCluster) -> bool:
    return '"quorate": 1' in (cluster.pve / ".members").read_text()


@pytest.mark.parametrize(("count", "alive", "losses"), [(3, 1, 1), (5, 1, 3), (5, 2, 1), (5, 3, 0)])
def test_each_step_ends_with_quorum(tmp_path: Path, count: int, alive: int, losses: int) -> None:
    cluster = lose_nodes(tmp_path, count, alive)
    while due := cluster.get_due_step():
        status, output = cluster.call("pve1", due.split()[0], "anyway")
        assert status == 0 and has_quorum(cluster), output
    assert cluster.conf.read_text().count("nodeid") == alive
    assert [call for call in cluster.calls if "expected" in call] == [f"expected {alive}"] * losses
    assert (STOP_HA[0] in cluster.calls) == bool(losses)


@pytest.mark.parametrize("signal", ["INT", "HUP", "TERM"])
def test_a_signal_leaves_quorum_and_ha_running(tmp_path: Path, signal: str) -> None:
    cluster = lose_nodes(tmp_path, 3, 1)
    prepend_to_mock(cluster, "pvecm", f"[ $1 != delnode ] || kill -{signal} $PPID $$")
    assert cluster.call("pve1", REMOVE, "anyway")[0] == 0
    assert cluster.calls == [*STOP_HA, "delnode pve2", "expected 1", *START_HA]


def test_ha_is_suspended_on_all_online_nodes_and_a_stopped_service_stays_off(tmp_path: Path) -> None:
    cluster = lose_nodes(tmp_path, 5, 2)
    prepend_to_mock(cluster, "systemctl", '[ "$*$remote" != "is-active pve-ha-crm" ] || exec echo inactive')
    cluster.call("pve1", REMOVE, "anyway")
    assert [call.replace("root@10.0.0.", "pve") for call in cluster.calls] == [
        *("stop pve-ha-lrm here", "stop pve-ha-lrm pve2", "stop pve-ha-crm pve2"),
        *("delnode pve3", "expected 2"),
        *("start pve-ha-crm pve2", "start pve-ha-lrm here", "start pve-ha-lrm pve2"),
    ]


@pytest.mark.parametrize(
    ("program", "line", "status"), [("ssh", "exit 255", 78), ("systemctl", "[ $1 != stop ] || exit 1", 1)]
)
def test_no_member_is_removed_unless_ha_is_suspended(tmp_path: Path, program: str, line: str, status: int) -> None:
    cluster = lose_nodes(tmp_path, 5, 2)
    prepend_to_mock(cluster, program, line)
    assert cluster.call("pve1", REMOVE, "anyway")[0] == status
    assert "delnode pve3" not in cluster.calls


def test_a_step_that_cannot_regain_quorum_fails(tmp_path: Path) -> None:
    cluster = lose_nodes(tmp_path, 3, 1)
    prepend_to_mock(cluster, "pvecm", "[ $1 != expected ] || exit 1")
    status, output = cluster.call("pve1", REMOVE, "anyway")
    assert status == 1 and "Run: pvecm expected 1" in output and "Done" not in output
    assert cluster.call("pve1", CLEAN)[0] == 78


def test_a_minority_does_not_lower_the_votes_by_itself(tmp_path: Path) -> None:
    cluster = lose_nodes(tmp_path, 3, 1)
    (tmp_path / "expected").unlink()
    cluster.edit_members('"quorate": 1', '"quorate": 0')
    assert cluster.call("pve1", REMOVE, "anyway")[0] == 78 and cluster.calls == []


def test_the_removal_waits_for_a_stale_lock(tmp_path: Path) -> None:
    cluster = lose_nodes(tmp_path, 3, 2)
    lock = cluster.pve / "priv/lock/file-corosync_conf"
    lock.mkdir(parents=True)
    prepend_to_mock(cluster, "sleep", f'[ "$(stat -c %Y {lock})" != 0 ] || rmdir {lock}')
    prepend_to_mock(cluster, "pvecm", f"[ ! -d {lock} ] || exit 255")
    assert cluster.call("pve1", REMOVE)[0] == 0


@pytest.mark.parametrize(("count", "dead", "status"), [(3, [3], 78), (5, [4, 5], 78), (5, [5], 0)])
def test_a_node_stays_on_if_the_quorum_needs_it(tmp_path: Path, count: int, dead: list[int], status: int) -> None:
    others = range(3, count + 1)
    cluster = create_mock_cluster(tmp_path, describe_cluster(1, 2, *others), describe_cluster(1, *others))
    for number in dead:
        cluster.set_offline(f"pve{number}")
    assert cluster.call("pve2", POWER_OFF)[0] == status


def run_until_refused(cluster: MockCluster) -> str:
    """Runs the due steps, and returns the output of the one that refuses."""
    while True:
        number, node = cluster.get_due_step().split()
        status, output = cluster.call(node, number, "anyway")
        if status:
            assert status == 78, output
            return output


def test_all_dead_members_and_the_qdevice_go_before_a_replacement_joins(tmp_path: Path) -> None:
    text = describe_cluster(1, 2, 3, 4, more=QDEVICE)
    cluster = create_mock_cluster(tmp_path, text, text, "pve3", "pve4")
    cluster.conf.write_text(cluster.conf.read_text().replace("quorum {", "quorum {\n  device {"))
    cluster.set_offline("pve3")
    cluster.set_offline("pve4")
    assert "On pve3: sh pve3.sh apply" in run_until_refused(cluster)
    assert cluster.calls == ["delnode pve3", "delnode pve4", "qdevice remove"]


@pytest.mark.parametrize(
    "new",
    [describe_cluster(1, 2, 3, 4, 5, more=SECOND_LINK), FIVE_NODES.replace("10.0.0.2/", "10.0.0.52/")],
    ids=["link", "address"],
)
def test_corosync_keeps_its_addresses_while_members_are_dead(tmp_path: Path, new: str) -> None:
    cluster = create_mock_cluster(tmp_path, FIVE_NODES, new)
    cluster.set_offline("pve4")
    cluster.set_offline("pve5")
    (tmp_path / "answers").write_text("".join(f"10.1.0.{number}\n" for number in range(1, 6)))
    before = cluster.conf.read_text()
    assert "offline: pve4 pve5" in run_until_refused(cluster).lower()
    assert cluster.conf.read_text() == before


def remove_replaced_node(folder: Path, files: dict[str, str]) -> MockCluster:
    text = describe_cluster(1, 2, 3)
    cluster = create_mock_cluster(folder, text, text, "pve2")
    write_files(cluster.pve / "nodes/pve2", files)
    cluster.set_offline("pve2")
    assert cluster.call("pve1", REMOVE)[0] == 0
    return cluster


def test_the_printed_commands_put_the_settings_of_a_replaced_node_back(tmp_path: Path) -> None:
    settings = {"host.fw": "[RULES]\n", "config": "#New PSU\n", "pveproxy-ssl.key": "SECRET", "it's $(mine)": "x"}
    cluster = remove_replaced_node(tmp_path, settings | {"pve-ssl.key": "SECRET", "pvegen-watch": "old"})
    status, output = cluster.call("pve1", CLEAN)
    [saved] = (tmp_path / "root").iterdir()
    assert status == 0 and "SECRET" not in output and (saved / "README").read_text() in output
    assert saved.stat().st_mode & 0o777 == 0o700
    folder = cluster.pve / "nodes/pve2"
    folder.mkdir()
    commands = [line for line in output.splitlines() if line.startswith("  cp ")]
    subprocess.run(["sh", "-e", "-c", "\n".join(commands)], check=True)
    assert {path.name: path.read_text() for path in folder.iterdir()} == settings


def test_a_directory_that_cannot_be_saved_is_not_deleted(tmp_path: Path) -> None:
    cluster = remove_replaced_node(tmp_path, {"host.fw": "[RULES]\n"})
    (tmp_path / "bin/cp").symlink_to("/bin/false")
    assert cluster.call("pve1", CLEAN)[0] == 78
    assert (cluster.pve / "nodes/pve2/host.fw").exists() and not list((tmp_path / "root").iterdir())
