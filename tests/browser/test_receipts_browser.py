"""Tests the HTML report of `pvegen receipts` in a real browser.

Only scrollable tables may be wider than the window, all text has enough contrast, and the page makes no requests.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path

import pytest
from helpers.browser import Browser
from helpers.runbook_browser_support import FIND_LOW_CONTRAST, FIND_OVERFLOW, WIDTHS

from pvegen.node_output.receipts.fleet_report import ClusterRow, format_fleet_html
from pvegen.node_output.receipts.html_report import format_summary_html
from pvegen.node_output.receipts.parser import Receipt
from pvegen.node_output.receipts.remaining_access import RemainingAccess
from pvegen.node_output.receipts.summary import Build, Remark, summarize_receipts

pytestmark = pytest.mark.browser

STEPS = ["host", "time", "bridge", "names", "ssh", "trust", "services", "root-login", "join", "manager"]
NOW = 1_800_000_000


def render_report(names: Sequence[str], *, healthy: bool) -> str:
    """Returns the report for these nodes, either all healthy or with every possible problem."""
    members = dict.fromkeys(names, True)
    receipts = [
        Receipt(
            f"{name}.receipt", "mypve", name, "verify", 0, "a" * 64, "A5522-CA3X6-6K39C-RAKF6-X", pve="8.4.1",
            began=NOW - 20, ended=NOW - 10, planned=STEPS, steps=dict.fromkeys([*STEPS, "requirements"], "ok"),
            members=members, member_of="mypve", quorate=True,
        )
        for name in names
    ]  # fmt: skip
    left_out = []
    if not healthy:
        for receipt, state in zip(receipts, ("failed", "waits") * len(names), strict=False):
            receipt.steps["names"], receipt.status, receipt.quorate = state, 1, False
            receipt.bail, receipt.script = "expected " + "/etc/pve/local/x" * 20, "b" * 64
        left_out = [Remark("cut", {"path": "/" + "a-very-long-name-of-a-folder" * 9})]
    known = Build("mypve", list(names), dict.fromkeys(names, "a" * 64), {})
    return format_summary_html(summarize_receipts(receipts, known, NOW, left_out), known)


def render_fleet(count: int) -> str:
    """Returns the page for that many clusters, with every verdict."""
    access = RemainingAccess([f"user/administrator-{number}@example.org" for number in range(12)], is_complete=False)
    kinds = [
        ClusterRow("", "complete", [("1a2b3c4", "current")], 3600, ["9.2.11"], RemainingAccess([], is_complete=True)),
        ClusterRow("", "incomplete", [("1a2b3c4", "current")], 9e6, ["9.2.11"], RemainingAccess([], is_complete=True)),
        ClusterRow("", "incomplete", [("5d6e7f8", "older")], 9e7, ["8.4.1", "9.2.11"], access),
        ClusterRow("", "no_report"),
    ]
    rows = [kinds[number % len(kinds)]._replace(cluster=f"branch-{number}") for number in range(count)]
    return format_fleet_html(rows, ["<b>north</b>.report is damaged"])


CASES = {
    "well": render_report(["pve1", "pve2", "pve3"], healthy=True),
    "bad": render_report(["pve1", "pve2", "pve3"], healthy=False),
    "many": render_report([f"node-number-{number}" for number in range(16)], healthy=False),
    "long": render_report(["n" * 63, "m" * 63], healthy=False),
    "fleet": render_fleet(50),
}
# Reports whether the page scrolls horizontally, and which elements overflow the window and cannot be scrolled to.
FIND_UNREACHABLE = f"""(() => {{
  const seen = {FIND_OVERFLOW};
  const lost = [...document.querySelectorAll('body *')].filter(e => !e.closest('.wide'))
    .filter(e => e.getBoundingClientRect().right > seen.width + 0.5).map(e => e.textContent.slice(0, 40));
  const cells = [...document.querySelectorAll('.wide')].map(e => [e.scrollWidth > e.clientWidth, getComputedStyle(e).overflowX]);
  return {{scrolls: seen.scrolls, lost, stuck: cells.filter(([wide, how]) => wide && how !== 'auto').length, wide: cells.filter(c => c[0]).length}};
}})()"""


@pytest.fixture(params=CASES)
def report_page(request: pytest.FixtureRequest, browser: Browser, tmp_path: Path) -> tuple[str, Browser]:
    path = tmp_path / f"{request.param}.html"
    path.write_text(CASES[request.param], "utf-8")
    browser.emulate(1280)
    browser.open(path)
    assert browser.errors == [] and browser.requests == [path.as_uri()]
    return request.param, browser


def test_all_content_is_visible_or_in_a_scrollable_table(report_page: tuple[str, Browser]) -> None:
    name, browser = report_page
    wide = {}
    for kind, (width, media) in WIDTHS.items():
        browser.emulate(width, media=media)
        seen = browser.evaluate(FIND_UNREACHABLE)
        assert (seen["scrolls"], seen["lost"], seen["stuck"]) == (False, [], 0), (kind, json.dumps(seen))
        wide[kind] = seen["wide"]
    # On paper nothing can be scrolled.
    assert wide["paper"] == 0 and (name == "long" or wide["desktop"] == 0) and wide["phone"] > 0


def test_row_headings_stay_visible_when_a_table_scrolls(report_page: tuple[str, Browser]) -> None:
    _, browser = report_page
    browser.emulate(360)
    left = browser.evaluate("""(() => { const e = document.querySelector('.wide'); e.scrollLeft = 200;
      return [e.scrollLeft > 0, e.querySelector('td').parentElement.firstElementChild.getBoundingClientRect().left - e.getBoundingClientRect().left]; })()""")
    assert left[0] and abs(left[1]) < 1.5


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_every_text_has_the_contrast_of_wcag_aa(report_page: tuple[str, Browser], scheme: str) -> None:
    _, browser = report_page
    for width, media in WIDTHS.values():
        browser.emulate(width, scheme=scheme, media=media)
        seen = browser.evaluate(FIND_LOW_CONTRAST)
        assert seen["found"] == [] and seen["looked"] > 50, (width, media)
        assert (seen["paper"] > 0.5) == (scheme == "light" or media == "print")
