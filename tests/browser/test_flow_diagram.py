"""Tests docs/flow.svg in a real browser: all text fits its box and is readable on light and dark pages."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers import workstation
from helpers.browser import Browser, find_browser

pytestmark = pytest.mark.browser

_FIND_OVERFLOWING_TEXT = """
(() => {
  const rooms = [...document.querySelectorAll("rect")].map((one) => one.getBBox());
  const holds = (room, x, y) => x >= room.x && x <= room.x + room.width && y >= room.y && y <= room.y + room.height;
  return [...document.querySelectorAll("text")].filter((text) => {
    const box = text.getBBox();
    const own = rooms.filter((room) => holds(room, box.x, box.y + box.height / 2)).sort((a, b) => a.width - b.width)[0];
    return !own || box.x + box.width + 4 > own.x + own.width || box.y < own.y || box.y + box.height > own.y + own.height;
  }).map((text) => text.textContent);
})()
"""
_LIST_COLOUR_PAIRS = """
[...document.querySelectorAll("text")].map((text) => getComputedStyle(text).fill + " on " +
  getComputedStyle(document.querySelector(".side")).fill)
"""


@pytest.fixture
def diagram(tmp_path: Path) -> Iterator[Browser]:
    program = find_browser() or workstation.skip_or_fail_in_ci("there is no chromium here")
    one = Browser(program, tmp_path)
    try:
        one.open(workstation.ROOT / "docs" / "flow.svg")
        yield one
    finally:
        one.close()


def test_no_text_overflows_its_box(diagram: Browser) -> None:
    assert diagram.evaluate(_FIND_OVERFLOWING_TEXT) == []
    diagram.evaluate("document.querySelector('.head').textContent = 'far too many words '.repeat(9)")
    assert len(diagram.evaluate(_FIND_OVERFLOWING_TEXT)) == 1


def compute_luminance(colour: str) -> float:
    """Returns the relative luminance of "rgb(r, g, b)", as defined by WCAG 2."""
    parts = [int(part) / 255 for part in colour.strip("rgb() ").split(",")]
    red, green, blue = (part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4 for part in parts)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_every_text_has_the_contrast_of_wcag_aa(diagram: Browser, scheme: str) -> None:
    diagram.emulate(900, scheme=scheme)
    pairs = {tuple(pair.split(" on ")) for pair in diagram.evaluate(_LIST_COLOUR_PAIRS)}
    assert len(pairs) == 2
    for words, ground in pairs:
        dark, light = sorted((compute_luminance(words), compute_luminance(ground)))
        assert (light + 0.05) / (dark + 0.05) >= 4.5, (words, ground)
        assert (light == compute_luminance(ground)) == (scheme == "light")
