"""The steps for cluster-wide settings. The first node's script applies them; the other scripts only check them."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from pvegen.describe.derivation.local_pools import find_pool_storages
from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.kinds_cluster import split_host_and_port
from pvegen.describe.model.storage import Storage
from pvegen.plan import access, ceph, collections, firewall, ha, jobs
from pvegen.plan.disks import is_provided_by_pool
from pvegen.pve import storage as known
from pvegen.pve.options import format_options, load_options
from pvegen.pve.text import escape_non_ascii, format_option_value
from pvegen.pve.versions import get_min_version_to_check_on_node, parse_version, target_lacks_feature
from pvegen.targets import Target


def plan_cluster_steps(view: View, target: Target, node: NodeView) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield (name, template values) for each script step that runs after the node has joined the cluster.

    A step's shell template has the same name as the step.
    """
    if values := ceph.plan_ceph_step(view, target, node):
        yield "ceph", values
    if view.description.storage:
        yield "storage", _plan_storage_step(view, target, node)
    if any(getattr(view.description, table) for table in access.TABLES):
        yield "access", access.plan_access_control_step(view, target)
    if view.description.datacenter.list_explicit_keys():
        yield "datacenter", jobs.plan_datacenter_step(view, target)
    if view.description.backup:
        yield "backup", jobs.plan_backup_jobs_step(view, target, node)
    for name, values in collections.plan_cluster_object_steps(view, target):
        yield name, (values | {"ha_services": ha.list_required_services(view, node)} if name == "ha" else values)
    if firewall.is_firewall_step_needed(view.description.firewall):
        yield "firewall", firewall.plan_firewall_step(view, target)


def list_secret_names(view: View) -> Iterator[str]:
    """Yield the names of the objects whose password, key or token is set with the script's `secret` command."""
    description = view.description
    for storage in description.storage:
        if storage.encrypt:
            yield f"storage-key/{storage.id}"
        if known.has_secret(storage):
            yield f"storage/{storage.id}"
    yield from (f"realm/{realm.name}" for realm in description.realm if realm.bind_dn or realm.type == "openid")
    yield from (f"user/{escape_non_ascii(user.name)}" for user in description.user if user.name.endswith("@pve"))
    yield from (f"token/{escape_non_ascii(token.user)}!{token.name}" for token in description.token)
    yield from collections.list_objects_with_secrets(view)


# ------------------------------------------------------------ storages


def _plan_storage_step(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    storages = view.description.storage
    here = [one for one in storages if node.name in (one.nodes or [node.name]) and not one.disable]
    maker, ceph_maker = view.nodes[0].name, ceph.find_ceph_maker(view)
    # Proxmox VE copies Ceph's admin key for a new storage, and that key comes with the first monitor.
    later = [one.id for one in storages if ceph_maker != maker and ceph.is_on_own_ceph(one)]
    return {
        "maker": maker,
        **({"ceph_maker": ceph_maker, "ceph_storages": later} if later else {}),
        "needs": [
            need
            for storage in here
            for need in _list_storage_requirements(storage, target)
            if need["kind"] == "version" or not is_provided_by_pool(storage, view, node)
        ],
        "pool_storages": "".join(f"storage/{name} " for name in find_pool_storages(view)),
        "storages": [
            _build_storage_arguments(storage, target)
            | {"cephfs": ceph.find_file_system(view.description.ceph, storage)}
            for storage in storages
        ],
        "here": [storage.id for storage in here],
    }


def _build_storage_arguments(storage: Storage, target: Target) -> dict[str, Any]:
    """Return the arguments for the shell function `want_storage`, which creates or updates one storage."""
    kind = known.TYPES[storage.type]
    # Proxmox VE manages the path of its built-in storages.
    excluded = _NON_OPTION_KEYS | {"path"} if storage.id in known.OWN else _NON_OPTION_KEYS
    stated = [name for name in storage.list_explicit_keys() if name not in excluded]
    words = {name: f"{known.to_storage_option_name(name)}={format_option_value(storage, name)}" for name in stated}
    if storage.path and storage.is_mountpoint == storage.path:
        # Proxmox VE treats this the same as "yes" (PVE::Storage::DirPlugin, parse_is_mountpoint).
        words["is_mountpoint"] = "is_mountpoint=1"
    fixed = [words.pop(name) for name in kind.fixed if name in words]
    return {
        "type": storage.type,
        "id": storage.id,
        "secret": known.has_secret(storage),
        "encrypt": bool(storage.encrypt),
        "fixed": fixed + format_options("storage", storage, fixed=True),
        "words": [
            *words.values(),
            *known.format_backup_retention(storage, target),
            *format_options("storage", storage),
        ],
    }


# Keys of a storage table that do not map directly to a Proxmox VE option, and those of options.toml.
_NON_OPTION_KEYS = {"id", "type", "keyring", "encrypt", *known.KEEP, *load_options()["storage"]}


_PORTS = {"nfs": 2049, "cifs": 445, "iscsi": 3260, "pbs": 8007}


def _list_storage_requirements(storage: Storage, target: Target) -> list[dict[str, Any]]:
    """Return the preconditions that a node must meet to use a storage."""
    kind = known.TYPES[storage.type]
    found: list[dict[str, Any]] = []
    if since := get_min_version_to_check_on_node(target, _get_minimum_pve_version(storage, target)):
        found.append({"kind": "version", "since": since, "what": storage.type})
    if kind.tool is not None:
        command, packages = kind.tool
        found.append({"kind": "tool", "tool": command, "package": packages[target.release["package_manager"]]})
    # A shared volume group may appear only once its underlying SAN storage has been added.
    if storage.type == "lvm" and not storage.shared:
        found.append({"kind": "volume_group", "group": str(storage.vgname)})
    elif storage.type == "lvmthin":
        found.append({"kind": "thin_pool", "group": str(storage.vgname), "pool": str(storage.thinpool)})
    elif storage.type == "zfspool":
        found.append({"kind": "zfs", "pool": str(storage.pool)})
    elif storage.is_mountpoint:
        mounted = storage.path if storage.is_mountpoint is True else storage.is_mountpoint
        found.append({"kind": "mounted", "path": str(mounted)})
    if storage.type == "btrfs":
        found.append({"kind": "btrfs", "path": str(storage.path)})
    if storage.keyring is False and storage.monhost:
        found.append({"kind": "no_key"})
    return [{"id": storage.id, **need} for need in found]


def get_storage_server(storage: Storage) -> tuple[str, int] | None:
    """Return the host and port of a storage's server, or None if it has no single server."""
    if storage.type not in _PORTS:
        return None
    port_option = re.search(r"(?:^|,)port=(\d+)", storage.options or "") if storage.type == "nfs" else None
    default_port = storage.port or int(port_option[1] if port_option else _PORTS[storage.type])
    return split_host_and_port(storage.portal, default_port) if storage.portal else (str(storage.server), default_port)


def _get_minimum_pve_version(storage: Storage, target: Target) -> str:
    """Return the first Proxmox VE version that supports all specified options of a storage."""
    stated = storage.list_explicit_keys()
    found = [known.get_storage_setting_min_version(storage, name) for name in stated]
    if any(name in stated for name in known.KEEP) and not target_lacks_feature(target, known.PRUNE_SINCE):
        found.append(known.PRUNE_SINCE)
    if storage.type == "rbd" and not storage.monhost:
        found.append(known.OWN_CEPH_SINCE)
    return max(found, key=parse_version)
