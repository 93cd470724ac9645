"""Helpers that test_network.py shares with other tests."""

from __future__ import annotations

import json

from sandbox import Sandbox

from . import support
from .nodes import Nodes, describe_nodes


def describe_single_node(target: str, own: str = "", **more: str) -> str:
    """Returns the description of one standalone node."""
    return describe_nodes(target, [own], **more)


def run_only_bridge(nodes: Nodes, call: str = "apply", *words: str) -> support.Run:
    return nodes.call("pve1", call, "--only", "bridge", *words)


def read_addresses(box: Sandbox) -> dict[str, list[str]]:
    """Returns {interface: addresses with prefix length} from `ip -j`, without loopback and automatic IPv6 addresses."""
    found = json.loads(box.run("ip -j addr show").check().stdout)
    return {
        link["ifname"]: [f"{a['local']}/{a['prefixlen']}" for a in link["addr_info"] if a["scope"] == "global"]
        for link in found
        if link["ifname"] != "lo"
    }


def read_links(box: Sandbox) -> dict[str, tuple[str | None, int]]:
    """Returns {interface: (its bridge, its MTU)}."""
    found = json.loads(box.run("ip -j link show").check().stdout)
    return {link["ifname"]: (link.get("master"), link["mtu"]) for link in found if link["ifname"] != "lo"}


def read_default_routes(box: Sandbox) -> list[tuple[str, str]]:
    found = json.loads(box.run("ip -j route show default").check().stdout)
    return [(route["gateway"], route["dev"]) for route in found]
