"""Tests runbook.html in a real browser for overflow, overlaps, low contrast, broken links and network requests.

The tests use Debian's chromium (`apt-get install chromium`) in headless mode; see helpers/browser.py.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from helpers import workstation
from helpers.browser import Browser
from helpers.runbook_browser_support import (
    FIND_LOW_CONTRAST,
    FIND_OVERFLOW,
    WIDTHS,
    count_pdf_pages,
)
from helpers.runbook_support import build_runbook

from pvegen.describe.derivation.views import View
from pvegen.runbook import HTML

pytestmark = pytest.mark.browser

FIXTURES = workstation.ROOT / "tests" / "fixtures" / "descriptions"
# Lists the purely alphabetic words that are split across two lines.
FIND_BROKEN_WORDS = r"""(() => { const found = [], all = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
for (let node; node = all.nextNode();) {
  if (node.parentElement.closest('svg')) continue;
  for (const word of node.data.matchAll(/(?<![\p{L}\d])\p{L}{4,24}(?![\p{L}\d])/gu)) {
    const range = document.createRange();
    range.setStart(node, word.index); range.setEnd(node, word.index + word[0].length);
    const rows = [...range.getClientRects()].filter(box => box.width > 0).map(box => Math.round(box.top));
    if (new Set(rows).size > 1) found.push(word[0] + ': ' + node.data.trim().slice(0, 80));
  } } return found; })()"""
LONG_CLUSTER = """\
format = 3
[cluster]
name = "long"
target = "alt-p11"
domain = "a-rather-long-domain.example.org"
[network]
gateway = "10.0.0.254"
vlan_aware = true
vlans = "10 20-29 40 50-59 100-199 300 301 302 303 304 305 400-499 1000-2000"
[[link]]
network = "10.1.0.0/24"
[[link]]
network = "fd00:1234:5678:9abc:def0:1234:5678::/112"
"""
LONG_NODE = """\
[[node]]
name = "n{name}{i}"
address = "10.0.0.{i}/24"
address6 = "2001:db8:aaaa:bbbb:cccc:dddd:eeee:fff{i}/64"
nic = "bond0"
[[node.bond]]
name = "bond0"
nics = ["enp129s0f0np0", "enp129s0f1np1"]
mode = "802.3ad"
[[node.vlan]]
parent = "vmbr0"
id = 10
address = "10.1.0.{i}/24"
[[node.interface]]
name = "eth9"
mtu = 9000
address6 = "fd00:1234:5678:9abc:def0:1234:5678:{i}/112"
[[node.bridge]]
name = "vmbr7"
port = "eth8"
address = "10.77.{i}.1/24"
"""
CASES = {
    "1": workstation.ROOT / "examples" / "local.toml",
    "3": workstation.ROOT / "examples" / "trio.toml",
    "32": FIXTURES / "thirty_two_nodes.toml",
    "bonds": FIXTURES / "bonds_and_vlans_etcnet.toml",
    "long": None,
}


# Lists the internal links without a target, and duplicate IDs.
CHECK_ANCHORS = """(() => {
  const ids = [...document.querySelectorAll('[id]')].map(e => e.id);
  const ends = [...document.querySelectorAll('a')].map(e => e.getAttribute('href'));
  return {ends: ends.length, lost: ends.filter(h => !h.startsWith('#') || !document.getElementById(h.slice(1))),
          twice: ids.filter((id, at) => ids.indexOf(id) !== at)};
})()"""

# Lists the diagram's texts that overlap each other, or overflow their drawing or the box that they start in.
# Also returns the smallest rendered height of a text line.
FIND_OVERLAPS = """(() => {
  const found = [];
  let small = 1e9, texts = 0;
  for (const svg of document.querySelectorAll('svg')) {
    const view = svg.viewBox.baseVal;
    const boxes = [...svg.querySelectorAll('rect')].map(e => e.getBBox());
    const all = [...svg.querySelectorAll('text')].map(e => ({t: e.textContent, b: e.getBBox(), s: e}));
    texts += all.length;
    all.forEach((one, at) => {
      const b = one.b;
      small = Math.min(small, one.s.getBoundingClientRect().height);
      if (b.x < 0 || b.y < 0 || b.x + b.width > view.width || b.y + b.height > view.height) found.push('beyond: ' + one.t);
      for (const box of boxes) {
        const inside = b.x >= box.x && b.x <= box.x + box.width && b.y + b.height / 2 >= box.y && b.y + b.height / 2 <= box.y + box.height;
        if (inside && (b.x + b.width > box.x + box.width || b.y < box.y - 0.5 || b.y + b.height > box.y + box.height + 0.5)) found.push('out of its box: ' + one.t);
      }
      for (const other of all.slice(at + 1)) {
        const o = other.b;
        const wide = Math.min(b.x + b.width, o.x + o.width) - Math.max(b.x, o.x);
        const high = Math.min(b.y + b.height, o.y + o.height) - Math.max(b.y, o.y);
        if (wide > 0.5 && high > 0.5) found.push(`${one.t} on ${other.t}`);
      }
    });
    boxes.forEach((one, at) => boxes.slice(at + 1).forEach(other => {
      const wide = Math.min(one.x + one.width, other.x + other.width) - Math.max(one.x, other.x);
      const high = Math.min(one.y + one.height, other.y + other.height) - Math.max(one.y, other.y);
      const whole = Math.min(one.width * one.height, other.width * other.height);
      if (wide > 0.5 && high > 0.5 && Math.abs(wide * high - whole) > 1) found.push('boxes cross');
    }));
  }
  const tiles = [...document.querySelectorAll('svg')].map(e => e.getBoundingClientRect());
  tiles.forEach((one, at) => tiles.slice(at + 1).forEach(other => {
    if (Math.min(one.right, other.right) - Math.max(one.left, other.left) > 0.5 &&
        Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > 0.5) found.push('tiles overlap');
  }));
  return {found, small, texts};
})()"""


@pytest.fixture(scope="module")
def views(tmp_path_factory: pytest.TempPathFactory) -> dict[str, View]:
    long = LONG_CLUSTER + "".join(LONG_NODE.format(name="x" * 61, i=i) for i in (1, 2))
    folder = tmp_path_factory.mktemp("views")
    return {
        name: workstation.load_view(path) if path else workstation.load_view_from_text(long, folder)
        for name, path in CASES.items()
    }


@pytest.fixture(scope="module")
def files(views: dict[str, View], tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    folder = tmp_path_factory.mktemp("pages")
    found = {name: folder / f"{name}.html" for name in views}
    for name, path in found.items():
        path.write_text(build_runbook(views[name]).pages[HTML], "utf-8")
    return found


@pytest.fixture(scope="module", params=CASES)
def page(request: pytest.FixtureRequest, browser: Browser, files: dict[str, Path]) -> tuple[str, Browser]:
    browser.emulate(1280)
    browser.open(files[request.param])
    return request.param, browser


def test_the_page_logs_no_errors_and_makes_no_network_requests(
    page: tuple[str, Browser], files: dict[str, Path]
) -> None:
    name, browser = page
    for width, media in WIDTHS.values():
        browser.emulate(width, media=media)
        browser.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
    asked = [url for url in browser.requests if not url.startswith("data:")]
    assert (browser.errors, asked) == ([], [files[name].as_uri()])


def test_nothing_is_wider_than_the_window(page: tuple[str, Browser]) -> None:
    _, browser = page
    for width, media in WIDTHS.values():
        browser.emulate(width, media=media)
        seen: dict[str, Any] = browser.evaluate(FIND_OVERFLOW)
        assert (seen["scrolls"], seen["out"], seen["width"]) == (False, [], width), (width, media)


def test_every_anchor_resolves(page: tuple[str, Browser], views: dict[str, View]) -> None:
    name, browser = page
    seen = browser.evaluate(CHECK_ANCHORS)
    assert (seen["lost"], seen["twice"]) == ([], [])
    assert seen["ends"] > 8 + len(views[name].nodes)


def test_every_node_interface_and_address_is_in_the_diagram(page: tuple[str, Browser], views: dict[str, View]) -> None:
    name, browser = page
    tiles = browser.evaluate("[...document.querySelectorAll('.picture svg')].map(e => [e.getAttribute('aria-label'),"
                         "[...e.querySelectorAll('text')].map(t => t.textContent)])")  # fmt: skip
    drawn = {label: texts for label, texts in tiles}
    assert len(tiles) == len(views[name].nodes) and set(drawn) == {node.name for node in views[name].nodes}
    for node in views[name].nodes:
        texts = drawn[node.name]
        all_text = "".join(texts).replace(" ", "")
        assert node.name in all_text
        names = {text.split(" ")[0] for text in texts}
        for interface in node.interfaces:
            assert interface.name in names
            for address in (interface.address, interface.address6):
                assert address is None or str(address) in all_text
        for link in node.links:
            assert f"clusterlink{link.number}" in all_text


def test_diagram_texts_do_not_overlap_and_are_large_enough(page: tuple[str, Browser]) -> None:
    _, browser = page
    for width, media in WIDTHS.values():
        browser.emulate(width, media=media)
        seen = browser.evaluate(FIND_OVERLAPS)
        assert seen["found"] == [], (width, media)
        assert seen["texts"] > 4 and seen["small"] >= 11, (width, media, seen["small"])


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_every_text_has_the_contrast_of_wcag_aa(page: tuple[str, Browser], scheme: str) -> None:
    _, browser = page
    for width, media in WIDTHS.values():
        browser.emulate(width, scheme=scheme, media=media)
        seen = browser.evaluate(FIND_LOW_CONTRAST)
        assert seen["found"] == [], (width, media)
        assert seen["looked"] > 100
        # Printed pages are dark on white in either colour scheme.
        assert (seen["paper"] > 0.5) == (scheme == "light" or media == "print")


def test_checkboxes_work_without_javascript(page: tuple[str, Browser]) -> None:
    _, browser = page
    assert browser.evaluate("document.scripts.length") == 0
    seen = browser.evaluate("(() => { const all = [...document.querySelectorAll('input[type=checkbox]')];"
                        "all[0].click(); return [all.length, all[0].checked, getComputedStyle(all[0], '::before').content,"
                        "all.every(e => e.getBoundingClientRect().width >= 10 && parseFloat(getComputedStyle(e).borderWidth) >= 1)] })()")  # fmt: skip
    assert seen[0] > 10 and seen[1] is True and "\u2713" in seen[2] and seen[3] is True


def test_the_checklist_fits_on_two_printed_pages(browser: Browser, tmp_path: Path) -> None:
    """The remaining sections are printed on separate pages."""
    path = tmp_path / "company.html"
    path.write_text(
        build_runbook(workstation.load_view(workstation.ROOT / "examples" / "company.toml")).pages[HTML], "utf-8"
    )
    browser.open(path)
    total_pages = count_pdf_pages(browser.print_to_pdf())
    browser.evaluate("document.querySelectorAll('h2.new-page, h2.new-page ~ *').forEach(one => one.remove())")
    assert count_pdf_pages(browser.print_to_pdf()) <= 2 < total_pages


def test_no_word_is_broken_in_the_middle(browser: Browser, files: dict[str, Path], tmp_path: Path) -> None:
    company = tmp_path / "company.html"
    company.write_text(
        build_runbook(workstation.load_view(workstation.ROOT / "examples" / "company.toml")).pages[HTML], "utf-8"
    )
    for path in (company, files["3"], files["long"]):
        browser.emulate(1280)
        browser.open(path)
        for width, media in WIDTHS.values():
            browser.emulate(width, media=media)
            assert browser.evaluate(FIND_BROKEN_WORDS) == [], (path.name, width, media)


def test_the_runbook_prints_as_a_pdf_of_at_least_three_pages(page: tuple[str, Browser]) -> None:
    _, browser = page
    pdf = browser.print_to_pdf()
    assert pdf.startswith(b"%PDF-") and count_pdf_pages(pdf) >= 3


def test_the_layout_checks_detect_each_fault(browser: Browser, tmp_path: Path) -> None:
    """Uses a page with every fault, to show that the checks above can fail."""
    faults = tmp_path / "faults.html"
    faults.write_text(
        "<body><p style='width:2000px'>wide</p><p style='color:#999;background:#fff'>pale</p><a href='#nowhere'>x</a>"
        "<i id=a></i><i id=a></i><svg viewBox='0 0 100 40' width=300><text y=20>one</text><text y=22>two</text>"
        "<text x=90 y=38>beyond the edge</text></svg><script>console.error('bad')</script><img src='http://192.0.2.1/x'>"
    )
    browser.emulate(360)
    browser.open(faults)
    assert browser.errors and "http://192.0.2.1/x" in browser.requests
    assert browser.evaluate(FIND_OVERFLOW)["out"] and browser.evaluate(FIND_LOW_CONTRAST)["found"]
    assert browser.evaluate(CHECK_ANCHORS)["lost"] == ["#nowhere"] and browser.evaluate(CHECK_ANCHORS)["twice"] == ["a"]
    assert len(browser.evaluate(FIND_OVERLAPS)["found"]) >= 2
