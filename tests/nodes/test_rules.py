"""Each rule notices where its thing is really lost, and each promise where a script does not keep it."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from .cables import Apart
from .compare import home, lost, rules
from .node import Node
from .state import State, state
from .trial import trial
from .words import words_of

pytestmark = [pytest.mark.sandbox, pytest.mark.ci]

WITH_ALL = (
    "pve-9 storage-nic.jumbo guest-bridge.with-address route.with-its-end rule.of-arrival neighbour.permanent queue.longer "
    "sysctl.by-proc firewall.nft-of-guests macvlan.by-hand program.bound-to-the-nic program-of-the-nic.pppoe "
    "server.listens-on-the-address"
)
"""A node that has something for each rule; what some of them need beside it is in MORE."""
MORE = "tc qdisc replace dev eth0 root tbf rate 100mbit burst 32k latency 50ms"


@pytest.fixture(scope="module")
def node() -> Iterator[Sandbox]:
    made = Node(words_of(WITH_ALL))
    held = ["pve-cluster", "pveproxy"]
    with (
        Apart() as switch,
        Sandbox(made.system, nics=made.nics, switch=switch, files=made.files, held=held, real_network=True) as box,
    ):
        box.run(f"{made.shell('running')}\n{MORE}").check()
        yield box


@pytest.fixture(scope="module")
def before(node: Sandbox) -> State:
    return state(node)


def test_nothing_is_lost_by_looking(node: Sandbox, before: State) -> None:
    assert home(before) == "eth0"
    assert lost(before, state(node), restored=True) == []


@pytest.mark.parametrize("rule", rules())
def test_rule_notices_a_loss(node: Sandbox, before: State, rule: str) -> None:
    """Losses add up on the one node: each is compared with the state right before it."""
    was = state(node)
    node.run(rules()[rule].lost).check()
    found = lost(was, state(node), restored=rules()[rule].restored)
    assert rule in [violation.rule for violation in found], found


BROKEN = {
    "a refusal changes nothing: route": "ip route add 10.99.0.0/16 via 10.0.0.2; echo 'not ok: eth0'; exit 78",
    "a refusal changes nothing": "echo >/etc/left-behind; echo 'not ok: eth0'; exit 78",
    "a refusal names what is in the way": "echo 'not ok: something'; exit 78",
    "apply goes through or refuses": "exit 1",
    "the gateway is reached": "[ $1 = rollback ] || ip link set eth0 down; echo Nothing to do",
    "a second apply has nothing to do": "exit 0",
    "after a reboot: route": "[ $1 = rollback ] || sed -i /route/d /etc/network/interfaces; echo Nothing to do",
    "rollback succeeds": "[ $1 != rollback ] || exit 1; echo Nothing to do",
    "rollback restores: file as a whole": "[ $1 = rollback ] || echo >>/etc/hosts; echo Nothing to do",
}
"""{promise: a script that breaks it}."""


@pytest.mark.parametrize("promise", BROKEN)
def test_broken_promise_is_noticed(promise: str) -> None:
    told = trial(words_of("pve-9 short route.with-its-end"), build=lambda _: f"#!/bin/sh\n{BROKEN[promise]}\n")
    assert promise in [violation.rule for violation in told.violations], told


def test_kept_promises_are_no_violation() -> None:
    told = trial(words_of("pve-9 short route.with-its-end"), build=lambda _: "echo Nothing to do\n")
    assert (told.violations, told.end) == ([], "went through")
