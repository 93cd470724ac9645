"""Imports the nodes' Ceph configuration into `[ceph]` and `ceph_disks`.

probe.sh prints facts of the form "ceph TOPIC VALUE". Apart from those on pools and OSDs, the topics are:

- "public", "cluster": a network.
- "mon", "mgr", "mds": the node has this daemon.
- "option": the name of an option in ceph.conf; for the default pool sizes, with "=VALUE".
- "setting": an option in Ceph's configuration database.
- "silent": Ceph has not answered.
"""

import ipaddress
import re
from collections.abc import Sequence
from typing import Any

from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.tables.ceph.probe_osds import import_osds
from pvegen.tables.ceph.probe_pools import DEFAULT_SIZES, CephFacts, import_pools
from pvegen.tables.ceph.probe_settings import import_settings

_DEFAULT_SIZE_OPTION = re.compile(r"osd_pool_default_(size|min_size)=([1-7])")
# The options that pveceph or Ceph itself sets (PVE::API2::Ceph, init; Ceph::MON, createmon; Ceph::MDS, createmds).
_STANDARD_OPTION = re.compile(
    r"auth_(client|cluster|service)_required|(public|cluster)_network|fsid|mon_(allow_pool_delete|host|addr)|keyring"
    r"|ms_bind_ipv[46]|public_addr|host|mds_standby_for_name|auth_allow_insecure_global_id_reclaim"
    rf"|osd_mclock_max_capacity_iops_(hdd|ssd)|{_DEFAULT_SIZE_OPTION.pattern}"
)


def import_table(context: ImportContext) -> Notes:
    """Add `[ceph]` and the nodes' `ceph_disks` to the description data, and return the comments."""
    return {("ceph",): _import_ceph(context.nodes, context.data)}


def _import_ceph(nodes: Sequence[Facts], data: dict[str, Any]) -> list[str]:
    """Add the cluster's own Ceph to the description data, and return the comments for `[ceph]`."""
    by_node = {facts.node: _parse_ceph_facts(facts) for facts in nodes}
    config_facts = _find_facts(by_node, "public")
    if not config_facts:
        has_ceph = any(facts.keys() - {"option", "silent"} for facts in by_node.values())
        return [import_message("ceph_no_network")] if has_ceph else []

    table = _import_networks_and_sizes(config_facts) | _import_daemons(by_node)
    data["ceph"] = table
    comments = import_pools(_find_facts(by_node, "pool", "pool-settings", "erasure-pool"), table)
    for facts, node in zip(nodes, data["node"], strict=True):
        osd_keys, osd_comments = import_osds(facts, by_node[facts.node])
        comments += osd_comments
        node |= osd_keys
    comments += _import_config(by_node, table)

    if all("silent" in facts for facts in by_node.values() if facts):
        comments.insert(0, import_message("ceph_silent"))
    return comments


def _find_facts(by_node: dict[str, CephFacts], *topics: str) -> CephFacts:
    """Return the facts of the first node that reports any of these topics, or none."""
    return next((facts for facts in by_node.values() if facts.keys() & topics), {})


def _import_networks_and_sizes(facts: CephFacts) -> dict[str, Any]:
    table: dict[str, Any] = {"network": _normalize_network(facts["public"][0])}
    if "cluster" in facts:
        cluster_network = _normalize_network(facts["cluster"][0])
        if cluster_network != table["network"]:
            table["cluster_network"] = cluster_network

    for option in facts.get("option", ()):
        if match := _DEFAULT_SIZE_OPTION.fullmatch(option):
            key, size = match.groups()
            if int(size) != DEFAULT_SIZES[key]:
                table[key] = int(size)
    return table


def _import_daemons(by_node: dict[str, CephFacts]) -> dict[str, Any]:
    monitors = [node for node, facts in by_node.items() if "mon" in facts]
    managers = [node for node, facts in by_node.items() if "mgr" in facts]
    metadata_servers = [node for node, facts in by_node.items() if "mds" in facts]

    table = {"monitors": monitors}
    if managers and managers != monitors:
        table["managers"] = managers
    if metadata_servers:
        table["metadata_servers"] = metadata_servers
    return table


def _import_config(by_node: dict[str, CephFacts], table: dict[str, Any]) -> list[str]:
    """Add [ceph.config] to the table, and return a comment on the options that it cannot have."""
    in_file = {*facts.get("option", ()) for facts in by_node.values()}
    in_database = _find_facts(by_node, "setting").get("setting", [])
    config, left_out = import_settings(in_database, in_file)
    if config:
        table["config"] = config

    undescribed = sorted(name for name in in_file | left_out if not _STANDARD_OPTION.fullmatch(name))
    return [import_message("ceph_options", names=", ".join(undescribed))] if undescribed else []


def _parse_ceph_facts(facts: Facts) -> CephFacts:
    by_topic: CephFacts = {}
    for line in facts.lines["ceph"]:
        topic, _, value = line.partition(" ")
        by_topic.setdefault(topic, []).append(value)
    return by_topic


def _normalize_network(text: str) -> str:
    """Return the network address. The web interface stores a node's address with its prefix length instead."""
    try:
        return str(ipaddress.ip_network(text, strict=False))
    except ValueError:
        return text
