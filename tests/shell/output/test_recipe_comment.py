"""Runs comment.py of the recipes against a mock of the forges' REST APIs. test_recipe_on_gitea.py has a real forge.

The mock follows "Issue comments" in GitHub's REST API, and "Notes API" in GitLab's.
"""

from __future__ import annotations

import json
import subprocess
import sys
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from helpers.ci_recipes import RECIPES

from pvegen.messages.markdown import format_code_block

pytestmark = pytest.mark.not_quick

MARKER = "<!-- pvegen -->\n"
TITLE = "Review of commit abc123\n\n"


class Forge(NamedTuple):
    """The path of the comments of pull request 7, the request that edits one, and the user of the token."""

    comments: str
    edit: str
    login: str


GITLAB_NOTES = "/api/v4/projects/3/merge_requests/7/notes"
FORGES = {
    "github": Forge("/hub/repos/a/b/issues/7/comments", "PATCH /hub/repos/a/b/issues/comments", "github-actions[bot]"),
    "gitea": Forge("/api/v1/repos/a/b/issues/7/comments", "PATCH /api/v1/repos/a/b/issues/comments", "forgejo-actions"),
    "gitlab": Forge(GITLAB_NOTES, f"PUT {GITLAB_NOTES}", "project_3_bot"),
}


class Api(HTTPServer):
    """Lists one comment on each page. With `status`, it answers the next request with that status."""

    def __init__(self, name: str, folder: Path) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.name, self.forge, self.folder = name, FORGES[name], folder
        self.comments: list[dict[str, Any]] = []
        self.status = 0
        self.head = "abc123"

    def add_comment(self, login: str, body: str) -> None:
        self.comments.append(
            {"id": len(self.comments), "user": {"login": login}, "author": {"id": login}, "body": body}
        )

    def run_script(self, review: str) -> subprocess.CompletedProcess[str]:
        (self.folder / "review.md").write_text(TITLE + review, "utf-8")
        url = f"http://127.0.0.1:{self.server_port}"
        env = {"FORGE": self.name, "TOKEN": "secret", "NUMBER": "7"}
        env |= {"GITHUB_SERVER_URL": url, "GITHUB_API_URL": f"{url}/hub", "GITHUB_REPOSITORY": "a/b"}
        env |= {"CI_API_V4_URL": f"{url}/api/v4", "CI_MERGE_REQUEST_PROJECT_ID": "3"}
        command = [sys.executable, "-I", RECIPES / "comment.py"]
        return subprocess.run(command, cwd=self.folder, env=env, capture_output=True, text=True, timeout=300)

    def post(self, review: str) -> list[str]:
        """Runs the script, and returns the texts of all comments."""
        done = self.run_script(review)
        assert done.returncode == 0, done.stderr
        return [comment["body"] for comment in self.comments]


class Handler(BaseHTTPRequestHandler):
    server: Api

    def do_GET(self) -> None:
        if self.path == "/api/v4/user":
            self.reply({"id": self.server.forge.login})
            return
        if self.path in (GITLAB_NOTES.removesuffix("/notes"), "/hub/repos/a/b/pulls/7", "/api/v1/repos/a/b/pulls/7"):
            head = {"sha": self.server.head}
            self.reply(head if self.server.name == "gitlab" else {"head": head})
            return
        assert self.path.partition("?")[0] == self.server.forge.comments
        page = int(self.path.rpartition("&page=")[2])
        self.reply(self.server.comments[page - 1 : page], has_next=page < len(self.server.comments))

    def do_POST(self) -> None:
        assert self.path == self.server.forge.comments
        self.server.add_comment(self.server.forge.login, self.read_body())
        self.reply(self.server.comments[-1])

    def do_PATCH(self) -> None:
        path, _, number = self.path.rpartition("/")
        assert f"{self.command} {path}" == self.server.forge.edit
        self.server.comments[int(number)]["body"] = self.read_body()
        self.reply(self.server.comments[int(number)])

    do_PUT = do_PATCH

    def read_body(self) -> str:
        return str(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["body"])

    def reply(self, data: object, *, has_next: bool = False) -> None:
        assert self.headers["Authorization"] == "Bearer secret"
        self.send_response(self.server.status or 200)
        self.server.status = 0
        self.send_header("Location", self.path)
        self.send_header("Link", '<page>; rel="next"' if has_next else '<page>; rel="first"')
        self.end_headers()
        self.wfile.write(json.dumps(data).encode())


@pytest.fixture(params=FORGES)
def api(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Api]:
    with Api(request.param, tmp_path) as server:
        threading.Thread(target=server.serve_forever).start()
        yield server
        server.shutdown()


def test_one_comment_is_created_and_then_updated(api: Api) -> None:
    api.add_comment("anna", MARKER + "a quotation")
    assert api.post("first") == [MARKER + "a quotation", MARKER + TITLE + "first"]
    api.add_comment(api.forge.login, "another workflow")
    text = '`$(false)` → "{owner}"\n\\[second\\]'
    assert api.post(text) == [MARKER + "a quotation", MARKER + TITLE + text, "another workflow"]


def test_the_job_of_an_older_commit_leaves_the_comment_alone(api: Api) -> None:
    newest = api.post("newest")
    api.head = "def456"
    assert api.post("late") == newest


def format_review(*, text: int = 1, entries: int = 1, warnings: int = 1, clusters: int = 1) -> str:
    blocks = [
        "**New warnings:**",
        "\n".join([*["- `a.toml:1: PVE951: unknown`"] * warnings, "- `a.toml:9: PVE953: open`"]),
    ]
    added = [f'  - `user/u{number}`: added, with `` comment = "`{"x" * 40}" ``' for number in range(entries)]
    blocks += [
        "**Risk: access**",
        "\n".join(["- On pve1", *added]),
        "**Risk: removal**",
        "- `pool/old`: no longer described",
    ]
    blocks += ["**Text of `a`:**", format_code_block(["+@all", " ```", "", "+# line"] * text, "diff")]
    return "\n\n".join(["**The check has failed.**", *blocks * clusters]) + "\n"


@pytest.mark.parametrize(
    ("review", "also_kept"),
    [
        (format_review(text=5000), "comment = "),
        (format_review(entries=1500), "`user/u1499`: added"),
        (format_review(entries=20_000), "more lines"),
        (format_review(warnings=5000), "more lines"),
        (format_review(entries=100, text=100, clusters=100), "`user/u0`"),
    ],
    ids=["text", "values", "entries", "warnings", "clusters"],
)
@pytest.mark.parametrize("api", ["gitea"], indirect=True)
def test_a_long_review_loses_only_texts_and_details(api: Api, review: str, also_kept: str) -> None:
    [comment] = api.post(review)
    assert len(comment.encode()) < 65_536 and comment.startswith(MARKER + TITLE) and "shortened" in comment
    for kept in ("has failed", "PVE951", "PVE953", "Risk: access", "Risk: removal", "`pool/old`: no longer", also_kept):
        assert kept in comment
    assert "@all" not in comment


def test_a_long_review_of_several_clusters_keeps_the_risks_with_their_clusters(api: Api) -> None:
    everywhere = "**All 40 clusters: " + ", ".join(f"branch-{number}" for number in range(40)) + "**"
    sections = [everywhere, "**Risk: access**", "x" * 70_000]
    for name in ("north", "south"):
        sections += ["---", f"**1 of 40 clusters: {name}**", "**Risk: removal**"]
    [comment] = api.post("\n\n".join(sections))
    assert comment.endswith("\n\n".join(block for block in sections if block.startswith("**")))


def test_a_shortened_list_still_shows_that_items_are_deleted(api: Api) -> None:
    line = f"- `ssh.root_keys`: added `{'a' * 70_000}`; deleted `b`"
    [comment] = api.post(line)
    assert comment.endswith("`ssh.root_keys`: added ...; deleted ...")


@pytest.mark.parametrize("status", [403, 301])
def test_a_refusal_or_a_redirect_fails_the_step(api: Api, status: int) -> None:
    api.status = status
    done = api.run_script("first")
    assert (done.returncode, api.comments) == (1, [])
    assert f"HTTP Error {status}" in done.stderr and "secret" not in done.stderr
