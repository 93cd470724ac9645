"""Plans the steps for [[file]]: "apt-files" before the packages are installed, and "files" for all other paths.

Each step is a shell template with the values from this module. An entry is one [[file]]. A node keeps a record of each
applied entry in its "store", so that a later script can undo the entries that were deleted from the description.
"""

import re
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.pve.host_paths import get_boot_follow_up, get_configured_unit, get_validating_program, is_apt_path
from pvegen.script import Step
from pvegen.tables.files.content import encode_content
from pvegen.tables.files.model import File
from pvegen.tables.files.readers import find_readers, is_meant_to_be_read, needs_final_newline
from pvegen.tables.files.template import collect_values, fill_lines, fill_template, has_secret, list_value_names
from pvegen.tables.units.plan import list_node_services
from pvegen.targets import Target

# The directory for the copy of a new file that `validate` tests. The copy has the name of the file.
# The shell function tidy removes it after an interruption.
_VALIDATION_DIRECTORY = "/run/pvegen/validate"


def plan_apt_files(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the step for the node's files in /etc/apt, if it has any."""
    files = [file for file in _list_files(view, node) if _precedes_packages(file)]
    if not files:
        return []
    return [
        Step(
            name="apt-files",
            snippet="apt_files",
            values=_plan_values("apt_files", files, view, target, node),
        )
    ]


def plan_files(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the step for the node's other files, if it has any."""
    files = [file for file in _list_files(view, node) if not _precedes_packages(file)]
    if not files:
        return []

    values = _plan_values("files", files, view, target, node)
    # With this flag, the script checks that the firewall leaves the SSH port open.
    values["has_firewall"] = bool(view.description.firewall.management)
    if any(file.path == "/etc/issue" for file in files):
        # The service pvebanner overwrites this file.
        stopped = [service.name for service in list_node_services(view, node) if service.state != "running"]
        values["has_banner_conflict"] = "pvebanner" not in stopped

    # The built-in snippet does not read this template value, but a site's copy of it may.
    owners = {*(file.owner, file.group) for file in files}
    accounts = select_node_entries(view.description.account, node.name, "name")
    values["accounts"] = " ".join(account.name for account in accounts if account.name in owners)

    proxy = view.description.datacenter.http_proxy
    if proxy and any(file.url for file in files):
        values["proxy"] = proxy
    return [Step(name="files", snippet="files", values=values)]


def list_file_secrets(view: View, node: NodeView) -> list[str]:
    """Return the names under which the script's `secret` command accepts the content of a file, or a value in one."""
    files = _list_files(view, node)
    names = [f"file{file.path}" for file in files if file.secret]
    return names + sorted({f"value/{name}" for file in files for name in list_value_names(file)})


def _list_files(view: View, node: NodeView) -> list[File]:
    """Return a node's entries. A directory precedes its contents, and a validated file follows those it may need."""
    files = select_node_entries(view.description.file, node.name, "path")
    by_path = sorted(files, key=lambda file: file.path)
    unvalidated = [file for file in by_path if not file.validate]
    validated_secrets = [file for file in by_path if file.validate and has_secret(file)]
    other_validated = [file for file in by_path if file.validate and not has_secret(file)]
    return unvalidated + validated_secrets + other_validated


def _precedes_packages(file: File) -> bool:
    """Return whether an entry is applied before packages are installed. Lines wait for the package of their file."""
    return is_apt_path(file.path) and not file.lines


def _plan_files(files: list[File], target: Target, placeholders: dict[str, str]) -> list[dict[str, Any]]:
    """Return the template values of these entries."""
    planned = []
    identifiers: set[str] = set()
    for file in files:
        identifier = _name_functions(file, identifiers)
        identifiers.add(identifier)
        planned.append(_plan_file(file, target, identifier) | _plan_content(file, placeholders, identifier))
    return planned


def _plan_secret_values(planned: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Return each secret value of a node, with the first step that uses it, and its files that have a validator."""
    values = []
    for name in sorted({*file["values"] for file in planned}):
        files = [file for file in planned if name in file["values"]]
        first_step = "apt_files" if any(file["step"] == "apt_files" for file in files) else "files"
        values.append({"name": name, "step": first_step, "validated": [file for file in files if file["validate"]]})
    return values


def _plan_values(snippet: str, files: list[File], view: View, target: Target, node: NodeView) -> dict[str, Any]:
    """Return the values of either step. The script undoes each record of that step that `kept` does not list."""
    node_files = _plan_files(_list_files(view, node), target, collect_values(view, node))
    planned = [file for file in node_files if file["step"] == snippet]
    absent_paths = [file.path for file in files if file.absent]
    return {
        "function": snippet,
        "files": planned,
        "secret_values": _plan_secret_values(node_files),
        "validated": {program: _list_validated_files(planned, program) for program in ("sshd", "sudo")},
        "removed_sshd_files": [path for path in absent_paths if get_validating_program(path) == "sshd"],
        "kept": [*_list_record_keys(file) for file in files],
        # Only plan_files sets these.
        "accounts": "",
        "has_banner_conflict": False,
        "has_firewall": False,
    }


def _list_validated_files(planned: list[dict[str, Any]], program: str) -> list[dict[str, Any]]:
    return [file for file in planned if file["function"] and get_validating_program(file["path"]) == program]


def _list_record_keys(file: File) -> list[str]:
    """Return the keys under which a node's store records the entry; see snippets/files/undo.host.sh.

    "PATH|due" notes that the entry's command `run` has yet to succeed, and "PATH|run" that it has run.
    """
    keys = [f"{file.path}|lines" if file.lines else file.path]
    if names := list_value_names(file):
        keys += [f"{file.path}|template", *(f"{name}|value" for name in dict.fromkeys(names))]
    return [*keys, f"{file.path}|due", f"{file.path}|run"] if file.run else keys


def _name_functions(file: File, taken: set[str]) -> str:
    """Return a suffix for an entry's shell functions that is not yet `taken`, such as "etc_motd" for /etc/motd."""
    identifier = re.sub("[^a-z0-9]+", "_", file.path[1:].lower())
    while identifier in taken:
        identifier += "_"
    return identifier


def _plan_file(file: File, target: Target, identifier: str) -> dict[str, Any]:
    """Return the template values of one entry, apart from its content."""
    mode = file.mode or _get_default_mode(file, target)
    owner = (file.owner or "") + (f":{file.group}" if file.group else "")
    attributes = [mode] if mode or owner else []
    if owner:
        attributes.append(owner)

    copy = f"{_VALIDATION_DIRECTORY}/{file.path.rpartition('/')[2]}"
    value_names = sorted(set(list_value_names(file)))
    return _plan_root_only_check(file) | {
        "step": "apt_files" if _precedes_packages(file) else "files",
        "values": value_names,
        "filled": [" ".join(value_names), *attributes] if value_names else [],
        "path": file.path,
        "identifier": identifier,
        "attributes": attributes,
        "on_change": _name_follow_up(file, target),
        "validate": [word.replace("%s", copy) for word in file.validate],
        "validated_copy": copy,
        "run": list(file.run),
        "output": "hidden" if has_secret(file) else "shown",
        "has_cron_users": _has_cron_users(file),
    }


def _has_cron_users(file: File) -> bool:
    """Return whether an entry gives jobs to a cron table that has a field for their user."""
    has_field = any("cron_user" in reader.needs for reader in find_readers(file.path))
    return has_field and (is_meant_to_be_read(file) or bool(file.lines))


def _plan_root_only_check(file: File) -> dict[str, str]:
    """Return the program that ignores the file if it has kept an unsuitable mode or owner, which only a node knows."""
    programs = [reader.program for reader in find_readers(file.path) if "root" in reader.needs]
    is_decided = file.link or (file.mode and file.owner)
    return {"root_only": programs[0]} if programs and is_meant_to_be_read(file) and not is_decided else {}


def _plan_content(file: File, values: dict[str, str], identifier: str) -> dict[str, Any]:
    """Return the kind of an entry, and the function that prints its content or its lines."""
    if file.url:
        return {"kind": "download", "function": "", "url": file.url, "sha256": file.sha256 or ""}
    if file.link:
        return {"kind": "link", "function": "", "target": file.link}
    for kind in ("directory", "secret", "absent"):
        if getattr(file, kind):
            return {"kind": kind, "function": ""}

    if file.lines:
        data = "".join(f"start {start}\nline {line}\n" for start, line in fill_lines(file, values).items()).encode()
    else:
        data = fill_template(file, file.data, values)
        if data and not data.endswith(b"\n") and needs_final_newline(file.path):
            data += b"\n"
    return encode_content(data)._asdict() | {
        "function": f"print_{'lines' if file.lines else 'content'}_{identifier}",
        "has_lines": bool(file.lines),
    }


def _get_default_mode(file: File, target: Target) -> str:
    """Return the mode for an entry that has none, or "" to leave it unchanged."""
    if has_secret(file):
        return "0600"
    if get_validating_program(file.path) == "sudo" and not file.directory:
        # visudo -c rejects any mode but the one that sudo was built with (--with-sudoers-mode in ALT's sudo.spec).
        return "0400" if target.release["package_manager"] == "rpm" else "0440"
    return ""


def _name_follow_up(file: File, target: Target) -> str:
    """Return what the shell function reload_after_files does after the file has changed, or "" for nothing.

    "UNIT" reloads that unit. "daemon-reload" reloads systemd, and "daemon-reload+UNIT" also restarts the unit.
    "initramfs" and "boot-entries" rebuild those boot files.
    """
    if file.directory:
        return ""
    if file.restart or get_configured_unit(file.path):
        unit = file.restart or file.reload
        return f"daemon-reload+{unit}" if unit else "daemon-reload"
    if boot_follow_up := get_boot_follow_up(file.path):
        return boot_follow_up
    return file.reload or (target.ssh["unit"] if get_validating_program(file.path) == "sshd" else "")
