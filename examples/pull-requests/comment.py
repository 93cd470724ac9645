"""Posts review.md as a comment on a pull request, or updates the comment of an earlier run.

FORGE is gitea (also for Forgejo), github or gitlab. TOKEN may write comments, and NUMBER is that of the pull request.
It posts nothing if the pull request has got a newer commit, whose job posts its own review.
The address of the forge's API comes from the runner.
"""

from __future__ import annotations

import json
import os
import re
import sys
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

MARKER = "<!-- pvegen -->\n"
MAX_BYTES = 65_000  # GitHub accepts 65,536 characters
SHORTENED = "**This comment is shortened.** The job's log has the whole review."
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


def exit_unless_current(commit: str, head: str) -> None:
    if commit != head:
        print(f"The review was not posted, because the pull request is now at commit {head}.")
        sys.exit(0)


def post_issue_comment(forge: str, commit: str, body: str) -> None:
    # GitHub has a host for its API. Some runners of Gitea and Forgejo do not set that variable.
    api = os.environ["GITHUB_API_URL"] if forge == "github" else f"{os.environ['GITHUB_SERVER_URL']}/api/v1"
    repository = f"{api}/repos/{os.environ['GITHUB_REPOSITORY']}"
    pull_request, _ = call_api("GET", f"{repository}/pulls/{os.environ['NUMBER']}")
    exit_unless_current(commit, pull_request["head"]["sha"])
    issues = f"{repository}/issues"
    url = f"{issues}/{os.environ['NUMBER']}/comments"
    for comment in list_marked_comments(url):
        if comment["user"]["login"] in JOB_USERS[forge]:
            call_api("PATCH", f"{issues}/comments/{comment['id']}", body)
            return
    call_api("POST", url, body)


def post_gitlab_note(commit: str, body: str) -> None:
    api = os.environ["CI_API_V4_URL"]
    merge_request = f"{api}/projects/{os.environ['CI_MERGE_REQUEST_PROJECT_ID']}/merge_requests/{os.environ['NUMBER']}"
    exit_unless_current(commit, call_api("GET", merge_request)[0]["sha"])
    url = f"{merge_request}/notes"
    user, _ = call_api("GET", f"{api}/user")
    for note in list_marked_comments(url):
        if note["author"]["id"] == user["id"]:
            call_api("PUT", f"{url}/{note['id']}", body)
            return
    call_api("POST", url, body)


def remove_texts(review: str) -> str:
    """Removes the content of code blocks. A block has no line that starts with its fence."""
    return re.sub(r"(?ms)^(`{3,})diff\n.*?^\1$", "(omitted)", review)


def remove_values(review: str) -> str:
    """Ends a very long list item, and one for an added entry, before its values. It never cuts inline code."""
    lines = []
    for line in review.split("\n"):
        start = re.match(r" *- (`+)(?!`).*?(?<!`)\1(?!`)[^`]*", line)
        if start and start.end() < len(line) and (len(line) > 500 or start[0].endswith(", with ")):
            # The deleted items of a list follow its added ones.
            line = f"{start[0]}...{'; deleted ...' if '; deleted `' in line else ''}"
        lines.append(line)
    return "\n".join(lines)


def shorten_lists(review: str, limit: int) -> str:
    """Keeps that many items of each list. It keeps all headings, and each warning that has another code."""
    blocks = []
    for block in review.split("\n\n"):
        lines, kept, codes = block.split("\n"), [], set()
        for line in lines:
            code = re.search(r"\bPVE9\d\d\b", line)
            is_item = line.startswith(("- ", "  "))
            if not is_item or len(kept) < limit or (code and code[0] not in codes):
                kept.append(line)
            if code:
                codes.add(code[0])
        if len(kept) < len(lines):
            kept.append(f"- and {len(lines) - len(kept)} more lines")
        blocks.append("\n".join(kept))
    return "\n\n".join(blocks)


def list_shorter_versions(review: str) -> Iterator[str]:
    review = remove_texts(review)
    yield review
    # A pull request can have thousands of these headings.
    review = remove_values(re.sub(r"(?m)^\*\*.*\*\*\n\n\(omitted\)\n\n", "", review))
    yield review
    for limit in (1000, 500, 200, 100, 50, 20, 10, 5, 2, 0):
        yield shorten_lists(review, limit)


def keep_headings(section: str) -> str:
    """Returns each heading of a section once. A section of several clusters starts with their names."""
    headings = re.findall(r"(?m)^\*\*(?:(?:All|\d+ of) \d+ clusters: .*|.{,300})$", section)
    return "\n\n".join(dict.fromkeys(headings))


def fit_review(review: str) -> str:
    """Returns the review, or else the longest version that fits into a comment."""
    if len(review.encode()) <= MAX_BYTES:
        return review
    title, _, rest = review.partition("\n\n")
    for version in list_shorter_versions(rest):
        if len(version.encode()) <= MAX_BYTES:
            break
    else:
        version = "\n\n".join(map(keep_headings, version.split("\n---\n")))
    return "\n\n".join([title, SHORTENED, version])


def main() -> None:
    review = Path("review.md").read_text("utf-8")
    title = re.match(r"Review of commit (\w+)\n", review)
    if not title:
        sys.exit("review.md names no commit. Take review.sh and comment.py from the same release of pvegen.")
    commit = title[1]
    body = MARKER + fit_review(review)
    if os.environ["FORGE"] == "gitlab":
        post_gitlab_note(commit, body)
    else:
        post_issue_comment(os.environ["FORGE"], commit, body)


if __name__ == "__main__":
    main()
