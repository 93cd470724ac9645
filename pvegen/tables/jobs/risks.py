"""The risks of the keys of [[backup]] and [datacenter] that delete data or change access.

An edit's path is ("backup", NUMBER[, KEY]) or ("datacenter", KEY). `KEEP` has the retention keys, such as `keep_last`.

`edit.was` and `edit.now` are the old and the new value of the key. For an added job, `edit.now` is the job's ID.
"""

from __future__ import annotations

from pvegen.pve.datacenter import DAYS
from pvegen.pve.storage import KEEP, keeps_fewer_backups
from pvegen.script.risks import Risk
from pvegen.tables.edit import Edit
from pvegen.tables.jobs.model import Backup


def refine_risk(edit: Edit) -> dict[Risk, Risk]:
    """Returns {default risk: more specific risk} for an edit, or {} if the default risk applies."""
    risk = _assess_job(edit) if edit.path[0] == "backup" else _assess_datacenter_option(edit)
    return {Risk.CLUSTER_WIDE: risk} if risk else {}


def _assess_job(edit: Edit) -> Risk | None:
    """A job prunes all backups of its guests on its storage, including those that it did not make."""
    if edit.kind == "removed":
        return None

    if edit.kind == "changed":
        old = edit.old.description.backup[edit.entry_index]
        job_id = old.id
    else:
        old = None
        job_id = edit.now
    new = next(job for job in edit.new.description.backup if job.id == job_id)
    key = edit.path[-1]

    if key in KEEP:
        return Risk.PRUNES_BACKUPS if keeps_fewer_backups(old, new, str(key)) else None
    if key == "days":
        runs_more_often = new.schedule is None and len(edit.now or DAYS) > len(edit.was or DAYS)
        return Risk.PRUNES_BACKUPS if runs_more_often and _prunes_by_runs(new, edit) else None
    if key == "remove" and edit.now:
        return Risk.PRUNES_BACKUPS
    if (key == "script" or old is None) and getattr(new, "script", None):
        return Risk.BACKUP_HOOK
    if _covers_further_backups(edit) and any(getattr(new, name) for name in KEEP):
        return Risk.PRUNES_BACKUPS
    return None


def _prunes_by_runs(job: Backup, edit: Edit) -> bool:
    """Returns whether each further day of a job displaces an older backup.

    A job without a retention has that of its storage (PVE::VZDump::new).
    """
    storages = [storage for storage in edit.new.description.storage if storage.id == job.storage]
    for table in (job, *storages):
        if any(getattr(table, name) is not None for name in KEEP):
            has_count = any(getattr(table, name) for name in ("keep_last", "keep_hourly", "keep_daily"))
            return has_count and getattr(job, "remove", None) is not False
    return False


def _covers_further_backups(edit: Edit) -> bool:
    """Returns whether the job's retention may now apply to backups of other guests, or on another storage."""
    key = edit.path[-1]
    if key == "guests":
        return bool(edit.was and set(edit.now or ()) - set(edit.was))
    if key == "exclude":
        return bool(set(edit.was or ()) - set(edit.now or ()))
    return edit.kind == "added" or key in ("storage", "pool", "node")


def _assess_datacenter_option(edit: Edit) -> Risk | None:
    key = str(edit.path[-1])
    # Registered security keys are bound to the WebAuthn and U2F settings.
    if key.startswith(("webauthn_", "u2f_", "user_tag_access_", "registered_tags")):
        return Risk.ACCESS
    if key in ("migration_type", "replication_type") and edit.now == "insecure":
        return Risk.UNENCRYPTED
    return None
