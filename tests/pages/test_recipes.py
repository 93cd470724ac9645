"""Runs the guides whose recipes add tables to the description, each on a single node.

pytest tests/pages/test_recipes.py --renew     updates the output on the pages
"""

from __future__ import annotations

import pytest
from scripts.support import ROOT

from .runner import Host, PageRunner, PageWorkstation, compare

START = """\
<!-- test: file cluster.toml -->
```toml
format = 3
cluster = { name = "office", target = "pve-9", domain = "example.org" }
node = [{ name = "pve1", address = "10.0.0.251/24" }]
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


@pytest.mark.weekly
@pytest.mark.sandbox
@pytest.mark.needs("ssh-keygen")
@pytest.mark.parametrize("name", ["accounts", "files", "kernel", "mail", "users"])
def test_recipe_prints_the_output_that_the_guide_shows(
    page_workstation: PageWorkstation, nodes: dict[str, Host], name: str, renew: bool
) -> None:
    runner = PageRunner(page_workstation, nodes.__getitem__)
    runner.page(START)
    if name == "mail":
        assert page_workstation.nodes is not None
        box = page_workstation.nodes.node["pve1"]
        box.set_unit("postfix", WantedBy="multi-user.target")
        box.run(MOCK_POSTFIX).check()
    path = ROOT / "docs" / f"{name}.md"
    compare(path, runner.page(path.read_text("utf-8")), renew, f"pytest tests/pages/test_recipes.py -k {name}")
