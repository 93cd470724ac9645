"""The lab with ROOT: which roots it accepts, and which tests it selects."""

import os
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path

import pytest
from lab import adapt, real
from lab.descriptions import description
from sandbox import workdir
from scripts import support

INSTALLED = "install ok installed"
SCENARIOS = """
import pytest
pytestmark = pytest.mark.lab
def test_any(): ...
@pytest.mark.real
def test_real(): ...
@pytest.mark.debian
def test_debian(): ...
@pytest.mark.mock_only
def test_mock(): ...
@pytest.mark.target("pve-9")
def test_marked(): ...
@pytest.mark.parametrize("target", ["alt-p11", "pve-8"])
def test_parameter(target): ...
"""


def make_root(path: Path, version: str = "8.4.1", status: Mapping[str, str] | None = None) -> Path:
    """Creates a root that has nothing but a package database. status: dpkg's status of packages that are not installed."""
    (path / "var/lib/dpkg").mkdir(parents=True)
    stanzas = (
        f"Package: {name}\nStatus: {(status or {}).get(name, INSTALLED)}\nVersion: {version}\n"
        for name in real.PACKAGES
    )
    (path / "var/lib/dpkg/status").write_text("\n".join(stanzas))
    return path


def run_with_root(root: str | Path, *words: str) -> subprocess.CompletedProcess[str]:
    env = {**os.environ, real.VARIABLE: str(root), "PYTHONPATH": f"{workdir.PROJECT / 'tests'}:{workdir.PROJECT}"}
    return subprocess.run(words, env=env, cwd=workdir.PROJECT, capture_output=True, text=True, check=False)


def test_the_target_follows_from_the_root(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv(real.VARIABLE, str(make_root(tmp_path)))
    text, notes = adapt.adapt_description(description("alt-p11", 1))
    assert text == description("pve-8", 1)
    assert notes == ['ROOT has Proxmox VE 8.4.1: the scripts are built with target = "pve-8".']


def test_a_target_in_an_included_file_must_be_that_of_the_root(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv(real.VARIABLE, str(make_root(tmp_path)))
    text = 'include = ["common.toml"]\n' + description("pve-8", 1).replace('target = "pve-8"\n', "")
    try:
        (tmp_path / "common.toml").write_text('[cluster]\ntarget = "pve-8"\n')
        support.use_source_folder(tmp_path)
        assert adapt.adapt_description(text) == (text, [])
        (tmp_path / "common.toml").write_text('[cluster]\ntarget = "pve-9"\n')
        support.use_source_folder(tmp_path)
        with pytest.raises(real.BadRoot, match='Set target = "pve-8"'):
            adapt.adapt_description(text)
    finally:
        support.use_source_folder(None)


@pytest.mark.parametrize("supported", [False, True])
def test_vlan_aware_is_dropped_only_if_the_kernel_lacks_it(monkeypatch: pytest.MonkeyPatch, supported: bool) -> None:
    monkeypatch.delenv(real.VARIABLE, raising=False)
    monkeypatch.setattr(adapt, "has_vlan_filtering", lambda: supported)
    text, notes = adapt.adapt_description((workdir.PROJECT / "examples" / "office.toml").read_text())
    assert ("\nvlan_aware = true" in text, len(notes)) == (supported, 0 if supported else 1)


def test_an_unusable_root_is_refused(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    for path, fault in {
        tmp_path / "none": "is not a directory",
        Path("/"): "is this machine's own root file system",
        tmp_path: "is not a Debian root file system",
        make_root(tmp_path / "a:b"): "has a colon",
        make_root(
            tmp_path / "half", status={"pve-manager": "install ok half-configured"}
        ): "not configured: pve-manager",
        make_root(tmp_path / "old", "6.4-15"): "has Proxmox VE 6.4-15, but the lab boots only",
    }.items():
        monkeypatch.setenv(real.VARIABLE, str(path))
        with pytest.raises(real.BadRoot, match=fault):
            real.find_root()


def test_an_incomplete_debian_folder_is_refused(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv(real.DEBIAN_VARIABLE, str(tmp_path))
    for path in map(Path, ("root/etc/debian_version", "debian/chrony.deb", "proxmox/proxmox-ve.deb")):
        with pytest.raises(real.BadRoot, match=f"has no {path.parent}/"):
            real.get_debian_folder()
        (tmp_path / path.parent).mkdir(parents=True)
        (tmp_path / path).touch()
    assert real.get_debian_folder() == tmp_path


@pytest.mark.needs("make")
def test_make_reports_a_bad_root_relative_to_the_caller(tmp_path: Path) -> None:
    pytest_program = f"PYTEST={Path(sys.executable).with_name('pytest')}"
    done = run_with_root("", "env", f"PWD={tmp_path}", "make", "-s", "lab-check", "ROOT=no such", pytest_program)
    assert done.returncode and done.stderr.startswith(f"ERROR: ROOT={tmp_path}/no such is not a directory. "), done


def test_a_changed_root_has_another_fingerprint(tmp_path: Path) -> None:
    before = real.RealRoot(tmp_path, "9.0").fingerprint
    assert real.RealRoot(tmp_path, "9.0").fingerprint == before
    (tmp_path / "usr").mkdir()
    (tmp_path / "usr" / "program").touch()
    assert real.RealRoot(tmp_path, "9.0").fingerprint != before


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("with_root", "debian", "selected"),
    [
        (False, "", "any mock marked parameter[alt-p11] parameter[pve-8]"),
        (True, "", "any real parameter[pve-8]"),
        (True, "folder", "any real debian parameter[pve-8]"),
    ],
    ids=["mocks", "root", "debian"],
)
def test_unsuitable_scenarios_are_deselected(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, with_root: bool, debian: str, selected: str
) -> None:
    monkeypatch.setenv(real.DEBIAN_VARIABLE, debian)
    (tmp_path / "test_scenarios.py").write_text(SCENARIOS)
    (tmp_path / "conftest.py").write_text("from lab.real import select as pytest_collection_modifyitems\n")
    root = make_root(tmp_path / "root") if with_root else ""
    listed = run_with_root(root, sys.executable, "-m", "pytest", "-q", "--collect-only", "-W", "ignore", str(tmp_path))
    assert [line.partition("::test_")[2] for line in listed.stdout.splitlines() if "::" in line] == selected.split()
