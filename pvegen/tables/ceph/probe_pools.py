"""Imports Ceph's pools and file systems.

One erasure-coded [[ceph.pool]] describes two pools, its "parts": NAME-data and NAME-metadata. Its profile has `k` and
`m`, the numbers of data and coding chunks.

The "facts" are lines that probe.sh prints on a node. After the word "ceph", they have these forms:

    pool POOL                                            a replicated pool for guest disks
    erasure-pool POOL
    erasure-coding POOL K M PLUGIN overwrites
    pool-settings POOL SIZE MIN_SIZE AUTOSCALE RULE_ID
    pool-options POOL OPTION...                          the names of the further options that are set
    pool-tuning POOL OPTION=VALUE...
    rule RULE_ID NAME STEP...
    fs NAME METADATA_POOL DATA_POOL...
"""

import re
from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.probe import import_message
from pvegen.pve.storage import CEPH_COPIES, CEPH_MANAGER_POOL, CEPH_MIN_COPIES
from pvegen.tables.ceph.model import ERASURE_CHUNKS, FS_NAME, METADATA_POOL_KEYS, POOL_NAME, CephFs, name_erasure_pools

CephFacts = dict[str, list[str]]
"""The values of one node's facts "ceph TOPIC VALUE", by topic."""

DEFAULT_SIZES = {"size": CEPH_COPIES, "min_size": CEPH_MIN_COPIES}
_POOL_SETTINGS = re.compile(r"(?P<size>[0-9]{1,2}) (?P<min_size>[0-9]{1,2}) (?P<mode>\S+) (?P<rule_id>\S+)")
# The steps of a rule that puts each copy or chunk on another host, with its device class.
# An example is "take default~ssd chooseleaf_firstn 0 host emit".
_STANDARD_RULE = re.compile(
    r"(?:set_\S+ [0-9]+ )*take default(?:~(?P<device_class>\S+))? chooseleaf_(?:firstn|indep) 0 host emit"
)
# k and m of a pool that RBD can use. These are the default plugins of Ceph's releases.
_ERASURE_CODING = re.compile(r"(?P<k>[0-9]{1,3}) (?P<m>[0-9]{1,3}) (?:jerasure|isa) overwrites")
# "ceph fs new" sets these for the metadata pool (FsNewHandler in FSCommands.cc).
_METADATA_OPTIONS = {"pg_autoscale_bias", "pg_num_min", "recovery_priority"}


class _Pools(NamedTuple):
    """The facts about the cluster's pools.

    - `for_guests`: the replicated RBD pools.
    - `profiles`: by the name of an erasure-coded [[ceph.pool]], its profile.
    - `file_systems`: the pools of each CephFS. Its metadata pool is first.
    - `settings`: by pool, the words of _POOL_SETTINGS.
    - `rules`: by the ID of a CRUSH rule, its name and the words of its steps.
    - `tuning`: by pool, the autoscaler's options as NAME=VALUE.
    - `unimported_options`: by pool, the names of the options that are set. Importing one removes it from this list.
    """

    for_guests: list[str]
    erasure_coded: list[str]
    profiles: dict[str, dict[str, Any]]
    file_systems: dict[str, list[str]]
    settings: dict[str, list[str]]
    rules: dict[str, list[str]]
    tuning: dict[str, list[str]]
    unimported_options: dict[str, list[str]]

    @property
    def erasure_data_pools(self) -> set[str]:
        return {data_pool for data_pool, _ in map(name_erasure_pools, self.profiles)}

    def match_settings(self, pool: str) -> re.Match[str] | None:
        return _POOL_SETTINGS.fullmatch(" ".join(self.settings.get(pool, ())))

    def get_rule(self, rule_id: str) -> tuple[str, str]:
        """Return the name and the steps of a CRUSH rule. An unknown rule is named by its ID."""
        name, *steps = self.rules.get(rule_id) or [rule_id]
        return name, " ".join(steps)


def import_pools(facts: CephFacts, table: dict[str, Any]) -> list[str]:
    """Add the pools and file systems to the [ceph] table, and return comments on what cannot be described."""
    pools = _parse_pools(facts)
    names = _select_describable_pools(pools, has_metadata_servers="metadata_servers" in table)

    _add_pool_tables(pools, names, table)
    if pools.file_systems:
        table["fs"] = [{"name": name} for name in pools.file_systems]
    return list(_list_comments(pools, names))


def _parse_pools(facts: CephFacts) -> _Pools:
    file_systems = _index_by_first_word(facts.get("fs", ()))
    fs_pools = {*CephFs(name=fs).list_pool_names() for fs in file_systems}

    options = _index_by_first_word(facts.get("pool-options", ()))
    fs_metadata_pools = {pools[0] for pools in file_systems.values() if pools}
    for pool in fs_metadata_pools & options.keys():
        options[pool] = [name for name in options[pool] if name not in _METADATA_OPTIONS]

    return _Pools(
        for_guests=[pool for pool in facts.get("pool", ()) if pool not in fs_pools],
        erasure_coded=facts.get("erasure-pool", []),
        profiles=_find_erasure_profiles(facts),
        file_systems=file_systems,
        settings=_index_by_first_word(facts.get("pool-settings", ())),
        rules=_index_by_first_word(facts.get("rule", ())),
        tuning=_index_by_first_word(facts.get("pool-tuning", ())),
        unimported_options=options,
    )


def _select_describable_pools(pools: _Pools, *, has_metadata_servers: bool) -> list[str]:
    names = [*pools.for_guests, *sorted(pools.erasure_data_pools)]
    for fs, fs_pools in pools.file_systems.items():
        # Without its file system, such a table would describe a pool for guest disks.
        if has_metadata_servers and is_valid_for_value_type(FS_NAME, fs):
            standard_names = CephFs(name=fs).list_pool_names()
            names += [pool for pool in fs_pools if pool in standard_names and pool not in pools.erasure_coded]
    if CEPH_MANAGER_POOL in pools.settings:
        names.append(CEPH_MANAGER_POOL)
    return names


def _add_pool_tables(pools: _Pools, names: list[str], table: dict[str, Any]) -> None:
    """Add a [[ceph.pool]] for each pool that differs from a new one. The other pools for guests go into `pools`."""
    defaults = {key: table.get(key, size) for key, size in DEFAULT_SIZES.items()} | {"pg_autoscale_mode": "on"}
    erasure_parts: dict[str, dict[str, Any]] = {
        part: {} for name in pools.profiles for part in name_erasure_pools(name)
    }

    for name in names:
        keys = _read_basic_keys(pools, name) or dict(defaults)
        # The autoscaler's settings of a metadata pool have no keys.
        is_metadata_part = name in erasure_parts and name not in pools.erasure_data_pools
        if not is_metadata_part:
            keys |= _take_pool_tuning(pools.tuning.get(name, []), pools.unimported_options.get(name, []))
        if name == CEPH_MANAGER_POOL:
            # Ceph chooses its other settings.
            keys = {key: value for key, value in keys.items() if key == "device_class"}

        if name in erasure_parts:
            erasure_parts[name] = keys
        elif keys and keys != defaults:
            table.setdefault("pool", []).append({"name": name, **keys})
        elif name in pools.for_guests:
            table.setdefault("pools", []).append(name)

    for name, profile in pools.profiles.items():
        data_pool, metadata_pool = name_erasure_pools(name)
        keys = _join_erasure_pools(profile, erasure_parts[data_pool], erasure_parts[metadata_pool])
        table.setdefault("pool", []).append({"name": name, **keys})


def _read_basic_keys(pools: _Pools, name: str) -> dict[str, Any]:
    """Return a pool's sizes, autoscale mode and device class, or nothing if the facts lack them."""
    settings = pools.match_settings(name)
    if not settings:
        return {}

    keys = {"size": int(settings["size"]), "min_size": int(settings["min_size"]), "pg_autoscale_mode": settings["mode"]}
    _, steps = pools.get_rule(settings["rule_id"])
    standard_rule = _STANDARD_RULE.fullmatch(steps)
    if standard_rule and standard_rule["device_class"]:
        keys["device_class"] = standard_rule["device_class"]
    return keys


def _list_comments(pools: _Pools, imported: list[str]) -> Iterator[str]:
    """Yield a comment on each pool that is not imported, and on the rules and options that an imported one loses."""
    for pool in pools.erasure_coded:
        if pool not in pools.erasure_data_pools:
            yield import_message("ceph_erasure_pool", pool=pool)
    for fs, fs_pools in pools.file_systems.items():
        for pool in fs_pools:
            if pool not in CephFs(name=fs).list_pool_names():
                yield import_message("ceph_fs_pool", pool=pool, fs=fs)

    for pool in imported:
        if settings := pools.match_settings(pool):
            rule, steps = pools.get_rule(settings["rule_id"])
            if not _STANDARD_RULE.fullmatch(steps):
                yield import_message("ceph_custom_rule", pool=pool, rule=rule)

    recognized = set(imported).union(pools.erasure_coded, *pools.file_systems.values())
    for pool in pools.settings:
        if pool not in recognized:
            yield import_message("ceph_other_pool", pool=pool)

    for pool, options in pools.unimported_options.items():
        if options and pool in imported and pool != CEPH_MANAGER_POOL:
            yield import_message("ceph_pool_options", pool=pool, names=", ".join(options))


def _find_erasure_profiles(facts: CephFacts) -> dict[str, dict[str, Any]]:
    """Return k and m by NAME, for each pair NAME-data and NAME-metadata that one [[ceph.pool]] can describe."""
    profiles = {}
    guest_pools = facts.get("pool", ())
    for pool, words in _index_by_first_word(facts.get("erasure-coding", ())).items():
        name = pool.removesuffix("-data")
        data_pool, metadata_pool = name_erasure_pools(name)
        match = _ERASURE_CODING.fullmatch(" ".join(words))
        if not match or pool != data_pool or metadata_pool not in guest_pools or name in guest_pools:
            continue
        profile = {"k": int(match["k"]), "m": int(match["m"])}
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
    """Convert `words` such as "pg_num_min=16" to keys of [[ceph.pool]], if the list `options` has their name.

    Each converted name is removed from `options`.
    """
    taken: dict[str, Any] = {}
    for word in words:
        name, _, value = word.partition("=")
        if name in options and re.fullmatch("[0-9]+(?:[.][0-9]+)?", value):
            options.remove(name)
            taken[name.removesuffix("_bytes")] = int(value) if value.isdigit() else value
    return taken


def _index_by_first_word(lines: Iterable[str]) -> dict[str, list[str]]:
    return {words[0]: words[1:] for line in lines if (words := line.split())}
