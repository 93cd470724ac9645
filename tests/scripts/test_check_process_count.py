"""The cost of checking a configured node is its number of processes. New guards must not multiply it."""

from __future__ import annotations

import pytest
from bench.node import trace_script
from sandbox import Sandbox

from . import support

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

# Commands that a check may run, on etcnet and on ifupdown2.
COMMANDS = {"alt-p8": 70, "pve-9": 46}


@pytest.mark.parametrize("target", COMMANDS)
def test_a_check_of_a_finished_node_runs_few_commands(target: str) -> None:
    with Sandbox(target, "pve1", sh="dash") as box:
        box.put(support.PLACE, support.build(support.ONE.format(target=target))["pve1"])
        support.apply(box).expect(0)
        support.run(box, "check").expect(0)
        names = [words[0] for words in trace_script(box, "check").commands]
    assert "pveversion" in names and len(names) <= COMMANDS[target], sorted(names)
