"""Tests `pvegen import` without nodes: facts generated from a description must import as an equivalent one."""

from __future__ import annotations

import random
from typing import Any

import pytest
import tomli_w
from helpers import workstation
from helpers.properties import limit_examples
from helpers.strategies import descriptions
from hypothesis import given
from hypothesis import strategies as st

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.writing import commented_toml
from pvegen.network.common import format_resolv_conf
from pvegen.network.etcnet import render_etcnet_lines
from pvegen.network.ifupdown import render_interfaces_file
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets, load_builtin_target

PVE = {"alt-p8": ("4.4-1", "ALT Linux Server V 8.0 (p8)"), "alt-p11": ("8.4.1", "ALT Virtualization 11.0 (p11)")}


def format_probe_output(view: View, node: NodeView) -> str:
    """Returns what the probe prints on a node that is as described."""
    cluster = view.description.cluster
    version, release = PVE[cluster.target]
    lines = [
        "pvegen-facts 1",
        "user 0",
        "tells addresses",
        f"node {node.name}",
        f"release /etc/altlinux-release {release}",
    ]
    lines += [f"pve {version}", f"timezone {cluster.timezone}", f"domain {cluster.domain}"]
    above = {lower: one for one in node.interfaces for lower in one.lowers if one.kind in ("bridge", "bond")}
    for one in sorted(node.interfaces, key=lambda one: one.name):
        lines += [f"link {one.name} {fact}" for fact in _list_link_facts(one, above.get(one.name))]
        found = [_format_address(node, one), one.address6, *one.addresses]
        lines += [f"address {one.name} {address} static" for address in found if address]
        for route in one.ways:
            to = str(route.to).removesuffix("/32").removesuffix("/128")
            lines.append(f"route {to} {route.via or '-'} {one.name} {route.metric or (1024 if ':' in to else 0)}")
    lines += [f"route default {via} {node.main.name} 0" for via in (node.main.gateway, node.main.gateway6) if via]
    own = "net-" if load_builtin_target(cluster.target).network["manager"] == "etcnet" else ""
    for one in node.interfaces:
        lines.append(f"configured {one.name} method {'dhcp' if one.keep else 'static'}")
        lines += [f"configured {one.name} {own}has {address}" for address in one.all_addresses]
        lines += [f"configured {one.name} {own}way {route.to}@{route.via or '-'}" for route in one.ways]
        lines += [f"configured {one.name} {own}way default@{via}" for via in (one.gateway, one.gateway6) if via]
        lines += [f"configured {one.name} mtu {one.mtu}"] if one.mtu else []
        lines += [f"configured {one.name} below {' '.join(one.lowers)}"] if one.kind in ("bond", "bridge") else []
        lines += [f"configured {one.name} {key} yes" for key in ("masquerade", "routed") if getattr(one, key)]
        lines += [f"configured {one.name} bridge-vids {one.vlans}"] if one.vlan_aware else []
    stated = format_resolv_conf(view)
    lines += [f"configured {node.main.name} dns-{line.replace('nameserver ', 'nameservers ')}" for line in stated]
    lines.append(f"known-as {_format_address(node, node.main).partition('/')[0]}")
    if cluster.names == "hosts":
        lines += [f"host {other.host_address} {other.fqdn} {other.name}" for other in view.nodes]
    lines += [f"time-server {server}" for server in view.description.time.servers]
    if view.description.ssh.trust == "keys":
        keys = [node.node.ssh_user_key, *node.node.ssh_host_keys]
        lines += ["trust keys", f"user-key {keys[0]}", *(f"host-key {key}" for key in keys[1:])]
    return "\n".join([*lines, *(f"corosync {line}" for line in _format_corosync_conf(view)), "end", ""])


def list_transient_facts(node: NodeView) -> list[str]:
    """Returns facts about network state that programs or users have created, and that is lost at the next boot."""
    lines = ["link docker0 kind bridge", "link docker0 mtu 1500", "address docker0 172.17.0.1/16 static"]
    lines += [
        "link wan.9 kind vlan",
        "link wan.9 id 9",
        f"link wan.9 parent {node.main.name}",
        "address wan.9 10.66.6.6/24 static",
    ]
    lines += [f"address {one.name} 10.77.{number}.1/32 static" for number, one in enumerate(node.interfaces)]
    return [*lines, "route 10.78.0.0/16 172.17.0.9 docker0 0", f"route 10.79.0.0/16 - {node.main.name} 0"]


def _format_address(node: NodeView, one: Interface) -> str:
    return f"{node.host_address or f'10.0.{100 + node.index}.1'}/16" if one.keep else str(one.address or "")


def _list_link_facts(one: Interface, above: Interface | None) -> list[str]:
    facts = [f"kind {one.kind}", f"mtu {one.mtu or 1500}"]
    facts += [f"master {above.name}"] if above else []
    if one.kind == "bridge":
        facts += [f"vlan-aware {int(one.vlan_aware)}"]
    elif one.kind == "bond":
        mode = f"{one.bond_mode} 1"
        facts += [f"mode {mode}", f"miimon {one.bond_miimon}", f"nics {' '.join(reversed(one.lowers))}"]
        facts += [f"primary {one.bond_primary}"] if one.bond_primary else []
        facts += [f"hash-policy {one.bond_hash or 'layer2'} 0"]
    elif one.kind == "vlan":
        facts += [f"id {one.vlan_id}", f"parent {one.lowers[0]}"]
    return facts


def _format_corosync_conf(view: View) -> list[str]:
    if not view.is_cluster:
        return []
    lines = ["nodelist {"]
    for number, node in enumerate(view.nodes, 1):
        lines += ["node {", f"name: {node.name}", f"nodeid: {number}"]
        rings = {link.number: str(link.address) for link in node.links} or {0: str(node.host_address or node.name)}
        lines += [*(f"ring{ring}_addr: {address}" for ring, address in rings.items()), "}"]
    lines += ["}", "totem {", f"cluster_name: {view.description.cluster.name}"]
    for link in view.nodes[0].links:
        options = [f"knet_link_priority: {link.priority}"] if link.priority is not None else []
        lines += ["interface {", f"linknumber: {link.number}", *options, "}"]
    return [*lines, "}"]


def import_description(texts: list[str]) -> str:
    found = [parse_facts(f"{number}.facts", text.encode()) for number, text in enumerate(texts)]
    return commented_toml.dump_commented_toml(*import_cluster(found, get_builtin_targets()))


def summarize_desired_state(view: View) -> list[dict[str, Any]]:
    """Returns the state that a cluster's scripts configure, as far as it is visible on running nodes."""
    system = load_builtin_target(view.description.cluster.target)
    found = []
    for node in view.nodes:
        network, domain = view.description.network, view.description.cluster.domain
        is_etcnet = system.network["manager"] == "etcnet"
        files = (
            render_etcnet_lines(node, network, domain, system.network)
            if is_etcnet
            else render_interfaces_file(view, node)
        )
        # A running node does not show whether a value was specified or is the default for a new file. The same holds for
        # bond options, where each specified option has its own line.
        files = [line.replace("?", ":", 1).partition(" # ")[0] for line in files if ":BONDOPTIONS=" not in line]
        links = [(link.number, str(link.address), link.priority) for link in node.links]
        hosts = node.host_address if view.description.cluster.names == "hosts" else None
        own = {"files": files, "links": links, "name": node.fqdn, "hosts": hosts}
        found.append({**own, "servers": view.description.time.servers, "zone": view.description.cluster.timezone})
    return found


@st.composite
def draw_unusual_network(draw: st.DrawFn) -> dict[str, Any]:
    """Generates a description with rare settings: addresses on a NIC or VLAN, several ports, routes, and NAT or
    routed guests.
    """
    data = draw(descriptions())
    on_nic, vlan = draw(st.booleans()), draw(st.booleans())
    network = data["network"]
    if on_nic:
        network["address_on"] = "nic"
        for key in ("bridge_name", "vlan_aware", "vlans"):
            network.pop(key, None)
    elif draw(st.booleans()):
        network["ports"] = ["eth7", "eth8"]
    if vlan:
        network["address_vlan"] = 77
        network.pop("vlans", None)
    if draw(st.booleans()):
        network["route"] = [
            {"to": "10.200.0.0/16", "via": "10.0.255.9"},
            {"to": "10.201.1.1/32", "via": "10.0.255.8", "metric": 5},
        ]
    for index, node in enumerate(data["node"]):
        if node["address"] == "keep" and (vlan or on_nic):
            node["address"] = f"10.0.{index}.1/16"
        if node["address"] != "keep" and draw(st.booleans()):
            node["addresses"] = [f"10.0.{index}.2/16", f"10.44.{index}.2/24"]
        if draw(st.booleans()):
            guests = {
                "name": "vmbr9",
                "address": f"10.90.{index}.1/24",
                draw(st.sampled_from(["masquerade", "routed"])): True,
            }
            node["bridge"] = [*node.get("bridge", []), guests]
    return data


@pytest.mark.not_quick
@limit_examples(40, 300)
@given(data=st.one_of(descriptions(), draw_unusual_network()), has_more=st.booleans())
def test_an_imported_description_builds_the_same_configuration(
    data: dict[str, Any], has_more: bool, tmp_path_factory: pytest.TempPathFactory
) -> None:
    folder = tmp_path_factory.getbasetemp()
    view = workstation.load_view_from_text(tomli_w.dumps(data), folder)
    texts = [format_probe_output(view, node) for node in view.nodes]
    if has_more:
        texts = [
            text.replace("\nend\n", "\n".join(["", *list_transient_facts(node), "end", ""]))
            for text, node in zip(texts, view.nodes, strict=True)
        ]
    random.Random(len(texts[0])).shuffle(texts)
    text = import_description(texts)
    assert summarize_desired_state(workstation.load_view_from_text(text, folder)) == summarize_desired_state(view), text
