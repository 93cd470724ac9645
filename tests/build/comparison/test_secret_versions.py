"""`pvegen diff` announces a new value only if a secret's version is raised."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from helpers.diff_support import compare_views

from pvegen.script.risks import Risk

pytestmark = pytest.mark.not_quick

SITE = workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
SITE += '[[file]]\npath = "/etc/password"\nsecret = true\n'


def describe_version(version: int | None) -> str:
    return SITE + (f'[secret_versions]\n"file/etc/password" = {version}\n' if version else "")


@pytest.mark.parametrize(
    ("old", "new", "risk"),
    [(None, 2, Risk.SECRET_VERSION), (2, 3, Risk.SECRET_VERSION), (3, 2, Risk.HARMLESS), (2, None, Risk.HARMLESS)],
)
def test_only_a_raised_version_has_a_risk(tmp_path: Path, old: int | None, new: int | None, risk: Risk) -> None:
    before, after = (workstation.load_view_from_text(describe_version(version), tmp_path) for version in (old, new))
    [change] = compare_views(before, after).changes
    assert [(effect.step, effect.risk) for effect in change.effects] == [("versions", risk)]


def test_an_unchanged_version_adds_no_risk_to_a_lowered_one(tmp_path: Path) -> None:
    other = '"file/etc/key" = 2\n[[file]]\npath = "/etc/key"\nsecret = true\n'
    before, after = (workstation.load_view_from_text(describe_version(version) + other, tmp_path) for version in (3, 2))
    [change] = compare_views(before, after).changes
    assert [effect.risk for effect in change.effects] == [Risk.HARMLESS]
