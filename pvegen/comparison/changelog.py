"""Reads the actions that an upgrade of pvegen requires from its changelog.

A release starts with "## VERSION (DATE)". Below its heading "### Action required" is a list, whose items may have
further lines and nested items.
"""

import re
from pathlib import Path
from typing import NamedTuple

from pvegen.support.versions import parse_version

_PACKAGE = Path(__file__).parents[1]
_HEADING = "### Action required"
_ITEM = re.compile(r"( *)- (.*)")
# Inline code is matched too, so that a link inside it is left unchanged.
_CODE_OR_LINK = re.compile(r"`[^`]*`|\[(?P<text>(?:`[^`]*`|[^][`])+)\]\((?P<target>[^)\s]+)\)")


class ReleaseActions(NamedTuple):
    """The required actions of one release, as the lines of a Markdown list without links."""

    version: str
    lines: list[str]


def list_required_actions(old: str, new: str) -> list[ReleaseActions] | None:
    """Returns the actions of the releases after `old` up to `new`, the oldest first, or None without a changelog."""
    # The changelog is inside the installed package, or next to it in a checkout.
    folder = _PACKAGE if (_PACKAGE / "snippets").is_dir() else _PACKAGE.parent
    try:
        releases = parse_changelog((folder / "CHANGELOG.md").read_text("utf-8"))
    except OSError:
        return None
    between = [one for one in releases if parse_version(old) < parse_version(one.version) <= parse_version(new)]
    return sorted(between, key=lambda release: parse_version(release.version))


def parse_changelog(text: str) -> list[ReleaseActions]:
    """Returns the releases that require any action, in the order of the text."""
    releases = []
    for section in re.split(r"(?m)^## ", text)[1:]:
        _, _, after_heading = section.partition(f"\n{_HEADING}\n")
        listing, _, _ = after_heading.partition("\n#")
        if lines := _join_continued_lines(listing):
            lines = [_CODE_OR_LINK.sub(_spell_out_link, line) for line in lines]
            releases.append(ReleaseActions(section.split()[0], lines))
    return releases


def _spell_out_link(found: re.Match[str]) -> str:
    """Returns a link as text. Its target is in pvegen's repository, but would lead into that of the site."""
    return f"{found['text']} (`{found['target']}`)" if found["target"] else found[0]


def _join_continued_lines(listing: str) -> list[str]:
    """Returns one line for each item, because forges show the line breaks of a comment."""
    lines: list[str] = []
    for line in filter(str.strip, listing.splitlines()):
        if lines and not _ITEM.match(line):
            lines[-1] += f" {line.strip()}"
        else:
            lines.append(line)
    return lines
