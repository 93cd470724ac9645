"""A scratch git repository with a description and its build, for tests of the pull request workflow."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

from helpers import workstation

EXAMPLE = (workstation.ROOT / "examples" / "mypve.toml").read_text("utf-8")
REVIEW_PAGE = workstation.ROOT / "docs" / "reference" / "formats.md"


class Repository:
    """A git repository whose branch `main` has one commit, with a description and its build."""

    def __init__(self, place: Path, description: str = EXAMPLE, *build_options: str) -> None:
        self.place = place
        place.mkdir(exist_ok=True)
        self.env = {
            **os.environ, "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1",
            "GIT_AUTHOR_NAME": "a", "GIT_AUTHOR_EMAIL": "a@example.org",
            "GIT_COMMITTER_NAME": "a", "GIT_COMMITTER_EMAIL": "a@example.org",
        }  # fmt: skip
        self.run("git init -q -b main .")
        workstation.write_build(description, place)
        if build_options:
            self.pvegen("build", "--no-lint", *build_options)
        self.commit()

    def run(self, line: str, status: int = 0) -> str:
        """Runs a shell command in the repository, checks its exit status, and returns its output."""
        done = subprocess.run(["sh", "-c", line], cwd=self.place, env=self.env, capture_output=True, text=True)
        assert done.returncode == status, (line, done.stdout[-2000:], done.stderr)
        return done.stdout + done.stderr

    def pvegen(self, *arguments: object, status: int = 0) -> str:
        """Runs pvegen in the repository, checks its exit status, and returns its output."""
        done = workstation.run_pvegen(*arguments, cwd=self.place)
        assert done.returncode == status, (arguments, done.stdout, done.stderr)
        return done.stdout + done.stderr

    def commit(self) -> None:
        self.run("git add -A && git commit -q -m change")

    def build_with_sources(self, sources: Path) -> None:
        """Builds with another version of pvegen, whose `pvegen` and `snippets` folders are in SOURCES."""
        environment = f"PYTHONPATH='{sources}' XDG_CACHE_HOME='{sources}/cache'"
        self.run(f"{environment} '{sys.executable}' -P -m pvegen build --no-lint")


def read_documented_command(containing: str) -> str:
    """Returns the only `sh` block of docs/reference/formats.md that contains this text."""
    blocks = [part.partition("```")[0] for part in REVIEW_PAGE.read_text("utf-8").split("```sh\n")[1:]]
    [block] = [block for block in blocks if containing in block]
    return block
