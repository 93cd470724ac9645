"""Tests that a site's complete copy of a released snippet still builds working scripts."""

from __future__ import annotations

from pathlib import Path

import pytest

from scripts.released_snippets_support import install_with_site_copy

from . import support
from .conftest import Make

pytestmark = pytest.mark.sandbox


# A fresh node of the second target needs a network change.
@pytest.mark.parametrize(("name", "target"), [("10-main.sh", "pve-9"), ("62-switch.sh", "alt-p8")])
def test_a_script_built_with_a_released_runtime_snippet_still_works(
    make: Make, tmp_path: Path, name: str, target: str
) -> None:
    text = support.ONE.format(target=target)
    box = make(text)
    install_with_site_copy(box, text, tmp_path / "site", name)
    assert support.check(box).expect(2).changes > 0
    support.apply(box).expect(0)
    assert support.apply(box).expect(0).changes == 0
    support.verify(box).expect(0)
    support.run(box, "rollback").expect(0)
    assert support.run(box, "--only", "nothing", tap=False).status == 64
    assert "time " in support.run(box, "steps", tap=False).expect(0).stdout
