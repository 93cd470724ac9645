"""Posts review.md as a comment on a pull request, or updates the comment of an earlier run.

FORGE is gitea (also for Forgejo), github or gitlab. TOKEN may write comments, and NUMBER is that of the pull request.
The address of the forge's API comes from the runner.
"""

from __future__ import annotations

import json
import os
import sys
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

MARKER = "<!-- pvegen -->\n"
MAX_BYTES = 65_000  # GitHub accepts 65,536 characters
# The users of the job tokens. Nobody can register these names.
JOB_USERS = {"gitea": ("gitea-actions", "forgejo-actions"), "github": ("github-actions[bot]",)}


class RefuseRedirects(urllib.request.HTTPRedirectHandler):
    """A redirect would pass the token on, and turn a POST into a GET that succeeds."""

    def redirect_request(self, *_: Any, **__: Any) -> None:
        return None


def call_api(method: str, url: str, body: str | None = None) -> tuple[Any, str]:
    """Returns the decoded answer and its Link header."""
    headers = {"Authorization": f"Bearer {os.environ['TOKEN']}", "Content-Type": "application/json"}
    data = None if body is None else json.dumps({"body": body}).encode()
    request = urllib.request.Request(url, data, headers, method=method)
    try:
        with urllib.request.build_opener(RefuseRedirects).open(request, timeout=60) as answer:
            return json.load(answer), answer.headers.get("Link", "")
    except (OSError, ValueError) as error:
        sys.exit(f"The review was not posted: {method} {url}: {error}. It is in this job's log.")


def list_marked_comments(url: str) -> Iterator[dict[str, Any]]:
    page, links = 0, 'rel="next"'
    while 'rel="next"' in links:
        page += 1
        comments, links = call_api("GET", f"{url}?per_page=100&page={page}")
        yield from (comment for comment in comments if comment["body"].startswith(MARKER))


def post_issue_comment(forge: str, body: str) -> None:
    # GitHub has a host for its API. Some runners of Gitea and Forgejo do not set that variable.
    api = os.environ["GITHUB_API_URL"] if forge == "github" else f"{os.environ['GITHUB_SERVER_URL']}/api/v1"
    issues = f"{api}/repos/{os.environ['GITHUB_REPOSITORY']}/issues"
    url = f"{issues}/{os.environ['NUMBER']}/comments"
    for comment in list_marked_comments(url):
        if comment["user"]["login"] in JOB_USERS[forge]:
            call_api("PATCH", f"{issues}/comments/{comment['id']}", body)
            return
    call_api("POST", url, body)


def post_gitlab_note(body: str) -> None:
    api = os.environ["CI_API_V4_URL"]
    url = f"{api}/projects/{os.environ['CI_MERGE_REQUEST_PROJECT_ID']}/merge_requests/{os.environ['NUMBER']}/notes"
    user, _ = call_api("GET", f"{api}/user")
    for note in list_marked_comments(url):
        if note["author"]["id"] == user["id"]:
            call_api("PUT", f"{url}/{note['id']}", body)
            return
    call_api("POST", url, body)


def main() -> None:
    review = Path("review.md").read_text("utf-8")
    if len(review.encode()) > MAX_BYTES:
        review = "The review is too long for a comment. Read it in the job's log."
    if os.environ["FORGE"] == "gitlab":
        post_gitlab_note(MARKER + review)
    else:
        post_issue_comment(os.environ["FORGE"], MARKER + review)


if __name__ == "__main__":
    main()
