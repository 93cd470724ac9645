"""Runs the commands in the README and in docs/, each page on its own hosts. docs/tutorial.md has its own test.

pytest tests/pages/test_pages.py --renew     updates the output on the pages
"""

from __future__ import annotations

import pytest
from scripts.support import ROOT

from .runner import Host, PageRunner, PageWorkstation, compare

ON_THE_WORKSTATION = ("../README", "pull-requests", "install", "reference/targets", "reference/commands")
ON_A_NODE = ("workflow", "reference/formats", "watch")
ON_A_CLUSTER = ("air-gapped", "ru/README")

_DESCRIPTION = """\
<!-- test: file cluster.toml -->
```toml
format = 3
cluster = { name = "office", target = "pve-9", domain = "example.org", commit_scripts = false }
node = [NODES]
```
"""
_COMMIT = """\
```console
$ pvegen build && git init -q -b main && git add cluster.toml dist && git commit -q -m 'Add the cluster'
```
"""
_APPLY = """\
<!-- test: ssh -->
```console
$ pvegen apply --yes
```
"""


def describe_nodes(count: int) -> str:
    """Returns the part of a page that writes the description of a cluster with COUNT nodes."""
    nodes = (f'{{ name = "pve{number}", address = "10.0.0.25{number}/24" }}' for number in range(1, count + 1))
    return _DESCRIPTION.replace("NODES", ", ".join(nodes))


# The steps that lead to the state in which a page begins.
PREPARATIONS = {
    "pull-requests": describe_nodes(3) + _COMMIT,
    "workflow": describe_nodes(1) + _COMMIT + _APPLY,
}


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
    runner = PageRunner(page_workstation, nodes.__getitem__)
    runner.page(PREPARATIONS.get(name, ""))
    compare(path, runner.page(page), renew, f"pytest tests/pages/test_pages.py -k {path.stem}")
