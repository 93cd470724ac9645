"""Migration of a guest, and the API's preconditions for it.

While /run/hold-migration exists on the source node, a migration stays in flight: locked, and listed as a task.
"""

import time
from pathlib import Path
from typing import Any

from . import ha_config, ha_rules, references, resources
from .cluster import HERE, Failure, is_at_least, read_members, read_sections, require_node, require_quorum, run_on
from .guest import Guest
from .tasks import run_task

HOLD = Path("/run/hold-migration")


def describe_vm_preconditions(guest: Guest) -> dict[str, Any]:
    """PVE::API2::Qemu, migrate_vm_precondition. Offline nodes count as allowed."""
    require_quorum()
    guest.require_unlocked()
    result: dict[str, Any] = {
        "running": int(guest.is_running()),
        "local_disks": resources.list_local_volumes(guest),
        "local_resources": resources.list_local_devices(guest),
    }
    if is_at_least(8):
        result["mapped-resources"] = sorted(resources.list_mapped_devices(guest))
    if is_at_least(8, 4):
        result["mapped-resource-info"] = resources.list_mapped_devices(guest)
    if is_at_least(9):
        result["has-dbus-vmstate"] = 1
    blockers = _add_ha_dependents(guest, result)
    # Before 8.4 the nodes are only listed for a stopped VM.
    if is_at_least(8, 4) or not guest.is_running():
        obstacles = {}
        for node in resources.list_other_nodes():
            found = {
                "unavailable_storages": resources.list_unavailable_storages(guest, node),
                "unavailable-resources": resources.list_unmapped_devices(guest, node),
                "blocking-ha-resources": blockers.get(node),
            }
            obstacles[node] = {key: value for key, value in found.items() if value}
        result["allowed_nodes"] = [node for node in obstacles if not obstacles[node]]
        # An allowed node is listed here too, with an empty object.
        result["not_allowed_nodes"] = obstacles
    return result


def describe_container_preconditions(guest: Guest) -> dict[str, Any]:
    """PVE::API2::LXC, migrate_vm_precondition. It only knows HA rules: no storages and no bind mounts."""
    require_quorum()
    guest.require_unlocked()
    result: dict[str, Any] = {"running": int(guest.is_running())}
    blockers = _add_ha_dependents(guest, result)
    others = resources.list_other_nodes()
    result["allowed-nodes"] = [node for node in others if node not in blockers]
    result["not-allowed-nodes"] = {
        node: {"blocking-ha-resources": blockers[node]} for node in others if node in blockers
    }
    return result


def _add_ha_dependents(guest: Guest, result: dict[str, Any]) -> dict[str, list[dict[str, str]]]:
    """Add the HA resources that would move with the guest to RESULT. Return those that block each node."""
    if not is_at_least(9) or not ha_config.is_managed(guest.sid):
        return {}
    result["dependent-ha-resources"], blockers = ha_rules.describe_motion(guest.sid)
    return blockers


def check_request(guest: Guest, target: str, options: dict[str, str]) -> None:
    """Raise the errors that the API reports before it asks HA or starts a task (migrate_vm of PVE::API2::Qemu and LXC)."""
    if target == HERE:
        raise Failure("400 Parameter verification failed.\ntarget: target is local node.")
    require_quorum()
    require_node(target)
    guest.read_config()
    if guest.kind == "ct":
        if guest.is_running() and not {"online", "restart"} & options.keys():
            raise Failure("can't migrate running container without --online or --restart")
        return
    guest.require_unlocked()
    if guest.is_running() and "online" not in options:
        raise Failure("can't migrate running VM without --online")
    targets = _list_replication_targets(guest)
    if guest.is_running() and targets and target not in targets and "force" not in options:
        raise Failure(
            f"Cannot live-migrate replicated VM to node '{target}' - not a replication target. Use 'force' to override."
        )
    _require_storages(guest, target)


def migrate(guest: Guest, target: str, options: dict[str, str]) -> None:
    """Move a guest to TARGET in the state that it is in (PVE::AbstractMigrate::migrate)."""
    with run_task("qmigrate" if guest.kind == "vm" else "vzmigrate", guest.vmid):
        try:
            guest.require_unlocked()
            (_check_vm if guest.kind == "vm" else _check_container)(guest, target, options)
            if not read_members()[target]["online"]:
                raise Failure("Can't connect to destination address using public key")
        except Failure as failure:
            _log(f"ERROR: migration aborted (duration 00:00:00): {failure}")
            raise Failure("migration aborted") from None
        _log(f"starting migration of {guest.label} to node '{target}'")
        state = guest.read_state()
        guest.set_lock("migrate")
        while HOLD.exists():
            time.sleep(0.05)
        moved = guest._replace(node=target)
        moved.path.parent.mkdir(exist_ok=True)
        guest.path.rename(moved.path)
        references.switch_replication_target(guest, target)
        guest.set_state("stopped")
        if run_on(target, "/usr/sbin/qm", "mtunnel", guest.kind, guest.vmid, state).returncode:
            _log("ERROR: migration finished with problems (duration 00:00:01)")
            raise Failure("migration problems")
        _log("migration finished successfully (duration 00:00:01)")


def receive(guest: Guest, state: str) -> None:
    """Finish a migration on its target node."""
    while not guest.path.exists():
        time.sleep(0.05)
    guest.set_state(state)
    guest.set_lock("")


def _log(text: str) -> None:
    print(time.strftime("%F %T"), text, flush=True)


def _list_replication_targets(guest: Guest) -> list[str]:
    jobs = read_sections("replication.cfg")
    return [job["target"] for _, name, job in jobs if name.startswith(f"{guest.vmid}-")]


def _require_storages(guest: Guest, target: str) -> None:
    if missing := resources.list_unavailable_storages(guest, target):
        raise Failure(f"storage '{missing[0]}' is not available on node '{target}'")


def _check_vm(guest: Guest, target: str, options: dict[str, str]) -> None:
    """PVE::QemuMigrate, prepare and scan_local_volumes."""
    mapped = resources.list_mapped_devices(guest)
    devices = [key for key in resources.list_local_devices(guest) if key not in mapped]
    if devices and "force" not in options:
        raise Failure(f"can't migrate VM which uses local devices: {', '.join(devices)}")
    if missing := resources.list_unmapped_devices(guest, target):
        raise Failure(f"can't migrate to '{target}': missing mapped devices {', '.join(missing)}")
    fixed = [f"{key}:{one['name']}" for key, one in sorted(mapped.items()) if "live-migration" not in one]
    if fixed and guest.is_running():
        raise Failure(f"can't live migrate running VM which uses following mapped devices: {', '.join(fixed)}")
    faults = {
        one["volid"]: _find_volume_fault(guest, one, target, options) for one in resources.list_local_volumes(guest)
    }
    for volid, fault in sorted(faults.items()):
        if fault:
            _log(fault if volid == "cdrom" else f"can't migrate local disk '{volid}': {fault}")
    if any(faults.values()):
        raise Failure("Problem found while scanning volumes - can't migrate VM - check log")


def _find_volume_fault(guest: Guest, volume: dict[str, Any], target: str, options: dict[str, str]) -> str:
    """Return why a local volume cannot be migrated, or an empty string."""
    volid, running = volume["volid"], guest.is_running()
    if volid.startswith("/"):
        return "local file/device"
    if volid == "cdrom":
        return "can't migrate local cdrom drive"
    if volume["cdrom"]:
        return "" if "cloudinit" in volid else "local cdrom image"
    if "referenced_in_snapshot" in volume and not volume["is_vmstate"]:
        if running and target not in _list_replication_targets(guest):
            return "online storage migration not possible if non-replicated snapshot exists"
        storage = resources.read_storage(resources.find_storage_name(volid))
        if storage["type"] not in ("zfspool", "btrfs") and not volid.endswith(".qcow2"):
            return "non-migratable snapshot exists"
    if running and volume["is_attached"] and not volume["is_tpmstate"] and "with-local-disks" not in options:
        return "can't live migrate attached local disks without with-local-disks option"
    return ""


def _check_container(guest: Guest, target: str, options: dict[str, str]) -> None:
    """PVE::LXC::Migrate::prepare."""
    if guest.is_running() and "online" in options:
        raise Failure("lxc live migration is currently not implemented")
    for key, value in guest.read_config().items():
        if resources.MOUNT_POINT.fullmatch(key) and value.startswith("/") and "shared=1" not in value:
            raise Failure(
                f"cannot migrate local {'device' if value.startswith('/dev/') else 'bind'} mount point '{key}'"
            )
    _require_storages(guest, target)
