"""[copies] on the workstation: its risks in `pvegen diff`, the age limit of each schedule, and the runbook."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from helpers.diff_support import compare_views, flatten_effects, format_comparison
from helpers.runbook_support import build_runbook, get_markdown

from pvegen.describe.derivation.views import View
from pvegen.messages.catalogue import format_message

pytestmark = pytest.mark.not_quick

EXAMPLE = (workstation.ROOT / "examples/tables/copies.toml").read_text("utf-8")
TABLE = '[copies]\nstorage = "nas"\nevery = "03:00"\nkeep = 30\n'


def load_with(table: str, folder: Path) -> View:
    assert TABLE in EXAMPLE
    return workstation.load_view_from_text(EXAMPLE.replace(TABLE, table), folder)


@pytest.mark.parametrize(
    ("before", "after", "risk"),
    [
        ("", TABLE, "copies_begin"),
        (TABLE, "", "copies_end"),
        (TABLE, TABLE.replace("keep = 30\n", ""), "copies_pruned"),
        (TABLE, TABLE.replace("keep = 30", "keep = 31"), "harmless"),
    ],
)
def test_diff_names_the_risk(tmp_path: Path, before: str, after: str, risk: str) -> None:
    old, new = load_with(before, tmp_path), load_with(after, tmp_path)
    (effect,) = flatten_effects(format_comparison(compare_views(old, new), old)).splitlines()
    assert effect.endswith(format_message("review", f"risk_{risk}"))


@pytest.mark.parametrize(("every", "hours"), [("hourly", 2), ("03:00", 48), ("weekly", 336), ("Sun 03:00", 336)])
def test_the_newest_copy_may_be_two_periods_old(tmp_path: Path, every: str, hours: int) -> None:
    (script,) = workstation.render_scripts(load_with(TABLE.replace("03:00", every), tmp_path))
    assert f"\ncopy_hours={hours}\n" in script.head


def test_the_runbook_says_how_to_create_the_secret(tmp_path: Path) -> None:
    runbook = get_markdown(build_runbook(load_with(TABLE, tmp_path)))
    (row,) = (line for line in runbook.splitlines() if line.startswith("- [ ] Have ready for `copies`"))
    assert "`openssl rand -base64 24`" in row
