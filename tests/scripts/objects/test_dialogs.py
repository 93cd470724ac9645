"""A dialog of the web interface that is saved for another field causes no drift."""

from __future__ import annotations

import re

import pytest
from helpers.dialogs_support import DIALOG_TABLES, DIALOGS

from scripts.nodes import Nodes, describe_plain_nodes

pytestmark = pytest.mark.sandbox


@pytest.mark.weekly
def test_saved_dialogs_leave_nothing_to_apply() -> None:
    with Nodes(describe_plain_nodes("pve-9", 1, tables=DIALOG_TABLES)) as nodes:
        box = nodes["pve1"]
        nodes.apply("pve1").expect(0)
        for dialog in DIALOGS.values():
            box.run(dialog.request).check()
            assert re.search(dialog.stored, box.read(f"/etc/pve/{dialog.file}")), dialog.request
        box.run("sh /root/pve1.sh check").check()
