"""Scripts that are no node's: as clean as those."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import desk

from pvegen.plan.apart import apart
from pvegen.shell import lint

DESCRIBED = desk.small(target="pve-9", nodes=("pve1", "pve2")) + '[qdevice]\naddress = "10.0.0.9"\n'


def test_they_are_clean(tmp_path: Path) -> None:
    found = apart(desk.view_of(DESCRIBED, tmp_path))
    assert len(found) == 2
    for name, values in found.items():
        script = desk.renderer().apart(name, values)
        done = subprocess.run(lint.command(), input=script, capture_output=True, text=True, check=False)
        assert json.loads(done.stdout)["comments"] == [], name
        assert script.isascii()
        assert script.endswith('\nmain "$@"\n'), "a copy that is cut short would do something"


def test_a_node_alone_has_none(tmp_path: Path) -> None:
    assert apart(desk.view_of(desk.small(nodes=("pve1",)), tmp_path)) == {}
