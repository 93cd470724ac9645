"""The risks of the keys of [[backup]] and [datacenter] that delete data or change access."""

from __future__ import annotations

from pvegen.pve.storage import KEEP, keeps_fewer_backups
from pvegen.tables.edit import Edit


def refine_risk(edit: Edit) -> dict[str, str]:
    """Returns the risk that replaces the general one of cluster-wide settings, if there is one."""
    risk = _assess_job(edit) if edit.path[0] == "backup" else _assess_datacenter_option(edit)
    return {"shared": risk} if risk else {}


def _assess_job(edit: Edit) -> str | None:
    """A job prunes all backups of its guests on its storage, including those that it did not make."""
    if edit.kind == "removed":
        return None
    old = edit.old.description.backup[int(edit.path[1])] if edit.kind == "changed" else None
    job_id = old.id if old else edit.now
    new = next(job for job in edit.new.description.backup if job.id == job_id)
    key = edit.path[-1]
    if key in KEEP:
        return "prunes_backups" if keeps_fewer_backups(old, new, str(key)) else None
    if key == "remove" and edit.now:
        return "prunes_backups"
    if (key == "script" or old is None) and getattr(new, "script", None):
        return "backup_hook"
    if _covers_further_backups(edit) and any(getattr(new, name) for name in KEEP):
        return "prunes_backups"
    return None


def _covers_further_backups(edit: Edit) -> bool:
    key = edit.path[-1]
    if key == "guests":
        return bool(edit.was and set(edit.now or ()) - set(edit.was))
    if key == "exclude":
        return bool(set(edit.was or ()) - set(edit.now or ()))
    return edit.kind == "added" or key in ("storage", "pool", "node")


def _assess_datacenter_option(edit: Edit) -> str | None:
    key = str(edit.path[-1])
    # Registered security keys are bound to the WebAuthn and U2F settings.
    if key.startswith(("webauthn_", "u2f_", "user_tag_access_", "registered_tags")):
        return "access"
    if key in ("migration_type", "replication_type") and edit.now == "insecure":
        return "unencrypted"
    return None
