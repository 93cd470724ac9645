"""Failed joins: each is refused without changes, repaired by the next run, or reported with a fix that works."""

import pytest
from scripts.nodes import ANSWERS, is_quorate, read_members

from lab.conftest import MakeLab
from lab.failure_support import apply_until_repaired, assert_cluster_is_healthy, start_prepared_lab

pytestmark = pytest.mark.lab

on_p11 = pytest.mark.target("alt-p11")


@on_p11
@pytest.mark.standin("the copy fails by pvecm's switch for it")
def test_advice_repairs_a_half_joined_node(lab: MakeLab) -> None:
    """The member lists the node, but the copy has failed. Following the messages completes the join."""
    nodes = start_prepared_lab(lab, "alt-p11", "pve1", "pve2")
    nodes["pve2"].put("/var/lib/standin/fail/pvecm-add-copy", "")
    stopped = nodes.apply("pve2", answers=ANSWERS, timeout=200)
    assert stopped.status == 1, str(stopped)
    assert "pve2" in read_members(nodes["pve1"])
    nodes.until(lambda: not is_quorate(nodes["pve1"]), "the member waits for a second vote")
    nodes["pve2"].remove("/var/lib/standin/fail/pvecm-add-copy")
    done = apply_until_repaired(nodes, "pve2")
    assert "pve1: pvecm expected 1; sleep 3; pvecm delnode pve2" in done
    assert_cluster_is_healthy(nodes, "pve1", "pve2")
