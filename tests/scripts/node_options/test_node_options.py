"""Tests that node options are set beside the node's other options, and return to their earlier values."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.plan_support import PLAN, apply_exactly, make_plan

pytestmark = pytest.mark.sandbox

CONFIG = "/etc/pve/nodes/pve1/config"
TEXT = """
format = 3
cluster = { name = "alone", target = "pve-9", domain = "example.org" }
[[node]]
name = "pve1"
address = "10.0.0.251/24"
"""
OPTIONS = 'description = "- Süd: 4\\n\\n100%41 "\nwakeonlan = "52:54:00:12:34:5A"\nstartall_onboot_delay = 0\n'
ACME = "acme: domains=pve1.example.org\n"
BEFORE = f"#Old%3A notes\n{ACME}wakeonlan: 52:54:00:00:00:01,bind-interface=vmbr0\n"
AFTER = f"#- S%C3%BCd%3A 4\n#\n#100%2541\n{ACME}startall-onboot-delay: 0\nwakeonlan: 52:54:00:12:34:5a,bind-interface=vmbr0\n"
ONLY = ("--only", "node-options")


def test_options_are_set_and_undone_without_disturbing_others() -> None:
    with Sandbox("pve-9:iso-lvm", "pve1", held=["pveproxy"]) as box:
        box.put(CONFIG, BEFORE)
        box.put(support.PLACE, support.build(TEXT + OPTIONS)["pve1"])
        assert len(support.run(box, "verify", *ONLY).expect(1).failures) == 3
        assert "\n-description=(hidden)\n+description=- Süd: 4%0A%0A100%41\n" in make_plan(box, *ONLY)
        apply_exactly(box, *ONLY)
        assert box.read(CONFIG) == AFTER
        assert support.run(box, "check", *ONLY).expect(0).changes == 0

        box.put(support.PLACE, support.build(f"{TEXT}startall_onboot_delay = 0\n")["pve1"])
        plan = make_plan(box, *ONLY)
        undone = support.apply(box, *ONLY, "--plan", PLAN).expect(0)
        assert undone.changes == 2 and "Old" not in plan + undone.stdout
        assert box.read(CONFIG) == BEFORE.replace(ACME, f"{ACME}startall-onboot-delay: 0\n")
        support.run(box, "rollback", *ONLY).expect(0)
        assert box.read(CONFIG) == BEFORE

        box.put(support.PLACE, support.build(TEXT + OPTIONS)["pve1"])
        support.apply(box, *ONLY).expect(0)
        box.run("pvenode config set --description Theirs").check()
        box.put(support.PLACE, support.build(TEXT)["pve1"])
        assert "description of pve1 " in support.apply(box, *ONLY).expect(0).stdout
        assert box.read(CONFIG) == BEFORE.replace("Old%3A notes", "Theirs")
        assert box.read("/var/lib/pvegen/alone/entries") == ""
