"""A join or a cluster creation is interrupted by a kill or a power cut. Following the messages completes it.

tests/faults covers kills before each command, failing commands and similar faults, on all kinds of nodes.
"""

from __future__ import annotations

import contextlib
import re
import threading

import pytest
from faults.sample import EVERY
from sandbox.waiting import wait_until

from scripts.join_stages import CREATE_STAGES, JOIN_STAGES, wait_for_stage
from scripts.join_support import assert_joined, restore_pair, wait
from scripts.nodes import (
    TARGETS,
    Nodes,
    describe_plain_nodes,
    get_bail_reason,
    is_quorate,
    list_leftover_files,
    read_members,
)

pytestmark = pytest.mark.sandbox


def start_join(nodes: Nodes, name: str) -> threading.Thread:
    """Starts an apply, and returns its thread once pvecm add has started."""
    nodes[name].forget_calls()
    thread = threading.Thread(target=lambda: apply_ignoring_errors(nodes, name))
    thread.start()
    wait_until(lambda: any(words[1] == "add" for words in nodes[name].calls("pvecm")), "pvecm add begins", every=0.02)
    return thread


def apply_ignoring_errors(nodes: Nodes, name: str) -> None:
    with contextlib.suppress(OSError, AssertionError):  # the node is powered off during the run
        nodes.apply(name, tap=False)


@pytest.mark.weekly
def test_no_second_join_starts_while_pvecm_of_a_killed_script_still_runs() -> None:
    """pvecm continues on its own. Another run is refused until pvecm ends, and succeeds afterwards."""
    with restore_pair("alt-p11") as nodes:
        thread = start_join(nodes, "pve2")
        nodes["pve2"].run("pkill -KILL -f '^[^ ]*sh /root/pve2.sh apply'")
        thread.join()
        again = nodes.apply("pve2", tap=False)
        if again.status:
            assert again.status == 78 and "another pvegen script is running" in again.stdout, str(again)
        wait(nodes["pve2"], "! pgrep -f 'pvecm [a]dd' >/dev/null", 30)
        nodes.apply("pve2").expect(0)
        assert_joined(nodes)


CUTS = [(target, moment) for target in TARGETS for moment in JOIN_STAGES]
SAMPLE = [
    ("alt-p11", "pve-cluster started"),
]


@pytest.mark.weekly
@pytest.mark.trap("B6")
@pytest.mark.parametrize(("target", "cut_at"), CUTS if EVERY else SAMPLE)
def test_following_the_messages_completes_a_join_after_a_power_cut(target: str, cut_at: str) -> None:
    with restore_pair(target) as nodes:
        thread = start_join(nodes, "pve2")
        wait_for_stage(nodes, cut_at, thread.is_alive)
        nodes["pve2"].power_off()
        thread.join()
        nodes["pve2"].boot()
        follow_advice(nodes, "pve2")
        assert_joined(nodes)


def follow_advice(nodes: Nodes, name: str) -> None:
    """Runs apply until the node is in the cluster, and follows the advice of each failure literally."""
    messages = []
    for _ in range(6):
        done = nodes.apply(name)
        if done.status == 0:
            return
        messages.append(get_bail_reason(done) + " " + " ".join(done.failures))
        if left := re.search(r"the remaining files away here: (.+)", done.stdout):
            nodes[name].run(left[1]).check()
        elif f"pvecm delnode {name}" in done.stdout:
            nodes["pve1"].run(f"pvecm delnode {name}")
        elif "pvecm expected 1" in done.stdout:
            nodes["pve1"].run("pvecm expected 1").check()
            wait(nodes["pve1"], "grep -q '\"quorate\": 1' /etc/pve/.members")
        else:
            pytest.fail(f"no fix is suggested:\n{done}")
    pytest.fail("the join is still incomplete:\n" + "\n".join(messages))


@pytest.mark.weekly
def test_apply_completes_the_cluster_creation_after_a_power_cut() -> None:
    for cut_at in CREATE_STAGES if EVERY else ["configuration written"]:
        with Nodes(describe_plain_nodes("alt-p8", 2), ["pve1"]) as nodes:
            thread = threading.Thread(target=lambda n=nodes: apply_ignoring_errors(n, "pve1"))
            thread.start()
            wait_for_stage(nodes, cut_at, thread.is_alive)
            nodes["pve1"].power_off()
            thread.join()
            nodes["pve1"].boot()
            nodes.apply("pve1").expect(0)
            assert is_quorate(nodes["pve1"]) and read_members(nodes["pve1"]) == {"pve1": True}
            nodes.verify("pve1").expect(0)
            assert list_leftover_files(nodes["pve1"]) == []
