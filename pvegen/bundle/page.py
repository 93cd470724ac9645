"""The page to print for a visit: one procedure for one site, with the checksum of its archive.

It is written beside the archive, because a file inside cannot vouch for it. Its text is runbook/templates/visit.j2.
"""

import hashlib
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from pvegen.bundle.contents import Bundle, read_manifest
from pvegen.bundle.sealed import get_sealed_name, read_index
from pvegen.bundle.start import list_packages_in_manifest
from pvegen.comparison.built_folder import load_recorded_description
from pvegen.compose import plan_node_scripts
from pvegen.compose.installation import INSTALL
from pvegen.describe.derivation.time_servers import list_serving_nodes
from pvegen.output.manifest import Manifest
from pvegen.runbook.bundle_commands import MOUNT, format_all_nodes_command, list_unpack_commands
from pvegen.runbook.change import MARKDOWN as CHANGE_RUNBOOK
from pvegen.runbook.content import can_use_medium, list_node_tasks, list_ssh_key_setup_tasks
from pvegen.runbook.renderer import PageRenderer
from pvegen.targets import get_builtin_targets

# The characters that one list of names may take, so that any site fits on the page. The runbook has the full lists.
_LIST_LENGTH = 90


class Site(NamedTuple):
    """What the page says about a site. The defaults fit any site.

    - `nodes`: their names and addresses, in the order of the setup.
    - `secrets`: those that the technician must type, because the sealed file lacks them or has an older version.
    - `is_known`: whether the other fields come from the description. They do not for a site's own target.
    - `rejects_passwords`: whether a freshly installed node rejects root's password over SSH.
    - `member_commands`: what to run on the first node after its apply, if the others join at their own consoles.
    - `join_command`: what to run on each of those, with NODE for its name.
    """

    nodes: Sequence[str]
    is_known: bool = False
    nics: Sequence[str] = ()
    secrets: Sequence[str] = ()
    has_tokens: bool = False
    serves_time: bool = False
    qdevice: str = ""
    can_use_medium: bool = False
    has_firewall: bool = True
    lacks_ssh_keys: bool = False
    rejects_passwords: bool = False
    member_commands: Sequence[str] = ()
    join_command: str = "sh NODE.sh apply --ask"


def get_page_path(archive: Path) -> Path:
    """Returns the path of the page that belongs to an archive."""
    return archive.with_name(f"{archive.name}.html")


def list_files_for_stick(manifest: Manifest, archive: Path) -> list[str]:
    """Returns the names of the archive, and of the files beside it that the nodes need."""
    names = [archive.name]
    if manifest.has_signers:
        names.append(f"{archive.name}.sig")
    if archive.with_name(get_sealed_name(manifest.cluster)).exists():
        names.append(get_sealed_name(manifest.cluster))
    return names


def render_page(bundle: Bundle, archive: Path, data: bytes) -> str:
    """Returns the HTML page for the archive at this path, whose content is `data`."""
    manifest = read_manifest(archive.name, bundle.files)
    files = list_files_for_stick(manifest, archive)
    checksum = hashlib.sha256(data).hexdigest()
    names = [script.removesuffix(".sh") for script in manifest.order]
    sealed_path = archive.with_name(get_sealed_name(manifest.cluster))
    index = read_index(sealed_path.read_bytes()) if sealed_path.name in files else {}
    site = _describe_site(manifest, names, index or {})
    values = {
        "what": "Visit",
        "cluster": bundle.cluster,
        "site": site,
        "first": names[0],
        "last": names[-1],
        "files": files,
        "has_key": sealed_path.name in files,
        "has_unknown_sealed_secrets": index is None,
        "packages": list_packages_in_manifest(manifest),
        "is_change": CHANGE_RUNBOOK in bundle.files,
        "has_installation_script": INSTALL in manifest.runbook,
        "visits_each_node": len(names) > 1 and (manifest.join == "api" or site.rejects_passwords),
        "checksum": checksum,
        "mount": MOUNT,
        "unpack_commands": list_unpack_commands(bundle.cluster, archive.name, checksum),
        "apply_all": format_all_nodes_command(bundle.cluster, has_launcher=False),
        "shorten": _shorten_list,
    }
    return PageRenderer("visit.j2").render_html(values)


def _describe_site(manifest: Manifest, names: Sequence[str], index: Mapping[str, int]) -> Site:
    targets = get_builtin_targets()
    view = load_recorded_description(manifest, targets)
    if view is None:
        return Site(names)

    target = targets.load(view.description.cluster.target)
    scripts = {script.node: script for script in plan_node_scripts(view, target)}
    tasks = [*list_node_tasks(scripts[name], scripts) for name in names]
    secrets = [
        secret
        for name in names
        for task in list_node_tasks(scripts[name], scripts)
        for secret in task.facts.get("secrets", ())
        if index.get(secret, index.get(f"{secret}/{name}", 0)) < manifest.get_secret_version(secret)
    ]
    addresses = {node.name: node.host for node in view.nodes}
    nics = {interface.name for node in view.nodes for interface in node.interfaces if interface.kind == "nic"}
    last_apply = list_node_tasks(scripts[names[-1]], scripts)[0]
    return Site(
        nodes=[f"{name} ({addresses[name]})" if addresses[name] else name for name in names],
        is_known=True,
        nics=sorted(nics),
        secrets=[secret for secret in dict.fromkeys(secrets) if not secret.startswith("token/")],
        has_tokens=any(secret.startswith("token/") for secret in secrets),
        serves_time=bool(list_serving_nodes(view)),
        qdevice=str(view.description.qdevice.address or ""),
        can_use_medium=can_use_medium(view, target),
        has_firewall=any(task.kind == "confirm" for task in tasks),
        lacks_ssh_keys=bool(list_ssh_key_setup_tasks(view, view.nodes, scripts)),
        rejects_passwords=target.release["package_manager"] == "rpm",  # ALT Linux
        member_commands=[task.command for task in tasks if task.kind == "fingerprint" and task.console == names[0]],
        join_command=last_apply.command.replace(f"sh {names[-1]}.sh", "sh NODE.sh"),
    )


def _shorten_list(names: Sequence[str]) -> tuple[Sequence[str], int]:
    """Returns the first names that fit on the page, and the number of the others."""
    shown: list[str] = []
    for name in names:
        if len(", ".join([*shown, name])) > _LIST_LENGTH:
            break
        shown.append(name)
    return shown, len(names) - len(shown)
