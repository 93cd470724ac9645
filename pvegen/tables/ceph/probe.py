"""Imports the nodes' Ceph configuration into `[ceph]` and `ceph_disks`."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Sequence
from typing import Any

from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.pve.storage import CEPH_COPIES, CEPH_MANAGER_POOL, CEPH_MIN_COPIES
from pvegen.tables.ceph.model import ERASURE_CHUNKS, FS_NAME, METADATA_POOL_KEYS, POOL_NAME, CephFs, name_erasure_pools
from pvegen.tables.ceph.probe_osds import import_osds
from pvegen.tables.ceph.probe_settings import import_settings

_DEFAULT_SIZES = {"size": CEPH_COPIES, "min_size": CEPH_MIN_COPIES}
_DEFAULT_SIZE_OPTION = re.compile(r"osd_pool_default_(size|min_size)=([1-7])")
# size, min_size, pg_autoscale_mode and the ID of the CRUSH rule.
_POOL_SETTINGS = re.compile(r"([0-9]{1,2}) ([0-9]{1,2}) (\S+) (\S+)")
# The steps of a rule that puts each copy or chunk on another host, with its device class.
_STANDARD_RULE = re.compile(r"(?:set_\S+ [0-9]+ )*take default(?:~(\S+))? chooseleaf_(?:firstn|indep) 0 host emit")
# k and m of a pool that RBD can use. These are the default plugins of Ceph's releases.
_ERASURE_CODING = re.compile(r"([0-9]{1,3}) ([0-9]{1,3}) (?:jerasure|isa) overwrites")
# The options that pveceph or Ceph itself sets (PVE::API2::Ceph, init; Ceph::MON, createmon; Ceph::MDS, createmds).
_STANDARD_OPTION = re.compile(
    r"auth_(client|cluster|service)_required|(public|cluster)_network|fsid|mon_(allow_pool_delete|host|addr)|keyring"
    r"|ms_bind_ipv[46]|public_addr|host|mds_standby_for_name|auth_allow_insecure_global_id_reclaim"
    rf"|osd_mclock_max_capacity_iops_(hdd|ssd)|{_DEFAULT_SIZE_OPTION.pattern}"
)
# "ceph fs new" sets these for the metadata pool (FsNewHandler in FSCommands.cc).
_METADATA_OPTIONS = {"pg_autoscale_bias", "pg_num_min", "recovery_priority"}


def import_table(context: ImportContext) -> Notes:
    """Add `[ceph]` and the nodes' `ceph_disks` to the description data, and return the comments."""
    return {("ceph",): _import_ceph(context.nodes, context.data)}


def _import_ceph(ordered: Sequence[Facts], data: dict[str, Any]) -> list[str]:
    """Add the cluster's own Ceph to the description data, and return the comments for `[ceph]`."""
    own = {facts.node: _parse_ceph_facts(facts) for facts in ordered}
    if not (first := next((one for one in own.values() if "public" in one), None)):
        return (
            [import_message("ceph_no_network")]
            if any(one.keys() - {"option", "silent"} for one in own.values())
            else []
        )
    table: dict[str, Any] = {"network": _normalize_network(first["public"][0])}
    if "cluster" in first and (cluster := _normalize_network(first["cluster"][0])) != table["network"]:
        table["cluster_network"] = cluster
    for option in first.get("option", ()):
        if (found := _DEFAULT_SIZE_OPTION.fullmatch(option)) and int(found[2]) != _DEFAULT_SIZES[found[1]]:
            table[found[1]] = int(found[2])
    table["monitors"] = [name for name, one in own.items() if "mon" in one]
    managers = [name for name, one in own.items() if "mgr" in one]
    if managers and managers != table["monitors"]:
        table["managers"] = managers
    if metadata_servers := [name for name, one in own.items() if "mds" in one]:
        table["metadata_servers"] = metadata_servers
    pool_facts = next((one for one in own.values() if one.keys() & {"pool", "pool-settings", "erasure-pool"}), {})
    comments = _import_pools(pool_facts, table)
    data["ceph"] = table
    for facts, node in zip(ordered, data["node"], strict=True):
        osd_keys, osd_comments = import_osds(facts, own[facts.node])
        comments += osd_comments
        node |= osd_keys
    in_file = {name for one in own.values() for name in one.get("option", ())}
    config, left_out = import_settings(next((one["setting"] for one in own.values() if "setting" in one), ()), in_file)
    if config:
        table["config"] = config
    if options := {name for name in in_file | left_out if not _STANDARD_OPTION.fullmatch(name)}:
        comments.append(import_message("ceph_options", names=", ".join(sorted(options))))
    if all("silent" in one for one in own.values() if one):
        return [import_message("ceph_silent"), *comments]
    return comments


def _import_pools(facts: dict[str, list[str]], table: dict[str, Any]) -> list[str]:
    """Add the pools and file systems to the [ceph] table, and return comments on what cannot be described.

    A pool gets a [[ceph.pool]] table only if its settings differ from those of a new pool.
    """
    settings, rules, file_systems = (
        _index_by_first_word(facts.get(key, ())) for key in ("pool-settings", "rule", "fs")
    )
    fs_pools = {pool for fs in file_systems for pool in CephFs(name=fs).list_pool_names()}
    guest_pools = [pool for pool in facts.get("pool", ()) if pool not in fs_pools]
    profiles = _find_erasure_profiles(facts)
    data_pools = {name_erasure_pools(name)[0] for name in profiles}
    erasure_pools = facts.get("erasure-pool", [])
    names = [*guest_pools, *sorted(data_pools)]
    comments = [import_message("ceph_erasure_pool", pool=pool) for pool in erasure_pools if pool not in data_pools]
    for fs, pools in file_systems.items():
        own_pools = CephFs(name=fs).list_pool_names()
        # Without its file system, such a table would describe a pool for guest disks.
        if "metadata_servers" in table and is_valid_for_value_type(FS_NAME, fs):
            names += [pool for pool in pools if pool in own_pools and pool not in erasure_pools]
        comments += [import_message("ceph_fs_pool", pool=pool, fs=fs) for pool in pools if pool not in own_pools]
    if CEPH_MANAGER_POOL in settings:
        names.append(CEPH_MANAGER_POOL)
    metadata_pools = {pool for pools in file_systems.values() for pool in pools[:1]}
    tunings, options_by_pool = (_index_by_first_word(facts.get(key, ())) for key in ("pool-tuning", "pool-options"))
    for pool in metadata_pools & options_by_pool.keys():
        options_by_pool[pool] = [name for name in options_by_pool[pool] if name not in _METADATA_OPTIONS]
    new_pool = {key: table.get(key, size) for key, size in _DEFAULT_SIZES.items()} | {"pg_autoscale_mode": "on"}
    parts: dict[str, dict[str, Any]] = {part: {} for name in profiles for part in name_erasure_pools(name)}
    for name in names:
        described = dict(new_pool)
        if found := _POOL_SETTINGS.fullmatch(" ".join(settings.get(name, ()))):
            described = {"size": int(found[1]), "min_size": int(found[2]), "pg_autoscale_mode": found[3]}
            rule, *steps = rules.get(found[4]) or [found[4]]
            if not (standard := _STANDARD_RULE.fullmatch(" ".join(steps))):
                comments.append(import_message("ceph_custom_rule", pool=name, rule=rule))
            elif standard[1]:
                described["device_class"] = standard[1]
        # The autoscaler's settings of a metadata pool have no keys.
        if name in data_pools or name not in parts:
            described |= _take_pool_tuning(tunings.get(name, []), options_by_pool.get(name, []))
        if name == CEPH_MANAGER_POOL:
            # Ceph chooses its other settings.
            described = {key: value for key, value in described.items() if key == "device_class"}
        if name in parts:
            parts[name] = described
        elif described and described != new_pool:
            table.setdefault("pool", []).append({"name": name, **described})
        elif name in guest_pools:
            table.setdefault("pools", []).append(name)
    for name, profile in profiles.items():
        data, metadata = (parts[part] for part in name_erasure_pools(name))
        table.setdefault("pool", []).append({"name": name, **_join_erasure_pools(profile, data, metadata)})
    named = {*names, *erasure_pools, *(pool for pools in file_systems.values() for pool in pools)}
    comments += [import_message("ceph_other_pool", pool=pool) for pool in settings if pool not in named]
    for pool, chosen in options_by_pool.items():
        if chosen and pool in names and pool != CEPH_MANAGER_POOL:
            comments.append(import_message("ceph_pool_options", pool=pool, names=", ".join(chosen)))
    if file_systems:
        table["fs"] = [{"name": name} for name in file_systems]
    return comments


def _find_erasure_profiles(facts: dict[str, list[str]]) -> dict[str, dict[str, Any]]:
    """Return k and m by NAME, for each pair NAME-data and NAME-metadata that one [[ceph.pool]] can describe."""
    profiles = {}
    guest_pools = facts.get("pool", ())
    for pool, words in _index_by_first_word(facts.get("erasure-coding", ())).items():
        name = pool.removesuffix("-data")
        data_pool, metadata_pool = name_erasure_pools(name)
        found = _ERASURE_CODING.fullmatch(" ".join(words))
        if not found or pool != data_pool or metadata_pool not in guest_pools or name in guest_pools:
            continue
        profile = {"k": int(found[1]), "m": int(found[2])}
        is_valid = all(is_valid_for_value_type(ERASURE_CHUNKS[key], count) for key, count in profile.items())
        if is_valid and is_valid_for_value_type(POOL_NAME, name):
            profiles[name] = profile
    return profiles


def _join_erasure_pools(profile: dict[str, Any], data: dict[str, Any], metadata: dict[str, Any]) -> dict[str, Any]:
    """Return the keys of an erasure-coded [[ceph.pool]], given the settings of its two pools."""
    joined = {key: value for key, value in metadata.items() if key in METADATA_POOL_KEYS}
    joined |= {key: value for key, value in data.items() if key not in METADATA_POOL_KEYS}
    if "device_class" not in data:
        # The data pool would inherit it.
        joined.pop("device_class", None)
    elif data["device_class"] != joined.get("device_class"):
        profile = profile | {"device_class": data["device_class"]}
    return joined | {"erasure_coding": profile}


def _take_pool_tuning(words: list[str], options: list[str]) -> dict[str, Any]:
    """Return the keys for those of a pool's chosen `options` that have a value in `words`, and remove them there."""
    taken: dict[str, Any] = {}
    for name, _, value in (word.partition("=") for word in words):
        if name in options and re.fullmatch("[0-9]+(?:[.][0-9]+)?", value):
            options.remove(name)
            taken[name.removesuffix("_bytes")] = int(value) if value.isdigit() else value
    return taken


def _index_by_first_word(lines: Iterable[str]) -> dict[str, list[str]]:
    return {words[0]: words[1:] for line in lines if (words := line.split())}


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
