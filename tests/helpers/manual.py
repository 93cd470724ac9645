"""Reads the sections of the manual's pages. A page has several recipes, and each is tested by itself."""

from __future__ import annotations

from pathlib import Path

DOCS = Path(__file__).parents[2] / "docs"


def read_section(page: str, heading: str) -> str:
    """Returns the text below a second-level heading of docs/PAGE.md, with its subsections."""
    _, text = (DOCS / f"{page}.md").read_text("utf-8").split(f"\n## {heading}\n")
    return text.partition("\n## ")[0]


def replace_section(page: str, heading: str, text: str) -> str:
    """Returns docs/PAGE.md with another text below that heading."""
    return (DOCS / f"{page}.md").read_text("utf-8").replace(read_section(page, heading), text)
