"""A node gets its bridge although its gateway does not exist yet."""

from __future__ import annotations

import subprocess

import pytest
from helpers.messages import has_script_message

from scripts import support
from scripts.network_change_support import boot_node_for_change, run_network_change
from scripts.network_support import read_default_routes

pytestmark = pytest.mark.sandbox


@pytest.mark.parametrize("manner", ["etcnet", "reload"])
def test_a_gateway_that_is_already_silent_does_not_revert_the_change(manner: str) -> None:
    with boot_node_for_change(manner) as nodes:
        box = nodes["pve1"]
        subprocess.run([*box.switch.enter(), "ip", "address", "flush", "to", "10.0.0.1"], check=True)
        box.run("ip neighbour flush all").check()
        assert has_script_message(run_network_change(nodes, call="check").expect(2).stdout, "net.gateway_silent")
        run_network_change(nodes).expect(0)

        nodes.rebuild(support.replace_each(nodes.text, ('gateway = "10.0.0.1"', "")))
        assert not has_script_message(run_network_change(nodes).expect(0).stdout, "net.gateway_silent")
        assert read_default_routes(box) == [("10.0.0.1", "vmbr0")]
