"""Helpers that test_join.py shares with other tests."""

from __future__ import annotations

import functools
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from sandbox import Sandbox, Saved, made_once
from sandbox.patience import LONGEST

from .nodes import Nodes, description, in_quorum, members, trash

Condition = Callable[[Nodes], Iterator[None]]


def trusted(nodes: Nodes, joiner: str, member: str = "pve1") -> None:
    """Lets root of the joiner into the member by key, as a first run that asked for the password leaves it."""
    public = nodes[joiner].read("/root/.ssh/id_rsa.pub")
    nodes[member].run("cat >>/root/.ssh/authorized_keys", stdin=public).check()
    number = int(member.removeprefix("pve"))
    nodes[joiner].run(f"ssh-keyscan 10.0.0.{250 + number} 2>/dev/null >/root/.ssh/known_hosts").check()


@contextmanager
def a_pair(target: str, **options: object) -> Iterator[Nodes]:
    """pve1 with its cluster; pve2 ready to join, its root trusted."""
    with Nodes(description(target, 2), **options) as nodes:  # type: ignore[arg-type]
        nodes.apply("pve1").expect(0)
        nodes.prepare("pve2")
        trusted(nodes, "pve2")
        yield nodes


def adds(box: Sandbox) -> list[list[str]]:
    """The joins that were tried."""
    return [words for words in box.calls("pvecm") if words[1] == "add"]


def wait(box: Sandbox, condition: str, seconds: int = 10) -> None:
    """Until a shell condition holds in the node."""
    script = f"i=0; until {condition}; do i=$((i+1)); [ $i -lt {seconds * LONGEST * 20} ] || exit 1; sleep 0.05; done"
    box.run(script, timeout=max(60, 6 * seconds)).check()


def in_round_seconds(text: str) -> str:
    """TEXT with a clock that is 300 s away, give or take the seconds that pass between the looks at one and the other."""
    return re.sub(r"differs by (29\d|30\d) s", "differs by 300 s", text)


def listed(box: Sandbox, name: str, address: str) -> None:
    """A node that a join was begun for is in the member's configuration, and is not there."""
    box.run(f"printf '%s {name}\\n' {address} >>/etc/hosts").check()
    option = "--ring0_addr" if box.system.network == "etcnet" else "--link0"
    box.run(["pvecm", "addnode", name, option, address]).check()


def quorate_alone(box: Sandbox) -> None:
    """The way out that messages name, on the member."""
    wait(box, "grep -q '\"quorate\": 0' /etc/pve/.members")
    box.run("pvecm expected 1").check()
    wait(box, "grep -q '\"quorate\": 1' /etc/pve/.members")


def unlisted(box: Sandbox, name: str) -> None:
    if not in_quorum(box):
        quorate_alone(box)
    box.run(["pvecm", "delnode", name])
    box.run(f"sed -i '/ {name}$/{{ /^10.0.0.99/d; }}' /etc/hosts").check()


@contextmanager
def under(condition: Condition, nodes: Nodes) -> Iterator[None]:
    """The condition for the length of a with statement."""
    made = condition(nodes)
    next(made)
    try:
        yield
    finally:
        next(made, None)


@contextmanager
def ready(target: str, **options: object) -> Iterator[Nodes]:
    """A pair as above: made once, shut down and saved, and booted again from what is on its disks."""
    saved = made_once(f"ready {target}", functools.partial(_saved_pair, target))
    with Nodes(description(target, 2, **options), saved=saved) as nodes:  # type: ignore[arg-type]
        wait(nodes["pve1"], "grep -q '\"quorate\": 1' /etc/pve/.members")
        yield nodes


def _saved_pair(target: str) -> dict[str, Saved]:
    with a_pair(target) as nodes:
        return nodes.save()


def joined(nodes: Nodes, count: int = 2) -> None:
    """All nodes see all, verify is content, nothing of the join is left."""
    names = {f"pve{n}": True for n in range(1, count + 1)}
    for box in list(nodes.node.values())[:count]:
        wait(box, f'[ "$(grep -c \'"online": 1\' /etc/pve/.members)" -eq {count} ]')
        wait(box, "grep -q '\"quorate\": 1' /etc/pve/.members")
        assert members(box) == names
        # Whoever joined has taken it away, and the others hear of it.
        wait(box, "[ ! -e /etc/pve/priv/pvegen-join ]")
        assert trash(box) == []
    for name in names:
        nodes.verify(name).expect(0)
