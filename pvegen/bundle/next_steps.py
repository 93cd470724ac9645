"""The next steps that `pvegen bundle` and `pvegen sign` print."""

import hashlib
from pathlib import Path

from pvegen.bundle import format_bundle_message as _format
from pvegen.bundle.contents import Bundle, read_manifest
from pvegen.bundle.iso import is_iso_image
from pvegen.bundle.page import get_page_path, list_files_for_stick
from pvegen.bundle.start import list_packages_in_manifest
from pvegen.comparison.built_folder import load_recorded_description
from pvegen.output.manifest import Manifest
from pvegen.runbook.bundle_commands import format_all_nodes_command
from pvegen.runbook.change import MARKDOWN as CHANGE_RUNBOOK
from pvegen.runbook.content import can_use_medium
from pvegen.targets import get_builtin_targets


def format_next_steps(bundle: Bundle, path: Path, data: bytes) -> str:
    """Returns what to do with the bundle file at this path, whose content is `data`."""
    if is_iso_image(data):
        checksum = hashlib.sha256(data).hexdigest()
        return _format("from_a_drive") + f"\n  head -c {len(data)} /dev/sr0 | sha256sum | grep -q {checksum} && echo OK"
    manifest = read_manifest(path.name, bundle.files)
    lines = ["", *_format_package_advice(manifest)]
    lines.append(_format("next_carry", names=", ".join(list_files_for_stick(manifest, path))))
    lines.append(_format("next_page", page=get_page_path(path)))
    if manifest.has_signers and CHANGE_RUNBOOK not in bundle.files:
        apply_all = format_all_nodes_command(bundle.cluster, has_launcher=True, archive=path.name)
        lines += [_format("next_later"), f"  {apply_all}"]
    return "\n".join(lines)


def _format_package_advice(manifest: Manifest) -> list[str]:
    """Returns the lines that say where the described packages come from, if there are any."""
    packages = list_packages_in_manifest(manifest)
    if not packages:
        return []
    lines = [_format("next_packages", names=", ".join(packages))]
    if _can_use_medium(manifest):
        lines.append(_format("next_medium"))
        if (manifest.stated or {}).get("packages", {}).get("proxmox_key"):
            lines.append("  pvegen medium --first-visit DIR")
        else:
            lines += ["  pvegen medium --first-visit DIR --keyring FILE", _format("next_medium_keyring")]
        lines.append(_format("next_medium_use"))
    return [*lines, ""]


def _can_use_medium(manifest: Manifest) -> bool:
    targets = get_builtin_targets()
    view = load_recorded_description(manifest, targets)
    return view is not None and can_use_medium(view, targets.load(view.description.cluster.target))
