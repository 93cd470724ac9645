"""Runs the commands of "Stop using pvegen" in docs/workflow.md on a node."""

from __future__ import annotations

import pytest
from scripts.nodes import Nodes
from scripts.support import ROOT

DESCRIPTION = """format = 3
cluster = { name = "alone", target = "pve-9", domain = "example.org" }
node = [{ name = "pve1", address = "10.0.0.251/24" }]
file = [{ path = "/etc/site.conf", content = "kept\\n" }]
watch = {}
"""


@pytest.mark.sandbox
def test_node_keeps_its_settings_and_nothing_refers_to_the_deleted_state() -> None:
    section = (ROOT / "docs" / "workflow.md").read_text("utf-8").partition("## Stop using pvegen")[2]
    commands = section.split("```sh\n")[1].partition("```")[0]
    with Nodes(DESCRIPTION, system="pve-9:iso-lvm") as nodes:
        box = nodes.node["pve1"]
        box.run("sh /root/pve1.sh apply").check()
        find_references = "grep -r -l -s /var/lib/pvegen /etc"
        assert "pvegen-watch.service" in box.run(find_references).stdout
        box.run(f"set -e\n{commands}").check()
        assert box.run(find_references).stdout == ""
        assert box.run("systemctl is-active pvegen-watch.timer").status != 0
        assert box.read("/etc/site.conf") == "kept\n"
