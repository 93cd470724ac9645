"""Plans the steps for [[file]]: "apt-files" before the packages are installed, and "files" for all other paths."""

from __future__ import annotations

import hashlib
import re
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.pve.host_paths import get_boot_follow_up, get_configured_unit, get_validating_program, is_apt_path
from pvegen.tables.declaration import Step
from pvegen.tables.files.content import encode_content
from pvegen.tables.files.model import File
from pvegen.tables.services.plan import list_node_services
from pvegen.targets import Target


def plan_apt_files(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the step for the node's files in /etc/apt, if it has any."""
    return _plan_step("apt-files", [file for file in _list_files(view, node) if is_apt_path(file.path)], target, [])


def plan_files(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the step for the node's other files, if it has any."""
    files = [file for file in _list_files(view, node) if not is_apt_path(file.path)]
    owners = {name for file in files for name in (file.owner, file.group)}
    # The built-in snippet does not read this template value, but a site's copy of it may.
    accounts = [account.name for account in select_node_entries(view.description.account, node.name, "name")]
    has_banner_conflict = any(file.path == "/etc/issue" for file in files) and not any(
        service.name == "pvebanner" and service.state != "running" for service in list_node_services(view, node)
    )
    return _plan_step("files", files, target, [name for name in accounts if name in owners], has_banner_conflict)


def list_file_secrets(view: View, node: NodeView) -> list[str]:
    """Return the names under which the script's `secret` command accepts the content of a file."""
    return [f"file{file.path}" for file in _list_files(view, node) if file.secret]


def _list_files(view: View, node: NodeView) -> list[File]:
    """Return a node's entries, sorted so that a directory precedes its contents."""
    return sorted(select_node_entries(view.description.file, node.name, "path"), key=lambda file: file.path)


def _plan_step(
    name: str, files: list[File], target: Target, accounts: list[str], has_banner_conflict: bool = False
) -> list[Step]:
    if not files:
        return []
    snippet = name.replace("-", "_")
    planned: list[dict[str, Any]] = []
    for file in files:
        planned.append(_plan_file(file, target, {one["function"] for one in planned}))
    validated = {
        program: [one for one in planned if one["function"] and get_validating_program(one["path"]) == program]
        for program in ("sshd", "sudo")
    }
    values = {"function": snippet, "files": planned, "validated": validated, "accounts": " ".join(accounts)}
    return [Step(name, snippet, values | {"has_banner_conflict": has_banner_conflict})]


def _plan_file(file: File, target: Target, functions: set[str]) -> dict[str, Any]:
    """Return the template values of one entry. `functions` are the names that the earlier entries have taken."""
    mode = file.mode or _get_default_mode(file, target)
    owner = (file.owner or "") + (f":{file.group}" if file.group else "")
    values = {
        "path": file.path,
        "attributes": [mode, owner] if owner else [mode] if mode else [],
        "on_change": _name_follow_up(file, target),
    }
    if file.directory or file.secret:
        return values | {"kind": "directory" if file.directory else "secret", "function": ""}
    function = "print_content_" + re.sub("[^a-z0-9]+", "_", file.path[1:].lower())
    while function in functions:
        function += "_"
    content = encode_content(file.data)._asdict()
    return values | content | {"function": function, "sha256": hashlib.sha256(file.data).hexdigest()}


def _get_default_mode(file: File, target: Target) -> str:
    """Return the mode for an entry that has none, or "" to leave it unchanged."""
    if file.secret:
        return "0600"
    if get_validating_program(file.path) == "sudo" and not file.directory:
        # visudo -c rejects any mode but the one that sudo was built with (--with-sudoers-mode in ALT's sudo.spec).
        return "0400" if target.release["package_manager"] == "rpm" else "0440"
    return ""


def _name_follow_up(file: File, target: Target) -> str:
    """Return the name for the shell function on_change. reload_after_files explains the special names."""
    if file.directory:
        return ""
    if file.restart or get_configured_unit(file.path):
        unit = file.restart or file.reload
        return f"daemon-reload+{unit}" if unit else "daemon-reload"
    if boot_follow_up := get_boot_follow_up(file.path):
        return boot_follow_up
    return file.reload or (target.ssh["unit"] if get_validating_program(file.path) == "sshd" else "")
