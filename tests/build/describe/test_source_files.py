"""Every command that loads a description sees its source files, at the right version."""

from __future__ import annotations

import json
import shutil
import tomllib
from pathlib import Path

import pytest
from helpers import workstation

from pvegen.support.git import run_git

TEXT = (
    workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
    + '[[file]]\npath = "/etc/sudoers.d/ops"\nsource = "files/ops"\n'
    + '[[file]]\npath = "/etc/relay"\nsecret = true\n'
    + '[[file]]\npath = "/etc/motd"\ncontent = "a\\r\\n\\u007f\\u0000\\u2028b"\n'
)
FILE = "site/cluster.toml"


@pytest.fixture(scope="module")
def repository(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns a repository with a committed build, in which only the source file has changed since."""
    root = tmp_path_factory.mktemp("repository")
    (root / "site/files").mkdir(parents=True)
    (root / FILE).write_text(TEXT, "utf-8")
    (root / "site/files/ops").write_bytes(b"old rule\n")
    assert workstation.run_pvegen("build", "--no-lint", FILE, cwd=root).returncode == 0
    for command in ("init", "add .", "-c user.name=a -c user.email=a@example.org commit -m first"):
        assert run_git(root, *command.split()).returncode == 0
    (root / "site/files/ops").write_bytes(b"new rule\n")
    return root


@pytest.mark.not_quick
@pytest.mark.parametrize("options", [[], ["--since", "HEAD"]])
def test_diff_reports_a_changed_source_with_its_risk(repository: Path, options: list[str]) -> None:
    found = json.loads(workstation.run_pvegen("diff", "--format", "json", *options, FILE, cwd=repository).stdout)
    [change] = found["changes"]
    assert (change["key"], change["risk"]) == ("file[/etc/sudoers.d/ops].source", "login")
    assert change["old"] != change["new"] and (found["run"], found["built_otherwise"]) == (["pve1"], [])


@pytest.mark.not_quick
def test_build_check_fails_on_a_changed_source(repository: Path) -> None:
    done = workstation.run_pvegen("build", "--check", "--no-lint", FILE, cwd=repository)
    assert done.returncode != 0 and "pve1.sh" in done.stdout + done.stderr


@pytest.mark.not_quick
def test_show_reads_standard_input_and_keeps_path_and_content(repository: Path) -> None:
    done = workstation.run_pvegen("show", "-", cwd=repository / "site", input=TEXT)
    shown = [{key: value for key, value in file.items() if value} for file in tomllib.loads(done.stdout)["file"]]
    assert shown == tomllib.loads(TEXT)["file"]


@pytest.mark.not_quick
def test_bundle_needs_no_source_file_and_lists_the_secret(repository: Path, tmp_path: Path) -> None:
    copied_build = shutil.copytree(repository / "dist/small", tmp_path / "dist/small")
    assert workstation.run_pvegen("bundle", copied_build, "-o", tmp_path, cwd=tmp_path).returncode == 0
    assert "file/etc/relay" in (tmp_path / "small.tar.html").read_text()


@pytest.mark.not_quick
def test_bundle_refuses_a_build_whose_source_file_has_changed(repository: Path, tmp_path: Path) -> None:
    refused = workstation.run_pvegen("bundle", repository / "dist/small", "-o", tmp_path, cwd=tmp_path)
    assert refused.returncode == 1
    assert FILE in refused.stderr
