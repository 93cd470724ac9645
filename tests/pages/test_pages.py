"""Runs the commands in the README and in docs/, each page on its own hosts. docs/tutorial.md has its own test.

pytest tests/pages/test_pages.py --renew     updates the output on the pages
"""

from __future__ import annotations

import pytest
from scripts.support import ROOT

from .runner import Host, PageRunner, PageWorkstation, compare

ON_THE_WORKSTATION = ("reference/targets", "workflow", "reference/commands", "install")
ON_A_NODE = ("../README", "reference/node-script", "watch")
ON_A_CLUSTER = ("air-gapped", "ru/README")


@pytest.mark.needs("ssh-keygen")
@pytest.mark.parametrize(
    "name",
    [
        *(pytest.param(name, marks=pytest.mark.core) for name in ON_THE_WORKSTATION),
        *(pytest.param(name, marks=[pytest.mark.core, pytest.mark.sandbox]) for name in ON_A_NODE),
        *(pytest.param(name, marks=pytest.mark.sandbox) for name in ON_A_CLUSTER),
    ],
)
def test_commands_print_the_output_that_the_page_shows(
    page_workstation: PageWorkstation, nodes: dict[str, Host], name: str, renew: bool
) -> None:
    path = ROOT / "docs" / f"{name}.md"
    page = path.read_text("utf-8")
    assert "\n```console\n" in page
    now = PageRunner(page_workstation, nodes.__getitem__).page(page)
    compare(path, now, renew, f"pytest tests/pages/test_pages.py -k {path.stem}")
