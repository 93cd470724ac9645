"""The README and pages of docs/ whose commands are run, each on a desk and nodes of its own; docs/tutorial.md has its own test.

pytest tests/pages/test_pages.py --renew     writes what the commands print anew
"""

from __future__ import annotations

import pytest
from scripts.support import ROOT

from .walk import Desk, Host, Walk, compare

DESK = ("targets", "review", "bundle", "commands", "install")
ON_A_NODE = ("../README", "node-script", "watch")
OF_A_CLUSTER = ("air-gapped", "ru/README")


@pytest.mark.needs("ssh-keygen")
@pytest.mark.parametrize(
    "name",
    [
        *(pytest.param(name, marks=pytest.mark.ci) for name in DESK),
        *(pytest.param(name, marks=[pytest.mark.ci, pytest.mark.sandbox]) for name in ON_A_NODE),
        *(pytest.param(name, marks=pytest.mark.sandbox) for name in OF_A_CLUSTER),
    ],
)
def test_the_commands_print_what_the_page_says(desk: Desk, nodes: dict[str, Host], name: str, renew: bool) -> None:
    path = ROOT / "docs" / f"{name}.md"
    page = path.read_text("utf-8")
    assert "\n```console\n" in page
    now = Walk(desk, nodes.__getitem__).page(page)
    compare(path, now, renew, f"pytest tests/pages/test_pages.py -k {name}")
