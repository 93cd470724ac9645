"""The bundle of another site with the same names neither advises a removal nor replaces the scripts in /root."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_support import format_table

from scripts.medium import ALL_NODES, Medium
from scripts.nodes import Nodes, describe_plain_nodes

pytestmark = [pytest.mark.sandbox, pytest.mark.needs("ssh-keygen")]

ADMINISTRATOR = format_table("[[user]]", name="carl@pam")
OTHER_MACHINE = f'machine_id = "{"1a" * 16}"'


def test_the_bundle_of_another_site_changes_nothing(tmp_path: Path) -> None:
    with Nodes(describe_plain_nodes("pve-9", 1, tables=ADMINISTRATOR)) as nodes:
        node, medium = nodes["pve1"], Medium(nodes["pve1"], tmp_path)
        nodes.apply("pve1").expect(0)
        own_script = node.read("/root/pve1.sh")

        medium.carry(describe_plain_nodes("pve-9", 1).replace("10.0.0.", "10.9.0."))
        refusal = medium.run(78, "sh mypve/pve1.sh apply --tap")
        assert "id: address.present" in refusal and "--only" not in refusal
        assert "another site" in medium.run(1, f"{ALL_NODES} update")

        medium.carry(describe_plain_nodes("pve-9", [OTHER_MACHINE]))
        assert "another site" in medium.run(1, f"{ALL_NODES} update")
        assert node.read("/root/pve1.sh") == own_script and not node.exists("/etc/pve/pvegen-bundle")
