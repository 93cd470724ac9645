"""Checks that the Ceph description is complete and refers only to described nodes.

`ceph.pools` names pools with default settings, and `ceph.pool` has the [[ceph.pool]] tables. An erasure-coded table
stands for a data pool and a metadata pool: `split_settings` returns the settings of each real pool, by name.
"""

from pvegen.describe.checks.context import CheckContext, UnsafeChoice
from pvegen.describe.checks.entries import check_node_is_described
from pvegen.document.source import Path
from pvegen.pve.storage import CEPH_MADE_SINCE as SINCE
from pvegen.pve.storage import CEPH_MANAGER_POOL, SEVERAL_CEPHFS_SINCE
from pvegen.tables.ceph.model import Ceph, CephPool, name_erasure_pools
from pvegen.tables.ceph.settings import (
    MCLOCK_LIMITS,
    MCLOCK_OVERRIDE,
    SETTINGS,
    is_allowed_in_section,
    normalize_setting,
)

# From this version on, Proxmox VE has only Ceph 17 and later.
_CEPH_17_SINCE = "8.0"


def check_ceph(context: CheckContext) -> None:
    """Check the [ceph] table and the nodes' Ceph disks."""
    ceph = context.description.ceph
    here: Path = ("ceph",)
    explicit_keys = [key for key in ceph.list_explicit_keys() if key != "config" or ceph.config.list_settings()]
    disk_paths: list[Path] = [(*node.path, "ceph_disks") for node in context.view.nodes if node.node.ceph_disks]
    disk_paths += [(*node.path, "osd", 0) for node in context.view.nodes if node.node.osd]
    if not explicit_keys and not disk_paths:
        return

    place = here if explicit_keys else disk_paths[0]
    if context.target_lacks_feature(SINCE):
        context.report("target_lacks_ceph", place, underline="key", since=SINCE)
        return
    missing = [key for key in ("network", "monitors") if key not in explicit_keys and context.is_valid((*here, key))]
    if missing:
        context.report("incomplete_ceph_description", place, underline="key", keys=missing)

    _check_daemon_nodes(context)
    _check_pool_names(context)
    _check_pool_sizes(context)
    _check_placement_groups(context)
    _check_device_classes(context)
    _check_erasure_coding(context)
    _check_settings(context)
    _check_file_systems(context)
    _check_osd_keys_are_saved(context)
    if not missing:
        _check_nodes_with_disks(context)
        _check_storages(context)


def _check_daemon_nodes(context: CheckContext) -> None:
    ceph = context.description.ceph
    for key in ("monitors", "managers", "metadata_servers"):
        for number, name in enumerate(getattr(ceph, key)):
            check_node_is_described(context, ("ceph", key, number), name)
    for number, name in enumerate(ceph.metadata_servers):
        if name[:1].isdigit():  # createmds in PVE::API2::Ceph::MDS
            context.report("mds_node_name_starts_with_digit", ("ceph", "metadata_servers", number), value=name)
    if len(ceph.monitors) == 2:
        context.report("two_ceph_monitors", ("ceph", "monitors"), first=ceph.monitors[0], second=ceph.monitors[1])


def _list_cephfs_pools(ceph: Ceph) -> list[str]:
    return [*fs.list_pool_names() for fs in ceph.fs]


def _check_pool_names(context: CheckContext) -> None:
    """Report a pool that is described twice, or that belongs to a file system."""
    ceph = context.description.ceph
    listed: dict[str, Path] = {name: ("ceph", "pools", number) for number, name in enumerate(ceph.pools)}
    for fs in ceph.fs:
        for name in listed.keys() & set(fs.list_pool_names()):
            context.report("cephfs_pool_listed_for_guests", listed[name], pool=name, fs=fs.name)
    for number, pool in enumerate(ceph.pool):
        path = ("ceph", "pool", number, "name")
        if context.is_valid(path):
            for name in dict.fromkeys((pool.name, *pool.split_settings())):
                context.check_unique(listed, name, path, "duplicate_ceph_pool_or_cephfs")


def _check_pool_sizes(context: CheckContext) -> None:
    """Report a min_size above size, and warn about sizes that risk data or availability."""
    ceph = context.description.ceph
    tables: list[tuple[Path, str, Ceph | CephPool]] = [(("ceph",), "(default)", ceph)]
    tables += [(("ceph", "pool", number), pool.name, pool) for number, pool in enumerate(ceph.pool)]
    default_size, default_min_size = ceph.get_new_pool_sizes()

    for here, name, table in tables:
        size_path, min_size_path = (*here, "size"), (*here, "min_size")
        if not context.is_valid(size_path, min_size_path, ("ceph", "size"), ("ceph", "min_size")):
            continue
        size = table.size or default_size
        if table.min_size and table.min_size > size:
            context.report("min_size_above_size", min_size_path, min_size=table.min_size, size=size)
        elif table.size and not table.min_size and default_min_size > size:
            context.report("min_size_above_size", size_path, min_size=default_min_size, size=size)
        elif table.min_size == 1:
            context.report("ceph_pool_writes_with_one_copy", min_size_path, pool=name)
        elif table.size == 2:
            context.report("ceph_pool_with_two_copies", size_path, pool=name)
        elif table.min_size == size:
            context.report("ceph_pool_needs_all_copies", min_size_path, pool=name, size=size)


def _check_placement_groups(context: CheckContext) -> None:
    for number, pool in enumerate(context.description.ceph.pool):
        if pool.pg_num and pool.pg_num < (pool.pg_num_min or 0):
            context.report("pg_num_below_minimum", ("ceph", "pool", number, "pg_num"), pg_num=pool.pg_num)


def _check_device_classes(context: CheckContext) -> None:
    """Warn if only some pools have a device class. The autoscaler skips pools whose CRUSH roots overlap."""
    ceph = context.description.ceph
    keys = [("ceph", "pool", number, key) for number in range(len(ceph.pool)) for key in ("name", "device_class")]
    described = ceph.split_pool_settings()
    with_class = [name for name, settings in described.items() if "device_class" in settings]
    if not context.is_valid(*keys) or not with_class:
        return

    all_pools = [*ceph.pools, *described, *_list_cephfs_pools(ceph)]
    if all(described.get(name, {}).get("pg_autoscale_mode") == "off" for name in all_pools):
        return
    if not context.target_lacks_feature(_CEPH_17_SINCE):
        all_pools.append(CEPH_MANAGER_POOL)

    if without_class := [name for name in dict.fromkeys(all_pools) if name not in with_class]:
        pool = next(pool for pool in ceph.pool if with_class[0] in pool.split_settings())
        key: Path = ("device_class",) if pool.device_class else ("erasure_coding", "device_class")
        path = ("ceph", "pool", ceph.pool.index(pool), *key)
        context.report("device_class_on_some_pools", path, underline="key", pool=with_class[0], others=without_class)


def _check_erasure_coding(context: CheckContext) -> None:
    """Check that each profile is complete and belongs to a pool for guest disks, and warn about one coding chunk."""
    ceph = context.description.ceph
    reserved = {CEPH_MANAGER_POOL, *_list_cephfs_pools(ceph)}
    for number, pool in enumerate(ceph.pool):
        here = ("ceph", "pool", number, "erasure_coding")
        if not (pool.is_erasure_coded or context.is_written(here)) or not context.is_valid((*here, "k"), (*here, "m")):
            continue
        if not pool.erasure_coding.k or not pool.erasure_coding.m:
            context.report("incomplete_erasure_coding", here, underline="key")
        elif pool.name in reserved:
            context.report("erasure_coding_not_for_guests", here, underline="key", pool=pool.name)
        elif pool.erasure_coding.m == 1:
            context.report("erasure_coding_with_one_coding_chunk", (*here, "m"), pool=pool.name)


def _check_settings(context: CheckContext) -> None:
    """Check the options of [ceph.config] against those that are known to be safe."""
    settings = context.description.ceph.config.list_settings()
    overrides_mclock = any(name == MCLOCK_OVERRIDE and value is True for _, name, value in settings)
    for section, name, value in settings:
        path = ("ceph", "config", section, name)
        if name not in SETTINGS:
            context.report("unsupported_ceph_option", path, underline="key", name=name)
        elif not is_allowed_in_section(name, section):
            context.report(
                "ceph_option_in_wrong_section", path, underline="key", name=name, section=SETTINGS[name].section
            )
        elif normalize_setting(name, value) is None:
            context.report("invalid_ceph_option_value", path, name=name, form=SETTINGS[name].kind.name)
        elif name in MCLOCK_LIMITS and not overrides_mclock and not context.target_lacks_feature(_CEPH_17_SINCE):
            context.report("ceph_option_reset_by_mclock", path, underline="key", name=name)


def _check_nodes_with_disks(context: CheckContext) -> None:
    """Warn about pools that have more copies than there are nodes with disks."""
    ceph, nodes = context.description.ceph, context.view.nodes
    if not nodes or not all(context.is_valid((*node.path, "ceph_disks")) for node in nodes):
        return

    default_size, _ = ceph.get_new_pool_sizes()
    copies: dict[Path, int] = {("ceph", "pools"): default_size} if ceph.pools else {}
    for number, pool in enumerate(ceph.pool):
        if context.is_valid(("ceph", "pool", number, "size")):
            copies["ceph", "pool", number, "size" if pool.size else "name"] = pool.size or default_size
    for number, fs in enumerate(ceph.fs):
        if not set(fs.list_pool_names()) <= {pool.name for pool in ceph.pool}:
            copies["ceph", "fs", number, "name"] = default_size

    count = sum(bool(node.node.osd_disks) for node in nodes)
    for path, needed in copies.items():
        if count < needed and context.is_valid(path):
            context.report("fewer_osd_nodes_than_copies", path, copies=needed, count=count)
    for number, pool in enumerate(ceph.pool):
        k, m = pool.erasure_coding.k, pool.erasure_coding.m
        if k and m and count < k + m:
            path = ("ceph", "pool", number, "erasure_coding")
            context.report(
                "fewer_osd_nodes_than_chunks", path, underline="key", pool=pool.name, chunks=k + m, count=count
            )


def _check_file_systems(context: CheckContext) -> None:
    """Check that the target supports the file systems, and that they have metadata servers."""
    ceph = context.description.ceph
    if len(ceph.fs) > 1 and context.target_lacks_feature(SEVERAL_CEPHFS_SINCE):
        context.report("target_lacks_several_cephfs", ("ceph", "fs", 1, "name"), since=SEVERAL_CEPHFS_SINCE)

    servers = ("ceph", "metadata_servers")
    if not ceph.fs or not context.is_valid(servers):
        return
    if not ceph.metadata_servers:
        context.report("cephfs_without_mds", ("ceph", "fs", 0, "name"))
    elif len(ceph.metadata_servers) <= len(ceph.fs):
        context.report("cephfs_without_standby_mds", servers, count=len(ceph.metadata_servers), needed=len(ceph.fs) + 1)


def _check_storages(context: CheckContext) -> None:
    """Warn about storages whose pool or file system will not be created."""
    ceph = context.description.ceph
    name_paths = [("ceph", key, number, "name") for key in ("pool", "fs") for number in range(len(getattr(ceph, key)))]
    if not context.is_valid(("ceph", "pools"), ("ceph", "pool"), ("ceph", "fs"), *name_paths):
        return

    guest_pools = {*ceph.pools, *ceph.split_pool_settings()} - {CEPH_MANAGER_POOL, *_list_cephfs_pools(ceph)}
    file_systems = [fs.name for fs in ceph.fs]
    for number, storage in enumerate(context.description.storage):
        if storage.monhost or storage.disable:
            continue
        erasure_pools = _find_erasure_pools(ceph, storage.pool) if storage.type == "rbd" else None
        if erasure_pools:
            data_pool, metadata_pool = erasure_pools
            # Several data pools may share one metadata pool.
            if storage.pool != metadata_pool:
                path = ("storage", number, "pool")
                context.report(
                    "storage_misses_erasure_pool", path, id=storage.id, data=data_pool, metadata=metadata_pool
                )
        elif storage.type == "rbd" and storage.pool and storage.pool not in guest_pools:
            context.report(
                "storage_on_undescribed_ceph_pool", ("storage", number, "pool"), id=storage.id, pool=storage.pool
            )
        elif storage.type == "cephfs" and file_systems and storage.fs_name not in (None, *file_systems):
            context.report(
                "storage_on_undescribed_cephfs", ("storage", number, "fs_name"), id=storage.id, fs=storage.fs_name
            )


def _find_erasure_pools(ceph: Ceph, name: str | None) -> tuple[str, str] | None:
    """Return the data pool and the metadata pool of the erasure-coded [[ceph.pool]] that a name refers to, if any."""
    for pool in ceph.pool:
        if pool.is_erasure_coded and name in (pool.name, *name_erasure_pools(pool.name)):
            return name_erasure_pools(pool.name)
    return None


def _check_osd_keys_are_saved(context: CheckContext) -> None:
    """Check that the keys of encrypted OSDs have a copy. Otherwise they exist only in the monitors' stores."""
    choice = UnsafeChoice(("ceph", "own_key_backup"), True)
    description = context.description
    if description.ceph.own_key_backup or description.copies.storage:
        return
    if not context.is_valid(choice.path, ("copies", "storage")):
        return
    for node in context.view.nodes:
        for number, osd in enumerate(node.node.osd):
            if osd.encrypted:
                context.report("osd_keys_without_copy", (*node.path, "osd", number, "encrypted"), unsafe_choice=choice)
                return
