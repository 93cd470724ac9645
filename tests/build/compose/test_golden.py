"""The examples and their builds. dist/ has the wiki's example whole, for reviewers to read."""

from __future__ import annotations

import hashlib
import subprocess
import tomllib
from pathlib import Path

import pytest
from helpers import workstation

from pvegen import __version__
from pvegen.output.manifest import COMPLETE_MANIFEST, MANIFEST
from pvegen.output.parts import REVIEW_NAMES

RENEW_HINT = "dist/ is not what the examples compile to now; read what changed, and renew it with:  pvegen build examples/mypve.toml"

# These warnings are intentional: the example reproduces the wiki's two nodes, which have no domain.
EXPECTED_WARNINGS = {"mypve": ["PVE903"]}


def _read_cluster_name(path: Path) -> str:
    return str(tomllib.loads(path.read_text("utf-8"))["cluster"]["name"])


@pytest.mark.parametrize("path", workstation.EXAMPLES, ids=lambda path: path.stem)
def test_an_example_has_only_its_expected_warnings(path: Path) -> None:
    from pvegen.describe import load as description

    loaded = description.load_description(path)
    assert loaded.view is not None
    assert [diagnostic.code for diagnostic in loaded.diagnostics] == EXPECTED_WARNINGS.get(path.stem, [])


@pytest.mark.parametrize("path", workstation.EXAMPLES, ids=lambda path: path.stem)
def test_an_example_has_comments_and_its_build_command(path: Path) -> None:
    text = path.read_text("utf-8")
    assert text.startswith("# ") and f"pvegen build examples/{path.name}" in text
    assert sum("#" in line for line in text.splitlines()) >= 10


@pytest.mark.not_quick
def test_dist_matches_a_fresh_build_of_its_example() -> None:
    fresh, committed = (
        workstation.read_tree(dist / "mypve") for dist in (workstation.build_examples(), workstation.DIST)
    )
    assert [file for file in {*fresh, *committed} if fresh.get(file) != committed.get(file)] == [], RENEW_HINT


@pytest.mark.not_quick
def test_git_ignores_the_builds_of_the_other_examples() -> None:
    built = {f"dist/{file}" for file in workstation.read_tree(workstation.build_examples())}
    ignored = subprocess.check_output(["git", "check-ignore", "--no-index", *built], cwd=workstation.ROOT, text=True)
    assert set(ignored.split()) == {file for file in built if not file.startswith("dist/mypve/")}


@pytest.mark.not_quick
@pytest.mark.parametrize("path", workstation.EXAMPLES, ids=lambda path: path.stem)
def test_the_checksums_and_the_manifest_match_the_built_files(path: Path) -> None:
    folder = workstation.build_examples() / _read_cluster_name(path)
    made = [file for file in folder.iterdir() if file.name not in ("SHA256SUMS", "manifest.toml", *REVIEW_NAMES)]
    files = {file.name: hashlib.sha256(file.read_bytes()).hexdigest() for file in made}
    assert (folder / "SHA256SUMS").read_text() == "".join(f"{files[name]}  {name}\n" for name in sorted(files))
    commits_scripts = workstation.load_view(path).description.cluster.commit_scripts is not False
    manifest = tomllib.loads((folder / (MANIFEST if commits_scripts else COMPLETE_MANIFEST)).read_text())
    listed = [*manifest["script"], *manifest["runbook"]]
    assert {one["file"]: one["sha256"] for one in listed} == files
    assert (manifest["format"], manifest["pvegen"], manifest["cluster"]) == (1, __version__, folder.name)
    assert sorted(manifest["order"]) == sorted(one["file"] for one in manifest["script"])


@pytest.mark.not_quick
def test_a_node_comes_after_the_member_that_it_joins() -> None:
    manifest = tomllib.loads((workstation.build_examples() / "trio" / "manifest.toml").read_text())
    assert manifest["order"] == ["pve1.sh", "pve2.sh", "pve3.sh"]


@pytest.mark.not_quick
def test_scripts_are_plain_text() -> None:
    for path in workstation.build_examples().glob("*/*.sh"):
        content = path.read_bytes()
        assert content.startswith(b"#!/bin/sh\n") and content.endswith(b'\nmain "$@"\n')
        assert b"\r" not in content.replace(b"'\r'", b"").replace(b"eol='\r'", b"") and content.isascii()
        assert b"\n\n\n" not in content, f"{path} has two empty lines in a row"
        assert not [line for line in content.split(b"\n") if line.rstrip() != line], f"{path} has blanks at line ends"
