"""The lab itself: what it refuses, what it leaves behind, and that its nodes are what a node is."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from sandbox import debian_root, workdir
from sandbox.waiting import until

from . import record, requirements, rootfs

HERE = Path(__file__).parent
WORDS = [sys.executable, "-m", "lab"]
FOLDERS = os.pathsep.join([str(workdir.PROJECT / "tests"), str(workdir.PROJECT)])

# What a killed lab leaves behind is looked for on the whole machine: not while another test kills one.
looks_for_leftovers = pytest.mark.xdist_group("leftovers of a lab")


def call(*words: str, lab: Path | None = None, typed: str = "", **env: str) -> subprocess.CompletedProcess[str]:
    """Calls the lab's own command, in the folder LAB."""
    full = {**os.environ, "PYTHONPATH": FOLDERS, "HOME": "/root", **env}
    full |= {"PVEGEN_LAB": str(lab)} if lab else {}
    return subprocess.run([*WORDS, *words], input=typed, capture_output=True, text=True, env=full, check=False)


@pytest.fixture
def own(tmp_path: Path) -> Iterator[Path]:
    """A folder of a lab's own, with the root file system that there is already."""
    (tmp_path / rootfs.root().name).symlink_to(rootfs.root())
    yield tmp_path
    call("down", lab=tmp_path)


# What it refuses --------------------------------------------------------------------------------------------------


def test_it_says_that_it_needs_root(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    assert requirements.missing_programs() == "the lab needs root"


@pytest.mark.mock_only
def test_it_names_the_packages_that_are_missing(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(shutil, "which", lambda *_, **__: None)
    said = requirements.missing_programs()
    assert (
        said is not None and "the Debian packages: " in said and "mmdebstrap, " in said and "systemd-container" in said
    )


def test_it_says_that_the_disk_is_short(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("PVEGEN_LAB", str(tmp_path))
    monkeypatch.setattr(debian_root, "NEEDED_MB", 10**9)
    with pytest.raises(
        debian_root.RootBuildError,
        match=r"has \d+ MB free, and 1000000000 are needed: free some space, or set PVEGEN_LAB",
    ):
        rootfs.root()
    assert not list(tmp_path.glob("root-*"))


def test_what_mmdebstrap_says_is_passed_on_and_nothing_half_made_is_left(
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


def test_the_command_says_what_it_cannot_do(tmp_path: Path) -> None:
    done = call("list", lab=Path("/proc/nowhere"))
    if os.geteuid() == 0 and requirements.missing_programs() is None:
        assert done.returncode == 1
        assert done.stderr == (
            "Error: No such file or directory: /proc/nowhere (PVEGEN_LAB names another folder for the lab)\n"
        )
        done = call("cut", "pve1", lab=tmp_path)
        assert (done.returncode, done.stderr) == (1, "Error: no lab is up: start one with `up`\n")
    else:
        assert done.returncode == 1 and "the lab needs" in done.stderr


# By hand ----------------------------------------------------------------------------------------------------------


@looks_for_leftovers
@pytest.mark.lab
@pytest.mark.target("alt-p11")
def test_by_hand(own: Path) -> None:
    """By hand: up, files there and back, enter, cable, power, list, down."""
    description = shutil.copy(workdir.PROJECT / "examples" / "depot.toml", own / "cluster.toml")
    up = call("up", description, lab=own)
    assert up.returncode == 0, up.stderr
    assert "make lab-enter NODE=pve1" in up.stdout
    assert call("enter", "pve1", "sh", "-c", "hostname; ls /root", lab=own).stdout == "pve1\npve1.sh\n"
    left = call("enter", "pve1", lab=own, typed="pwd\nfalse\n")
    assert (left.returncode, left.stdout) == (0, "/root\n"), "leaving a shell is no error of make"
    (own / "a file").write_bytes(b"\0any bytes\n")
    assert call("put", str(own / "a file"), lab=own).returncode == 0
    assert call("enter", "pve2", "mv", "/root/a file", "/root/back", lab=own).returncode == 0
    assert call("get", "pve2", "/root/back", lab=own).returncode == 0
    assert (own / "back").read_bytes() == b"\0any bytes\n"
    assert "No such file" in call("get", "pve2", "/root/none", lab=own).stderr and not (own / "none").exists()
    ping = ("enter", "pve1", "ping", "-c", "1", "10.0.0.12", "-w")
    assert call(*ping, "15", lab=own).returncode == 0
    assert call("unplug", "pve2", lab=own).returncode == 0
    assert call(*ping, "1", lab=own).returncode == 1
    assert call("plug", "pve2", lab=own).returncode == 0
    assert call(*ping, "15", lab=own).returncode == 0
    assert call("cut", "pve3", lab=own).returncode == 0
    assert "pve3         off" in call("list", lab=own).stdout
    assert call("enter", "pve3", "true", lab=own).stderr == "Error: pve3 is off: start it first\n"
    assert call("start", "pve3", lab=own).returncode == 0
    before = call("enter", "pve3", "cat", "/proc/sys/kernel/random/boot_id", lab=own).stdout
    assert call("reboot", "pve3", lab=own).returncode == 0
    assert "pve3         on" in call("list", lab=own).stdout and before
    call("enter", "pve3", "systemctl", "poweroff", "--force", lab=own)
    until(lambda: "pve3         off" in call("list", lab=own).stdout, "pve3 has turned itself off")
    (own / "cluster.toml").write_text((own / "cluster.toml").read_text().replace("10.0.0.13/", "10.0.0.14/"))
    assert call("install", "pve3", lab=own).returncode == 0
    assert "10.0.0.14/" in call("enter", "pve3", "ip", "-br", "address", lab=own).stdout
    assert call("install", "pve9", lab=own).stderr == "Error: the description has no node pve9\n"
    assert call("up", lab=own).stderr == "Error: a lab is up already; `down` ends it\n"
    assert call("down", lab=own).returncode == 0
    assert call("list", lab=own).stdout == "no lab is up\n"
    until(lambda: list((own / "nodes").iterdir()) == [], "the nodes' disks are gone")


# What a node is ---------------------------------------------------------------------------------------------------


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


def test_the_record_as_a_table() -> None:
    table = record.drawn([ROW])
    assert table.splitlines()[2:] == ["| A (nic eth0) | alt-p8 | passed | 1 | r | x\\|y |"]
