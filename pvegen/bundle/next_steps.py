"""The next steps that `pvegen bundle` and `pvegen sign` print. Only they have the checksum for a node's first check."""

from __future__ import annotations

import hashlib

from pvegen.bundle import format_bundle_message as _format
from pvegen.bundle.contents import Bundle, read_manifest
from pvegen.bundle.iso import is_iso_image
from pvegen.bundle.start import can_form_from_one_console, list_node_setup_commands, list_packages_in_manifest
from pvegen.compose.update import UPDATE
from pvegen.output.manifest import Manifest
from pvegen.runbook.bundle_commands import MOUNT, format_all_nodes_command, list_unpack_commands
from pvegen.runbook.change import MARKDOWN as CHANGE_RUNBOOK
from pvegen.targets import get_builtin_targets


def format_next_steps(bundle: Bundle, name: str, data: bytes) -> str:
    """Returns what to type on the nodes for the bundle file `name`, whose content is `data`."""
    checksum = hashlib.sha256(data).hexdigest()
    if is_iso_image(data):
        return _format("from_a_drive") + f"\n  head -c {len(data)} /dev/sr0 | sha256sum | grep -q {checksum} && echo OK"
    manifest = read_manifest(name, bundle.files)
    commands = [MOUNT, *list_unpack_commands(bundle.cluster, name, checksum)]
    lines = ["", *_format_package_advice(manifest)]
    lines.append(_format("next_carry_signed" if manifest.has_signers else "next_carry", name=name))
    first_node = manifest.order[0].removesuffix(".sh")
    # A change starts on any member.
    place = _format("a_member") if CHANGE_RUNBOOK in bundle.files else first_node
    lines += [_format("next_unpack", node=place), *(f"  {command}" for command in commands), _format("next_checksum")]
    if CHANGE_RUNBOOK in bundle.files:
        return "\n".join([*lines, _format("next_change")])
    apply_all = format_all_nodes_command(bundle.cluster, has_launcher=manifest.has_signers, archive=name)
    if can_form_from_one_console(manifest):
        form_cluster = format_all_nodes_command(bundle.cluster, has_launcher=False)
        lines += [_format("next_one_console", node=first_node), f"  {form_cluster}"]
        if manifest.has_signers:
            lines += [_format("next_later"), f"  {apply_all}"]
        return "\n".join([*lines, _format("next_details")])

    lines.append(_format("next_nodes"))
    tasks = list_node_setup_commands(manifest)
    for script in manifest.order:
        # A waiting apply asks for "confirm" itself.
        lines += [f"  {task.command}" for task in tasks[script.removesuffix(".sh")] if task.kind != "confirm"]
    lines += [_format("next_launcher" if manifest.has_signers else "next_all_nodes"), f"  {apply_all}"]
    return "\n".join([*lines, _format("next_details")])


def _format_package_advice(manifest: Manifest) -> list[str]:
    """Returns the lines that say where the described packages come from, if there are any."""
    packages = list_packages_in_manifest(manifest)
    if not packages:
        return []
    lines = [_format("next_packages", names=", ".join(packages))]
    if _can_use_medium(manifest):
        lines += [_format("next_medium"), "  pvegen medium --first-visit DIR", _format("next_medium_use")]
    return [*lines, ""]


def _can_use_medium(manifest: Manifest) -> bool:
    targets, name = get_builtin_targets(), (manifest.stated or {}).get("cluster", {}).get("target")
    if UPDATE not in manifest.runbook or name not in targets.list_names():
        return False
    return bool(targets.load(name).release["package_manager"] == "dpkg")
