"""Template values for the `ceph` step. One node initializes Ceph, and each node creates its own services.

The initializing node is the "maker". Only an erasure-coded pool has `k` and `m`, its numbers of data and coding chunks.
"""

from typing import Any

from pvegen.describe.derivation.views import NodeView, View, find_addresses_in_network, sort_nodes_in_run_order
from pvegen.pve.storage import CEPH_MANAGER_POOL
from pvegen.pve.versions import get_version_range
from pvegen.script import Step
from pvegen.tables.ceph.model import Ceph, Osd
from pvegen.tables.ceph.settings import MCLOCK_OVERRIDE, normalize_setting
from pvegen.tables.storage.model import Storage
from pvegen.targets import Target


def plan_ceph_steps(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the step `ceph`, if the node has a role in Ceph."""
    values = plan_ceph_step(view, target, node)
    return [Step(name="ceph", snippet="ceph", values=values)] if values else []


def plan_ceph_step(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    """Return the template values for the script step that sets up Ceph, or nothing if the node has no role in Ceph."""
    ceph = view.description.ceph
    disks = node.node.osd_disks
    nodes_by_daemon = {"mon": ceph.monitors, "mgr": ceph.managers or ceph.monitors, "mds": ceph.metadata_servers}
    daemons = [daemon for daemon, nodes in nodes_by_daemon.items() if node.name in nodes]
    if ceph.network is None or not (daemons or disks):
        return {}

    networks = [ceph.network]
    if disks and ceph.cluster_network is not None:
        networks.append(ceph.cluster_network)

    maker = find_ceph_maker(view)
    run_order = [member.name for member in sort_nodes_in_run_order(view.nodes)]
    pools = _list_pool_settings(ceph)
    return {
        "maker": maker,
        # Such a node's script may run before Ceph has a monitor, and then asks for a second apply.
        "precedes_maker": run_order.index(node.name) < run_order.index(maker),
        "network": str(ceph.network),
        "cluster_network": str(ceph.cluster_network or ""),
        # Described addresses are configured by an earlier step, so only the other networks need a check.
        "address_in": [str(network) for network in networks if not find_addresses_in_network(node, network)],
        "daemons": daemons,
        "disks": list(disks),
        "osds": {osd.dev: _plan_osd_settings(osd) for osd in node.node.osd},
        "osd_devices": list(node.node.osd_devices),
        "size": str(ceph.size or ""),
        "min_size": str(ceph.min_size or ""),
        "pools": list(ceph.pools) if node.name == maker else [],
        # Unlike `pools`, the following values go to every Ceph node, because any of them may have to finish the setup.
        "pool_settings": [pool for pool in pools if "k" not in pool],
        "erasure_pools": [pool for pool in pools if "k" in pool],
        "settings": _list_settings(ceph),
        "file_systems": [fs.name for fs in ceph.fs],
        "metadata_servers": list(ceph.metadata_servers),
        **_plan_installation(view, target, daemons),
    }


def _plan_installation(view: View, target: Target, daemons: list[str]) -> dict[str, Any]:
    """Return the packages that the node needs for Ceph, and the command that installs them."""
    oldest_pve_version, _ = get_version_range(target)
    if oldest_pve_version >= (8, 0):
        oldest_release = "quincy"
        # The default is the enterprise repository (PVE/CLI/pveceph.pm, install).
        command = "pveceph install --repository no-subscription"
    else:
        oldest_release = "nautilus"
        command = "pveceph install"

    # Before Quincy, ceph-volume is part of the ceph-osd package. Ceph names its releases in alphabetical order.
    release = view.description.packages.ceph_release or oldest_release
    has_volume_package = release >= "quincy"
    packages = ["ceph", "ceph-volume"] if has_volume_package else ["ceph"]
    if "mds" in daemons:
        packages.append("ceph-mds")

    return {
        "by_apt": target.release["package_manager"] == "dpkg",
        "install": command,
        "volume_packages": ["ceph-volume"] if has_volume_package else ["ceph-volume", "ceph-osd"],
        "packages": " ".join(packages),
    }


def find_ceph_maker(view: View) -> str:
    """Return the node that initializes Ceph and creates its pools and storages: the first monitor in the run order."""
    names = [node.name for node in sort_nodes_in_run_order(view.nodes)]
    return next((name for name in names if name in view.description.ceph.monitors), names[0])


def is_on_own_ceph(storage: Storage) -> bool:
    """Return whether a storage uses the cluster's own Ceph."""
    return storage.type in ("rbd", "cephfs") and not storage.monhost


def _plan_osd_settings(osd: Osd) -> dict[str, Any]:
    """Return the values of one [[node.osd]]. An undescribed setting is "". `options` are for `pveceph osd create`."""
    options = ["--crush-device-class", osd.crush_device_class] if osd.crush_device_class else []
    return {
        "crush_device_class": osd.crush_device_class or "",
        "encrypted": "" if osd.encrypted is None else str(int(osd.encrypted)),
        "options": options + (["--encrypted", "1"] if osd.encrypted else []),
        "devices": [_plan_osd_device(osd, key) for key in osd.get_devices()],
    }


def _plan_osd_device(osd: Osd, key: str) -> dict[str, Any]:
    """Return the values of `db_dev` or `wal_dev`, with their options of `pveceph osd create`."""
    device, size = getattr(osd, key), str(getattr(osd, f"{key}_size") or "")
    options = [f"--{key}", device]
    if size:
        options += [f"--{key}_size", size]
    return {"role": key.removesuffix("_dev"), "device": device, "size": size, "options": options}


def _format_pool_setting(key: str, value: Any) -> str:
    """Return a pool's setting as KEY=VALUE. Ceph prints a ratio with six significant digits."""
    return f"{key}={float(value):g}" if key == "target_size_ratio" else f"{key}={value}"


def _list_pool_settings(ceph: Ceph) -> list[dict[str, Any]]:
    """Return the arguments of `want_ceph_pool_settings` or `want_erasure_coded_pool` for the pools of [[ceph.pool]]."""
    applications = {name: "cephfs" for fs in ceph.fs for name in fs.list_pool_names()} | {CEPH_MANAGER_POOL: "mgr"}
    pools = []
    for name, settings in ceph.split_pool_settings().items():
        pool: dict[str, Any] = {"name": name, "application": applications.get(name, "rbd")}
        if "k" in settings:
            # The erasure profile is passed as positional arguments, with "-" for one that is not set.
            for key in ("k", "m", "device_class"):
                pool[key] = str(settings.pop(key, "-"))
        pools.append(pool | {"words": [_format_pool_setting(key, value) for key, value in settings.items()]})
    return pools


def _list_settings(ceph: Ceph) -> list[list[str]]:
    """Return the arguments of `want_ceph_setting`. The option that makes OSDs accept the recovery limits is first."""
    settings = sorted(ceph.config.list_settings(), key=lambda setting: setting[1] != MCLOCK_OVERRIDE)
    return [[section, name, normalize_setting(name, value) or ""] for section, name, value in settings]


def find_file_system(ceph: Ceph, storage: Storage) -> str:
    """Return the described CephFS that an enabled storage uses, or "". Without `fs_name`, that is the first one."""
    if storage.type != "cephfs" or storage.monhost or storage.disable:
        return ""
    return next((fs.name for fs in ceph.fs if storage.fs_name in (None, fs.name)), "")
