"""Checks that the guides in docs/ stay short, and use the reader's words."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from scripts.support import ROOT

GUIDES = sorted((ROOT / "docs").glob("*.md"))
MOST_WORDS = 1200
_NOT_PROSE = re.compile(r"^```.*?^```$|<!--.*?-->|<a id=[^>]*></a>|(?<=\])\([^)\s]+\)", re.MULTILINE | re.DOTALL)


def list_words(page: str) -> list[str]:
    """Returns the words that a reader sees outside code blocks."""
    return [word for word in _NOT_PROSE.sub("", page).split() if re.search(r"\w", word)]


def test_code_blocks_and_markup_are_not_words() -> None:
    page = '## One\n<!-- test: ssh -->\n```sh\nno word\n```\n| <a id="x"></a>[two](a.md) | `three` |\n|---|---|\n'
    assert list_words(page) == ["One", "[two]", "`three`"]


@pytest.mark.parametrize("guide", GUIDES, ids=lambda guide: guide.name)
def test_guide_is_short(guide: Path) -> None:
    assert len(list_words(guide.read_text("utf-8"))) <= MOST_WORDS, "move limits to the reference, or split the guide"


@pytest.mark.parametrize("guide", GUIDES, ids=lambda guide: guide.name)
def test_guide_names_neither_pvegen_run_nor_terms_of_the_code(guide: Path) -> None:
    assert re.findall(r"(?i)\b(?:pvegen run|conditions?|chapters?)\b", guide.read_text("utf-8")) == []
