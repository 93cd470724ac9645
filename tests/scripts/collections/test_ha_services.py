"""A described HA resource needs the HA services on every node that may run it."""

from __future__ import annotations

import pytest

from pvegen import targets
from pvegen.compose import plan_node_scripts
from scripts import support
from scripts.conftest import Make
from scripts.nodes import describe_plain_nodes

RESOURCE = '[[ha.resource]]\nsid = "vm:100"\n'
RULE = '[[ha.rule]]\nrule = "home"\ntype = "node-affinity"\nresources = ["vm:100"]\nnodes = ["pve1:2", "pve2"]\n'
GROUP = 'group = "home"\n[[ha.group]]\ngroup = "home"\nnodes = ["pve1:2", "pve2"]\n'


@pytest.mark.parametrize(
    ("target", "tables", "expected"),
    [
        ("pve-9", RESOURCE, "pve1 pve2 pve3"),
        ("pve-9", f'{RESOURCE}state = "ignored"\n', ""),
        ("pve-9", RESOURCE + RULE, "pve1 pve2 pve3"),
        ("pve-9", f"{RESOURCE}{RULE}strict = true\n", "pve1 pve2"),
        ("pve-9", f"{RESOURCE}{RULE}strict = true\ndisable = true\n", "pve1 pve2 pve3"),
        ("pve-9", f'{RESOURCE}[[ha.resource]]\nsid = "ct:101"\n{RULE}strict = true\n', "pve1 pve2 pve3"),
        ("pve-9", f'{RESOURCE}{RULE.replace(":2", "")}strict = true\naffinity = "negative"\n', "pve3"),
        ("pve-8", RESOURCE + GROUP, "pve1 pve2 pve3"),
        ("pve-8", f"{RESOURCE}{GROUP}restricted = true\n", "pve1 pve2"),
    ],
)
def test_ha_services_are_required_on_the_nodes_that_may_run_a_resource(target: str, tables: str, expected: str) -> None:
    scripts = plan_node_scripts(
        support.load_view(describe_plain_nodes(target, 3, tables=tables)), targets.load_builtin_target(target)
    )
    found = [
        script.node for script in scripts for step in script.steps if step.name == "ha" and step.values["ha_services"]
    ]
    assert " ".join(found) == expected


@pytest.mark.weekly
@pytest.mark.sandbox
def test_verify_fails_while_a_service_is_turned_off(make: Make) -> None:
    box = make(describe_plain_nodes("pve-9", 2))
    box.run("for unit in pve-ha-lrm pve-ha-crm; do systemctl disable $unit; systemctl stop $unit; done").check()
    support.apply(box).expect(0)
    support.verify(box).expect(0)
    box.run(
        "mkdir -p /etc/pve/nodes/pve1/qemu-server; echo 'memory: 512' >/etc/pve/nodes/pve1/qemu-server/100.conf"
    ).check()
    box.put(support.PLACE, support.build(describe_plain_nodes("pve-9", 2, tables=RESOURCE))["pve1"])
    assert "the HA services are not enabled on pve1 # TODO" in support.apply(box).expect(0).stdout
    [failure] = support.verify(box).expect(1).tap.failures()
    assert failure.description == "the HA services are not enabled on pve1"
    # A service that runs but is disabled would be missing after a reboot.
    box.run("systemctl start pve-ha-lrm pve-ha-crm; systemctl enable pve-ha-lrm; systemctl mask pve-ha-crm").check()
    [failure] = support.verify(box).expect(1).tap.failures()
    assert failure.yaml["found"].split() == ["pve-ha-crm:", "masked"]
    box.run(failure.yaml["help"].partition("Run: ")[2]).check()
    support.verify(box).expect(0)
