"""Two `pvegen run` on one node never use or replace each other's script or plan."""

from __future__ import annotations

import hashlib
import os
from pathlib import Path

import pytest
from helpers.run_plan_support import PLANNING, make_planning_workstation
from helpers.run_support import SSH, MockSshWorkstation
from sandbox.patience import LONGEST

REFUSAL = "another run of pvegen is using this node"


def edit_built_script(host: MockSshWorkstation) -> None:
    script, manifest = (host.folder / "dist/mypve" / name for name in ("pve1.sh", "manifest.toml"))
    old = script.read_bytes()
    script.write_bytes(old + b"# another build\n")
    checksums = (hashlib.sha256(text).hexdigest() for text in (old, script.read_bytes()))
    manifest.write_text(manifest.read_text().replace(*checksums))


@pytest.mark.not_quick
def test_a_running_script_keeps_its_files(tmp_path: Path) -> None:
    host = make_planning_workstation(tmp_path)
    node = host.get_node_folder("pve1")
    os.mkfifo(node / "pause")
    (node / "behave").write_text(f'[ "$call" != apply ] || cat "$box/pause"\n{PLANNING}')
    with host.start_run("apply", "--node", "pve1") as first:
        # Opening the pipe waits for the script, and closing it lets the script continue.
        with (node / "pause").open("w"):
            uploaded = (node / "root/pve1.sh").read_bytes()
            assert host.run("plan", "--node", "pve1").returncode == 4
            refused = [host.run("apply", "--node", "pve1", "--plan", "plans/mypve")]
            edit_built_script(host)
            assert host.run("check", "--node", "pve1").returncode == 0
            refused.append(host.run("apply", "--node", "pve1"))
        first.communicate(timeout=60 * LONGEST)
    assert all(result.returncode == 1 and REFUSAL in result.stdout for result in refused), refused
    assert (first.returncode, (node / "root/pve1.sh").read_bytes()) == (0, uploaded)
    assert not list(node.glob("root/*.new*"))
    assert host.run("check", "--node", "pve1").returncode == 0


@pytest.mark.not_quick
def test_a_script_that_was_replaced_after_its_upload_is_not_started(tmp_path: Path) -> None:
    host = MockSshWorkstation(tmp_path)
    replace = """*pvegen-lines*) echo '# another build' >>"$box/root/pve1.sh"\n"""
    host.install_program("ssh", SSH.replace("LOGIN", "sh").replace("*pvegen-lines*)\n", replace))
    result = host.run("apply")
    assert result.returncode == 1 and REFUSAL in result.stdout, result
    assert not any(host.list_calls().values())


@pytest.mark.not_quick
def test_looking_with_another_build_replaces_only_the_receipt_of_verify(tmp_path: Path) -> None:
    host = make_planning_workstation(tmp_path)
    home = host.get_node_folder("pve1") / "root"
    files = [home / f"pve1.{suffix}" for suffix in ("sh", "plan", "receipt")]
    for file in files:
        file.write_text("applied")
    for action, replaced in ("plan", []), ("check", []), ("verify", ["pve1.receipt"]):
        assert host.run(action, "--node", "pve1").returncode in (0, 4)
        assert [file.name for file in files if file.read_text() != "applied"] == replaced


@pytest.mark.not_quick
def test_only_build_folders_that_were_unused_for_a_day_are_removed(tmp_path: Path) -> None:
    host = MockSshWorkstation(tmp_path)
    old, recent = (host.get_node_folder("pve1") / "root/.pvegen-scripts" / name for name in ("old", "recent"))
    for folder in old, recent:
        folder.mkdir(parents=True)
    os.utime(old, (0, 0))
    assert host.run("check", "--node", "pve1").returncode == 0
    assert (old.exists(), recent.exists()) == (False, True)


@pytest.mark.not_quick
def test_a_run_gets_its_receipt_although_another_has_replaced_it_since(tmp_path: Path) -> None:
    host = MockSshWorkstation(tmp_path)
    replace = (
        """case $2 in\n*file=*.receipt*) cp "$box/verify.receipt" "$box/root/pve1.receipt" ;; esac\ncase $2 in\n"""
    )
    host.install_program("ssh", SSH.replace("LOGIN", "sh").replace("case $2 in\n", replace))
    assert host.run("apply", "--node", "pve1").returncode == 0
    assert "call verify" in (host.get_node_folder("pve1") / "root/pve1.receipt").read_text()
    assert "call apply" in (tmp_path / "receipts/mypve/pve1.receipt").read_text()
