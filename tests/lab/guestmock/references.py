"""The changes to other configuration files when a guest moves or is destroyed."""

import re

from . import ha_config
from .cluster import PVE, Failure, lock_domain, read_sections, read_text, write_sections, write_text
from .guest import Guest

REPLICATION = "replication.cfg"


def switch_replication_target(guest: Guest, target: str) -> None:
    """PVE::ReplicationConfig::switch_replication_job_target."""
    jobs = read_sections(REPLICATION)
    own = [values for _, job, values in jobs if job.startswith(f"{guest.vmid}-")]
    for values in own:
        values.update(source=target, target=guest.node if values["target"] == target else values["target"])
    if own:
        write_sections(REPLICATION, jobs)


def remove_from_rules(sid: str) -> None:
    """The purge of PVE::HA::Config::delete_service_from_config."""
    with lock_domain("ha"):
        _remove_from_lists(ha_config.RULES, "resources", sid, is_required=True)


def destroy(guest: Guest, words: list[str]) -> None:
    """PVE::API2::Qemu, destroy_vm."""
    guest.require_unlocked()
    is_resource, jobs = guest.sid in ha_config.read_resources(), read_sections(REPLICATION)
    other_jobs = [job for job in jobs if not job[1].startswith(f"{guest.vmid}-")]
    if "--purge" not in words and is_resource:
        raise Failure(f"unable to remove {guest.label} - used in HA resources and purge parameter not set.")
    if "--purge" not in words and jobs != other_jobs:
        raise Failure(f"There is a replication job for guest '{guest.vmid}'")
    if guest.is_running():
        raise Failure(f"{guest.label} is running - destroy failed")
    # PVE::AccessControl::remove_vm_access
    write_text(PVE / "user.cfg", re.sub(rf"(?m)^acl:\d:/vms/{guest.vmid}:.*\n", "", read_text(PVE / "user.cfg")))
    if "--purge" in words:
        write_sections(REPLICATION, other_jobs)
        # PVE::VZDump::Plugin::remove_vmid_from_backup_jobs
        _remove_from_lists("jobs.cfg", "vmid", guest.vmid, is_required=True)
        _remove_from_lists("jobs.cfg", "exclude", guest.vmid, is_required=False)
    if is_resource:
        with lock_domain("ha"):
            resources = read_sections(ha_config.RESOURCES)
            write_sections(ha_config.RESOURCES, [one for one in resources if one[1] != guest.vmid])
        remove_from_rules(guest.sid)
    guest.path.unlink()


def _remove_from_lists(file: str, key: str, item: str, *, is_required: bool) -> None:
    """Remove an item from a list in each section. An empty list is dropped, and its section too if it is required."""
    kept = []
    for kind, name, values in read_sections(file):
        if key in values:
            if rest := [other for other in values.pop(key).split(",") if other != item]:
                values[key] = ",".join(rest)
            elif is_required:
                continue
        kept.append((kind, name, values))
    write_sections(file, kept)
