"""Checks that each rule detects a real loss, and that each broken guarantee of a script is detected."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from .compare import find_losses, find_main_interface, load_rules
from .node import Node
from .state import State, read_state
from .switches import IsolatingSwitch
from .trial import run_trial
from .words import parse_spec

pytestmark = pytest.mark.sandbox

WITH_ALL = (
    "pve-9 storage-nic.jumbo guest-bridge.with-address route.with-its-end rule.of-arrival neighbour.permanent queue.longer "
    "sysctl.by-proc firewall.nft-of-guests macvlan.by-hand program.bound-to-the-nic program-of-the-nic.pppoe "
    "server.listens-on-the-address"
)
"""A node that has an object for each rule. MORE adds what some rules need in addition."""
MORE = "tc qdisc replace dev eth0 root tbf rate 100mbit burst 32k latency 50ms"


@pytest.fixture(scope="module")
def node() -> Iterator[Sandbox]:
    made = Node(parse_spec(WITH_ALL))
    held = ["pve-cluster", "pveproxy"]
    with (
        IsolatingSwitch() as switch,
        Sandbox(made.system, nics=made.nics, switch=switch, files=made.files, held=held, real_network=True) as box,
    ):
        box.run(f"{made.shell('running')}\n{MORE}").check()
        yield box


@pytest.fixture(scope="module")
def before(node: Sandbox) -> State:
    return read_state(node)


@pytest.mark.core
def test_reading_the_state_twice_finds_no_loss(node: Sandbox, before: State) -> None:
    assert find_main_interface(before) == "eth0"
    assert find_losses(before, read_state(node), restored=True) == []


@pytest.mark.core
@pytest.mark.parametrize("rule", load_rules())
def test_each_rule_detects_its_loss(node: Sandbox, before: State, rule: str) -> None:
    """The losses accumulate on one node, so each is compared with the state directly before it."""
    was = read_state(node)
    node.run(load_rules()[rule].lost).check()
    found = find_losses(was, read_state(node), restored=load_rules()[rule].restored)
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
"""{guarantee: a script that breaks it}."""


@pytest.mark.parametrize("promise", BROKEN)
def test_script_that_breaks_a_guarantee_causes_a_violation(promise: str) -> None:
    result = run_trial(parse_spec("pve-9 short route.with-its-end"), build=lambda _: f"#!/bin/sh\n{BROKEN[promise]}\n")
    assert promise in [violation.rule for violation in result.violations], result


@pytest.mark.core
def test_script_that_changes_nothing_causes_no_violation() -> None:
    result = run_trial(parse_spec("pve-9 short route.with-its-end"), build=lambda _: "echo Nothing to do\n")
    assert (result.violations, result.end) == ([], "went through")
