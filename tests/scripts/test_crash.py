"""A join or a create that is cut in two by hand or by a lost node: the messages lead to the end.

Deaths before each command, failing calls and the like, on all sorts of nodes, are in tests/faults.
"""

from __future__ import annotations

import contextlib
import re
import threading

import pytest
from faults.sample import EVERY
from sandbox.waiting import until

from .join_support import joined, ready, wait
from .moments import CREATING, MOMENTS, reach
from .nodes import TARGETS, Nodes, bail, description, in_quorum, members, trash

pytestmark = pytest.mark.sandbox


def begin(nodes: Nodes, name: str) -> threading.Thread:
    """Starts an apply; gives when pvecm add has begun there."""
    nodes[name].forget_calls()
    thread = threading.Thread(target=lambda: swallow(nodes, name))
    thread.start()
    until(lambda: any(words[1] == "add" for words in nodes[name].calls("pvecm")), "pvecm add begins", every=0.02)
    return thread


def swallow(nodes: Nodes, name: str) -> None:
    with contextlib.suppress(OSError, AssertionError):  # the node goes away under it
        nodes.apply(name, tap=False)


def test_a_script_killed_during_its_join_does_not_get_a_second_join_in_its_way() -> None:
    """pvecm goes on by itself; until its end another run is refused, and after it goes on."""
    with ready("alt-p11") as nodes:
        thread = begin(nodes, "pve2")
        nodes["pve2"].run("pkill -KILL -f '^[^ ]*sh /root/pve2.sh apply'")
        thread.join()
        again = nodes.apply("pve2", tap=False)
        if again.status:
            assert again.status == 78 and "another pvegen script is running" in again.stdout, str(again)
        wait(nodes["pve2"], "! pgrep -f 'pvecm [a]dd' >/dev/null", 30)
        nodes.apply("pve2").expect(0)
        joined(nodes)


CUTS = [(target, moment) for target in TARGETS for moment in MOMENTS]
SAMPLE = [
    ("alt-p11", "pve-cluster started"),
]


@pytest.mark.trap("B6")
@pytest.mark.parametrize(("target", "cut_at"), CUTS if EVERY else SAMPLE)
def test_a_power_cut_of_the_joiner_is_led_to_the_end_by_the_messages(target: str, cut_at: str) -> None:
    with ready(target) as nodes:
        thread = begin(nodes, "pve2")
        reach(nodes, cut_at, thread.is_alive)
        nodes["pve2"].power_off()
        thread.join()
        nodes["pve2"].boot()
        follow(nodes, "pve2")
        joined(nodes)


def follow(nodes: Nodes, name: str) -> None:
    """Applies until the node is in the cluster, and does what messages say, literally."""
    said = []
    for _ in range(6):
        done = nodes.apply(name)
        if done.status == 0:
            return
        said.append(bail(done) + " " + " ".join(done.failures))
        if left := re.search(r"the remaining files away here: (.+)", done.stdout):
            nodes[name].run(left[1]).check()
        elif f"pvecm delnode {name}" in done.stdout:
            nodes["pve1"].run(f"pvecm delnode {name}")
        elif "pvecm expected 1" in done.stdout:
            nodes["pve1"].run("pvecm expected 1").check()
            wait(nodes["pve1"], "grep -q '\"quorate\": 1' /etc/pve/.members")
        else:
            pytest.fail(f"no way out is named:\n{done}")
    pytest.fail("no end is in sight:\n" + "\n".join(said))


def test_a_power_cut_of_the_first_node_during_create() -> None:
    for cut_at in CREATING if EVERY else ["configuration written"]:
        with Nodes(description("alt-p8", 2), ["pve1"]) as nodes:
            thread = threading.Thread(target=lambda n=nodes: swallow(n, "pve1"))
            thread.start()
            reach(nodes, cut_at, thread.is_alive)
            nodes["pve1"].power_off()
            thread.join()
            nodes["pve1"].boot()
            nodes.apply("pve1").expect(0)
            assert in_quorum(nodes["pve1"]) and members(nodes["pve1"]) == {"pve1": True}
            nodes.verify("pve1").expect(0)
            assert trash(nodes["pve1"]) == []
