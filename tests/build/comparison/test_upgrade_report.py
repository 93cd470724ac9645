"""After an upgrade of pvegen, `pvegen diff` says that the shared code has changed, and what the changelog requires."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from helpers import workstation
from helpers.messages import has_command_message

from pvegen import __version__
from pvegen.comparison import changelog
from pvegen.comparison.changelog import ReleaseActions, list_required_actions, parse_changelog

CHANGELOG = """# Changelog

Follow "Action required".

## 0.11.0 (unreleased)

- News.

### Action required

- [Restore `[web]`](docs/web.md#restore), and
  apply.
- If you test exit statuses:
  - `[a](b)` has changed.

### Fixed

- A fault.

## 0.10.0 (2026-12-31)

- Nothing to do.

## 0.9.0

### Action required

- Verify.
"""


def test_the_actions_are_read_with_their_links_as_text() -> None:
    lines = [
        "- Restore `[web]` (`docs/web.md#restore`), and apply.",
        "- If you test exit statuses:",
        "  - `[a](b)` has changed.",
    ]
    assert parse_changelog(CHANGELOG) == [ReleaseActions("0.11.0", lines), ReleaseActions("0.9.0", ["- Verify."])]


def test_every_list_of_our_changelog_is_read() -> None:
    text = (workstation.ROOT / "CHANGELOG.md").read_text("utf-8")
    releases = parse_changelog(text)
    assert len(releases) == text.lower().count("# action required")
    assert [line for release in releases for line in release.lines if "](" in line] == []


@pytest.mark.parametrize(
    ("old", "new", "versions"),
    [("0.8.0", "0.11.0", ["0.9.0", "0.10.0", "0.11.0"]), ("0.12.0", "0.13.0", ["0.13.0"]), ("0.13.0", "0.12.0", [])],
)
def test_only_the_releases_in_between_count(old: str, new: str, versions: list[str]) -> None:
    assert [release.version for release in list_required_actions(old, new) or ()] == versions


def test_a_missing_changelog_is_not_taken_for_no_actions(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(changelog, "_PACKAGE", tmp_path / "pvegen")
    assert list_required_actions("0.12.0", "0.13.0") is None


@pytest.mark.not_quick
@pytest.mark.parametrize(("version", "key"), [("0.12.0", "other_pvegen"), ("99.0.0", "newer_pvegen")])
def test_the_report_names_the_direction_and_the_actions(tmp_path: Path, version: str, key: str) -> None:
    workstation.write_build(workstation.describe_small_cluster(target="pve-9", nodes=["pve1"]), tmp_path)
    manifest = tmp_path / "dist/small/manifest.toml"
    manifest.write_text(manifest.read_text().replace(f'"{__version__}"', f'"{version}"'))
    text, markdown, data = (
        workstation.run_pvegen("diff", "--format", form, cwd=tmp_path).stdout for form in ("text", "markdown", "json")
    )
    assert has_command_message(text, "review", key, version=version, this=__version__)
    assert has_command_message(text, "review", "compare_code")
    assert json.loads(data)["old_pvegen"] == version
    for report in (text, markdown, data):
        assert ("expected_votes" in report) == (key == "other_pvegen")
