"""Checks the quick start in README.md, and the pictures."""

from __future__ import annotations

import re
from xml.etree import ElementTree

from scripts import support

README = (support.ROOT / "README.md").read_text("utf-8")
DIAGRAM = support.ROOT / "docs" / "flow.svg"


def test_readme_starts_with_the_install_build_and_test_commands() -> None:
    """.ci/run runs the two blocks verbatim."""
    first = "".join(README.splitlines(keepends=True)[:30])
    assert "`uv tool install .`" in first and "`pipx install .`" in first
    build, tests = re.findall(r"^```sh\n(.+)\n```$", first, re.MULTILINE)
    assert build.endswith("/pvegen build examples/office.toml") and tests.endswith("/pytest")


def test_picture_of_apply_is_valid_and_shown() -> None:
    """The tutorial's test compares it with real output."""
    assert "](docs/apply.svg)" in README
    assert "Cluster complete" in "".join(ElementTree.parse(support.ROOT / "docs" / "apply.svg").getroot().itertext())


def test_diagram_is_self_contained_and_supports_dark_mode() -> None:
    text = DIAGRAM.read_text("utf-8")
    assert "](flow.svg)" in DIAGRAM.with_name("how-it-works.md").read_text("utf-8")
    assert "prefers-color-scheme: dark" in text
    tags = {element.tag.rpartition("}")[2] for element in ElementTree.fromstring(text).iter()}
    assert {"title", "desc"} <= tags and not tags & {"script", "image", "use", "foreignObject"}
    assert not re.search(r"@import|href|url\((?!#)", text)
