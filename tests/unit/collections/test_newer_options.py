"""The HA and SDN options of Proxmox VE 9.2, and the import of objects with options that pvegen does not know."""

from __future__ import annotations

import tomllib
from typing import Any

import pytest
from helpers.import_facts_support import extend_facts
from helpers.workstation import describe_small_cluster

from pvegen.describe.load import load_description_text
from pvegen.probe.description import format_description
from pvegen.probe.facts import parse_facts
from pvegen.tables.collections.plan import plan_object_group
from pvegen.targets import get_builtin_targets

RULE = ("ha/rules.cfg", "node-affinity: avoid", "resources vm:100", "nodes pve1", "order 3")
CONTROLLER = ("sdn/controllers.cfg", "evpn: evpn", "asn 65000", "peers 10.0.0.11")
ZONE = ("sdn/zones.cfg", "evpn: red", "controller evpn", "vrf-vxlan 100")
CLUSTER = describe_small_cluster(target="pve-9", nodes=("pve1", "pve2", "pve3"))


def import_sections(*sections: tuple[str, ...]) -> tuple[dict[str, Any], str]:
    facts = extend_facts(*(f"object {file} {line}" for file, *lines in sections for line in lines))
    text = format_description([parse_facts("x", facts.encode())], get_builtin_targets(), exclusive=True).text
    return tomllib.loads(text), text


def list_errors(tables: str) -> list[str]:
    return [one.code for one in load_description_text("x", CLUSTER + tables).diagnostics if not one.is_warning]


def test_the_newer_options_are_imported() -> None:
    controller = ("bgp-mode external", "ebgp-multihop 2", "nodes pve1", "peer-group-name UP", "route-map-in a")
    data, _ = import_sections(
        (*RULE, "affinity negative"),
        ("ha/resources.cfg", "vm: 100", "auto-rebalance 0"),
        (*CONTROLLER, *controller, "route-map-out b"),
        (*ZONE, "secondary-controllers evpn"),
    )
    assert data["ha"]["rule"][0]["affinity"] == "negative"
    assert data["ha"]["resource"] == [{"sid": "vm:100", "auto_rebalance": False}]
    assert data["sdn"]["zone"][0]["secondary_controllers"] == ["evpn"]
    expected = {"bgp_mode": "external", "ebgp_multihop": 2, "nodes": ["pve1"], "peer_group_name": "UP"}
    assert data["sdn"]["controller"][0].items() >= (expected | {"route_map_in": "a", "route_map_out": "b"}).items()


@pytest.mark.parametrize(
    ("section", "option", "named"),
    [
        (RULE, "invert <hidden>", "invert"),
        (RULE, "affinity sideways", "sideways"),
        (CONTROLLER, "fabric spine", "fabric"),
        (ZONE, "future <hidden>", "future"),
    ],
)
def test_an_object_with_an_unknown_option_is_named_and_excepted(
    section: tuple[str, ...], option: str, named: str
) -> None:
    data, text = import_sections((*section, option))
    name = section[1].split()[1]
    assert not any(data.get("ha", {}).values()) and not any(data.get("sdn", {}).values())
    assert any(line.startswith("#") and name in line and named in line for line in text.splitlines())
    assert data["exclusive"]["except"] == [f"{section[0]}/{name}"]


def test_a_node_rule_with_affinity_needs_its_version_on_the_node() -> None:
    rule = '[[ha.rule]]\nrule = "avoid"\ntype = "node-affinity"\nresources = ["vm:100"]\nnodes = ["pve1"]\n'
    view = load_description_text("x", f'{CLUSTER}{rule}affinity = "negative"\n').view
    assert view is not None
    values = plan_object_group("ha", view, get_builtin_targets().load("pve-9"))
    assert values["needs"] == [{"what": "ha.rule avoid", "since": "9.2.6"}]
    assert "affinity=negative" in values["things"][0]["words"]


@pytest.mark.parametrize(("affinity", "errors"), [("negative", []), ("positive", ["PVE689"])])
def test_guests_that_avoid_a_node_can_run_apart_on_the_others(affinity: str, errors: list[str]) -> None:
    rule = '[[ha.rule]]\nresources = ["vm:100", "vm:101"]\nrule = "{}"\ntype = "{}-affinity"\naffinity = "{}"\n'
    tables = (
        rule.format("apart", "resource", "negative") + rule.format("where", "node", affinity) + 'nodes = ["pve1"]\n'
    )
    assert list_errors(tables) == errors


@pytest.mark.parametrize(
    ("text", "errors"), [("start-address=10.1.0.5,end-address=10.1.0.9", []), ("10.1.0.5-10.1.0.9", ["PVE670"])]
)
def test_a_dhcp_range_has_the_form_that_proxmox_accepts(text: str, errors: list[str]) -> None:
    tables = '[[sdn.zone]]\nzone = "red"\ntype = "simple"\n[[sdn.vnet]]\nvnet = "web"\nzone = "red"\n'
    assert (
        list_errors(f'{tables}[[sdn.subnet]]\nsubnet = "10.1.0.0/24"\nvnet = "web"\ndhcp_range = ["{text}"]\n')
        == errors
    )


def test_a_zone_with_a_dedicated_vrf_is_imported_without_its_conntrack_zone() -> None:
    route = "iface=eth1,prefix=0.0.0.0/0,via=10.1.0.254"
    data, text = import_sections(("sdn/zones.cfg", "simple: red", "ct-zone 1", "dedicated-vrf 1", f"route {route}"))
    assert data["sdn"]["zone"] == [{"zone": "red", "type": "simple", "dedicated_vrf": True, "route": [route]}]
    assert "ct-zone" not in text
    view = load_description_text("x", text).view
    assert view and "frr-pythontools" in plan_object_group("sdn", view, get_builtin_targets().load("pve-9"))["packages"]
