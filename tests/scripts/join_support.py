"""Helpers that test_join.py shares with other tests."""

from __future__ import annotations

import functools
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from helpers.messages import has_script_message
from sandbox import Sandbox, Saved, make_once
from sandbox.machine import Machine
from sandbox.patience import LONGEST

from .nodes import Nodes, describe_plain_nodes, is_quorate, list_leftover_files, read_members

Condition = Callable[[Nodes], Iterator[None]]


def authorize_joiner(nodes: Nodes, joiner: str, member: str = "pve1") -> None:
    """Authorizes the joining node's root key on the member, as a first run with a password prompt does."""
    public = nodes[joiner].read("/root/.ssh/id_rsa.pub")
    nodes[member].run("cat >>/root/.ssh/authorized_keys", stdin=public).check()
    number = int(member.removeprefix("pve"))
    nodes[joiner].run(f"ssh-keyscan 10.0.0.{250 + number} 2>/dev/null >/root/.ssh/known_hosts").check()


@contextmanager
def start_pair(target: str, **options: object) -> Iterator[Nodes]:
    """Yields pve1 with its cluster, and pve2 ready to join with its root key authorized."""
    with Nodes(describe_plain_nodes(target, 2), **options) as nodes:  # type: ignore[arg-type]
        nodes.apply("pve1").expect(0)
        nodes.prepare("pve2")
        authorize_joiner(nodes, "pve2")
        yield nodes


def list_join_calls(box: Sandbox) -> list[list[str]]:
    """Returns the `pvecm add` commands that were run."""
    return [words for words in box.calls("pvecm") if words[1] == "add"]


def wait(box: Sandbox, condition: str, seconds: int = 10) -> None:
    """Waits until a shell condition is true on the node."""
    script = f"i=0; until {condition}; do i=$((i+1)); [ $i -lt {seconds * LONGEST * 20} ] || exit 1; sleep 0.05; done"
    box.run(script, timeout=max(60, 6 * seconds)).check()


def round_clock_offset(text: str) -> str:
    """Rounds a clock offset in TEXT to 300 s, because a few seconds pass between reading the two clocks."""
    return re.sub(r"differs by (29\d|30\d) s", "differs by 300 s", text)


def register_offline_node(box: Sandbox, name: str, address: str) -> None:
    """Adds an offline node to the member's configuration, as an unfinished join does."""
    box.run(f"printf '%s {name}\\n' {address} >>/etc/hosts").check()
    option = "--ring0_addr" if box.system.network == "etcnet" else "--link0"
    box.run(["pvecm", "addnode", name, option, address]).check()


def force_quorum(box: Sandbox) -> None:
    """Restores the quorum on the member in the way that the error messages recommend."""
    wait(box, "grep -q '\"quorate\": 0' /etc/pve/.members")
    box.run("pvecm expected 1").check()
    wait(box, "grep -q '\"quorate\": 1' /etc/pve/.members")


def unregister_offline_node(box: Sandbox, name: str) -> None:
    if not is_quorate(box):
        force_quorum(box)
    box.run(["pvecm", "delnode", name])
    box.run(f"sed -i '/ {name}$/{{ /^10.0.0.99/d; }}' /etc/hosts").check()


@contextmanager
def apply_condition(condition: Condition, nodes: Nodes) -> Iterator[None]:
    """Sets up the condition for the duration of a with statement."""
    made = condition(nodes)
    next(made)
    try:
        yield
    finally:
        next(made, None)


@contextmanager
def drop_arriving_udp(box: Machine, source: str) -> Iterator[None]:
    """Drops the UDP packets from an IPv4 address, as a filter between the nodes would."""
    box.run("ip rule add pref 10 lookup local && ip rule del pref 0").check()
    box.run(f"ip rule add pref 5 from {source} ipproto udp blackhole && ip route flush cache").check()
    try:
        yield
    finally:
        box.run("ip rule add pref 0 lookup local && ip rule del pref 5 && ip rule del pref 10").check()


def force_join_and_follow_advice(nodes: Nodes) -> None:
    """Lets pve2 join over a blocked link. Then runs the commands that restore pve1's quorum and reset pve2."""
    member, joiner = nodes["pve1"], nodes["pve2"]
    joiner.run("setsid sh /root/pve2.sh apply --overwrite >/root/output 2>&1 &").check()
    wait(joiner, "grep -q -e 'pvecm delnode pve2' -e 'Bail out!' /root/output", 120)
    output = joiner.read("/root/output")
    assert has_script_message(output, "join.member_frozen", member="pve1"), output
    member.run(output.partition(" now: ")[2].splitlines()[0], timeout=120)
    wait(joiner, "grep -q 'Bail out!' /root/output && flock -n /run/pvegen/lock true", 30)
    output = joiner.read("/root/output")
    assert has_script_message(output, "join.removed") and is_quorate(member), output
    joiner.run(output.partition("then reset this node: ")[2].partition("; then run")[0], timeout=120).check()


def get_link_test_program(script: str) -> str:
    """Returns the Perl program of the link test in a joining node's script."""
    return script.partition("perl_link_test='")[2].partition("'")[0]


@contextmanager
def restore_pair(target: str, **options: object) -> Iterator[Nodes]:
    """Yields the same nodes as `start_pair`. They are built and saved once, then booted from their saved disks."""
    saved = make_once(f"ready {target}", functools.partial(_save_pair, target))
    with Nodes(describe_plain_nodes(target, 2, **options), saved=saved) as nodes:  # type: ignore[arg-type]
        wait(nodes["pve1"], "grep -q '\"quorate\": 1' /etc/pve/.members")
        yield nodes


def _save_pair(target: str) -> dict[str, Saved]:
    with start_pair(target) as nodes:
        return nodes.save()


def assert_joined(nodes: Nodes, count: int = 2) -> None:
    """Asserts that all nodes see each other, that verify passes, and that the join has left nothing behind."""
    names = {f"pve{n}": True for n in range(1, count + 1)}
    for box in list(nodes.node.values())[:count]:
        wait(box, f'[ "$(grep -c \'"online": 1\' /etc/pve/.members)" -eq {count} ]')
        wait(box, "grep -q '\"quorate\": 1' /etc/pve/.members")
        assert read_members(box) == names
        # The joining node has removed the lock, and the removal reaches the other nodes.
        wait(box, "[ ! -e /etc/pve/priv/pvegen-join ]")
        assert list_leftover_files(box) == []
    for name in names:
        nodes.verify(name).expect(0)
