"""The risks of changes to [[file]]."""

from __future__ import annotations

from pvegen.describe.model.node_scope import select_node_entries
from pvegen.pve.host_paths import get_boot_follow_up, get_configured_unit, get_validating_program
from pvegen.tables.edit import ChangedStep, Edit
from pvegen.tables.files.model import File
from pvegen.tables.files.template import PLACEHOLDER, get_placeholder_name

_LOGIN_PATHS = ("/etc/pam.", "/etc/security/", "/etc/nsswitch.conf")


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps for an edit of an entry, or of the values for templates."""
    if edit.path[0] != "file":
        return [step._replace(risk=_assess_values(edit, step.node, step.risk)) for step in edit.steps]
    if edit.kind == "changed" and edit.now is None and edit.list_keys()[0].is_unmanaged_if_omitted:
        entry = edit.old.description.file[int(edit.path[1])]
        # These return to their default mode.
        if edit.path[-1] != "mode" or not (entry.secret or get_validating_program(entry.path) == "sudo"):
            return None
    return [step._replace(risk=_assess_step(edit, step.node, step.step, step.risk)) for step in edit.steps]


def _assess_values(edit: Edit, node: str, risk: str) -> str:
    """Returns the highest risk of the node's templates that use a changed value."""
    was, now = edit.was or {}, edit.now or {}
    names = {name for name in {*was, *now} if was.get(name) != now.get(name)}
    templates = [file for file in select_node_entries(edit.new.description.file, node, "path") if file.template]
    changed = (file for file in templates if names & set(map(get_placeholder_name, PLACEHOLDER.finditer(file.data))))
    return max(map(_assess_file, changed), key=edit.get_rank, default=risk)


def _assess_step(edit: Edit, node: str, step: str, risk: str) -> str:
    if step not in ("files", "apt-files"):
        return risk
    # The name of an added entry is its path, followed by a number if that occurs several times.
    path = edit.now.split()[0] if edit.kind == "added" else edit.old.description.file[int(edit.path[1])].path
    old, new = (
        [file for file in select_node_entries(side.description.file, node, "path") if file.path == path]
        for side in (edit.old, edit.new)
    )
    risks = [_assess_file(file) for file in (*old, *new)]
    if any(file.secret for file in new) and not any(file.secret for file in old):
        risks.append("secret_file")
    return max(risks, key=edit.get_rank, default=risk)


def _assess_file(file: File) -> str:
    if get_validating_program(file.path) or file.path.startswith(_LOGIN_PATHS):
        return "login"
    if get_boot_follow_up(file.path):
        return "reboot"
    if file.run or file.validate:
        return "file_command"
    return "service" if file.reload or file.restart or get_configured_unit(file.path) else "file"
