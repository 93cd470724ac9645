"""Runs the recipes that add tables to the description and show their output, each on its own nodes.

pytest tests/pages/test_recipes.py --renew     updates the output on the pages
"""

from __future__ import annotations

import pytest
from helpers.manual import DOCS, read_section, replace_section

from .runner import Host, PageRunner, PageWorkstation, compare

CLUSTER = """\
format = 3
cluster = { name = "office", target = "pve-9", domain = "example.org" }
"""
START = f"""\
<!-- test: file cluster.toml -->
```toml
{CLUSTER}node = [{{ name = "pve1", address = "10.0.0.251/24" }}]
```
<!-- test: ssh -->
"""
# The sandbox has no Postfix. tests/lab/files/test_debian_services.py sets up a relay with the real one.
MOCK_POSTFIX = """set -e
mkdir -p /etc/postfix
printf 'myhostname=pve1.example.org\\nrelayhost =\\n' >/etc/postfix/main.cf
printf '#!/bin/sh\\ncp "$1" "$1.db"\\n' >/usr/sbin/postmap
chmod 755 /usr/sbin/postmap
systemctl enable --now postfix
"""


# The page of each recipe, and the sections that are followed in order.
RECIPES = {
    "accounts": ("users", ["Give SSH access"]),
    "files": ("files", ["Write a file"]),
    "kernel": ("host", ["Set kernel parameters"]),
    "mail": ("host", ["Add a mail relay"]),
    "nfs": ("storage", ["Add NFS and a nightly backup"]),
    "users": ("users", ["Grant permissions", "Offboard a user"]),
}

pytestmark = [pytest.mark.weekly, pytest.mark.sandbox, pytest.mark.needs("ssh-keygen")]


def follow_section(runner: PageRunner, page: str, heading: str, renew: bool) -> None:
    """Runs a section, and asserts that it shows the current output."""
    now = replace_section(page, heading, runner.page(read_section(page, heading)))
    compare(DOCS / f"{page}.md", now, renew, "pytest tests/pages/test_recipes.py")


@pytest.mark.parametrize("name", RECIPES)
def test_recipe_prints_the_output_that_the_guide_shows(
    page_workstation: PageWorkstation, nodes: dict[str, Host], name: str, renew: bool
) -> None:
    runner = PageRunner(page_workstation, nodes.__getitem__)
    runner.page(START)
    assert page_workstation.nodes is not None
    box = page_workstation.nodes.node["pve1"]
    if name == "nfs":
        box.put("/usr/sbin/mount.nfs", "", 0o755)
    if name == "mail":
        box.set_unit("postfix", WantedBy="multi-user.target")
        box.run(MOCK_POSTFIX).check()
    page, headings = RECIPES[name]
    for heading in headings:
        follow_section(runner, page, heading, renew)


def test_adding_a_node_prints_the_output_that_the_guide_shows(
    page_workstation: PageWorkstation, nodes: dict[str, Host], renew: bool
) -> None:
    tables = [f'[[node]]\nname = "pve{number}"\naddress = "10.0.0.25{number}/24"\n' for number in (1, 2, 3)]
    runner = PageRunner(page_workstation, nodes.__getitem__)
    page_workstation.put("cluster.toml", "".join([CLUSTER, *tables]).encode())
    runner.page("<!-- test: ssh -->\n")  # starts all three machines
    page_workstation.put("cluster.toml", "".join([CLUSTER, *tables[:2]]).encode())
    runner.page("<!-- test: apply -->\n")
    follow_section(runner, "cluster", "Add a node", renew)
