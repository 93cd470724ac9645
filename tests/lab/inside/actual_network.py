"""Reads a node's actual network state from the kernel, with `ip -j` and `bridge -j`."""

from __future__ import annotations

import contextlib
import json
from typing import Any

from sandbox import Sandbox
from sandbox.waiting import wait_until

from . import expected_network
from .expected_network import Links


def _run_json(box: Sandbox, command: str) -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = json.loads(box.run(command).check().stdout or "[]")
    return found


def read_links(box: Sandbox) -> Links:
    """Returns {interface: its attributes}."""
    found = {}
    links = _run_json(box, "ip -j -d link show")
    masters = {link.get("master") for link in links}
    for link in links:
        info = link.get("linkinfo", {})
        # A bridge without ports has no carrier once udev has set its MAC address.
        is_empty_bridge = info.get("info_kind") == "bridge" and link["ifname"] not in masters
        found[link["ifname"]] = {
            **info.get("info_data", {}),
            "kind": info.get("info_kind"),
            "parent": link.get("link"),
            "master": link.get("master"),
            "mtu": link["mtu"],
            "up": "UP" in link["flags"] and ("LOWER_UP" in link["flags"] or is_empty_bridge),
        }
    return found


def list_differences(wanted: Links, found: Links) -> list[str]:
    """Returns one line for each expected attribute that has a different value."""
    return [
        f"{name}: {key} is {found.get(name, {}).get(key)!r}, not {value!r}"
        for name, link in wanted.items()
        for key, value in link.items()
        if found.get(name, {}).get(key) != value
    ]


def read_addresses(box: Sandbox) -> dict[str, list[str]]:
    """Returns {interface: its addresses}, IPv4 first, without loopback and automatic IPv6 addresses."""
    found = {
        link["ifname"]: [f"{a['local']}/{a['prefixlen']}" for a in link["addr_info"] if a["scope"] == "global"]
        for link in _run_json(box, "ip -j addr show")
        if link["ifname"] != "lo"
    }
    return {name: some for name, some in found.items() if some}


def read_ports(box: Sandbox) -> dict[str, str]:
    """Returns {port: its bridge} for the ports that forward frames."""
    found = _run_json(box, "bridge -j link show")
    return {port["ifname"]: port["master"] for port in found if port["state"] == "forwarding"}


def read_routes(box: Sandbox) -> set[tuple[str, str, str | None]]:
    """Returns (destination, interface, gateway) of each route except automatic IPv6 ones. default4 is 0.0.0.0/0."""
    found: set[tuple[str, str, str | None]] = set()
    for family in (4, 6):
        for route in _run_json(box, f"ip -{family} -j route show"):
            to = route["dst"]
            if not to.startswith(("fe80:", "ff00:")):
                found.add((f"default{family}" if to == "default" else to, route["dev"], route.get("gateway")))
    return found


def read_vlans(box: Sandbox) -> dict[str, set[int]]:
    """Returns {port or bridge: the VLANs that it allows}."""
    return {
        port["ifname"]: {
            number for vlan in port["vlans"] for number in range(vlan["vlan"], vlan.get("vlanEnd", vlan["vlan"]) + 1)
        }
        for port in _run_json(box, "bridge -j vlan show")
    }


def compare_with_description(box: Sandbox, text: str, name: str) -> list[str]:
    """Returns one line for each difference between the kernel's network and node NAME in the description TEXT."""
    wrong = list_differences(expected_network.derive_links(text, name), read_links(box))
    for what, now, meant in (
        ("addresses", read_addresses(box), expected_network.derive_addresses(text, name)),
        ("routes", read_routes(box), expected_network.derive_routes(text, name)),
        ("ports", read_ports(box), expected_network.derive_ports(text, name)),
    ):
        wrong += [f"{what} are {now}, not {meant}"] if now != meant else []
    aware = expected_network.derive_vlans(text, name)
    if aware:
        through = {port: some for port, some in read_vlans(box).items() if port in aware}
        wrong += [f"VLANs are {through}, not {aware}"] if through != aware else []
    return wrong


def _is_forwarding(box: Sandbox, text: str, name: str) -> bool:
    """Returns whether all described interfaces are up and all described bridge ports forward frames."""
    up = {own: {"up": link["up"]} for own, link in expected_network.derive_links(text, name).items()}
    return (
        list_differences(up, read_links(box)) == []
        and expected_network.derive_ports(text, name).items() <= read_ports(box).items()
    )


def assert_as_described(box: Sandbox, text: str, name: str) -> None:
    """Asserts that the kernel's network matches the description, and lists each difference.

    It first waits for the state that the kernel reaches asynchronously: carriers and forwarding ports.
    """
    with contextlib.suppress(AssertionError):  # the assertion below reports any missing state
        wait_until(lambda: _is_forwarding(box, text, name), "all have a carrier", 15)
    assert compare_with_description(box, text, name) == []
