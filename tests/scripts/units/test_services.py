"""Tests [[service]], and with it the undo of entries that have left the description."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.plan_support import apply_plan, make_plan

pytestmark = pytest.mark.sandbox

BASE = """format = 3
[cluster]
name = "mypve"
target = "pve-9"
[[node]]
name = "pve1"
address = "10.0.0.251/24"
"""
UNIT = "[Service]\n[Install]\nWantedBy=multi-user.target\n"
STATES = {"fan": "running", "dnsmasq": "stopped", "noisy": "masked"}
ONLY = ("--only", "units")
BEFORE, DESCRIBED = (
    "disabled enabled enabled inactive active active",
    "enabled disabled masked active inactive inactive",
)


def describe(box: Sandbox, states: dict[str, str], path: str = support.PLACE) -> None:
    tables = "".join(f'[[service]]\nname = "{name}"\nstate = "{state}"\n' for name, state in states.items())
    box.put(path, support.build(BASE + tables)["pve1"])


def read_states(box: Sandbox) -> str:
    names = " ".join(STATES)
    return " ".join(box.run(f"systemctl is-enabled {names}; systemctl is-active {names}").stdout.split())


@pytest.fixture(scope="module")
def node() -> Iterator[Sandbox]:
    files = {f"/usr/lib/systemd/system/{name}.service": UNIT for name in STATES}
    with Sandbox("pve-9:iso-lvm", "pve1", files=files) as box:
        box.run("systemctl enable --now dnsmasq noisy").check()
        yield box


@pytest.fixture
def box(node: Sandbox) -> Sandbox:
    """The shared node, on which STATES is the only applied description."""
    node.run(f"rm -f {support.STATE}/mypve/builds")
    describe(node, STATES)
    support.apply(node, *ONLY).expect(0)
    assert read_states(node) == DESCRIBED
    return node


def test_deleted_entries_are_undone_also_when_the_step_is_gone(box: Sandbox) -> None:
    describe(box, {"dnsmasq": "stopped", "noisy": "stopped"})
    assert support.apply(box, *ONLY).expect(0).changes == 2
    assert read_states(box) == "disabled disabled disabled inactive inactive inactive"
    describe(box, {})
    assert "\nunits " in support.run(box, "steps", tap=False).stdout
    failures = support.run(box, "verify", *ONLY).expect(1).failure_ids
    assert failures == ["service.not_undone|unit=noisy", "service.not_undone|unit=dnsmasq"]
    assert "run systemctl start dnsmasq" in make_plan(box, *ONLY)
    apply_plan(box, *ONLY).expect(0)
    assert read_states(box) == BEFORE
    assert support.apply(box, *ONLY).expect(0).changes == 0
    assert "\nunits " not in support.run(box, "steps", tap=False).stdout


def test_an_older_script_does_not_undo_the_entries_of_a_newer_one(box: Sandbox) -> None:
    describe(box, {}, "/root/old.sh")
    support.apply(box, *ONLY, path="/root/old.sh").expect(0)
    support.apply(box, *ONLY, "--take-back").expect(0)
    # A single step that changes nothing does not make the older script the newest.
    support.apply(box, "--only", "host", path="/root/old.sh").expect(0)
    (failure,) = support.apply(box, *ONLY, path="/root/old.sh").expect(78).failure_ids
    assert failure.startswith("need.newest") and read_states(box) == DESCRIBED


@pytest.mark.weekly
def test_rollback_undoes_the_units_on_a_member_from_a_script_without_the_step(box: Sandbox) -> None:
    describe(box, {})
    # A rollback treats a node with this key as a member.
    box.put("/etc/corosync/authkey", "key")
    support.run(box, "rollback").expect(0)
    box.remove("/etc/corosync/authkey")
    assert read_states(box) == BEFORE and not box.exists(support.STATE)


@pytest.mark.weekly
def test_a_plan_stops_a_unit_that_a_package_of_the_same_run_will_start(box: Sandbox) -> None:
    describe(box, {**STATES, "postfix2": "stopped"})
    assert support.run(box, "check", *ONLY).expect(0).changes == 0
    # The step "install" records this for the later steps.
    support.edit(box, ("step_units() {", "step_units() { provide package postfix2"))
    plan = make_plan(box, *ONLY)
    assert "run systemctl stop postfix2\nrun systemctl disable postfix2\n" in plan
