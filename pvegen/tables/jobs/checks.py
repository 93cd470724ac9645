"""Checks datacenter options and backup jobs, including their storage and retention."""

from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.checks.entries import check_node_is_described
from pvegen.describe.derivation.views import find_addresses_in_network
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference
from pvegen.pve import datacenter as pve_datacenter
from pvegen.pve import storage as pve_storage
from pvegen.tables.disks.derivation import LocalPool, find_pool_storages
from pvegen.tables.jobs.model import Backup
from pvegen.tables.storage.checks import check_retention_support

# vzdump.cron supports prune-backups since this version. Version 6.3 corrupts it (command_line).
_CRON_RETENTION_SINCE = "6.4"
# The default MAC prefix since Proxmox VE 8.0.5, which is never written to datacenter.cfg.
_DEFAULT_MAC_PREFIX = "BC:24:11"


def check_options_and_backup_jobs(context: CheckContext) -> None:
    """Check the datacenter options and each backup job."""
    _check_datacenter_options(context)
    _check_rebalancing_options(context)
    jobs = context.description.backup
    for number, job in enumerate(jobs):
        here: Path = ("backup", number)
        _check_backup_schedule(context, here, job)
        _check_guest_selection(context, here, job)
        _check_backup_support(context, here, job)
        _check_backup_storage(context, here, job)


def _check_datacenter_options(context: CheckContext) -> None:
    options = context.description.datacenter
    for name in options.list_option_keys():
        value = getattr(options, name)
        since = pve_datacenter.get_datacenter_setting_min_version(name, value)
        if not context.target_lacks_feature(since):
            continue
        if context.target_lacks_feature(pve_datacenter.OPTIONS[name].since):
            context.report("target_lacks_option", ("datacenter", name), underline="key", key=name, since=since)
        elif name == "language":
            context.report("target_may_lack_language", ("datacenter", name), value=value, since=since)
        else:
            context.report("target_lacks_option", ("datacenter", name), key=value, since=since)

    path: Path = ("datacenter", "mac_prefix")
    if options.mac_prefix == _DEFAULT_MAC_PREFIX and context.is_valid(path):
        context.report("value_is_already_default", path, value=_DEFAULT_MAC_PREFIX)

    path = ("datacenter", "next_id_upper")
    lower = options.next_id_lower or 100
    if options.next_id_upper is not None and options.next_id_upper <= lower and context.is_valid(path):
        context.report("empty_guest_id_range", path, value=options.next_id_upper, lower=lower)

    for name in ("migration_network", "replication_network"):
        _check_transfer_network(context, ("datacenter", name), getattr(options, name))


def _check_transfer_network(context: CheckContext, path: Path, network: Any) -> None:
    """Check that each node has exactly one address in the network for migration or replication."""
    if network is None or not context.is_valid(path):
        return
    for node in context.view.nodes:
        if node.host_address and len(find_addresses_in_network(node, network)) != 1 and context.is_valid(node.path):
            context.report("node_outside_migration_network", path, value=network, node=node.name)
            return


def _check_rebalancing_options(context: CheckContext) -> None:
    """Check that the tuning values of automatic rebalancing come with its switch, as Proxmox VE requires."""
    options, switch = context.description.datacenter, "crs_ha_auto_rebalance"
    if options.crs_ha_auto_rebalance is not None or not context.is_valid(("datacenter", switch)):
        return
    for name in options.list_explicit_keys():
        if name.startswith(f"{switch}_"):
            context.report("rebalancing_tuned_but_not_enabled", ("datacenter", name), underline="key", key=name)


def _check_backup_schedule(context: CheckContext, here: Path, job: Backup) -> None:
    """Check that a job says when it runs, in exactly one of the two forms."""
    if job.schedule is not None:
        for name in ("time", "days"):
            if getattr(job, name) is not None:
                context.report("two_backup_schedules", (*here, name), underline="key", key=name)
    elif job.time is None and context.is_valid((*here, "time"), (*here, "schedule")):
        context.report("backup_without_schedule", here, underline="key")


def _check_guest_selection(context: CheckContext, here: Path, job: Backup) -> None:
    """Check that a job selects its guests in only one way, and that its node and pool are described."""
    if job.guests == () and context.is_valid((*here, "guests")) and context.is_written((*here, "guests")):
        context.report("empty_guest_list", (*here, "guests"))

    chosen = [name for name in ("guests", "pool") if getattr(job, name)]
    if len(chosen) > 1:
        context.report("conflicting_guest_selection", (*here, "pool"), underline="key", other="guests")
    elif chosen and job.exclude:
        context.report("conflicting_guest_selection", (*here, "exclude"), underline="key", other=chosen[0])

    if job.node is not None:
        check_node_is_described(context, (*here, "node"), job.node)
    pools = {pool.name for pool in context.description.pool}
    if job.pool is not None and job.pool not in pools and context.is_valid((*here, "pool")):
        context.report_undescribed_object((*here, "pool"), "pool", job.pool)


def _check_backup_support(context: CheckContext, here: Path, job: Backup) -> None:
    """Check that the Proxmox VE version supports the job's settings and its ID."""
    if context.target is None:
        return

    for name in job.list_explicit_keys():
        min_version = pve_datacenter.get_backup_setting_min_version(job, name)
        if not context.target_lacks_feature(min_version):
            continue
        if (name, getattr(job, name)) in pve_datacenter.JOB_VALUES_SINCE:
            context.report("target_lacks_option", (*here, name), key=getattr(job, name), since=min_version)
        else:
            context.report("target_lacks_option", (*here, name), underline="key", key=name, since=min_version)

    has_named_jobs = not context.target_lacks_feature(pve_datacenter.NAMED_JOBS_SINCE)
    if has_named_jobs and context.is_valid((*here, "id")) and not pve_datacenter.is_valid_backup_job_id(job.id):
        context.report("invalid_object_id", (*here, "id"), value=job.id)

    check_retention_support(context, here, job)
    for name in pve_storage.KEEP:
        if (
            getattr(job, name) is not None
            and context.target_lacks_feature(_CRON_RETENTION_SINCE)
            and not context.target_lacks_feature(pve_storage.PRUNE_SINCE)
        ):
            context.report("target_may_corrupt_backup_option", (*here, name), underline="key", key=name)


def _check_backup_storage(context: CheckContext, here: Path, job: Backup) -> None:
    """Check that a job's storage accepts backups on all nodes that run the job."""
    path = (*here, "storage")
    if not context.is_valid(path, ("storage",)):
        return

    described_ids = [storage.id for storage in context.description.storage]
    if job.storage not in described_ids:
        if pools := find_pool_storages(context.view).get(job.storage):
            _check_backup_storage_on_local_disks(context, path, job, pools)
        elif job.storage not in pve_storage.OWN:
            context.report_undescribed_object(path, "storage", job.storage)
        return

    number = described_ids.index(job.storage)
    storage = context.description.storage[number]
    storage_path: Path = ("storage", number)
    if context.is_valid(
        (*storage_path, "type"), (*storage_path, "content")
    ) and "backup" not in pve_storage.get_content_types(storage):
        context.report(
            "backup_storage_without_backup_content", path, value=job.storage, first=LineReference((*storage_path, "id"))
        )

    job_nodes = [job.node] if job.node else [node.name for node in context.view.nodes]
    lacking_nodes = [name for name in job_nodes if storage.nodes and name not in storage.nodes]
    if lacking_nodes:
        context.report("backup_storage_not_on_all_nodes", path, value=job.storage, nodes=lacking_nodes[:10])


def _check_backup_storage_on_local_disks(
    context: CheckContext, path: Path, job: Backup, pools: dict[str, LocalPool]
) -> None:
    """Check a backup job's storage on local disks: it must be a directory storage on each node that runs the job."""
    first = next(iter(pools.values()))
    if first.kind != "directory":
        context.report(
            "backup_storage_without_backup_content", path, value=job.storage, first=LineReference((*first.path, "name"))
        )
    runners = [job.node] if job.node else [node.name for node in context.view.nodes]
    if lacking_nodes := [name for name in runners if name not in pools]:
        context.report("backup_storage_not_on_all_nodes", path, value=job.storage, nodes=lacking_nodes[:10])
