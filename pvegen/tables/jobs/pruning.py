"""Finds the changes of backup jobs that delete backups sooner or make fewer, as far as two descriptions show.

The rules are those of a node script (snippets/jobs/pruning.awk), which also knows the backups and the undescribed jobs.
"""

from collections.abc import Iterator, Sequence
from functools import cache
from itertools import product
from typing import NamedTuple

from pvegen.describe.model.description import Description
from pvegen.pve.calendar_event import count_periods
from pvegen.pve.storage import KEEP
from pvegen.script.risks import Risk
from pvegen.tables.jobs.model import Backup

Retention = tuple[int, ...]
"""The counts in the order of `KEEP`. If all are 0, nothing is pruned."""


class Selection(NamedTuple):
    """The guests of a job. Without `guests` and `pool`, it has all but those in `exclude`."""

    guests: Sequence[int]
    pool: str | None
    exclude: Sequence[int]


class Job(NamedTuple):
    """The settings of a job that affect pruning. `counts` has None for each retention key that is not described."""

    schedule: str
    storage: str
    selection: Selection
    node: str | None
    is_enabled: bool
    is_protected: bool
    removes: bool
    counts: tuple[int | None, ...]


class Group(NamedTuple):
    """The backups of one guest on one storage. `guest` is an ID, the name of its pool, or None for any other."""

    storage: str
    guest: int | str | None
    node: str


class History(NamedTuple):
    """The retentions that prune a group, and the result of `count_periods` for the runs that add to it."""

    retentions: list[Retention]
    periods: tuple[int, ...]


# The field of `Job` that each key sets. Another `time` gives the same number of runs.
_FIELDS = {
    "days": "schedule", "schedule": "schedule", "storage": "storage", "guests": "selection", "pool": "selection",
    "exclude": "selection", "node": "node", "enabled": "is_enabled", "protected": "is_protected",
    **dict.fromkeys(KEEP, "counts"),
}  # fmt: skip
_SAME_RUNS = (1,) * len(KEEP)


class _Stages(NamedTuple):
    """The jobs by their IDs: in each description, and in the old one with and without a single change."""

    old: dict[str, Job]
    new: dict[str, Job]
    with_change: dict[str, Job]
    without_change: dict[str, Job]


def assess_pruning(old: Description, new: Description, job_id: str, key: str | None) -> Risk | None:
    """Return the risk if the change of one key of a job, or a new job if `key` is None, shortens a guest's history.

    It must do so by itself, and the changes of other jobs must not make up for it. A guest that no job has backed up
    to this storage usually has no history there.
    """
    if key is not None and key not in _FIELDS:
        return None
    jobs = _list_stages(old, new, job_id, key)
    job = jobs.new[job_id]
    # A disabled job may be enabled at any time, so the changes of its retention count too.
    paused_id = None if job.is_enabled else job_id

    risk = None
    for group in _list_groups(job, [*jobs.old.values(), *jobs.new.values()], new):
        changed = _get_history(jobs.with_change, group, new, paused_id)
        if not _is_shorter(changed, _get_history(jobs.without_change, group, new, paused_id)):
            continue
        if _is_shorter(_get_history(jobs.new, group, new, paused_id), _get_history(jobs.old, group, old, paused_id)):
            # A paused job has left backups, but resuming it prunes them only as it did before.
            if any(_covers(other, group) for name, other in jobs.old.items() if (name, key) != (job_id, "enabled")):
                return Risk.PRUNES_BACKUPS
            risk = Risk.BACKUPS_BEGIN
    return risk


def makes_fewer_backups(old: Description, new: Description, job_id: str, key: str | None) -> bool:
    """Return whether the change of one key of a job, or its deletion if `key` is None, leaves a guest fewer runs.

    It must do so by itself, and the changes of other jobs must not make up for it.
    """
    if key is not None and key not in _FIELDS:
        return False
    jobs = _list_stages(old, new, job_id, key)
    all_jobs = [*jobs.old.values(), *jobs.new.values()]
    return any(
        _count_runs(jobs.with_change, guest, node.name) < _count_runs(jobs.without_change, guest, node.name)
        and _count_runs(jobs.new, guest, node.name) < _count_runs(jobs.old, guest, node.name)
        for guest, node in product(_collect_guests(all_jobs), new.node)
    )


def _list_stages(old: Description, new: Description, job_id: str, key: str | None) -> _Stages:
    old_jobs = {table.id: _convert_job(table, None) for table in old.backup}
    new_jobs = {table.id: _convert_job(table, old_jobs.get(table.id)) for table in new.backup}
    with_change = {name: job for name, job in old_jobs.items() if name != job_id}
    without_change = dict(old_jobs)
    if job := new_jobs.get(job_id):
        with_change[job_id] = job
        if key is not None and job_id in old_jobs:
            field = _FIELDS[key]
            without_change[job_id] = job._replace(**{field: getattr(old_jobs[job_id], field)})
    return _Stages(old_jobs, new_jobs, with_change, without_change)


def _count_runs(jobs: dict[str, Job], guest: int | str | None, node: str) -> int:
    """Return how often in a year the jobs back up a guest, to any storage."""
    covering = [job for job in jobs.values() if job.is_enabled and _covers(job, Group(job.storage, guest, node))]
    return sum(_count_scheduled_runs(job.schedule) for job in covering)


@cache
def _count_scheduled_runs(schedule: str) -> int:
    return count_periods([schedule])[0]


def _collect_guests(jobs: Sequence[Job]) -> set[int | str | None]:
    """Return the guests and pools that the jobs name, and None for any other guest."""
    guests: set[int | str | None] = {None}
    for job in jobs:
        guests.update(job.selection.guests, job.selection.exclude, [job.selection.pool])
    return guests


def has_described_retention(description: Description, job: Backup) -> bool:
    """Return whether a job or its storage has a retention key. Otherwise the job uses an undescribed retention."""
    tables = [job, *(storage for storage in description.storage if storage.id == job.storage)]
    return any(getattr(table, name) is not None for table in tables for name in KEEP)


def _convert_job(table: Backup, earlier: Job | None) -> Job:
    """A deleted retention key, `protected` or `remove` keeps its `earlier` value on the cluster, unless it is unset."""
    keys = (*KEEP, "protected", "remove")
    values = {key: getattr(table, key) for key in keys}
    if earlier:
        kept = zip(keys, (*earlier.counts, earlier.is_protected, earlier.removes), strict=True)
        values |= {key: value for key, value in kept if values[key] is None and key not in table.unset}
    *counts, is_protected, removes = values.values()
    return Job(
        schedule=table.schedule or f"{','.join(table.days or ())} {table.time}",
        storage=table.storage,
        selection=Selection(table.guests, table.pool, table.exclude or ()),
        node=table.node,
        is_enabled=table.enabled is not False,
        is_protected=bool(is_protected),
        removes=removes is not False,
        counts=tuple(counts),
    )


def _list_groups(job: Job, all_jobs: Sequence[Job], description: Description) -> Iterator[Group]:
    """Yield the groups that `job` adds backups to, with one guest for each set of jobs that may cover it."""
    covering_sets = set()
    for guest, node in product(_collect_guests(all_jobs), description.node):
        group = Group(job.storage, guest, node.name)
        covering_set = tuple(_covers(other, group) for other in all_jobs)
        if _covers(job, group) and covering_set not in covering_sets:
            covering_sets.add(covering_set)
            yield group


def _covers(job: Job, group: Group) -> bool:
    if job.storage != group.storage or job.node not in (None, group.node):
        return False
    if job.selection.guests:
        return group.guest in job.selection.guests
    if job.selection.pool:
        return group.guest == job.selection.pool
    return group.guest not in job.selection.exclude


def _get_history(jobs: dict[str, Job], group: Group, description: Description, paused_id: str | None) -> History:
    covering = {job_id: job for job_id, job in jobs.items() if _covers(job, group)}
    pruning = [job for job_id, job in covering.items() if job.removes and (job.is_enabled or job_id == paused_id)]
    retentions = [_get_retention(job, description) for job in pruning]
    # A retention does not count protected backups.
    schedules = [job.schedule for job in covering.values() if job.is_enabled and not job.is_protected]
    return History([retention for retention in retentions if any(retention)], count_periods(schedules))


def _get_retention(job: Job, description: Description) -> Retention:
    """A job without a retention has that of its storage (new in PVE::VZDump)."""
    counts = job.counts
    for storage in description.storage:
        if storage.id == job.storage and all(count is None for count in counts):
            counts = tuple(getattr(storage, name) for name in KEEP)
    return tuple(count or 0 for count in counts)


def _is_shorter(new: History, old: History) -> bool:
    """Return whether a new retention has a lower count than each old one, or one that is used up in less time."""
    for retention in new.retentions:
        for new_periods, old_periods in ((_SAME_RUNS, _SAME_RUNS), (new.periods, old.periods)):
            if all(_has_lower_count(retention, new_periods, other, old_periods) for other in old.retentions):
                return True
    return False


def _has_lower_count(new: Retention, new_periods: Sequence[int], old: Retention, old_periods: Sequence[int]) -> bool:
    return any(new[index] * old_periods[index] < old[index] * new_periods[index] for index in range(len(KEEP)))
