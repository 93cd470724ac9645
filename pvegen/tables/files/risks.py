"""The risks of changes to [[file]].

An edit is one changed key or entry, with a path such as ("file", 0, "mode") or ("values",). `was` and `now` are its old
and new value, and `steps` are the steps of the node scripts that it changes.
"""

from collections.abc import Iterable

from pvegen.describe.model.node_scope import select_node_entries
from pvegen.pve.host_paths import get_boot_follow_up, get_validating_program, is_only_displayed, is_run_by_root
from pvegen.script.risks import Risk, get_rank
from pvegen.tables.edit import ChangedStep, Edit
from pvegen.tables.files.model import File
from pvegen.tables.files.template import PLACEHOLDER, get_placeholder_name, has_secret, list_value_names

_LOGIN_PATHS = (
    "/etc/pam.",
    "/etc/security/",
    "/etc/nsswitch.conf",
    "/root/.ssh/",
    "/etc/hosts.allow",
    "/etc/hosts.deny",
)
_CA_PATHS = ("/usr/local/share/ca-certificates/", "/etc/pki/ca-trust/source/")
_REPOSITORY_PATHS = ("/etc/apt/sources.list", "/etc/apt/trusted.gpg", "/etc/apt/keyrings/", "/usr/share/keyrings/")


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps with their risks, or None if the default risks apply."""
    if edit.path[0] != "file":
        return [step._replace(risk=_assess_values(edit, step.node, step.risk)) for step in edit.steps]
    if _leaves_attribute_unchanged(edit):
        return None
    return [step._replace(risk=risk) for step in edit.steps for risk in _list_step_risks(edit, step)]


def _leaves_attribute_unchanged(edit: Edit) -> bool:
    """Returns whether the edit deletes a key, such as `owner`, whose value stays on the node."""
    is_key_deleted = edit.kind == "changed" and edit.now is None
    if not is_key_deleted or not edit.list_keys()[0].is_unmanaged_if_omitted:
        return False

    file = edit.old.description.file[edit.entry_index]
    has_default_mode = has_secret(file) or get_validating_program(file.path) == "sudo"
    returns_to_default = edit.path[-1] == "mode" and has_default_mode
    return not returns_to_default


def _assess_values(edit: Edit, node: str, risk: Risk) -> Risk:
    """Returns the highest risk of the node's templates that use a changed value."""
    was, now = edit.was or {}, edit.now or {}
    changed_names = {name for name in {*was, *now} if was.get(name) != now.get(name)}

    risks = []
    for file in select_node_entries(edit.new.description.file, node, "path"):
        used_names = map(get_placeholder_name, PLACEHOLDER.finditer(file.data))
        if file.template and changed_names.intersection(used_names):
            risks.append(_assess_file(file))
    return max(risks, key=get_rank, default=risk)


def _list_step_risks(edit: Edit, step: ChangedStep) -> list[Risk]:
    """Returns the highest risk of the old and the new file, and that of a secret which the node needs from now on."""
    if step.step not in ("files", "apt-files"):
        return [step.risk]

    # The name of an added entry is its path, followed by a number if that occurs several times.
    path = edit.now.split()[0] if edit.kind == "added" else edit.old.description.file[edit.entry_index].path
    all_old = select_node_entries(edit.old.description.file, step.node, "path")
    old = [file for file in all_old if file.path == path]
    new = [file for file in select_node_entries(edit.new.description.file, step.node, "path") if file.path == path]

    risk = max(map(_assess_file, (*old, *new)), key=get_rank, default=step.risk)
    if any(file.secret for file in new) and not any(file.secret for file in old):
        secret_risk = Risk.SECRET_FILE
    elif _collect_value_names(new) - _collect_value_names(all_old):
        secret_risk = Risk.SECRET_VALUE
    else:
        return [risk]
    return [risk, secret_risk] if get_rank(risk) > get_rank(secret_risk) else [secret_risk]


def _collect_value_names(files: Iterable[File]) -> set[str]:
    return {name for file in files for name in list_value_names(file)}


def _assess_file(file: File) -> Risk:
    if get_validating_program(file.path) or file.path.startswith(_LOGIN_PATHS):
        return Risk.ROOT_LOGIN
    if get_boot_follow_up(file.path):
        return Risk.REBOOT
    if file.path.startswith(_CA_PATHS):
        return Risk.TRUSTED_CA
    if file.path.startswith(_REPOSITORY_PATHS):
        return Risk.REPOSITORY
    if not file.directory and is_run_by_root(file.path):
        return Risk.ROOT_FILE
    if file.run or file.validate:
        return Risk.FILE_COMMAND
    if not file.directory and int(file.mode or "0", 8) & 0o111:
        return Risk.PROGRAM
    if file.reload or file.restart:
        return Risk.SERVICE
    # A link can display any other file.
    return Risk.DISPLAYED_FILE if is_only_displayed(file.path) and not file.link else Risk.OTHER_FILE
