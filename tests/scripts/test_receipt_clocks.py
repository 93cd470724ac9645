"""How far the clocks of other nodes are ahead, as a receipt has it."""

from __future__ import annotations

import itertools

import pytest

from scripts.nodes import Nodes, address, description

pytestmark = pytest.mark.sandbox


# What ping prints of its timestamps: ours, then the other's and the rest, each less the one before it.
CLOCKS = [
    ("59299117 absolute", "61000", "clock pve2 61000"),
    ("59299117 absolute", "-61000", "clock pve2 -61000"),
    ("86399000 absolute", "-86398000", "clock pve2 2000"),
    ("1000 absolute", "86398000", "clock pve2 -2000"),
    ("59299117 absolute", "5 not-standard", ""),
    ("59299117 absolute not-standard", "5", ""),
]


def test_how_far_another_nodes_clock_is_ahead() -> None:
    with Nodes(description("alt-p11", 2)) as nodes:
        box = nodes["pve1"]
        for (first, second, wanted), shell in itertools.product(CLOCKS, ("dash", "busybox")):
            said = f"PING\\n64 bytes\\nTS: \\t{first}\\n\\t{second}\\n\\t0\\n\\t0\\n"
            box.put("/usr/sbin/ping", f"#!/bin/sh\nprintf '{said}'\n", 0o755)
            nodes.call("pve1", "check", "--only", "time", "--receipt", "/root/r", shell=shell)
            lines = box.read("/root/r").splitlines()
            assert [line for line in lines if line.startswith("clock ")] == [wanted] * bool(wanted)
            assert f"reach pve2 {address(2)} answers" in lines
