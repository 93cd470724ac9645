"""Joins that go wrong: each is refused and nothing touched, or the next run mends it, or a message leads out."""

import pytest
from scripts.nodes import ANSWERS, in_quorum, members

from lab.conftest import MakeLab
from lab.failure_support import both_in, mend, ready

pytestmark = pytest.mark.lab

on_p11 = pytest.mark.target("alt-p11")


@on_p11
@pytest.mark.standin("the copy fails by pvecm's switch for it")
def test_half_joined(lab: MakeLab) -> None:
    """Half-joined: the member lists the node, the copy failed; the messages lead out."""
    nodes = ready(lab, "alt-p11", "pve1", "pve2")
    nodes["pve2"].put("/var/lib/standin/fail/pvecm-add-copy", "")
    stopped = nodes.apply("pve2", answers=ANSWERS, timeout=200)
    assert stopped.status == 1, str(stopped)
    assert "pve2" in members(nodes["pve1"])
    nodes.until(lambda: not in_quorum(nodes["pve1"]), "the member waits for a second vote")
    nodes["pve2"].remove("/var/lib/standin/fail/pvecm-add-copy")
    done = mend(nodes, "pve2")
    assert "pve1: pvecm expected 1; sleep 3; pvecm delnode pve2" in done
    both_in(nodes, "pve1", "pve2")


# The cable ------------------------------------------------------------------------------------------------------------
