"""Runs the comment step of the GitHub recipe with the real gh, against a mock of the REST API for issue comments."""

from __future__ import annotations

import json
import os
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import UnixStreamServer
from typing import Any

import pytest
from helpers.ci_recipes import read_yaml_blocks

WORKFLOW: dict[Any, Any] = read_yaml_blocks()[1]
STEP = next(step for step in WORKFLOW["jobs"]["review"]["steps"] if "if" in step)
BOT, MARKER = "github-actions[bot]", "<!-- pvegen -->\n"


class Api(UnixStreamServer):
    """The comments of pull request 7. The configuration in `folder` sends all requests of gh to this socket."""

    def __init__(self, folder: Path) -> None:
        super().__init__(str(folder / "socket"), Handler)
        (folder / "config.yml").write_text(f"http_unix_socket: {folder}/socket\n")
        self.folder = folder
        self.comments: list[dict[str, Any]] = []

    def add_comment(self, login: str, body: str) -> None:
        self.comments.append({"id": 4_000_000_000 + len(self.comments), "user": {"login": login}, "body": body})

    def run_step(self, review: str) -> list[str]:
        """Runs the step as a runner does, and returns the texts of all comments."""
        (self.folder / "review.md").write_text(review, "utf-8")
        env = {"PATH": os.environ["PATH"], "HOME": str(self.folder), "GH_CONFIG_DIR": str(self.folder), "CI": "true"}
        env |= {"GH_HOST": "github.localhost", "GH_TOKEN": "test", "GITHUB_REPOSITORY": "site/cluster", "NUMBER": "7"}
        subprocess.run(["sh", "-e", "-c", STEP["run"]], cwd=self.folder, env=env, check=True, timeout=300)
        return [comment["body"] for comment in self.comments]


class Handler(BaseHTTPRequestHandler):
    server: Api

    def do_GET(self) -> None:
        assert self.path.partition("?")[0] == "/repos/site/cluster/issues/7/comments"
        self.reply(self.server.comments)

    def do_POST(self) -> None:
        assert self.path == "/repos/site/cluster/issues/7/comments"
        self.server.add_comment(BOT, self.read_body())
        self.reply(self.server.comments[-1])

    def do_PATCH(self) -> None:
        (comment,) = (
            one for one in self.server.comments if self.path == f"/repos/site/cluster/issues/comments/{one['id']}"
        )
        comment["body"] = self.read_body()
        self.reply(comment)

    def read_body(self) -> str:
        return str(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["body"])

    def reply(self, data: object) -> None:
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n\r\n" + json.dumps(data).encode())


@pytest.fixture
def api() -> Iterator[Api]:
    # The path of a socket must be short.
    with tempfile.TemporaryDirectory() as folder, Api(Path(folder)) as server:
        threading.Thread(target=server.serve_forever).start()
        yield server
        server.shutdown()


@pytest.mark.needs("gh")
def test_one_comment_is_created_and_then_updated(api: Api) -> None:
    api.add_comment("anna", MARKER + "a quotation")
    assert api.run_step("first\n") == [MARKER + "a quotation", MARKER + "first"]
    api.add_comment(BOT, "another workflow")
    text = '`$(false)` → "{owner}"\n\\[second\\]'
    assert api.run_step(text) == [MARKER + "a quotation", MARKER + text, "another workflow"]
    assert "see the summary of the run" in api.run_step("x" * 65_537)[1]


def test_the_workflow_runs_without_privileges_and_passes_without_a_comment() -> None:
    assert WORKFLOW[True] == "pull_request"  # YAML 1.1 reads the key `on` as a boolean
    assert STEP["continue-on-error"] and "${{" not in STEP["run"]
