"""The risks of the keys of [[backup]] and [datacenter] that delete data, end backups or change access.

An edit's path is ("backup", NUMBER[, KEY]) or ("datacenter", KEY). `KEEP` has the retention keys, such as `keep_last`.

`edit.was` and `edit.now` are the old and the new value of the key. For an added job, `edit.now` is the job's ID.
"""

from pvegen.pve.storage import KEEP, keeps_fewer_backups
from pvegen.script.risks import Risk, get_rank
from pvegen.tables.edit import Edit
from pvegen.tables.jobs.pruning import assess_pruning, has_described_retention, makes_fewer_backups


def refine_risk(edit: Edit) -> dict[Risk, Risk]:
    """Returns {default risk: more specific risk} for an edit, or {} if the default risk applies."""
    risks = (
        [_assess_job(edit), _assess_coverage(edit)] if edit.path[0] == "backup" else [_assess_datacenter_option(edit)]
    )
    risk = max(filter(None, risks), key=get_rank, default=None)
    return {Risk.CLUSTER_WIDE: risk} if risk else {}


def _assess_coverage(edit: Edit) -> Risk | None:
    """Returns the risk of an edit after which less is backed up, or guests are interrupted for their backups."""
    if edit.kind == "added":
        return None
    key = str(edit.path[-1]) if edit.kind == "changed" else None
    if key == "mode" and edit.now in ("stop", "suspend"):
        return Risk.AFFECTS_GUESTS
    if key == "exclude_path" and set(edit.now or ()) - set(edit.was or ()):
        return Risk.FEWER_BACKUPS
    old, new = edit.old.description, edit.new.description
    return Risk.FEWER_BACKUPS if makes_fewer_backups(old, new, old.backup[edit.entry_index].id, key) else None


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
    key = str(edit.path[-1])

    if (key == "script" or old is None) and getattr(new, "script", None):
        return Risk.BACKUP_HOOK
    # The retention that this turns on may be an undescribed one.
    if key == "remove" and (edit.now or (edit.is_unset and not edit.was)):
        return Risk.PRUNES_BACKUPS
    if key in KEEP and edit.is_unset:
        # The descriptions may lack the old count, or the retention that the job inherits.
        if edit.was is None or not has_described_retention(edit.new.description, new):
            return Risk.PRUNES_BACKUPS
    elif key in KEEP and not keeps_fewer_backups(old, new, key):
        return None
    elif edit.is_unset and edit.was is None and key in ("protected", "enabled", "exclude", "node"):
        return Risk.PRUNES_BACKUPS
    return assess_pruning(edit.old.description, edit.new.description, job_id, key if old else None)


def _assess_datacenter_option(edit: Edit) -> Risk | None:
    key = str(edit.path[-1])
    # Registered security keys are bound to the WebAuthn and U2F settings.
    if key.startswith(("webauthn_", "u2f_", "user_tag_access_", "registered_tags", "token_policy_")):
        return Risk.ACCESS
    if key.startswith(("crs_", "ha_", "fencing")):
        return Risk.AFFECTS_GUESTS
    if key in ("migration_type", "replication_type") and edit.now == "insecure":
        return Risk.UNENCRYPTED
    return None
