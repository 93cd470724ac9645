"""Tests `pvegen run apply` when the running cluster differs from the build: it follows the runbook of the change."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest
import tomli_w
from helpers.change_steps_support import MockCluster
from helpers.change_support import SECOND_LINK, describe_cluster
from helpers.run_support import NODES, MockSshWorkstation

pytestmark = pytest.mark.not_quick


def set_up_cluster(folder: Path, built: str, members: int) -> MockSshWorkstation:
    """Returns a workstation that has built this description, with a running cluster of this many members."""
    admin_host = MockSshWorkstation(folder)
    manifest = folder / "dist/mypve/manifest.toml"
    data = tomllib.loads(manifest.read_text())
    manifest.write_text(tomli_w.dumps({**data, "stated": tomllib.loads(built)}))
    cluster = MockCluster(folder / "real", "", members)
    for name in NODES[:members]:
        (admin_host.get_node_folder(name) / "etc/pve/corosync.conf").write_bytes(cluster.conf.read_bytes())
        (admin_host.get_node_folder(name) / "etc/pve/.members").write_bytes((cluster.pve / ".members").read_bytes())
    return admin_host


def read_change_script(admin_host: MockSshWorkstation, name: str) -> str:
    return (admin_host.get_node_folder(name) / "root/change.sh").read_text()


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "real").mkdir()
    return tmp_path


def test_a_new_link_gets_its_addresses_applied_and_leaves_the_other_steps_manual(folder: Path) -> None:
    admin_host = set_up_cluster(folder, describe_cluster(1, 2, 3, more=SECOND_LINK), 3)
    done = admin_host.run("apply")
    assert done.returncode == 4 and "The running cluster needs manual steps" in done.stdout
    assert admin_host.list_calls() == {name: ["apply --only address --quiet"] for name in NODES}
    assert "links +1 'pve1 0=10.0.0.1 1=10.1.0.1' 'pve2 0=10.0.0.2 1=10.1.0.2'" in read_change_script(
        admin_host, "pve3"
    )
    # The file's modification time distinguishes an old machine from a new one.
    before = (admin_host.get_node_folder("pve1") / "root/change.sh").stat().st_mtime_ns
    assert admin_host.run("apply").returncode == 4
    assert (admin_host.get_node_folder("pve1") / "root/change.sh").stat().st_mtime_ns == before


def test_nothing_is_applied_while_the_cluster_has_an_undescribed_member(folder: Path) -> None:
    admin_host = set_up_cluster(folder, describe_cluster(1, 2, 3), 3)
    for name in NODES:
        path = admin_host.get_node_folder(name) / "etc/pve/corosync.conf"
        for file in (path, path.with_name(".members")):
            file.write_text(file.read_text().replace("pve3", "old3").replace('"ip": "10.0.0.3"', '"ip": "10.0.0.33"'))
    # pve3 itself is a new machine, which would join.
    (admin_host.get_node_folder("pve3") / "etc/pve/corosync.conf").unlink()
    done = admin_host.run("apply")
    assert done.returncode == 4 and "On pve1: scp /root/change.sh root@old3:" in done.stdout
    assert admin_host.list_calls() == {
        name: [] for name in NODES
    } and "'old3 is removed from the cluster' out old3" in read_change_script(admin_host, "pve1")


def test_a_replacement_node_is_not_applied_until_the_old_member_is_removed(folder: Path) -> None:
    admin_host = set_up_cluster(folder, describe_cluster(1, 2, 3), 3)
    (admin_host.get_node_folder("pve2") / "etc/pve/corosync.conf").unlink()
    members = admin_host.get_node_folder("pve1") / "etc/pve/.members"
    members.write_text(members.read_text().replace('"id": 2, "online": 1', '"id": 2, "online": 0'))
    assert admin_host.run("apply").returncode == 4 and admin_host.list_calls()["pve1"] == []
    assert "out pve2" in read_change_script(admin_host, "pve1")
    # A node whose /etc/pve is merely unavailable is not a new machine.
    (admin_host.get_node_folder("pve2") / "etc/corosync").mkdir()
    (admin_host.get_node_folder("pve2") / "etc/corosync/authkey").touch()
    assert admin_host.run("apply").returncode == 0 and admin_host.list_calls()["pve1"] == ["apply --quiet"]


def test_leftovers_of_a_removed_node_are_reported_and_do_not_block_apply(folder: Path) -> None:
    admin_host = set_up_cluster(folder, describe_cluster(1, 2, 3), 3)
    (admin_host.get_node_folder("pve1") / "etc/pve/nodes/pve4").mkdir(parents=True)
    done = admin_host.run("apply")
    assert done.returncode == 0 and "The cluster still has data of a node that was removed." in done.stdout
    assert admin_host.list_calls() == {name: ["apply --quiet"] for name in NODES}
    assert "'the files of pve4 are removed from /etc/pve' clean pve4" in read_change_script(admin_host, "pve1")


def test_a_cluster_that_matches_the_build_needs_no_manual_steps(folder: Path) -> None:
    admin_host = set_up_cluster(folder, describe_cluster(1, 2, 3), 3)
    assert admin_host.run("apply").returncode == 0 and admin_host.list_calls() == {
        name: ["apply --quiet"] for name in NODES
    }


def test_a_leaving_node_gets_the_new_change_script_from_a_member(folder: Path) -> None:
    admin_host = set_up_cluster(folder, describe_cluster(1, 2), 3)
    manifest = folder / "dist/mypve/manifest.toml"
    data = tomllib.loads(manifest.read_text())
    manifest.write_text(tomli_w.dumps({**data, "order": data["order"][:2], "script": data["script"][:2]}))
    (admin_host.get_node_folder("pve3") / "root/change.sh").write_text("echo All steps are done.")
    done = admin_host.run("apply")
    assert done.returncode == 4 and "scp" not in done.stdout
    assert read_change_script(admin_host, "pve3") == read_change_script(admin_host, "pve1")


def test_a_member_is_reached_at_its_old_address_unless_corosync_uses_that(folder: Path) -> None:
    """The description has no links, so only the running corosync.conf can allow the change."""
    admin_host = set_up_cluster(folder, describe_cluster(1, 2, 3).replace("10.0.0.2/", "10.0.0.52/"), 3)
    first, second = map(admin_host.get_node_folder, NODES[:2])
    done = admin_host.run("apply")
    assert done.returncode == 1 and "corosync link 0 (10.0.0.2)" in done.stderr
    assert not (first / "root/change.sh").exists()

    configuration, members = first / "etc/pve/corosync.conf", first / "etc/pve/.members"
    configuration.write_text(configuration.read_text().replace("10.0.0.", "10.1.0."))
    assert admin_host.run("apply").returncode == 4 and (second / "root/pve2.sh").exists()
    script = read_change_script(admin_host, "pve2")
    assert "readdress pve2 10.0.0.2 10.0.0.52 script" in script and "out pve2" not in script

    # The cluster has the new address, but the last steps are still to be done.
    (folder / "10.0.0.52").symlink_to(second)
    members.write_text(members.read_text().replace("10.0.0.2", "10.0.0.52"))
    (first / "etc/pve/nodes/pve2").mkdir(parents=True)
    (first / "etc/pve/nodes/pve2/pvegen-address").write_text("10.0.0.2 10.0.0.52\nchanged\n")
    assert admin_host.run("apply").returncode == 4 and read_change_script(admin_host, "pve2") == script
    assert admin_host.list_calls() == {name: [] for name in NODES}
