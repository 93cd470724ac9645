"""Tests that a site's complete copy of a released snippet still builds working scripts."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from history import export_release

from scripts import support
from scripts.conftest import Make
from scripts.plan_support import make_plan, parse_changes
from scripts.released_snippets_support import install_with_site_copy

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


@pytest.mark.weekly
def test_released_steps_write_the_same_network_files_as_the_current_ones(make: Make, tmp_path: Path) -> None:
    """Up to 0.6.0, the steps contained their checks, and etcnet's files were one list of marked lines."""
    text = support.ONE.format(target="alt-p8")
    site = export_release("0b56c44a", tmp_path, "snippets/steps") / "snippets"
    [released] = workstation.render_scripts(support.load_view(text), workstation.Renderer(site))
    assert "vmbr0/options~BOOTPROTO=static" in released.head
    box = make(text)
    box.put("/root/released.sh", released.text)

    def plan_files(path: str) -> list[list[str]]:
        return [change.lines for change in parse_changes(make_plan(box, path=path)) if change.kind == "file"]

    assert plan_files("/root/released.sh") == plan_files(support.PLACE) != []
    support.apply(box, path="/root/released.sh").expect(0)
    support.verify(box).expect(0)
