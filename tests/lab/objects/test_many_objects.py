"""An apply of 100 users and 100 permissions on real Proxmox VE, whose commands run in a batch."""

from __future__ import annotations

import pytest
from scripts.support import wait_for_lock_release

from lab.conftest import MakeLab
from lab.many_objects import describe_users, list_expected_entries, read_entries

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9")]

# The helper and its children have the name of the program, without the interpreter.
FIND_HELPER = ["pgrep", "-x", "-f", "/usr/sbin/pveum"]
START = "setsid sh /root/pve1.sh apply --plan /root/plan >/run/said 2>&1 & echo $!"


def test_a_killed_apply_is_finished_by_the_same_plan(lab: MakeLab) -> None:
    """First the script alone is killed among the users, then its whole process group among the permissions."""
    nodes = lab(describe_users())
    node = nodes["pve1"]
    node.until_settled(300)
    nodes.call("pve1", "plan", "/root/plan").expect(2)
    for count, sign in ((20, ""), (120, "-")):
        pid = node.run(START).check().stdout.strip()
        nodes.until(lambda count=count: len(read_entries(node)) >= count, f"{count} objects exist", 600)
        node.run(FIND_HELPER).check()
        node.run(f"kill -s KILL -- {sign}{pid}").check()
        wait_for_lock_release(node)
        nodes.until(lambda: node.run(FIND_HELPER).status == 1, "the helper has ended")
    remaining = 200 - len(read_entries(node))
    assert 0 < remaining <= 80

    assert nodes.apply("pve1", "--plan", "/root/plan").expect(0).changes == remaining
    assert read_entries(node) == list_expected_entries()
    nodes.until(lambda: node.run(FIND_HELPER).status == 1, "the helper has ended")
    assert node.run("find /run/pvegen -type s").check().stdout == ""
    assert "\n    # + pveum aclmod /vms/199 --users user99@pam " in node.read("/var/log/pvegen/mypve.log")
    nodes.verify("pve1").expect(0)
