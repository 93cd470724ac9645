"""Converts [datacenter] and [[backup]] to the values for two steps of a node's script, which are shell templates.

Both steps get:

- `maker`: the node that applies the step for the whole cluster. The other nodes only compare.
- `since`: the minimum Proxmox VE version that the script must check, or "".

Options are passed to the shell code as `words`, whose operator says how to apply them:

    storage=backup           sets the option
    migration+=type=secure   sets one part of an option that has several, and keeps its other parts
    compress?=zstd           sets the option only when the job is created
"""

from collections.abc import Iterable, Iterator
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve import datacenter as pve_datacenter
from pvegen.pve.options import format_options
from pvegen.pve.storage import format_backup_retention
from pvegen.pve.text import format_option_value
from pvegen.pve.unset import format_unset_words
from pvegen.pve.versions import get_min_version_to_check_on_node, parse_version, target_lacks_feature
from pvegen.script import Step
from pvegen.tables.jobs.model import Backup, Datacenter
from pvegen.targets import Target


def plan_job_steps(view: View, target: Target, node: NodeView) -> Iterator[Step]:
    """Yield the steps `datacenter` and `backup`, if the node's script needs them."""
    # The first node may need the step even without [datacenter], to unset the options that were deleted with it.
    if view.description.datacenter.list_explicit_keys() or node is view.nodes[0]:
        yield Step(name="datacenter", snippet="datacenter", values=plan_datacenter_step(view, target))
    if view.description.backup:
        yield Step(name="backup", snippet="backup", values=plan_backup_jobs_step(view, target, node))


def plan_datacenter_step(view: View, target: Target) -> dict[str, Any]:
    """Return the template values for the script step that sets the options in datacenter.cfg."""
    options = view.description.datacenter
    keys = options.list_option_keys()
    min_versions = [pve_datacenter.get_datacenter_setting_min_version(key, getattr(options, key)) for key in keys]
    # An option that no release of the target supports has only caused a warning, and sets no minimum version.
    min_versions = [version for version in min_versions if not target_lacks_feature(target, version)]
    since = max(min_versions, key=parse_version, default="4.0")

    # format_options handles the keys in OPTIONS, which pve/options.toml declares.
    other_keys = [key for key in keys if key not in options.OPTIONS]
    return {
        "maker": view.nodes[0].name,
        "since": get_min_version_to_check_on_node(target, since),
        "words": [
            *_format_datacenter_options(options, other_keys),
            *format_options("datacenter", options),
            *format_unset_words("datacenter", options),
        ],
    }


def _format_datacenter_options(options: Datacenter, keys: list[str]) -> list[str]:
    """Return the datacenter.cfg options as arguments for the shell function `want_thing`, which applies them.

    Keys for parts of the same option are joined: `next_id_lower` and `next_id_upper` give
    "next-id+=lower=1000,upper=2000".
    """
    assignments: dict[str, str] = {}
    parts: dict[str, list[str]] = {}
    for name in keys:
        definition, value = pve_datacenter.OPTIONS[name], format_option_value(options, name)
        if definition.part:
            parts.setdefault(definition.name, []).append(f"{definition.part}={value}")
            assignments[f"{definition.name}+"] = ",".join(sorted(parts[definition.name]))
        else:
            assignments[definition.name] = value
    return [f"{name}={value}" for name, value in assignments.items()]


def plan_backup_jobs_step(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    """Return the template values for the script step that sets up the backup jobs.

    `has_names` says whether the jobs are in jobs.cfg. Older versions have them in vzdump.cron, without IDs.
    """
    jobs = view.description.backup
    has_names = not target_lacks_feature(target, pve_datacenter.NAMED_JOBS_SINCE)
    introduced = [
        pve_datacenter.get_backup_setting_min_version(job, name) for job in jobs for name in job.list_explicit_keys()
    ]
    if has_names:
        introduced.append(pve_datacenter.NAMED_JOBS_SINCE)
    return {
        "maker": view.nodes[0].name,
        "since": get_min_version_to_check_on_node(target, max(introduced, key=parse_version)),
        "has_names": has_names,
        "jobs": [
            _plan_jobs_cfg_backup_job(job, target) if has_names else _plan_vzdump_cron_job(job, target) for job in jobs
        ],
        "files": list(_list_job_files(jobs, node)),
    }


def _list_job_files(jobs: Iterable[Backup], node: NodeView) -> Iterator[dict[str, str]]:
    """Yield the paths without which the jobs of this node fail (new and run_hook_script in PVE::VZDump)."""
    for job in jobs:
        if job.enabled is False or job.node not in (None, node.name):
            continue
        for key, kind in (("script", "program"), ("tmpdir", "directory")):
            if path := getattr(job, key):
                yield {"object": f"job/{job.id}", "kind": kind, "path": str(path)}


def _format_guest_selection(job: Backup) -> str:
    """Return the option that selects a job's guests, or "" if the description selects none."""
    if job.guests:
        return f"vmid={','.join(sorted(map(str, job.guests)))}"
    return f"pool={job.pool}" if job.pool else ""


def _format_job_options(job: Backup, target: Target) -> list[str]:
    """Return the backup job options that are the same for jobs in jobs.cfg and in vzdump.cron."""
    options = []
    if job.compress is None and "compress" not in job.unset:
        options.append(f"compress?={pve_datacenter.choose_default_compression(target)}")
    if job.exclude is not None:
        options.append(f"exclude={','.join(sorted(map(str, job.exclude)))}")
    for name in ("mode", "compress", "node", "mailto", "comment", "notes_template", "enabled"):
        if getattr(job, name) is not None:
            options.append(f"{name.replace('_', '-')}={format_option_value(job, name)}")
    return options + format_options("backup", job) + format_backup_retention(job, target)


def _format_weekdays(job: Backup) -> str:
    """Return the job's days in weekday order, or "" if it runs every day."""
    days = [day for day in pve_datacenter.DAYS if day in (job.days or ())]
    return ",".join(days) if len(days) < len(pve_datacenter.DAYS) else ""


def _format_schedule(job: Backup) -> str:
    """Return the schedule option of a job in jobs.cfg, such as "schedule=mon,sat 21:00"."""
    if job.schedule is not None:
        return f"schedule={job.schedule}"
    return "schedule=" + f"{_format_weekdays(job)} {job.time}".lstrip()


def _plan_jobs_cfg_backup_job(job: Backup, target: Target) -> dict[str, Any]:
    """Return the template values for a backup job in jobs.cfg.

    - `names_guests`: the job lists guest IDs, so the script must leave out the guests that have been deleted.
    - `may_ignore_mailto`: the script adds a note if the job's existing notification mode ignores `mailto`.
    - `is_for_all_guests`: an existing job must lose its list of guests or its pool. The template tests only whether
      this value is defined.
    """
    words = [
        _format_schedule(job),
        f"storage={job.storage}",
        _format_guest_selection(job) or "all?=1",
        *_format_job_options(job, target),
        *format_unset_words("backup", job, target),
    ]
    values = {
        "id": job.id,
        "words": words,
        "names_guests": bool(job.guests or job.exclude),
        "may_ignore_mailto": bool(job.mailto) and job.notification_mode is None,
    }
    if not _format_guest_selection(job):
        values["is_for_all_guests"] = True
    return values


def _plan_vzdump_cron_job(job: Backup, target: Target) -> dict[str, Any]:
    """Return the template values for a backup job in vzdump.cron, identified by its time, days, storage and guests."""
    words = [
        f"starttime={job.time}",
        f"dow={_format_weekdays(job)}",
        f"storage={job.storage}",
        _format_guest_selection(job) or "all=1",
    ]
    words += _format_job_options(job, target)

    # All releases that use vzdump.cron accept maxfiles, but only 6.4 accepts prune-backups.
    # So use maxfiles if `keep_last` alone gives the retention, which _format_job_options has put last.
    simple_retentions = (f"prune-backups+=keep-last={job.keep_last}", "prune-backups=keep-all=1")
    if job.keep_last is not None and words[-1] in simple_retentions:
        words[-1] = f"maxfiles={job.keep_last}"
    return {"id": job.id, "words": words, "names_guests": bool(job.guests or job.exclude)}
