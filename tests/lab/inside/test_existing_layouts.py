"""A network that already runs as described needs no change, however its file is written."""

from __future__ import annotations

import pytest
from sandbox import Sandbox
from sandbox.systems import load_system
from scripts import support

from .existing_layouts import LAYOUTS

pytestmark = [pytest.mark.lab, pytest.mark.vm, pytest.mark.xdist_group("vm")]


@pytest.mark.parametrize("name", LAYOUTS)
def test_check_finds_nothing_to_do(name: str) -> None:
    target, description, file = LAYOUTS[name]
    held = [unit for unit in load_system(target).units if unit != "networking"]
    nics: dict[str, list[str]] = {"eth0": [], "eth1": []}
    files = {"/etc/network/interfaces": file.encode()}
    with Sandbox(target, "pve1", nics, gateway=None, files=files, held=held, real_network=True) as box:
        box.put(support.PLACE, support.build(description)["pve1"], 0o755)
        done = box.run_file(support.PLACE, "check", "--only", "bridge", timeout=500)
        assert done.status == 0, done.stdout + done.stderr + box.run("ip -d link").stdout
