"""The stages of `pvegen medium`: select the repositories, copy their indexes, ask APT, and write the medium.

A medium is the USB disk or folder from which air-gapped nodes install their updates. Its source files have the "deb"
lines for the nodes' APT. `target` is the described release of Proxmox VE, and `older` is the release before it.
"""

import errno
import re
import signal
import sys
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import NamedTuple

from pvegen.describe.derivation.views import NodeView, View
from pvegen.medium import medium_error, medium_message
from pvegen.medium.apt import Apt, AptFailure
from pvegen.medium.contents import Contents, select_usable_repositories
from pvegen.medium.folder import write_medium
from pvegen.medium.indexes import copy_indexes
from pvegen.medium.ownership import SOURCE_FILE, require_own_folders
from pvegen.medium.package_data import NodeData
from pvegen.medium.repositories import Mirrors, Repository, select_further_repositories, select_vendor_repositories
from pvegen.output.lock import lock_folder
from pvegen.targets import Target


class Request(NamedTuple):
    """The medium's folder here, its path on the nodes, the mirrors, and the contents of password files for APT.

    The medium for a first visit has only the described packages, and no updates.
    """

    folder: Path
    mount: str
    mirrors: Mirrors
    passwords: Sequence[bytes]
    is_first_visit: bool = False


class _Route(NamedTuple):
    """A node's repositories: `old` before its upgrade, if it needs one, and `new` for the described release."""

    node: NodeView
    data: NodeData
    old: list[Repository]
    new: list[Repository]


def create_medium(view: View, target: Target, older: Target, nodes: Sequence[NodeData], request: Request) -> None:
    """Writes the medium. Raises UserError."""
    outdated = [node for node in nodes if not request.is_first_visit and _needs_upgrade(node, target, older)]
    old = select_vendor_repositories(view, older, outdated, request.mirrors) if outdated else []
    new = select_vendor_repositories(view, target, nodes, request.mirrors)

    views = {node.name: node for node in view.nodes}
    routes = []
    for node in nodes:
        # In the order of the source files that [packages] writes: APT takes a file from the first that has it.
        node_repositories = sorted([*new, *select_further_repositories(view, target, node.name, request.mirrors)])
        routes.append(_Route(views[node.name], node, old if node in outdated else [], node_repositories))

    cluster = view.description.cluster.name
    with lock_folder(request.folder), _create_work_folder() as work:
        require_own_folders(request.folder, {repository.release for repository in (*old, *new)}, cluster)
        with _explain_full_disk(work):
            online = _create_online_apt(work / "online", routes, request.passwords)
            contents, copied = _find_contents(view, target, routes, work, online, is_first_visit=request.is_first_visit)
        source_files = {
            f"{folder}/{SOURCE_FILE}": _format_sources(_select_copies(repositories, copied), request.mount)
            for folder, repositories in _list_source_folders(routes, old, new)
        }
        write_medium(request.folder.absolute(), cluster, work / "copy", contents.packages, source_files, online)


@contextmanager
def _create_work_folder() -> Iterator[Path]:
    """Provides a temporary folder. It will hold passwords, so it is also removed after SIGHUP or SIGTERM."""

    def exit_once(number: int, _frame: object) -> None:
        signal.signal(number, signal.SIG_IGN)
        sys.exit(128 + number)

    with ExitStack() as stack:
        for number in (signal.SIGHUP, signal.SIGTERM):
            if signal.getsignal(number) == signal.SIG_DFL:
                signal.signal(number, exit_once)
                stack.callback(signal.signal, number, signal.SIG_DFL)
        # APT cannot quote the path of a keyring.
        parent = None if re.fullmatch(r"[\w./+-]+", tempfile.gettempdir()) else "/tmp"
        work = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="pvegen-medium-", dir=parent)))
        work.chmod(0o711)  # root's APT downloads as another user
        yield work


@contextmanager
def _explain_full_disk(work: Path) -> Iterator[None]:
    """Names the temporary folder if it is full. The error of a failed write has no path, so it suggests the medium."""
    try:
        yield
    except OSError as error:
        if error.errno not in (errno.ENOSPC, errno.EDQUOT):
            raise
        raise medium_error("no_temporary_space", path=work.parent) from error


def _list_source_folders(
    routes: Sequence[_Route], old: list[Repository], new: list[Repository]
) -> Iterator[tuple[str, list[Repository]]]:
    """Yields the folder and the repositories of each source file, in the order of writing.

    - RELEASE: the repositories of Debian and Proxmox, for all nodes.
    - RELEASE/nodes/NODE: also the node's own repositories whose keys it already has.
    - RELEASE/install/NODE: also those whose keys its node script has yet to write.
    """
    release = new[0].release
    for route in routes:
        usable = select_usable_repositories(route.new, route.data.state)
        if usable != new:
            yield f"{release}/nodes/{route.node.name}", usable
        if usable != route.new:
            # Only the node script has the keys of the others.
            yield f"{release}/install/{route.node.name}", route.new
    yield release, new
    if old:
        # No node starts its upgrade without this file.
        yield old[0].release, old


def _select_copies(repositories: Iterable[Repository], copied: Mapping[Repository, Repository]) -> list[Repository]:
    """Returns the repositories as they were copied: without the absent suites, components and repositories."""
    return [copied[repository] for repository in repositories if repository in copied]


def _needs_upgrade(node: NodeData, target: Target, older: Target) -> bool:
    major = str(node.state.get_major_version("pve-manager"))
    if major not in (*target.pve["series"], *older.pve["series"]):
        raise medium_error("other_release", node=node.name, major=major, target=target.name)
    return major not in target.pve["series"]


def _create_online_apt(folder: Path, routes: Sequence[_Route], passwords: Sequence[bytes]) -> Apt:
    architectures = dict.fromkeys(name for route in routes for name in route.data.state.architectures)
    apt = Apt(folder, list(architectures), is_online=True)
    # APT takes the first login that fits. An entry without a password must not get that of the next file.
    for number, content in enumerate(passwords):
        apt.write(f"etc/apt/auth.conf.d/{number:04}.conf", content, mode=0o600)
    return apt


def _find_contents(
    view: View, target: Target, routes: Sequence[_Route], work: Path, online: Apt, *, is_first_visit: bool
) -> tuple[Contents, dict[Repository, Repository]]:
    """Returns the needed packages, and a map from each requested repository to the same one as it was copied.

    The indexes are verified with the keys of all nodes. The simulation for one node then uses only that node's keys.
    """
    contents = Contents(work, work / "copy", online)
    states = {route.node.name: route.data.state for route in routes}

    def download_indexes(repositories: list[Repository]) -> dict[Repository, Repository]:
        node_keys = [keyring for state in states.values() for _, keyring in state.keys]
        described_keys = [repository.key or repository.mirror_key for repository in repositories]
        online.trust(key for key in (*node_keys, *described_keys) if key)
        return copy_indexes(online, dict.fromkeys(repositories), work / "copy")

    # The last updates of the old release may bring the keys for the new one.
    upgrading = [route for route in routes if route.old]
    copied = download_indexes([*route.old for route in upgrading])
    for route in upgrading:
        name = route.node.name
        with _report_stage("resolving_first", name):
            states[name] = contents.add_first_stage(name, states[name], _select_copies(route.old, copied))

    copied |= download_indexes([*route.new for route in routes])
    for route in routes:
        name = route.node.name
        with _report_stage("resolving", name):
            copies = _select_copies(route.new, copied)
            if is_first_visit:
                contents.add_installation(view, route.node, states[name], copies)
            else:
                contents.add_last_stage(view, target, route.node, states[name], copies, is_upgrade=bool(route.old))
    return contents, copied


@contextmanager
def _report_stage(message: str, node: str) -> Iterator[None]:
    """Announces a node's stage, and turns a failure of APT in it into a UserError."""
    print(medium_message(message, node=node), flush=True)
    try:
        yield
    except AptFailure as failure:
        raise medium_error("unresolvable", node=node, output=failure.output) from None


def _format_sources(repositories: Iterable[Repository], mount: str) -> str:
    """Returns a source file for update.sh. A medium is never refreshed, so its indexes expire."""
    text = ""
    for repository in repositories:
        options = ["check-valid-until=false", "target=Packages"]
        if keyrings := ",".join(filter(None, (repository.mirror_keyring, repository.keyring))):
            options.append(f"signed-by={keyrings}")
        text += repository.format_entries(f"file:{mount}/{repository.folder}", *options)
    return text
