"""The lab itself: its error messages, its cleanup, and the behaviour of its nodes."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from sandbox import debian_root, workdir
from sandbox.waiting import wait_until

from . import record, requirements, rootfs

HERE = Path(__file__).parent
WORDS = [sys.executable, "-m", "lab"]
FOLDERS = os.pathsep.join([str(workdir.PROJECT / "tests"), str(workdir.PROJECT)])

# The search for leftovers covers the entire machine, so it must not run while another test kills a lab.
looks_for_leftovers = pytest.mark.xdist_group("leftovers of a lab")


def run_lab_command(
    *words: str, lab: Path | None = None, stdin: str = "", **env: str
) -> subprocess.CompletedProcess[str]:
    """Runs the lab's command line with the lab folder LAB."""
    full = {**os.environ, "PYTHONPATH": FOLDERS, "HOME": "/root", **env}
    full |= {"PVEGEN_LAB": str(lab)} if lab else {}
    return subprocess.run([*WORDS, *words], input=stdin, capture_output=True, text=True, env=full, check=False)


@pytest.fixture
def lab_folder(tmp_path: Path) -> Iterator[Path]:
    """A separate lab folder that reuses the existing root file system."""
    (tmp_path / rootfs.root().name).symlink_to(rootfs.root())
    yield tmp_path
    run_lab_command("down", lab=tmp_path)


# Error messages ---------------------------------------------------------------------------------------------------


def test_lab_reports_that_it_needs_root(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    assert requirements.find_missing_programs() == "the lab needs root"


@pytest.mark.mock_only
def test_lab_names_missing_packages(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(shutil, "which", lambda *_, **__: None)
    message = requirements.find_missing_programs()
    assert (
        message is not None
        and "the Debian packages: " in message
        and "mmdebstrap, " in message
        and "systemd-container" in message
    )


def test_lab_reports_insufficient_disk_space(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("PVEGEN_LAB", str(tmp_path))
    monkeypatch.setattr(debian_root, "NEEDED_MB", 10**9)
    with pytest.raises(
        debian_root.RootBuildError,
        match=r"has \d+ MB free, and 1000000000 are needed: free some space, or set PVEGEN_LAB",
    ):
        rootfs.root()
    assert not list(tmp_path.glob("root-*"))


def test_mmdebstrap_error_is_reported_and_leaves_no_partial_root(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    (tmp_path / "mmdebstrap").write_text(
        "#!/bin/sh\nfor last; do case $last in */root-*) mkdir \"$last\" ;; esac; done\necho 'E: no such mirror' >&2\nexit 25\n"
    )
    (tmp_path / "mmdebstrap").chmod(0o755)
    monkeypatch.setattr(debian_root, "ISOLATED", ())  # which needs root
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setenv("PVEGEN_LAB", str(tmp_path / "lab"))
    with pytest.raises(debian_root.RootBuildError, match="E: no such mirror"):
        rootfs.root()
    assert not list((tmp_path / "lab").glob("root-*"))


def test_lab_command_reports_a_bad_folder_and_a_missing_lab(tmp_path: Path) -> None:
    done = run_lab_command("list", lab=Path("/proc/nowhere"))
    if os.geteuid() == 0 and requirements.find_missing_programs() is None:
        assert done.returncode == 1
        assert done.stderr == (
            "Error: No such file or directory: /proc/nowhere (PVEGEN_LAB names another folder for the lab)\n"
        )
        done = run_lab_command("cut", "pve1", lab=tmp_path)
        assert (done.returncode, done.stderr) == (1, "Error: no lab is up: start one with `up`\n")
    else:
        assert done.returncode == 1 and "the lab needs" in done.stderr


# Command line -----------------------------------------------------------------------------------------------------


@looks_for_leftovers
@pytest.mark.lab
@pytest.mark.target("alt-p11")
def test_lab_commands_start_control_and_stop_nodes(lab_folder: Path) -> None:
    """The manual commands work: up, put and get, enter, cables, power, list and down."""
    description = shutil.copy(workdir.PROJECT / "examples" / "depot.toml", lab_folder / "cluster.toml")
    up = run_lab_command("up", description, lab=lab_folder)
    assert up.returncode == 0, up.stderr
    assert "make lab-enter NODE=pve1" in up.stdout
    assert (
        run_lab_command("enter", "pve1", "sh", "-c", "hostname; ls /root", lab=lab_folder).stdout == "pve1\npve1.sh\n"
    )
    left = run_lab_command("enter", "pve1", lab=lab_folder, stdin="pwd\nfalse\n")
    assert (left.returncode, left.stdout) == (0, "/root\n"), "leaving a shell is no error of make"
    (lab_folder / "a file").write_bytes(b"\0any bytes\n")
    assert run_lab_command("put", str(lab_folder / "a file"), lab=lab_folder).returncode == 0
    assert run_lab_command("enter", "pve2", "mv", "/root/a file", "/root/back", lab=lab_folder).returncode == 0
    assert run_lab_command("get", "pve2", "/root/back", lab=lab_folder).returncode == 0
    assert (lab_folder / "back").read_bytes() == b"\0any bytes\n"
    assert (
        "No such file" in run_lab_command("get", "pve2", "/root/none", lab=lab_folder).stderr
        and not (lab_folder / "none").exists()
    )
    ping = ("enter", "pve1", "ping", "-c", "1", "10.0.0.12", "-w")
    assert run_lab_command(*ping, "15", lab=lab_folder).returncode == 0
    assert run_lab_command("unplug", "pve2", lab=lab_folder).returncode == 0
    assert run_lab_command(*ping, "1", lab=lab_folder).returncode == 1
    assert run_lab_command("plug", "pve2", lab=lab_folder).returncode == 0
    assert run_lab_command(*ping, "15", lab=lab_folder).returncode == 0
    assert run_lab_command("cut", "pve3", lab=lab_folder).returncode == 0
    assert "pve3         off" in run_lab_command("list", lab=lab_folder).stdout
    assert run_lab_command("enter", "pve3", "true", lab=lab_folder).stderr == "Error: pve3 is off: start it first\n"
    assert run_lab_command("start", "pve3", lab=lab_folder).returncode == 0
    before = run_lab_command("enter", "pve3", "cat", "/proc/sys/kernel/random/boot_id", lab=lab_folder).stdout
    assert run_lab_command("reboot", "pve3", lab=lab_folder).returncode == 0
    assert "pve3         on" in run_lab_command("list", lab=lab_folder).stdout and before
    run_lab_command("enter", "pve3", "systemctl", "poweroff", "--force", lab=lab_folder)
    wait_until(
        lambda: "pve3         off" in run_lab_command("list", lab=lab_folder).stdout, "pve3 has turned itself off"
    )
    (lab_folder / "cluster.toml").write_text(
        (lab_folder / "cluster.toml").read_text().replace("10.0.0.13/", "10.0.0.14/")
    )
    assert run_lab_command("install", "pve3", lab=lab_folder).returncode == 0
    assert "10.0.0.14/" in run_lab_command("enter", "pve3", "ip", "-br", "address", lab=lab_folder).stdout
    assert run_lab_command("install", "pve9", lab=lab_folder).stderr == "Error: the description has no node pve9\n"
    assert run_lab_command("up", lab=lab_folder).stderr == "Error: a lab is up already; `down` ends it\n"
    assert run_lab_command("down", lab=lab_folder).returncode == 0
    assert run_lab_command("list", lab=lab_folder).stdout == "no lab is up\n"
    wait_until(lambda: list((lab_folder / "nodes").iterdir()) == [], "the nodes' disks are gone")


# The record -------------------------------------------------------------------------------------------------------

ROW = {
    "scenario": "A",
    "case": "nic eth0",
    "target": "alt-p8",
    "result": "passed",
    "seconds": 1.26,
    "real": "r",
    "standins": "x|y",
}


def test_record_is_formatted_as_a_markdown_table() -> None:
    table = record.format_table([ROW])
    assert table.splitlines()[2:] == ["| A (nic eth0) | alt-p8 | passed | 1 | r | x\\|y |"]
