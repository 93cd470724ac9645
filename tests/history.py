"""The released versions of pvegen, from the history of this clone."""

from __future__ import annotations

import functools
import os
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from helpers.formats import set_format
from sandbox.once import create_shared_folder, make_once

REPOSITORY = Path(__file__).parents[1]
RELEASED_VERSIONS = {
    "e5175a1": "",
    "36bbfb3": "0.2.0",
    "6464c695": "0.3.0",
    "9929fbd0": "0.3.0",
    "b67237e8": "0.4.0",
    "26b3b98b": "0.5.0",
    "0b56c44a": "0.6.0",
    "08d23c54": "0.7.0",
    "f806bde4": "0.8.0",
    "92457771": "0.9.0",
    "2902bdbf": "0.10.0",
    "82f7c57ef": "0.11.0",
    "db6b573cd": "0.12.0",
    "d558d3ecc": "0.13.0",
    "96c9e42d7": "0.14.0",
    "6a2d65c8c": "0.15.0",
    "6663483ab": "0.16.0",
}
"""Every released commit, oldest first, with the version that its runtime states."""
RELEASES = tuple(RELEASED_VERSIONS)
LAST_RELEASE = RELEASES[-1]
FIRST_RELEASE_OF_FORMAT = {1: "e5175a1", 2: "08d23c54", 3: "92457771"}


@functools.cache
def find_newest_format(commit: str) -> int:
    """Returns the newest format of descriptions that a commit reads."""
    is_ancestor = ["git", "-C", str(REPOSITORY), "merge-base", "--is-ancestor"]
    return max(
        number
        for number, first in FIRST_RELEASE_OF_FORMAT.items()
        if subprocess.run([*is_ancestor, first, commit], check=False).returncode == 0
    )


def check_out_release(folder: Path) -> Path:
    """Makes FOLDER, with the sources of the last release."""
    subprocess.run(["git", "clone", "--quiet", "--no-checkout", REPOSITORY, folder], check=True)
    subprocess.run(["git", "-C", folder, "checkout", "--quiet", LAST_RELEASE], check=True)
    return folder


def export_release(commit: str, folder: Path, *paths: str) -> Path:
    """Extracts these paths of a released commit into FOLDER, and returns FOLDER."""
    archive = subprocess.run(["git", "-C", REPOSITORY, "archive", commit, *paths], check=True, capture_output=True)
    subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
    return folder


@functools.cache
def get_release_sources(commit: str) -> Path:
    """Returns a folder with the sources of a release. Tests share it, so that its code is compiled only once."""
    return make_once(
        f"sources of {commit}", lambda: export_release(commit, create_shared_folder(), "pvegen", "snippets")
    )


@functools.cache
def build_with_release(commit: str, description: str, *files: tuple[str, bytes]) -> dict[str, str]:
    """Builds a description with a released version of pvegen, and returns {name of the script without .sh: text}.

    `files` are the names and contents of the files beside the description.
    A release that does not know the description's format gets it in its own newest format.
    """
    return make_once(f"build of {commit, description, files}", lambda: _run_build(commit, description, *files))


def _run_build(commit: str, description: str, *files: tuple[str, bytes]) -> dict[str, str]:
    sources = get_release_sources(commit)
    description = set_format(description, min(tomllib.loads(description)["format"], find_newest_format(commit)))
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "cluster.toml").write_text(description, "utf-8")
        for name, content in files:
            Path(folder, name).write_bytes(content)
        # The cache must not outlive the sources that it describes.
        build = [sys.executable, "-m", "pvegen", "build", "--no-lint", "cluster.toml", "-o", "dist"]
        done = subprocess.run(
            build,
            env={**os.environ, "PYTHONPATH": str(sources), "XDG_CACHE_HOME": f"{sources}/cache"},
            cwd=folder,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stderr
        return {path.stem: path.read_text("utf-8") for path in Path(folder).glob("dist/*/*.sh")}
