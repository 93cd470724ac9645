"""Tests `pvegen diff --runbook`, which lists the manual commands that move a running cluster to a new description."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers import workstation
from helpers.change_support import (
    QDEVICE,
    SECOND_LINK,
    STAYING_OBJECTS,
    STORAGE_AND_USER,
    build_change_runbook,
    describe_cluster,
)
from helpers.messages import has_command_message
from helpers.setup_page import list_page_commands

from pvegen.bundle import archive
from pvegen.compose.update import UPDATE, plan_update_script
from pvegen.runbook.change import HTML, MARKDOWN, SCRIPT
from pvegen.targets import Targets

INSTALL = '[packages]\ninstall = ["tmux"]\n'


@pytest.mark.parametrize(
    ("old", "new", "wanted"),
    [
        (describe_cluster(1, 2, 3), describe_cluster(1, 2), ["leaves pve3", "osds"]),
        (describe_cluster(1, 2), describe_cluster(1, 2, 3), ["comes pve3"]),
        (describe_cluster(1, 2, 3), describe_cluster(1, 2, 3).replace('"10.0.0.3/24"', '"10.0.0.33/24"'), ["leaves pve3", "comes pve3"]),
        (describe_cluster(1, 2), describe_cluster(1, 2, more=SECOND_LINK), ["links"]),
        (describe_cluster(1, 2, more=SECOND_LINK), describe_cluster(1, 2), ["links"]),
        (describe_cluster(1, 2, more=SECOND_LINK), describe_cluster(1, 2, second="10.2.0", more=SECOND_LINK.replace("10.1", "10.2")), ["links"]),
        (describe_cluster(1, 2), describe_cluster(1, 2, more=QDEVICE), ["qdevice"]),
        (describe_cluster(1, 2, more=QDEVICE), describe_cluster(1, 2), ["qdevice"]),
        (describe_cluster(1, 2, more=QDEVICE), describe_cluster(1, 2, 3, more=QDEVICE), ["comes pve3", "qdevice"]),
        (describe_cluster(1, 2, target="pve-8"), describe_cluster(1, 2), ["upgrade"]),
        (describe_cluster(1, 2, more=STAYING_OBJECTS), describe_cluster(1, 2), ["things"]),
        (describe_cluster(1, 2), describe_cluster(1, 2, own="10.9.0"), ["none_stays"]),
        (describe_cluster(1, 2), describe_cluster(1, 2).replace("eth0", "eth3"), []),
    ],
)  # fmt: skip
def test_each_change_produces_its_manual_operations(tmp_path: Path, old: str, new: str, wanted: list[str]) -> None:
    kinds, files = build_change_runbook(tmp_path, old, new)
    assert kinds == wanted
    assert "None" not in files[MARKDOWN] and "<h1>Change runbook for <code>mypve</code></h1>" in files[HTML]
    assert (SCRIPT in files) == (wanted not in ([], ["none_stays"], ["upgrade"]))


@pytest.mark.parametrize(
    ("old", "new", "by_update"),
    [
        ("pve-8", "pve-9", True),
        ("pve-7", "pve-8", True),
        ("pve-7", "pve-9", False),
        ("pve-6", "pve-7", True),
        ("alt-p9", "alt-p10", True),
        ("alt-p10", "alt-p11", True),
        ("alt-p9", "alt-p11", False),
    ],
)
def test_update_sh_is_used_only_for_an_upgrade_to_the_next_release(
    tmp_path: Path, old: str, new: str, by_update: bool
) -> None:
    _, files = build_change_runbook(tmp_path, describe_cluster(1, 2, target=old), describe_cluster(1, 2, target=new))
    assert ("all_nodes.sh update" in files[MARKDOWN]) == by_update
    assert ("following the vendor's upgrade guide" in files[MARKDOWN]) != by_update
    assert ("does not read etcnet" in files[MARKDOWN]) == (new == "alt-p11")
    built = plan_update_script(
        workstation.load_view_from_text(describe_cluster(1, 2, target=new), tmp_path), Targets(None)
    )
    assert UPDATE in built or not by_update


@pytest.mark.not_quick
@pytest.mark.parametrize("new_nodes", [(1, 2), (1, 2, 3, 4)], ids=["leaves", "joins"])
def test_an_undescribed_qdevice_is_only_checked_for(tmp_path: Path, new_nodes: tuple[int, ...]) -> None:
    _, files = build_change_runbook(tmp_path, describe_cluster(1, 2, 3), describe_cluster(*new_nodes))
    assert "must list no Qdevice" in files[MARKDOWN] and "pvecm qdevice" not in files[MARKDOWN]
    assert "\ndo_no_device() {" in files[SCRIPT]
    _, files = build_change_runbook(tmp_path, describe_cluster(1, 2, 3), describe_cluster(*new_nodes, more=QDEVICE))
    assert "must list no Qdevice" not in files[MARKDOWN] and "pvecm qdevice remove" in files[MARKDOWN]


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("tables", "is_manual"),
    [("", False), (QDEVICE, True), ('[firewall]\nmanagement = ["10.0.5.0/24"]\n', True)],
    ids=["plain", "qdevice", "firewall"],
)
def test_diff_announces_manual_steps_only_for_a_join_that_has_some(
    tmp_path: Path, tables: str, is_manual: bool
) -> None:
    (tmp_path / "old.toml").write_text(describe_cluster(1, 2, more=tables))
    (tmp_path / "new.toml").write_text(describe_cluster(1, 2, 3, more=tables))
    shown = workstation.run_pvegen("diff", "new.toml", "--against", "old.toml", cwd=tmp_path).stdout
    assert "pve3.sh" in shown and ("requires manual steps" in shown) == is_manual


@pytest.mark.not_quick
def test_diff_suggests_and_writes_the_change_runbook(tmp_path: Path) -> None:
    (tmp_path / "old.toml").write_text(describe_cluster(1, 2, 3))
    (tmp_path / "new.toml").write_text(describe_cluster(1, 2))
    plain = workstation.run_pvegen("diff", "new.toml", "--against", "old.toml", cwd=tmp_path)
    assert "`pvegen diff --against old.toml --runbook change new.toml` writes the procedure." in plain.stdout
    done = workstation.run_pvegen("diff", "new.toml", "--against", "old.toml", "--runbook", "change", cwd=tmp_path)
    assert (done.returncode, done.stderr) == (0, "change: CHANGE.md, change.html, change.sh\n")
    assert "pvecm delnode pve3" in (tmp_path / "change" / "CHANGE.md").read_text()
    wrong = workstation.run_pvegen(
        "diff", "new.toml", "--against", "old.toml", "--runbook", "x", "--replaced", "pve3", cwd=tmp_path
    )
    assert (
        wrong.returncode == 1
        and "--replaced pve3: the node must be in both the old and the new description." in wrong.stderr
    )


@pytest.mark.not_quick
def test_a_change_runbook_is_kept_after_the_change_is_built(tmp_path: Path) -> None:
    """Requesting it again after the build explains how to regenerate it, and leaves the existing files unchanged."""
    (tmp_path / "cluster.toml").write_text(describe_cluster(1, 2), "utf-8")
    workstation.run_pvegen("build", cwd=tmp_path)
    (tmp_path / "old.toml").write_text(describe_cluster(1, 2), "utf-8")
    (tmp_path / "cluster.toml").write_text(describe_cluster(1, 2, 3), "utf-8")
    call = ("diff", "--runbook", "change")
    workstation.run_pvegen(*call, cwd=tmp_path)
    written = {path.name: path.read_bytes() for path in (tmp_path / "change").iterdir()}
    assert SCRIPT in written
    workstation.run_pvegen("build", cwd=tmp_path)
    again = workstation.run_pvegen(*call, cwd=tmp_path)
    assert again.returncode == 0 and "--against FILE" in again.stdout
    assert {path.name: path.read_bytes() for path in (tmp_path / "change").iterdir()} == written
    assert "pve3: new" in workstation.run_pvegen(*call, "--against", "old.toml", cwd=tmp_path).stdout
    # A change without manual steps removes the script of the previous change.
    (tmp_path / "cluster.toml").write_text(describe_cluster(1, 2, 3).replace("eth0", "eth3"), "utf-8")
    workstation.run_pvegen(*call, cwd=tmp_path)
    assert sorted(path.name for path in (tmp_path / "change").iterdir()) == [MARKDOWN, HTML]


@pytest.mark.not_quick
def test_renaming_the_cluster_is_refused_with_one_explanation(tmp_path: Path) -> None:
    (tmp_path / "old.toml").write_text(describe_cluster(1, 2, 3, more=STORAGE_AND_USER))
    (tmp_path / "new.toml").write_text(describe_cluster(1, 2).replace("mypve", "other"))
    answer = 'Proxmox VE cannot rename a cluster, so its nodes will refuse these scripts. Keep cluster.name = "mypve"'
    report = workstation.run_pvegen("diff", "new.toml", "--against", "old.toml", cwd=tmp_path)
    assert answer in report.stdout
    assert not has_command_message(report.stdout, "review", "run")
    assert "--runbook" not in report.stdout
    refused = workstation.run_pvegen("diff", "new.toml", "--against", "old.toml", "--runbook", "change", cwd=tmp_path)
    assert refused.returncode == 1 and answer in refused.stderr and not (tmp_path / "change").exists()


@pytest.mark.not_quick
def test_the_runbook_delivers_the_scripts_before_the_first_command(tmp_path: Path) -> None:
    (tmp_path / "old.toml").write_text(describe_cluster(1, 2, 3))
    (tmp_path / "new.toml").write_text(
        describe_cluster(1, 2, 3, more=SECOND_LINK).replace("10.0.0.3/24", "10.0.0.33/24")
    )
    workstation.run_pvegen("diff", "new.toml", "--against", "old.toml", "--runbook", "change", cwd=tmp_path)
    before, _, rest = (tmp_path / "change/CHANGE.md").read_text().partition("sh pve")
    assert "`pvegen bundle --runbook DIR`" in before and "`sh /root/mypve/all_nodes.sh apply`" in before
    # A manual task without a command also gets a checkbox.
    assert "- [ ] **pve3**: reinstall the system with this host name and the address `10.0.0.33`" in rest


@pytest.mark.parametrize(
    ("tables", "steps"),
    [("", []), ('[firewall]\nmanagement = ["10.0.5.0/24"]\n[web]\nallow = ["10.0.5.0/24"]\n', ["web", "firewall"])],
)
def test_a_member_admits_the_address_of_a_new_node_before_the_join(
    tmp_path: Path, tables: str, steps: list[str]
) -> None:
    old, new = (
        describe_cluster(*nodes, more=tables).replace("[network]", 'join = "api"\n[network]')
        for nodes in ((1, 2), (1, 2, 3))
    )
    files = build_change_runbook(tmp_path, old, new)[1]
    before_join = files[MARKDOWN].partition("sh pve3.sh apply")[0]
    assert re.findall(r"sh pve1.sh apply --ask --only (\w+)", before_join) == steps
    assert " ".join(["join pve3 pve1", *steps]) + "\n" in files[SCRIPT]


@pytest.mark.not_quick
def test_the_runbook_for_a_replaced_first_node_says_to_move_a_member_to_the_top(tmp_path: Path) -> None:
    (tmp_path / "cluster.toml").write_text(describe_cluster(1, 2))
    call = ("diff", "--against", "cluster.toml", "--runbook", "change", "--replaced", "pve1")
    refusal = workstation.run_pvegen(*call, cwd=tmp_path)
    assert refusal.returncode == 1 and "such as pve2, to the top" in refusal.stdout
    text = (tmp_path / "change" / MARKDOWN).read_text()
    assert "such as `pve2`, to the top" in text and "sh pve1.sh" not in text
    kinds = build_change_runbook(tmp_path, describe_cluster(1, 2), describe_cluster(2, 1), "pve1")[0]
    assert kinds == ["leaves pve1", "comes pve1"]


@pytest.mark.not_quick
def test_a_bundle_carries_only_the_runbook_of_its_own_description(tmp_path: Path) -> None:
    def run(command: str) -> workstation.CommandResult:
        return workstation.run_pvegen(*command.split(), cwd=tmp_path)

    (tmp_path / "cluster.toml").write_text(describe_cluster(1, 2))
    (tmp_path / "other.toml").write_text(describe_cluster(1))
    run("build --no-lint")
    assert "CHANGE.md" in run("bundle --runbook change").stderr
    run("diff other.toml --runbook change")
    assert "does not lead to the built description" in run("bundle --runbook change").stderr
    assert not (tmp_path / "mypve.tar").exists()
    report = run("diff --runbook change --replaced pve2").stdout
    assert "pve2: replaced" in report and not has_command_message(report, "review", "nothing")
    assert run("bundle --runbook change").returncode == run("verify-bundle mypve.tar --no-signature").returncode == 0
    files = archive.unpack_tar("mypve.tar", (tmp_path / "mypve.tar").read_bytes()).files
    for name in (MARKDOWN, HTML, SCRIPT):
        assert files[name] == (tmp_path / "change" / name).read_bytes() and name.encode() in files["SHA256SUMS"]
    assert b"all_nodes.sh apply" in files[MARKDOWN].partition(b"sh pve2.sh apply --ask")[2]
    assert MARKDOWN.encode() in files["START-HERE.txt"]
    *_, unpack, enter, read = (command for _, command in list_page_commands((tmp_path / "mypve.tar.html").read_text()))
    assert unpack.startswith("sha256sum ") and (enter, read) == ("cd mypve", f"more {MARKDOWN}")


@pytest.mark.not_quick
def test_diff_names_the_move_of_a_renamed_single_nodes_guests(tmp_path: Path) -> None:
    (tmp_path / "old.toml").write_text(describe_cluster(1))
    (tmp_path / "cluster.toml").write_text(describe_cluster(1).replace("pve1", "atlas"))
    report = workstation.run_pvegen("diff", "--against", "old.toml", cwd=tmp_path).stdout
    for kind in ("qemu-server", "lxc"):
        assert f"`mv -n /etc/pve/nodes/pve1/{kind}/*.conf /etc/pve/nodes/atlas/{kind}/`" in report


def test_the_runbook_says_for_each_removed_node_whether_its_osds_are_kept(tmp_path: Path) -> None:
    kinds, files = build_change_runbook(tmp_path, describe_cluster(1, 2, 3, 4), describe_cluster(1, 2, 3), "pve2")
    assert kinds == ["leaves pve4", "leaves pve2", "comes pve2", "osds"]
    _, _, leaving, returning, _, purge, *_ = files[MARKDOWN].split("\n## ")
    assert "The OSDs of `pve4` are purged in a later step" in leaving and "`ceph osd purge`" in purge
    assert "The OSDs of a dead node are kept" in returning and "purge" not in returning


@pytest.mark.parametrize(
    ("target", "more", "has_medium"),
    [("pve-9", INSTALL, True), ("pve-9", "", False), ("alt-p11", INSTALL, False)],
)
def test_a_node_that_installs_packages_gets_its_own_medium_before_the_join(
    tmp_path: Path, target: str, more: str, has_medium: bool
) -> None:
    text = describe_cluster(1, 2, target=target, more=more)
    before_join = build_change_runbook(tmp_path, text, text, "pve2")[1][MARKDOWN].partition("sh pve2.sh apply")[0]
    assert ("`sh update.sh package-data >/usb/pve2.packages`" in before_join) == has_medium
