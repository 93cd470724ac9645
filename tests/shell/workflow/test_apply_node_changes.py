"""`pvegen apply` leads through adding, removing and replacing a node."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest
import tomli_w
from helpers.change_steps_support import MockCluster
from helpers.change_support import describe_cluster
from helpers.library_support import write_files
from helpers.messages import has_command_message
from helpers.run_support import NODES
from helpers.workflow_support import User, make_user

pytestmark = pytest.mark.not_quick


@pytest.fixture
def user(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> User:
    made = make_user(tmp_path, monkeypatch, capsys)
    manifest = tmp_path / "dist/mypve/manifest.toml"
    stated = tomllib.loads(describe_cluster(1, 2, 3))
    manifest.write_text(tomli_w.dumps({**tomllib.loads(manifest.read_text()), "stated": stated}))
    return made


def run_cluster(user: User, count: int, *, fresh: str = "", more: str = "") -> None:
    """Gives the nodes a cluster with this many members. `fresh` is a new machine, and `more` ends corosync.conf."""
    cluster = MockCluster(user.host.folder / "real", "", count)
    if fresh in NODES[:count]:
        cluster.set_offline(fresh)
    files = {"corosync.conf": cluster.conf.read_text() + more, ".members": (cluster.pve / ".members").read_text()}
    for name in NODES:
        write_files(user.host.get_node_folder(name) / "etc/pve", files)
    if fresh:
        (user.host.get_node_folder(fresh) / "etc/pve/corosync.conf").unlink()


def refuse_plan(user: User, points: str) -> None:
    user.set_result("pve1", "check", 78, points)
    behaviour = user.host.get_node_folder("pve1") / "behave"
    behaviour.write_text(behaviour.read_text().replace("exit 2", "exit 78"))


def get_change_script(user: User) -> Path:
    return user.host.get_node_folder("pve1") / "root/change.sh"


def expect_manual_steps(user: User, command: str = "apply") -> str:
    """Returns change.sh, after an apply that has stopped before its question."""
    result = user.type(command, "yes")
    assert (result.status, result.questions) == (4, 0), result.lines
    assert not any(map(user.list_applies, NODES))
    return get_change_script(user).read_text()


def test_a_reinstalled_first_node_runs_no_script_without_new_cluster(user: User) -> None:
    run_cluster(user, 3, fresh="pve1")
    for command in ("apply --yes", "apply --yes --node pve1", "plan", "run apply --old-build"):
        result = user.type(command)
        assert result.status == 1 and "move the [[node]] table of pve2 to the top" in result.lines[-1]
    assert not any(user.host.list_calls().values())
    user.type("apply --yes --new-cluster")
    calls = user.host.list_calls()
    assert user.list_applies("pve1") and "--new-cluster" in calls["pve1"][0] and "--new-cluster" not in calls["pve2"][0]


@pytest.mark.parametrize("lost_quorum", ["", "\nid quorum.missing\npoint not ok - no quorum"], ids=["alive", "dead"])
def test_a_removal_is_shown_before_the_question_even_if_a_plan_is_refused(user: User, lost_quorum: str) -> None:
    run_cluster(user, 4)
    refuse_plan(user, f"id cluster.more_members\npoint not ok - more members{lost_quorum}")
    assert " out pve4\n" in expect_manual_steps(user)


def test_a_replacement_is_shown_before_the_question_if_only_the_new_node_is_selected(user: User) -> None:
    run_cluster(user, 3, fresh="pve3")
    assert " out pve3\n" in expect_manual_steps(user, "apply --node pve3")


def test_a_replacement_waits_until_the_files_of_the_old_machine_are_removed(user: User) -> None:
    run_cluster(user, 2, fresh="pve3")
    write_files(user.host.get_node_folder("pve1"), {"etc/pve/nodes/pve3/pve-ssl.pem": ""})
    assert " clean pve3 returns " in expect_manual_steps(user)


def test_a_join_waits_for_the_removal_of_the_qdevice(user: User) -> None:
    run_cluster(user, 2, fresh="pve3", more="net {\n  host: 10.0.0.9\n}\n")
    assert " device ''\n" in expect_manual_steps(user)


def test_saved_guests_are_not_taken_for_a_former_member(user: User) -> None:
    run_cluster(user, 3)
    write_files(user.host.get_node_folder("pve1"), {"etc/pve/nodes/pve3-saved/lxc/100.conf": ""})
    assert user.type("apply --yes").status == 0 and not get_change_script(user).exists()


def test_an_unreachable_node_is_not_told_to_leave(user: User) -> None:
    run_cluster(user, 3)
    user.host.get_node_folder("pve3").rename(user.host.folder / "off")
    result = user.type("apply --yes")
    assert result.status == 1 and not get_change_script(user).exists()
    assert any('"Replace a dead boot disk" in docs/dead-cluster.md' in line for line in result.lines)


@pytest.mark.parametrize("command", ["apply --yes", "plan", "run apply"])
def test_a_node_that_rejects_the_key_may_lack_pve_cluster_and_is_not_dead(
    user: User, command: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("pvegen.remote.login._has_ssh_key", lambda: True)
    run_cluster(user, 3)
    assert user.type("build").status == 0
    (user.host.get_node_folder("pve3") / "shut").touch()
    result = user.type(command)
    output = " ".join(" ".join(result.lines).split())
    assert result.status == 1
    assert output.count("systemctl status pve-cluster") == 1
    assert not has_command_message(output, "run", "replace_node")


def test_an_outdated_description_tells_no_node_to_leave(user: User) -> None:
    run_cluster(user, 4)
    refuse_plan(user, "id need.newest\npoint not ok - older")
    result = user.type("apply --yes")
    assert result.status == 1 and "--take-back" in result.lines[-1] and not get_change_script(user).exists()


@pytest.mark.parametrize(
    "points", ["bail another host", "id need.space\npoint not ok - no space"], ids=["wrong host", "other fault"]
)
def test_no_node_is_told_to_leave_after_an_unrelated_refusal(user: User, points: str) -> None:
    run_cluster(user, 4)
    refuse_plan(user, points)
    assert user.type("apply --yes").status == 1 and not get_change_script(user).exists()


def test_an_online_member_stays_if_ssh_reaches_another_machine(user: User) -> None:
    run_cluster(user, 3)
    (user.host.get_node_folder("pve3") / "etc/pve/corosync.conf").unlink()
    result = user.type("apply --yes")
    assert result.status == 1 and "sees the member pve3 online" in result.lines[-1]
    assert not get_change_script(user).exists()


def test_a_replacement_waits_until_the_old_monitor_is_removed_from_ceph(user: User) -> None:
    run_cluster(user, 2, fresh="pve3")
    write_files(user.host.get_node_folder("pve1"), {"etc/pve/ceph.conf": ""})
    user.host.install_program("ceph", '#!/bin/sh\n[ "$3" = mon ] && echo "0: v2:10.0.0.3:3300/0 mon.pve3"\n')
    assert " no_ceph pve3 returns\n" in expect_manual_steps(user)


def test_the_kept_osds_of_a_replacement_are_no_manual_step(user: User) -> None:
    run_cluster(user, 2, fresh="pve3")
    write_files(user.host.get_node_folder("pve1"), {"etc/pve/ceph.conf": ""})
    user.host.install_program("ceph", '#!/bin/sh\n[ "$4" != ls-tree ] || echo 2\n')
    assert user.type("apply --yes").status == 0 and not get_change_script(user).exists()


def test_the_old_monitor_of_a_removed_node_stays_due_while_another_member_has_yet_to_leave(user: User) -> None:
    run_cluster(user, 2, fresh="pve3")
    (user.host.get_node_folder("pve2") / "etc/pve/corosync.conf").unlink()
    members = user.host.get_node_folder("pve1") / "etc/pve/.members"
    members.write_text(members.read_text().replace('"id": 2, "online": 1', '"id": 2, "online": 0'))
    write_files(user.host.get_node_folder("pve1"), {"etc/pve/ceph.conf": "[mon.pve3]\n"})
    script = expect_manual_steps(user)
    assert script.index(" no_ceph pve3 returns\n") < script.index(" out pve2\n")
