"""Prints the page that `pvegen bundle` writes beside the archive."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.browser import Browser
from helpers.change_support import describe_cluster
from helpers.runbook_browser_support import FIND_OVERFLOW, PRINT_WIDTH, count_pdf_pages
from helpers.setup_page import describe_large_site, render_site_page

pytestmark = pytest.mark.browser

A4, LETTER = (8.27, 11.69), (8.5, 11)


def test_the_page_of_any_site_fits_on_one_sheet(browser: Browser, tmp_path: Path) -> None:
    sites = {
        "small": describe_cluster(1, 2, 3),
        "large": describe_large_site(32),
        "api": describe_large_site(32, cluster_keys='join = "api"'),
        "alt": describe_large_site(32, target="alt-p11"),
    }
    for name, description in sites.items():
        path = tmp_path / f"{name}.html"
        path.write_text(render_site_page(description, tmp_path, is_sealed=True), "utf-8")
        browser.emulate(PRINT_WIDTH, media="print")
        browser.open(path)
        assert browser.evaluate(FIND_OVERFLOW)["out"] == [] and not browser.errors, name
        assert [count_pdf_pages(browser.print_to_pdf(*paper)) for paper in (A4, LETTER)] == [1, 1], name
