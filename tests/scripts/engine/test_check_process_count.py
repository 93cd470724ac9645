"""The cost of checking a configured node is its number of processes. New guards must not multiply it."""

from __future__ import annotations

import pytest
from bench.node import trace_script
from sandbox import Sandbox

from scripts import support
from scripts.disks_support import format_pool_table, install_mock_disks

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

# Commands that a check may run in format 3, on etcnet and on ifupdown2.
COMMANDS = {"alt-p8": 70, "pve-9": 48}
# On a real node, each of these needs up to a second to load its Perl modules.
SLOW_PROGRAMS = {"pveversion", "pvesh", "pvecm", "pvesm", "pveum"}


@pytest.mark.parametrize("target", COMMANDS)
def test_a_check_of_a_finished_node_runs_few_commands(target: str) -> None:
    with Sandbox(target, "pve1", sh="dash") as box:
        box.put(support.PLACE, support.build(support.ONE.format(target=target))["pve1"])
        support.apply(box).expect(0)
        support.run(box, "check").expect(0)
        check, verify = (trace_script(box, call).commands for call in ("check", "verify"))
    assert len(check) <= COMMANDS[target], sorted(words[0] for words in check)
    for commands in (check, verify):
        assert not SLOW_PROGRAMS & {words[0] for words in commands}
        program = "rpm" if target.startswith("alt") else "dpkg-query"
        assert sum(words[0] == program and "pve-manager" in words for words in commands) == 1
        assert sum(words[:2] == ["systemctl", "show"] for words in commands) == 1


def test_verify_asks_once_for_the_storages_and_the_record_of_all_steps() -> None:
    tables = format_pool_table("lvmthin", "thin-a", "a")
    tables += '[[storage]]\nid = "dumps"\ntype = "dir"\npath = "/srv/dumps"\ncontent = ["backup"]\n'
    tables += '[[backup]]\nid = "nightly"\nstorage = "dumps"\ntime = "21:00"\n'
    with Sandbox("pve-9", "pve1") as box:
        install_mock_disks(box, "a")
        box.put(support.PLACE, support.build(support.ONE.format(target="pve-9") + tables)["pve1"])
        support.apply(box).expect(0)
        box.forget_calls()
        support.run(box, "check").expect(0)
        output = support.run(box, "verify").expect(0).stdout
        calls = [words for program in SLOW_PROGRAMS for words in box.calls(program)]
        commands = trace_script(box, "verify").commands
    # find_recorded_steps reads it too, before the command line is known.
    assert sum("/etc/pve/pvegen-described" in words for words in commands if words[0] == "cat") == 2
    assert sum("IsRunFinished=" in words for words in commands) == 1  # judge_dropped_objects
    assert calls == [["pvesm", "status"]]
    assert all(f"storage {name} is active" in output for name in ("thin-a", "dumps"))
