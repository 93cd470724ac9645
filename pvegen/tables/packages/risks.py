"""The risks of changes to [packages] and [node.packages]."""

from pvegen.script import Script
from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps for a package list, a component, a key or a further repository."""
    if "repository" in edit.path:
        return edit.set_risk(Risk.MIRROR if edit.kind == "removed" else Risk.REPOSITORY)
    if edit.path[-1] in ("ceph_key", "system_key", "security_key", "proxmox_key") and edit.steps:
        return edit.set_risk(Risk.HARMLESS if edit.kind == "removed" else Risk.REPOSITORY)
    if edit.path[-1] in ("ceph", "system", "security", "proxmox") and edit.now is not None:
        return edit.set_risk(Risk.MIRROR)
    if edit.path[-1] in ("components", "backports"):
        return edit.set_risk(Risk.HARMLESS)
    if edit.path[-1] not in ("install", "remove"):
        return None
    return [
        step._replace(risk=Risk.PACKAGES if _has_new_entry(edit, step.node) else Risk.PACKAGES_STAY)
        for step in edit.steps
    ]


def _has_new_entry(edit: Edit, node: str) -> bool:
    """Returns whether the node's script is to install or remove a package that it did not before."""
    old, new = _list_entries(edit.old.scripts.get(node)), _list_entries(edit.new.scripts.get(node))
    edited = {*(edit.was or ())} ^ {*(edit.now or ())}
    return any(name in edited for _, name in new - old)


def _list_entries(script: Script | None) -> set[tuple[str, str]]:
    values = next((step.values for step in script.steps if step.name == "install"), {}) if script else {}
    return {(action, name) for action in ("install", "remove") for name in values.get(action, ())}
