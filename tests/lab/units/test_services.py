"""[[service]] on real systemd: unit types, dependencies, a reboot, and the undo."""

import pytest
from scripts.plan_support import apply_plan, make_plan

from lab import real
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.node import Node

pytestmark = pytest.mark.lab

DAEMON = "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
UNITS = {
    "fan.service": DAEMON + "Alias=cooling.service\n",
    "tunnel@.service": DAEMON,
    "unwanted.service": DAEMON,
    "noisy.service": DAEMON,
    "hidden.service": DAEMON,
    "load-key.service": "[Service]\nType=oneshot\nExecStart=/bin/touch /run/key\n[Install]\nWantedBy=multi-user.target\n",
    "snapshot.service": "[Service]\nType=oneshot\nExecStart=/bin/true\n",
    "snapshot.timer": "[Timer]\nOnCalendar=yearly\n[Install]\nWantedBy=timers.target\n",
    "base.service": DAEMON,
    "middle@.service": "[Unit]\nBindsTo=base.service\n" + DAEMON + "RequiredBy=cron.service\n",
    "rival.service": "[Unit]\nConflicts=cron.service\n" + DAEMON,
}
STATES = {
    "fan": "running",
    r"tunnel@a\x2db": "running",
    "load-key": "running",
    "snapshot.timer": "running",
    "hidden": "running",
    "unwanted": "stopped",
    "not-installed": "stopped",
    "noisy": "masked",
    "sleep.target": "masked",
    "not-yet-installed": "masked",
}


def describe(nodes: Lab, states: dict[str, str]) -> None:
    tables = "".join(f"[[service]]\nname = '{name}'\nstate = '{state}'\n" for name, state in states.items())
    nodes.rebuild(description(real.get_target(), 1, tables=tables))
    nodes.carry("pve1")


def read_states(node: Node) -> dict[str, str]:
    query = ["systemctl", "show", "--value", "-p", "ActiveState,UnitFileState"]
    return {name: " ".join(node.run([*query, name]).check().stdout.split()) for name in STATES}


def test_units_get_their_state_keep_it_after_a_reboot_and_are_restored(lab: MakeLab) -> None:
    nodes = lab(description(real.get_target(), 1))
    node, only = nodes["pve1"], ("--only", "units")
    for name, text in UNITS.items():
        node.put(f"/usr/lib/systemd/system/{name}", text)
    node.run(r"systemctl enable --now unwanted noisy 'middle@a\x2db' && systemctl mask hidden").check()
    before = read_states(node)

    describe(nodes, STATES)
    make_plan(node, *only)
    apply_plan(node, *only).expect(0)
    assert node.run("test -e /run/key").status == 0
    described = read_states(node)
    assert list(described.values()) == [
        *["active enabled"] * 2,
        "inactive enabled",
        *["active enabled"] * 2,
        "inactive disabled",
        "inactive",
        *["inactive masked"] * 3,
    ]
    node.reboot()
    nodes.call("pve1", "verify", *only).expect(0)
    assert nodes.apply("pve1", *only).expect(0).changes == 0

    describe(nodes, {"base": "stopped", "rival": "running", "cooling": "stopped", "typo": "running"})
    refused = nodes.apply("pve1", *only).expect(78)
    assert [one.partition("|")[0] for one in refused.failure_ids] == [
        "service.needed",
        "service.alias",
        "service.conflicts",
        "unit.missing",
    ]

    describe(nodes, {})
    assert len(nodes.call("pve1", "verify", *only).expect(1).failures) == len(STATES) - 1
    make_plan(node, *only)
    apply_plan(node, *only).expect(0)
    assert read_states(node) == before

    describe(nodes, STATES)
    nodes.apply("pve1", *only, "--take-back").expect(0)
    assert read_states(node) == described
    nodes.call("pve1", "rollback").expect(0)
    assert read_states(node) == before
    assert node.run("test -e /var/lib/pvegen").status == 1
