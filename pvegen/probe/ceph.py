"""Imports the nodes' Ceph configuration into `[ceph]` and `ceph_disks`."""

from __future__ import annotations

import ipaddress
from collections.abc import Sequence
from typing import Any

from pvegen.probe import import_message
from pvegen.probe.facts import Facts


def import_ceph(ordered: Sequence[Facts], data: dict[str, Any]) -> list[str]:
    """Add the cluster's own Ceph to the description data, and return the comments for `[ceph]`."""
    own = {facts.node: _parse_ceph_facts(facts) for facts in ordered}
    if not (first := next((one for one in own.values() if "public" in one), None)):
        return []
    table: dict[str, Any] = {"network": _normalize_network(first["public"][0])}
    if "cluster" in first and (cluster := _normalize_network(first["cluster"][0])) != table["network"]:
        table["cluster_network"] = cluster
    table["monitors"] = [name for name, one in own.items() if "mon" in one]
    managers = [name for name, one in own.items() if "mgr" in one]
    if managers and managers != table["monitors"]:
        table["managers"] = managers
    if pools := next((one["pool"] for one in own.values() if "pool" in one), None):
        table["pools"] = pools
    data["ceph"] = table
    for node in data["node"]:
        if disks := own[node["name"]].get("disk"):
            node["ceph_disks"] = disks
    if all("silent" in one for one in own.values() if one):
        return [import_message("ceph_silent")]
    erasure_coded = dict.fromkeys(pool for one in own.values() for pool in one.get("erasure-pool", ()))
    return [import_message("ceph_erasure_pool", pool=pool) for pool in erasure_coded]


def _parse_ceph_facts(facts: Facts) -> dict[str, list[str]]:
    found: dict[str, list[str]] = {}
    for line in facts.lines["ceph"]:
        what, _, value = line.partition(" ")
        found.setdefault(what, []).append(value)
    return found


def _normalize_network(text: str) -> str:
    """Return the network address. The web interface stores a node's address with its prefix length instead."""
    try:
        return str(ipaddress.ip_network(text, strict=False))
    except ValueError:
        return text
