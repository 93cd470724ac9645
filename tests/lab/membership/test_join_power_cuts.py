"""The joining node, or the member that it joins, loses power during the join.

All writes from before the cut reach the disk: the processes die, but the host's page cache survives.
"""

import pytest
from faults import sample
from scripts.join_stages import JOIN_STAGES, JOINER, MEMBER, wait_for_stage

from lab.conftest import MakeLab
from lab.descriptions import TARGETS
from lab.failure_support import (
    BackgroundApply,
    apply_until_repaired,
    assert_cluster_is_healthy,
    shorten_quorum_timeout,
    start_prepared_lab,
)

pytestmark = pytest.mark.lab


def select_cases() -> list[object]:
    """Returns (target, node, moment) for all cases, or for one sampled moment on the joining node."""
    return [
        pytest.param(target, who, moment, id=f"{target}-{who}-{moment.replace(' ', '_')}")
        for target in (TARGETS if sample.EVERY else TARGETS[1:])
        for who in ((JOINER, MEMBER) if sample.EVERY else (JOINER,))
        for moment in sample.pick(list(JOIN_STAGES), 1, "lab", target, who)
    ]


@pytest.mark.parametrize(("target", "power_of", "cut_at"), select_cases())
def test_join_is_completed_after_a_power_cut(lab: MakeLab, target: str, power_of: str, cut_at: str) -> None:
    """After a power cut during a join, the next run of the script completes it or says how to repair it."""
    nodes = start_prepared_lab(lab, target, MEMBER, JOINER)
    shorten_quorum_timeout(nodes, quorum=40)
    background = BackgroundApply(nodes, JOINER)
    wait_for_stage(nodes, cut_at, background.is_running)
    nodes[power_of].cut_power()
    if power_of == JOINER:
        background.wait_until_aborted()
    nodes.start(power_of)
    if power_of == MEMBER:
        background.wait_for_result()
    print("followed:", apply_until_repaired(nodes, JOINER))
    assert_cluster_is_healthy(nodes, MEMBER, JOINER)
