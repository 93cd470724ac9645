"""Tests the clock offsets of other nodes that a receipt records."""

from __future__ import annotations

import itertools

import pytest

from scripts.nodes import Nodes, describe_plain_nodes, get_node_address

pytestmark = pytest.mark.sandbox


# ping prints the local timestamp, then the remote one and the rest, each relative to the previous one.
CLOCKS = [
    ("59299117 absolute", "61000", "clock pve2 61000"),
    ("59299117 absolute", "-61000", "clock pve2 -61000"),
    ("86399000 absolute", "-86398000", "clock pve2 2000"),
    ("1000 absolute", "86398000", "clock pve2 -2000"),
    ("59299117 absolute", "5 not-standard", ""),
    ("59299117 absolute not-standard", "5", ""),
]


@pytest.mark.weekly
def test_a_receipt_records_the_clock_offset_of_another_node() -> None:
    with Nodes(describe_plain_nodes("alt-p11", 2)) as nodes:
        box = nodes["pve1"]
        for (first, second, wanted), shell in itertools.product(CLOCKS, ("dash", "busybox")):
            output = f"PING\\n64 bytes\\nTS: \\t{first}\\n\\t{second}\\n\\t0\\n\\t0\\n"
            box.put("/usr/sbin/ping", f"#!/bin/sh\nprintf '{output}'\n", 0o755)
            nodes.call("pve1", "check", "--only", "time", "--receipt", "/root/r", shell=shell)
            lines = box.read("/root/r").splitlines()
            assert [line for line in lines if line.startswith("clock ")] == [wanted] * bool(wanted)
            assert f"reach pve2 {get_node_address(2)} answers" in lines
