"""The stages of `pvegen medium`: select the repositories, copy their indexes, ask APT, and write the medium."""

from __future__ import annotations

import json
import tempfile
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import NamedTuple

from pvegen.describe.derivation.views import NodeView, View
from pvegen.medium import medium_error, medium_message
from pvegen.medium.apt import Apt, AptFailure
from pvegen.medium.contents import Contents, select_usable_repositories
from pvegen.medium.folder import SOURCE_FILE, require_own_folders, write_medium
from pvegen.medium.indexes import copy_indexes
from pvegen.medium.package_data import NodeData
from pvegen.medium.repositories import Mirrors, Repository, select_further_repositories, select_vendor_repositories
from pvegen.output.lock import lock_folder
from pvegen.targets import Target


class Request(NamedTuple):
    """The medium's folder here, its path on the nodes, the mirrors, and the content of a password file for APT."""

    folder: Path
    mount: str
    mirrors: Mirrors
    passwords: bytes


class _Route(NamedTuple):
    """A node's repositories: `old` before its upgrade, if it needs one, and `new` for the described release."""

    node: NodeView
    data: NodeData
    old: list[Repository]
    new: list[Repository]


def create_medium(view: View, target: Target, older: Target, nodes: Sequence[NodeData], request: Request) -> list[str]:
    """Writes the medium, and returns the lines of [packages] that use it. Raises UserError."""
    outdated = [node for node in nodes if _needs_upgrade(node, target, older)]
    old = select_vendor_repositories(view, older, outdated, request.mirrors) if outdated else []
    new = select_vendor_repositories(view, target, nodes, request.mirrors)
    views = {node.name: node for node in view.nodes}
    routes = []
    for node in nodes:
        # In the order of the source files that [packages] writes: APT takes a file from the first that has it.
        own = sorted([*new, *select_further_repositories(view, target, node.name, request.mirrors)])
        routes.append(_Route(views[node.name], node, old if node in outdated else [], own))
    suite = target.packages["suite"]
    source_files = {}
    for route in routes:
        if (usable := select_usable_repositories(route.new, route.data.state)) != new:
            source_files[f"{suite}/nodes/{route.node.name}/{SOURCE_FILE}"] = _format_sources(usable, request.mount)
    source_files[f"{suite}/{SOURCE_FILE}"] = _format_sources(new, request.mount)
    if old:
        # No node starts its upgrade without this file.
        source_files[f"{older.packages['suite']}/{SOURCE_FILE}"] = _format_sources(old, request.mount)
    with lock_folder(request.folder), tempfile.TemporaryDirectory(prefix="pvegen-medium-") as name:
        require_own_folders(request.folder, {path.partition("/")[0] for path in source_files})
        work = Path(name)
        work.chmod(0o711)  # root's APT downloads as another user
        online = _create_online_apt(work / "online", routes, request.passwords)
        contents = _find_contents(view, target, routes, work, online)
        write_medium(request.folder.absolute(), work / "copy", contents.packages, source_files, online)
    return _format_description(dict.fromkeys(one for route in routes for one in route.new), target, request.mount)


def _needs_upgrade(node: NodeData, target: Target, older: Target) -> bool:
    major = str(node.state.get_major_version("pve-manager"))
    if major not in (*target.pve["series"], *older.pve["series"]):
        raise medium_error("other_release", node=node.name, major=major, target=target.name)
    return major not in target.pve["series"]


def _create_online_apt(folder: Path, routes: Sequence[_Route], passwords: bytes) -> Apt:
    architectures = dict.fromkeys(name for route in routes for name in route.data.state.architectures)
    apt = Apt(folder, list(architectures), is_online=True)
    apt.write("etc/apt/auth.conf", passwords, mode=0o600)
    return apt


def _find_contents(view: View, target: Target, routes: Sequence[_Route], work: Path, online: Apt) -> Contents:
    """The indexes of each stage are downloaded with the keys of all nodes. Each node's APT then uses only its own."""
    contents = Contents(work, work / "copy", online)
    states = {route.node.name: route.data.state for route in routes}
    for is_last in (False, True):
        stage = [route for route in routes if is_last or route.old]
        repositories = dict.fromkeys(one for route in stage for one in (route.new if is_last else route.old))
        keys = [keyring for state in states.values() for _, keyring in state.keys]
        online.trust(keys + [one.key for one in repositories if one.key])
        copy_indexes(online, repositories, work / "copy")
        for route in stage:
            name = route.node.name
            print(medium_message("resolving" if is_last else "resolving_first", node=name), flush=True)
            try:
                if is_last:
                    contents.add_last_stage(
                        view, target, route.node, states[name], route.new, is_upgrade=bool(route.old)
                    )
                else:
                    states[name] = contents.add_first_stage(name, states[name], route.old)
            except AptFailure as failure:
                raise medium_error("unresolvable", node=name, output=failure.output) from None
    return contents


def _format_sources(repositories: Iterable[Repository], mount: str) -> str:
    """Returns a source file for update.sh. A medium is never refreshed, so its indexes expire."""
    text = ""
    for one in repositories:
        options = ["check-valid-until=false", "target=Packages"]
        if one.keyring:
            options.append(f"signed-by={one.keyring}")
        text += one.format_entries(f"file:{mount}/{one.folder}", *options)
    return text


def _format_description(repositories: Iterable[Repository], target: Target, mount: str) -> list[str]:
    lines, comments = ["[packages]"], []
    for one in repositories:
        url = f"file://{mount}/{one.folder}"
        key, _, name = one.folder.partition("/")[2].partition("-")
        if key == "repository":
            comments.append(medium_message("repository_line", name=name.partition(".")[0], url=url))
        elif key in ("proxmox", "ceph"):
            lines.append(f'{key} = "{url} {one.components[0]}"')
        else:
            lines.append(f'{key} = "{url}"')
        # Without this key, the nodes would lose their further components, such as the installer's contrib.
        further = [name for name in one.components if name not in target.packages["components"].split()]
        if key == "system" and further:
            lines.append(f"components = {json.dumps(further)}")
    return lines + comments
