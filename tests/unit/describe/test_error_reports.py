"""Exact error texts: tests/errors/NAME.toml produces the report NAME.txt.

`pytest tests/unit/describe/test_error_reports.py --renew` regenerates the reports. Review them before you commit.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from pvegen import error_report
from pvegen.describe.load import load_description
from pvegen.messages import catalogue

FOLDER = Path(__file__).parents[2] / "errors"
UNIT = Path(__file__).parents[1]
CASES = sorted(path.stem for path in FOLDER.glob("*.toml"))


@pytest.mark.not_quick
@pytest.mark.parametrize("case", CASES)
def test_report_matches_the_expected_text(case: str, renew: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(FOLDER)
    loaded = load_description(f"{case}.toml")
    text = error_report.render_report([(loaded.source, loaded.diagnostics)])
    expected = FOLDER / f"{case}.txt"
    if renew:
        expected.write_text(text, encoding="utf-8")
    assert text == expected.read_text(encoding="utf-8")


def test_every_expected_report_has_a_description() -> None:
    assert {path.stem for path in FOLDER.glob("*.txt")} <= set(CASES)


def test_every_code_is_shown_by_a_fixture_or_a_unit_test() -> None:
    shown = {code for path in FOLDER.glob("*.txt") for code in re.findall(r"PVE\d{3}", path.read_text("utf-8"))}
    tested = {code for path in UNIT.rglob("test_*.py") for code in re.findall(r"PVE\d{3}", path.read_text("utf-8"))}
    assert set(catalogue.load_catalogue("en").codes) - shown - tested == set()
