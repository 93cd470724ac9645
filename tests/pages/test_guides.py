"""Checks that the guides in docs/ use the reader's words."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from scripts.support import ROOT

GUIDES = sorted((ROOT / "docs").glob("*.md"))


@pytest.mark.parametrize("guide", GUIDES, ids=lambda guide: guide.name)
def test_guide_names_neither_pvegen_run_nor_terms_of_the_code(guide: Path) -> None:
    assert re.findall(r"(?i)\b(?:pvegen run|conditions?|chapters?)\b", guide.read_text("utf-8")) == []
