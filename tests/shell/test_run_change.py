"""`pvegen run apply` where the running cluster is another one than was built: it goes the way of a change's runbook."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest
import tomli_w
from helpers.change_steps_support import Cluster
from helpers.change_support import SECOND, described
from helpers.run_support import NODES, Desk


def play(folder: Path, built: str, members: int) -> Desk:
    """A desk that has built this, with a running cluster of so many nodes."""
    desk = Desk(folder)
    manifest = folder / "dist/mypve/manifest.toml"
    data = tomllib.loads(manifest.read_text())
    manifest.write_text(tomli_w.dumps({**data, "stated": tomllib.loads(built)}))
    cluster = Cluster(folder / "real", "", members)
    for name in NODES[:members]:
        (desk.box(name) / "etc/pve/corosync.conf").write_bytes(cluster.conf.read_bytes())
        (desk.box(name) / "etc/pve/.members").write_bytes((cluster.pve / ".members").read_bytes())
    return desk


def put(desk: Desk, name: str) -> str:
    return (desk.box(name) / "root/change.sh").read_text()


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "real").mkdir()
    return tmp_path


def test_all_nodes_get_the_addresses_of_a_new_link_and_people_the_rest(folder: Path) -> None:
    desk = play(folder, described(1, 2, 3, more=SECOND), 3)
    done = desk.run("apply")
    assert done.returncode == 4 and "The running cluster needs manual steps" in done.stdout
    assert desk.calls() == {name: ["apply --only address --quiet"] for name in NODES}
    assert "links +1 'pve1 0=10.0.0.1 1=10.1.0.1' 'pve2 0=10.0.0.2 1=10.1.0.2'" in put(desk, "pve3")
    # The file's date tells an old machine from a new one.
    before = (desk.box("pve1") / "root/change.sh").stat().st_mtime_ns
    assert desk.run("apply").returncode == 4
    assert (desk.box("pve1") / "root/change.sh").stat().st_mtime_ns == before


def test_nothing_is_done_while_a_node_is_in_the_cluster_that_is_not_described(folder: Path) -> None:
    desk = play(folder, described(1, 2, 3), 3)
    for name in NODES:
        path = desk.box(name) / "etc/pve/corosync.conf"
        path.write_text(path.read_text().replace("name: pve3", "name: old3"))
    # pve3 itself is a new machine, which would join.
    (desk.box("pve3") / "etc/pve/corosync.conf").unlink()
    done = desk.run("apply")
    assert done.returncode == 4 and "On pve1: scp /root/change.sh root@old3:" in done.stdout
    assert desk.calls() == {name: [] for name in NODES} and "'old3 is removed from the cluster' out old3" in put(
        desk, "pve1"
    )


def test_a_new_machine_under_the_name_of_a_member_waits_until_the_old_one_is_out(folder: Path) -> None:
    desk = play(folder, described(1, 2, 3), 3)
    (desk.box("pve2") / "etc/pve/corosync.conf").unlink()
    assert desk.run("apply").returncode == 4 and desk.calls()["pve1"] == []
    assert "out pve2" in put(desk, "pve1")
    # One whose /etc/pve is only away is no new machine.
    (desk.box("pve2") / "etc/corosync").mkdir()
    (desk.box("pve2") / "etc/corosync/authkey").touch()
    assert desk.run("apply").returncode == 0 and desk.calls()["pve1"] == ["apply --quiet"]


def test_what_is_left_of_a_node_holds_nothing_up_and_is_named(folder: Path) -> None:
    desk = play(folder, described(1, 2, 3), 3)
    (desk.box("pve1") / "etc/pve/nodes/pve4").mkdir(parents=True)
    done = desk.run("apply")
    assert done.returncode == 0 and "The cluster still has data of a node that was removed." in done.stdout
    assert desk.calls() == {name: ["apply --quiet"] for name in NODES}
    assert "'the files of pve4 are removed from /etc/pve' clean pve4" in put(desk, "pve1")


def test_a_cluster_as_it_was_built_needs_nobody(folder: Path) -> None:
    desk = play(folder, described(1, 2, 3), 3)
    assert desk.run("apply").returncode == 0 and desk.calls() == {name: ["apply --quiet"] for name in NODES}
