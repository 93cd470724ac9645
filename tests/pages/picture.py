"""Draws the coloured output of a terminal as an SVG picture."""

from __future__ import annotations

import re
from xml.sax.saxutils import escape

_ANSI = re.compile(r"\x1b\[([0-9;]*)m")
# The SVG attributes for each ANSI code that pvegen uses.
_STYLES = {
    "1": 'font-weight="bold"',
    "31": 'fill="#ff7b72"',
    "32": 'fill="#56d364"',
    "33": 'fill="#e3b341"',
    "36": 'fill="#56d4dd"',
}
_WIDTH, _MARGIN, _ROW = 720, 16, 19


def strip_colours(text: str) -> str:
    return _ANSI.sub("", text)


def draw_screen(title: str, rows: list[str]) -> str:
    """Returns the picture of rows of 80 columns. Like a line of a page, each row ends a line of the file."""
    height = len(rows) * _ROW + 2 * _MARGIN
    texts = [
        f'<text x="{_MARGIN}" y="{_MARGIN + number * _ROW - 5}" xml:space="preserve">{_draw_row(row)}\n</text>\n'
        for number, row in enumerate(rows, 1)
        if row.strip()
    ]
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{_WIDTH}" height="{height}" viewBox="0 0 {_WIDTH} {height}"\n'
        f'  font-family="Menlo, Consolas, DejaVu Sans Mono, monospace" font-size="14" fill="#e6edf3" role="img">\n'
        f"<title>{escape(title)}</title>\n"
        f'<rect width="100%" height="100%" rx="8" fill="#161b22"/>\n{"".join(texts)}</svg>\n'
    )


def _draw_row(row: str) -> str:
    drawn, *rest = map(escape, _ANSI.split(row.rstrip()))
    assert not rest or rest[-2] == "0", f"a colour continues in the next row: {row!r}"
    for codes, text in zip(rest[::2], rest[1::2], strict=True):
        style = " ".join(_STYLES[code] for code in codes.split(";") if code != "0")
        drawn += f"<tspan {style}>{text}</tspan>" if style else text
    return drawn
