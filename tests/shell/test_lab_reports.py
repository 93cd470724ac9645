"""What the lab reports without booting a node: missing requirements, and the record of a run."""

import os
import shutil
import sys
from pathlib import Path

import pytest
from lab import record, requirements, rootfs
from lab.command_support import run_lab_command
from sandbox import debian_root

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
        f"#!{sys.executable}\nimport os, sys\n"
        "os.mkdir(next(word for word in sys.argv if word.endswith('.new')))\nsys.exit('E: no such mirror')\n"
    )
    (tmp_path / "mmdebstrap").chmod(0o755)
    monkeypatch.setattr(debian_root, "ISOLATED", ())  # which needs root
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setenv("PVEGEN_LAB", str(tmp_path / "lab"))
    with pytest.raises(debian_root.RootBuildError, match="E: no such mirror"):
        rootfs.root()
    assert not list((tmp_path / "lab").glob("root-*"))


@pytest.mark.not_quick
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
