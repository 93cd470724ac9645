"""The cluster's options and backup jobs, as the steps `datacenter` and `backup` take them."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derive import NodeView, View
from pvegen.describe.model_jobs import Backup, Datacenter
from pvegen.pve import datacenter as known
from pvegen.pve.storage import retention
from pvegen.pve.text import option
from pvegen.pve.versions import lacks, version, wanted
from pvegen.targets import Target


def datacenter(view: View, target: Target) -> dict[str, Any]:
    """The values of the step for options."""
    options, stated = view.description.datacenter, view.description.datacenter.stated()
    came = [known.since(name, getattr(options, name)) for name in stated]
    # What no release of the target has was only warned of.
    since = max((one for one in came if not lacks(target, one)), key=version, default="4.0")
    return {"maker": view.nodes[0].name, "since": wanted(target, since), "words": _options(options, stated)}


def _options(options: Datacenter, stated: list[str]) -> list[str]:
    """Words for `want_thing`; of an option that has several parts only the stated ones."""
    found: dict[str, str] = {}
    parts: dict[str, list[str]] = {}
    for name in stated:
        its, value = known.OPTIONS[name], option(options, name)
        if its.part:
            parts.setdefault(its.name, []).append(f"{its.part}={value}")
            found[f"{its.name}+"] = ",".join(sorted(parts[its.name]))
        else:
            found[its.name] = value
    return [f"{name}={value}" for name, value in found.items()]


def backup(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    """The values of the step for backup jobs."""
    jobs = view.description.backup
    has_names = not lacks(target, known.NAMED_JOBS_SINCE)
    came = [known.job_since(job, name) for job in jobs for name in job.stated()]
    if has_names:
        came.append(known.NAMED_JOBS_SINCE)
    return {
        "maker": view.nodes[0].name,
        "since": wanted(target, max(came, key=version)),
        "has_names": has_names,
        "jobs": [_job(job, target) if has_names else _line(job, target) for job in jobs],
        "storages": sorted({job.storage for job in jobs if job.enabled is not False and job.node in (None, node.name)}),
    }


def _guests(job: Backup) -> str:
    """Which guests a job is for; nothing where that is not stated."""
    if job.guests:
        return f"vmid={','.join(sorted(map(str, job.guests)))}"
    return f"pool={job.pool}" if job.pool else ""


def _words(job: Backup, target: Target) -> list[str]:
    """What else is stated of a job, whether it has a name or not."""
    found = [f"compress?={known.compression(target)}"] if job.compress is None else []
    if job.exclude is not None:
        found.append(f"exclude={','.join(sorted(map(str, job.exclude)))}")
    for name in ("mode", "compress", "node", "mailto", "comment", "notes_template", "enabled"):
        if getattr(job, name) is not None:
            found.append(f"{name.replace('_', '-')}={option(job, name)}")
    return found + retention(job, target)


def _days(job: Backup) -> str:
    """The days on which a job runs, in the order of the week; nothing for all of them."""
    days = [day for day in known.DAYS if day in (job.days or ())]
    return ",".join(days) if len(days) < len(known.DAYS) else ""


def _job(job: Backup, target: Target) -> dict[str, Any]:
    """A job with a name. Days that are not stated stay as they are."""
    schedule = f"schedule+={job.time}" if job.days is None else f"schedule={_days(job)} {job.time}".replace("= ", "=")
    words = [schedule, f"storage={job.storage}", _guests(job) or "all?=1", *_words(job, target)]
    return {"id": job.id, "words": words}


def _line(job: Backup, target: Target) -> dict[str, Any]:
    """A job that is a line of vzdump.cron: its time, days, storage and guests make it this job and no other."""
    words = [f"starttime={job.time}", f"dow={_days(job)}", f"storage={job.storage}", _guests(job) or "all=1"]
    words += _words(job, target)
    # Every release with such lines takes maxfiles, and only those from 6.4 on prune-backups.
    last = (f"prune-backups+=keep-last={job.keep_last}", "prune-backups=keep-all=1")
    if job.keep_last is not None and words[-1] in last:
        words[-1] = f"maxfiles={job.keep_last}"
    return {"id": job.id, "words": words}
