"""Selects the APT repositories that `pvegen medium` copies to an update medium for air-gapped nodes.

URLs come only from the command's options (`mirrors`), or else from the description's table [packages] (`stated`). The
field `at` of a described repository is its URL, or a name such as "enterprise". `facts` are the fixed properties of the
nodes' release, such as its Debian suite and the path of Proxmox's key.
"""

import re
from collections.abc import Mapping, Sequence
from itertools import permutations
from typing import NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.describe.model.kinds_cluster import PackageRepository
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.medium import medium_error
from pvegen.medium.package_data import NodeData
from pvegen.openpgp import convert_to_binary
from pvegen.tables.packages.mirror_keys import collect_mirror_keys, get_mirror_keyring
from pvegen.tables.packages.model import NodePackages, Packages
from pvegen.tables.packages.model import Repository as DescribedRepository
from pvegen.tables.packages.plan import get_debian_keyring, get_repository_keyring, list_described_packages
from pvegen.targets import Target

_DEBIAN_COMPONENTS = ("main", "contrib", "non-free", "non-free-firmware")


class Repository(NamedTuple):
    """A repository, and its copy in `folder` of the medium. `keyring` is a path on the nodes, or "" for APT's keys.

    `key` is the described key of a [[packages.repository]]. An optional repository is left out if it is unavailable.
    `mirror_key` is the described key of a vendor's repository, which a node has in `mirror_keyring`.
    """

    folder: str
    url: str
    suites: tuple[str, ...]
    components: tuple[str, ...]
    keyring: str
    key: bytes = b""
    is_optional: bool = False
    mirror_keyring: str = ""
    mirror_key: bytes = b""

    @property
    def release(self) -> str:
        """Debian's name of the release, which is the first part of `folder`."""
        return self.folder.partition("/")[0]

    def omit(self, part: str) -> Repository:
        """Returns the repository without this suite or component."""
        return self._replace(
            suites=tuple(name for name in self.suites if name != part),
            components=tuple(name for name in self.components if name != part),
        )

    def format_entries(self, url: str, *options: str) -> str:
        """Returns its lines for a source file."""
        start = f"deb [{' '.join(options)}]" if options else "deb"
        return "".join(" ".join([start, url, suite, *self.components]) + "\n" for suite in self.suites)


class Mirrors(NamedTuple):
    """The URLs on the command line.

    `vendors` has the keys "system", "security", "proxmox" and "ceph". `further` is by [[packages.repository]] name.
    """

    vendors: Mapping[str, PackageRepository]
    further: Mapping[str, str]


def select_vendor_repositories(
    view: View, target: Target, nodes: Sequence[NodeData], mirrors: Mirrors
) -> list[Repository]:
    """Returns the repositories of Debian, Proxmox VE and Ceph for one release. Raises UserError if a URL is missing."""
    stated, facts = view.description.packages, target.packages
    suite, debian_keyring = facts["suite"], get_debian_keyring(target)
    _refuse_mixed_snapshots(mirrors, {"system": stated.system, "security": stated.security})
    system = _select_url("system", mirrors, stated.system)
    security = _select_url("security", mirrors, stated.security, f"{system}-security")
    proxmox = _select_url("proxmox", mirrors, stated.proxmox.at if stated.proxmox else None)

    is_enterprise = "://enterprise." in proxmox or (stated.proxmox and stated.proxmox.at == "enterprise")
    usual_component = "pve-enterprise" if is_enterprise else "pve-no-subscription"
    component = _select_component(mirrors.vendors.get("proxmox"), stated.proxmox) or usual_component

    suites, debian_components = _select_debian_suites_and_components(view, target, nodes)
    repositories = [
        Repository(f"{suite}/proxmox", proxmox, (suite,), (component,), facts["key"]),
        Repository(f"{suite}/security", security, (facts["security"],), debian_components, debian_keyring),
        Repository(f"{suite}/system", system, suites, debian_components, debian_keyring),
    ]
    if ceph := _select_ceph_repository(view, target, nodes, mirrors, repositories[0]):
        repositories.insert(0, ceph)
    return [_add_mirror_key(repository, stated) for repository in repositories]


def _add_mirror_key(repository: Repository, stated: Packages) -> Repository:
    kind = repository.folder.partition("/")[2].partition("-")[0]  # such as "trixie/ceph-squid"
    key = collect_mirror_keys(stated).get(kind)
    if key is None:
        return repository
    return repository._replace(mirror_keyring=get_mirror_keyring(kind), mirror_key=convert_to_binary(key.data))


def _select_debian_suites_and_components(
    view: View, target: Target, nodes: Sequence[NodeData]
) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Returns those that any node needs, by the description or by its present repositories."""
    tables: list[Packages | NodePackages] = [view.description.packages, *(node.node.packages for node in view.nodes)]
    suite = target.packages["suite"]
    suites = [suite, f"{suite}-updates"]
    if any(table.backports for table in tables):
        suites.append(f"{suite}-backports")

    components = target.packages["components"].split()
    for table in tables:
        components += table.components
    in_use = {*node.components for node in nodes}
    components += [name for name in _DEBIAN_COMPONENTS if name in in_use]
    precedes_upgrade = target.name != view.description.cluster.target
    if precedes_upgrade and suite == "bookworm":
        components.append("non-free-firmware")  # pve8to9 advises the microcode packages
    return tuple(suites), tuple(dict.fromkeys(components))


def select_further_repositories(view: View, target: Target, node: str, mirrors: Mirrors) -> list[Repository]:
    """Returns a node's entries of [[packages.repository]]."""
    entries = view.description.packages.repository
    repositories = []
    for entry in select_node_entries(entries, node, "name"):
        # Several entries may have one name, for different nodes.
        namesakes = [other for other in entries if other.name == entry.name]
        suffix = f".{namesakes.index(entry) + 1}" if len(namesakes) > 1 else ""
        repositories.append(_convert_entry(entry, target.packages["suite"], suffix, mirrors))
    return repositories


def _convert_entry(entry: DescribedRepository, suite: str, suffix: str, mirrors: Mirrors) -> Repository:
    if entry.name not in mirrors.further and not entry.url.startswith("http"):
        raise medium_error("no_url", name=entry.name, option=f"--repository {entry.name}=URL")
    suites = entry.suites or (suite,)
    return Repository(
        folder=f"{suite}/repository-{entry.name}{suffix}",
        url=mirrors.further.get(entry.name, entry.url),
        suites=suites,
        components=() if suites[0].endswith("/") else entry.components or ("main",),
        keyring=get_repository_keyring(entry.name),
        key=convert_to_binary(entry.key.data) if entry.key else b"",
    )


def _refuse_mixed_snapshots(mirrors: Mirrors, described: Mapping[str, str | None]) -> None:
    """Raises UserError if an option replaces one of Debian's two mirrors, while the other may stay an old snapshot."""
    for replaced, kept in permutations(described):
        if replaced not in mirrors.vendors or kept in mirrors.vendors or not _is_http(described[kept]):
            continue
        old_url = described[replaced]
        if old_url and old_url.rstrip("/") != mirrors.vendors[replaced].at.rstrip("/"):
            raise medium_error("mixed_snapshots", replaced=replaced, kept=kept, url=described[kept])


def _is_http(url: str | None) -> bool:
    return url is not None and url.startswith(("http://", "https://"))


def _select_url(key: str, mirrors: Mirrors, described: str | None, derived: str = "") -> str:
    if key in mirrors.vendors:
        return mirrors.vendors[key].at
    if described and _is_http(described):
        return described
    if not derived:
        raise medium_error("no_url", name=key, option=f"--{key} URL")
    return derived


def _select_component(*candidates: PackageRepository | None) -> str:
    return next((candidate.component for candidate in candidates if candidate and candidate.component), "")


def _select_ceph_repository(
    view: View, target: Target, nodes: Sequence[NodeData], mirrors: Mirrors, proxmox: Repository
) -> Repository | None:
    stated, facts = view.description.packages, target.packages
    # The ISO enables a Ceph repository on every node. Without Ceph, it only has updates of the client.
    is_optional = "ceph" not in mirrors.vendors and not _uses_ceph(view, nodes)
    if is_optional and not any(node.ceph_repositories for node in nodes):
        return None

    release = _select_ceph_release(view, target, nodes)
    url = _select_url(
        "ceph", mirrors, stated.ceph.at if stated.ceph else None, f"{proxmox.url.rpartition('/')[0]}/ceph-{release}"
    )
    if named_release := re.search(r"/ceph-([a-z]+)", url):
        release = named_release[1]

    # Each rule overrides the previous one.
    component = "enterprise" if proxmox.components == ("pve-enterprise",) else "no-subscription"
    if stated.ceph and stated.ceph.at in ("enterprise", "no-subscription"):
        component = stated.ceph.at
    # Some releases have no separate Ceph components for nodes with and without a subscription.
    if not facts["ceph_by_key"]:
        component = "main"
    component = _select_component(mirrors.vendors.get("ceph"), stated.ceph) or component
    folder = f"{facts['suite']}/ceph-{release}"
    return Repository(folder, url, proxmox.suites, (component,), facts["key"], is_optional=is_optional)


def _uses_ceph(view: View, nodes: Sequence[NodeData]) -> bool:
    stated = view.description.packages
    described = {*list_described_packages(view.description, node.node)[0] for node in view.nodes}
    is_described = stated.ceph or stated.ceph_release or described & {"ceph", "ceph-base", "ceph-mon", "ceph-osd"}
    return bool(is_described) or any(node.state.get_version("ceph-base") for node in nodes)


def _select_ceph_release(view: View, target: Target, nodes: Sequence[NodeData]) -> str:
    """Returns the name of the newest Ceph release that a node runs.

    If no node runs Ceph, the description decides, or else the Ceph repositories that are enabled on the nodes.
    """
    offered: list[str] = target.packages["ceph"]
    enabled = {name for node in nodes for name in node.ceph_repositories}
    stated = view.description.packages
    in_url = re.findall(r"/ceph-([a-z]+)", stated.ceph.at) if stated.ceph else []

    running = max(node.state.get_major_version("ceph-base") for node in nodes)
    if running:
        # A release that is newer than the target's is known by the name of its repository.
        newer = [name for name in (*in_url, *sorted(enabled)) if name > offered[-1]]
        # The number of a release is the position of its initial in the alphabet: "squid" is 19.
        matching = [name for name in (*offered, *newer) if ord(name[0]) - ord("a") + 1 == running]
        if not matching:
            raise medium_error("no_ceph", number=running, suite=target.packages["suite"], known=", ".join(offered))
        return matching[0]

    for candidates in (in_url, [stated.ceph_release], enabled):
        if matching := [name for name in offered if name in candidates]:
            return matching[-1]
    return target.packages["ceph_default"] or offered[0]
