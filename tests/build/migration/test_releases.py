"""The examples and the built folders of the releases."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest
from helpers import workstation
from helpers.changelog import list_announced_codes
from helpers.formats import set_format
from history import RELEASES, REPOSITORY, export_release, find_newest_format, get_release_sources

from pvegen.describe.load import load_description
from pvegen.main import run
from pvegen.messages.catalogue import format_message

pytestmark = pytest.mark.not_quick


@pytest.mark.ci
@pytest.mark.parametrize("commit", RELEASES)
def test_the_examples_of_a_release_migrate_and_build_or_get_an_announced_error(commit: str, tmp_path: Path) -> None:
    announced = list_announced_codes((REPOSITORY / "CHANGELOG.md").read_text("utf-8"))
    examples = export_release(commit, tmp_path, "examples") / "examples"
    paths = [path for path in sorted(examples.rglob("*.toml")) if re.search(r"(?m)^format = ", path.read_text("utf-8"))]
    assert paths
    for path in paths:
        assert run(["migrate", str(path)]) == 0, path
        loaded = load_description(path)
        errors = {diagnostic.code for diagnostic in loaded.diagnostics if not diagnostic.is_warning}
        assert errors <= announced - {"PVE053"}, path
        assert errors or (loaded.view and workstation.render_scripts(loaded.view))


@pytest.mark.ci
@pytest.mark.parametrize(("commit", "version"), [("e5175a1", "0.1.0"), ("d558d3ecc", "0.13.0"), ("96c9e42d7", "")])
def test_run_and_bundle_ask_for_a_new_build_of_scripts_before_0_14(commit: str, version: str, tmp_path: Path) -> None:
    text = set_format(workstation.describe_small_cluster(target="alt-p8"), find_newest_format(commit))
    (tmp_path / "cluster.toml").write_text(text, "utf-8")
    sources = get_release_sources(commit)
    environment = {"PYTHONPATH": str(sources), "XDG_CACHE_HOME": f"{sources}/cache"}
    build = [sys.executable, "-m", "pvegen", "build", "--no-lint", "cluster.toml", "-o", "dist"]
    subprocess.run(build, cwd=tmp_path, env=environment, check=True, capture_output=True)

    refusal = format_message("build", "too_old", folder=Path("dist/small"), version=version)
    for command in ("run check --dry-run", "run apply --dry-run --old-build", "bundle --old-build"):
        done = workstation.run_pvegen(*command.split(), cwd=tmp_path)
        assert (done.returncode, refusal in " ".join(done.stderr.split())) == ((1, True) if version else (0, False)), (
            done
        )
