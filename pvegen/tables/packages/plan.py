"""The steps of [packages]: `packages` and `repositories` write APT's sources, and `install` runs APT.

A target's `form` is the format of its APT sources: "list", "sources" (deb822) or "rpm" (ALT). The `at` of a repository
is "enterprise", "no-subscription" or a URL.
"""

from collections.abc import Iterator
from typing import Any, NamedTuple

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.description import Description
from pvegen.describe.model.node import Node
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.openpgp import armor_public_keys
from pvegen.script import Step
from pvegen.tables.packages.authorities import list_described_authorities
from pvegen.tables.packages.mirror_keys import collect_mirror_keys, get_mirror_keyring
from pvegen.tables.packages.model import Repository
from pvegen.targets import Target

# Proxmox's public and enterprise repositories. The node script replaces these placeholder host names.
_SERVERS = {"no-subscription": "http://PROXMOX-DOWNLOAD", "enterprise": "https://PROXMOX-ENTERPRISE"}
_DEBIAN_KEY = "/usr/share/keyrings/debian-archive-keyring.gpg"
_SOURCES = "/etc/apt/sources.list.d/pvegen-"
_KEYRINGS = "/etc/apt/keyrings/pvegen-"


class _Repository(NamedTuple):
    """One APT repository. `key` is the path of its signing key, or "" if APT already trusts the repository.

    `mirror_key` is the path of a further key, with which a site signs its mirror.
    """

    kind: str
    uri: str
    suites: list[str]
    components: str
    key: str
    mirror_key: str = ""


def plan_package_steps(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the steps that a node needs for [packages] and [node.packages]."""
    cluster_table, node_table = view.description.packages, node.node.packages
    components = list(dict.fromkeys([*cluster_table.components, *node_table.components]))
    has_backports = cluster_table.backports if node_table.backports is None else node_table.backports
    backports = f"{target.packages['suite']}-backports" if has_backports else ""
    repositories = select_node_entries(cluster_table.repository, node.name, "name")
    install, remove = list_described_packages(view.description, node.node)

    steps = []
    sources, mirror_keys = plan_apt_repositories(view, target), plan_mirror_keys(view)
    if sources or mirror_keys:
        # The step `packages` must know the components and suites that the step `repositories` adds later.
        further = [*components, backports] if backports else list(components)
        steps.append(Step(name="packages", snippet="packages", values={"sources": sources, "further": further}))
        if mirror_keys:
            steps[-1].values["mirror_keys"] = mirror_keys
    if components or backports or repositories:
        step = _plan_further_repositories(view, target, components, backports, repositories)
        if cluster_table.system and (components or backports):
            step.values["mirror"] = cluster_table.system
        steps.append(step)
    if install or remove:
        described = _list_described_sources(view, target, node) if install else []
        steps.append(
            Step(name="install", snippet="install", values={"install": install, "remove": remove, "sources": described})
        )
    if not steps:
        return []

    if authorities := list_described_authorities(view, target, node):
        steps[0].values["authorities"] = authorities
    if proxy := view.description.datacenter.http_proxy:
        return [step._replace(values={**step.values, "proxy": proxy}) for step in steps]
    return steps


def list_described_packages(description: Description, node: Node) -> tuple[list[str], list[str]]:
    """Return the packages that a node must have, and those that it must not have."""
    cluster_table, node_table = description.packages, node.packages
    install = set(cluster_table.install).difference(node_table.remove).union(node_table.install)
    remove = set(cluster_table.remove).difference(node_table.install).union(node_table.remove)
    return sorted(install), sorted(remove)


def get_repository_keyring(name: str) -> str:
    """Return the path on a node of the key of a [[packages.repository]]."""
    return f"{_KEYRINGS}repository-{name}.asc"


def _list_described_sources(view: View, target: Target, node: NodeView) -> list[str]:
    """Return the URIs of a node's described repositories, and the source files that [[file]] writes."""
    sources = [entry.uri for entry in _list_repositories(view, target)]
    sources += [entry.url for entry in select_node_entries(view.description.packages.repository, node.name, "name")]
    files = select_node_entries(view.description.file, node.name, "path")
    sources += [file.path for file in files if file.path.startswith("/etc/apt/sources.list") and not file.absent]
    return list(dict.fromkeys(sources))


def plan_apt_repositories(view: View, target: Target) -> list[dict[str, Any]]:
    """Return the kind, file name and file content of the repositories of Proxmox VE, Ceph and the base system."""
    sources = _list_signed_repositories(view, target)
    return [
        {
            "kind": source.kind,
            "file": _get_source_path(source, target),
            "text": _format_source_file(_share_keys(source, sources), target),
        }
        for source in sources
    ]


def _list_signed_repositories(view: View, target: Target) -> list[_Repository]:
    """Return the repositories of Proxmox VE, Ceph and the base system, with the keys of their mirrors."""
    keys = collect_mirror_keys(view.description.packages)
    sources = []
    for source in _list_repositories(view, target):
        is_mirror = not source.uri.startswith(tuple(_SERVERS.values()))
        mirror_key = get_mirror_keyring(source.kind) if is_mirror and source.kind in keys else ""
        sources.append(source._replace(mirror_key=mirror_key))
    return sources


def _share_keys(source: _Repository, sources: list[_Repository]) -> _Repository:
    """Return the repository with the keys that all of `sources` with its Release file use.

    APT rejects different keys for one address and suite (SetSignedBy in debmetaindex.cc). The site's key is preferred,
    and that of Ceph comes last, because install_pve.sh does not write it.
    """
    sharing = [other for other in sources if _list_release_files(other) & _list_release_files(source)]
    chosen = min(sharing, key=lambda other: (not other.mirror_key, other.kind == "ceph"), default=source)
    return source._replace(key=chosen.key, mirror_key=chosen.mirror_key)


def _list_release_files(source: _Repository) -> set[tuple[str, str]]:
    """Return the address and suite of each Release file. Like APT's URItoFileName, this ignores the URL's scheme."""
    address = source.uri.partition(":")[2].strip("/")
    return {(address, suite) for suite in source.suites}


def plan_mirror_keys(view: View) -> list[dict[str, str]]:
    """Return the kind, path and text of each key of a mirror."""
    return [
        {"kind": kind, "path": get_mirror_keyring(kind), "text": armor_public_keys(key.data) or ""}
        for kind, key in collect_mirror_keys(view.description.packages).items()
    ]


def plan_installation_repositories(view: View, target: Target, proxmox_domain: str) -> list[dict[str, Any]]:
    """Return the repositories for install_pve.sh. Plain Debian has no file from which to read Proxmox's domain."""
    return [
        source | {"text": source["text"].replace(_SERVERS["no-subscription"], f"http://download.{proxmox_domain}")}
        for source in plan_apt_repositories(view, target)
        if source["kind"] != "ceph"
    ]


def _plan_further_repositories(
    view: View, target: Target, components: list[str], backports: str, repositories: list[Repository]
) -> Step:
    files = list(_list_repository_files(view, target, repositories))
    # Only the node knows which format its entries for the base system have.
    component_files = (
        [f"{_SOURCES}components.{suffix}" for suffix in ("list", "sources")] if components or backports else []
    )
    paths = [file["path"] for file in files]
    # The step itself removes a repository's file in the format of earlier releases.
    paths += [path.removesuffix(".sources") + ".list" for path in paths if path.endswith(".sources")]
    values = {
        "suite": target.packages["suite"],
        "security": target.packages["security"],
        "components": components,
        "backports": backports,
        "files": files,
        "paths": [*component_files, *paths],
    }
    return Step(name="repositories", snippet="repositories", values=values)


def _list_repository_files(view: View, target: Target, tables: list[Repository]) -> Iterator[dict[str, str]]:
    """Yield for each repository the path and the text of its key, and then those of its source file."""
    # A sources.list line names no vendor's key. APT then accepts the key that a later line names.
    is_deb822 = target.packages["form"] == "sources"
    earlier = [source for source in _list_signed_repositories(view, target) if source.mirror_key or is_deb822]
    for table in tables:
        repository = _convert_repository(table, target)
        if target.packages["form"] != "rpm":
            armored_key = armor_public_keys(table.key.data) if table.key else None
            yield {"path": repository.key, "text": armored_key or ""}
            repository = _share_keys(repository, earlier)
            earlier.append(repository)
        yield {"path": _get_source_path(repository, target), "text": _format_source_file(repository, target)}


def _convert_repository(table: Repository, target: Target) -> _Repository:
    kind = f"repository-{table.name}"
    components = " ".join(table.components)
    if target.packages["form"] == "rpm":
        suites = list(table.suites) or ["x86_64", "noarch"]
        uri = table.url.replace("file://", "file:")
        return _Repository(kind, uri, suites, components or "classic", table.signer or "")

    suites = list(table.suites) or [target.packages["suite"]]
    is_flat = suites[0].endswith("/")
    if not components and not is_flat:
        components = "main"
    return _Repository(kind, table.url, suites, components, get_repository_keyring(table.name))


def _get_source_path(repository: _Repository, target: Target) -> str:
    return f"{_SOURCES}{repository.kind}.{'sources' if target.packages['form'] == 'sources' else 'list'}"


def _format_source_file(repository: _Repository, target: Target) -> str:
    format_lines = _format_deb822_stanza if target.packages["form"] == "sources" else _format_sources_list_lines
    return "".join(f"{line}\n" for line in format_lines(repository, target))


def _list_repositories(view: View, target: Target) -> Iterator[_Repository]:
    packages, target_packages = view.description.packages, target.packages
    suite, key = target_packages["suite"], target_packages["key"]
    if packages.proxmox is not None:
        origin = packages.proxmox.at
        if origin in _SERVERS:
            uri, component = f"{_SERVERS[origin]}/debian/pve", f"pve-{origin}"
        else:
            uri, component = origin, "pve-no-subscription"
        yield _Repository("proxmox", uri, [suite], packages.proxmox.component or component, key)

    if packages.ceph is not None:
        uri, component = _locate_ceph_repository(packages.ceph.at, packages.ceph_release, target)
        yield _Repository("ceph", uri, [suite], packages.ceph.component or component, key)

    if packages.system is not None and target_packages["form"] == "rpm":
        suites = [f"{suite}/branch/{kind}" for kind in ("x86_64", "noarch")]
        yield _Repository("system", packages.system.replace("file://", "file:"), suites, "classic", key)
    elif packages.system is not None:
        yield _Repository(
            "system",
            packages.system,
            [suite, f"{suite}-updates"],
            target_packages["components"],
            get_debian_keyring(target),
        )
    if packages.security is not None:
        yield _Repository(
            "security",
            packages.security,
            [target_packages["security"]],
            target_packages["components"],
            get_debian_keyring(target),
        )


def _locate_ceph_repository(origin: str, release: str | None, target: Target) -> tuple[str, str]:
    """Return the URI and the default component of Ceph's repository. `origin` is a name in _SERVERS, or a URL."""
    # Before Proxmox VE 8, there is no separate enterprise repository for Ceph.
    has_enterprise_repository = target.packages["ceph_by_key"]
    public_component = "no-subscription" if has_enterprise_repository else "main"
    if origin not in _SERVERS:
        return origin, public_component
    if origin == "enterprise" and has_enterprise_repository:
        return f"{_SERVERS['enterprise']}/debian/ceph-{release}", "enterprise"
    return f"{_SERVERS['no-subscription']}/debian/ceph-{release}", public_component


def get_debian_keyring(target: Target) -> str:
    """Return the keyring that entries for Debian name, or "" if they rely on APT's trusted keys."""
    return _DEBIAN_KEY if target.packages["form"] == "sources" else ""


def _format_deb822_stanza(repository: _Repository, _: Target) -> Iterator[str]:
    """Yield the lines of a repository in the deb822 format, which Proxmox VE 9 uses."""
    yield from ("Types: deb", f"URIs: {repository.uri}", f"Suites: {' '.join(repository.suites)}")
    if repository.components:
        yield f"Components: {repository.components}"
    # The vendor's keys stay valid, so that a mirror can change between the two signatures.
    yield f"Signed-By: {repository.key} {repository.mirror_key}".rstrip()
    if repository.uri.startswith("file:"):
        # A local medium is never refreshed, so its Release file expires.
        yield "Check-Valid-Until: no"


def _format_sources_list_lines(repository: _Repository, target: Target) -> Iterator[str]:
    """Yield one sources.list line for each suite. On ALT, the line also names the signing key."""
    if target.packages["form"] == "rpm":
        kind = f"rpm [{repository.key}]"
    else:
        key = repository.mirror_key or repository.key
        options = [f"signed-by={key}"] if key.startswith(_KEYRINGS) else []
        options += ["check-valid-until=false"] if repository.uri.startswith("file:") else []
        kind = f"deb [{' '.join(options)}]" if options else "deb"
    yield from (f"{kind} {repository.uri} {suite} {repository.components}".rstrip() for suite in repository.suites)
