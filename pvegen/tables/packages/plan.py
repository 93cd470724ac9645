"""The steps of [packages]: `packages` and `repositories` write APT's sources, and `install` runs APT."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.openpgp import armor_public_keys
from pvegen.script import Step
from pvegen.tables.packages.model import Repository
from pvegen.targets import Target

# Proxmox's public and enterprise repositories. The node script replaces these placeholder host names.
_SERVERS = {"no-subscription": "http://PROXMOX-DOWNLOAD", "enterprise": "https://PROXMOX-ENTERPRISE"}
_DEBIAN_KEY = "/usr/share/keyrings/debian-archive-keyring.gpg"
_SOURCES = "/etc/apt/sources.list.d/pvegen-"
_KEYRINGS = "/etc/apt/keyrings/pvegen-"


class _Repository(NamedTuple):
    """One APT repository. `key` is the path of its signing key, or "" if APT already trusts the repository."""

    kind: str
    uri: str
    suites: list[str]
    components: str
    key: str


def plan_package_steps(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the steps that a node needs for [packages] and [node.packages]."""
    shared, own = view.description.packages, node.node.packages
    components = list(dict.fromkeys([*shared.components, *own.components]))
    has_backports = shared.backports if own.backports is None else own.backports
    backports = f"{target.packages['suite']}-backports" if has_backports else ""
    repositories = select_node_entries(shared.repository, node.name, "name")
    install, remove = list_described_packages(view, node)
    steps = []
    if sources := plan_apt_repositories(view, target):
        steps.append(Step("packages", "packages", {"sources": sources, "further": [*components, *backports.split()]}))
    if components or backports or repositories:
        steps.append(_plan_further_repositories(target, components, backports, repositories))
    if install or remove:
        described = _list_described_sources(view, target, node) if install else []
        steps.append(Step("install", "install", {"install": install, "remove": remove, "sources": described}))
    if not steps:
        return []
    if proxy := view.description.datacenter.http_proxy:
        return [step._replace(values={**step.values, "proxy": proxy}) for step in steps]
    return steps


def list_described_packages(view: View, node: NodeView) -> tuple[list[str], list[str]]:
    """Return the packages that a node must have, and those that it must not have."""
    shared, own = view.description.packages, node.node.packages
    install = {*shared.install} - {*own.remove} | {*own.install}
    remove = {*shared.remove} - {*own.install} | {*own.remove}
    return sorted(install), sorted(remove)


def get_repository_keyring(name: str) -> str:
    """Return the path on a node of the key of a [[packages.repository]]."""
    return f"{_KEYRINGS}repository-{name}.asc"


def _list_described_sources(view: View, target: Target, node: NodeView) -> list[str]:
    """Return the URIs of a node's described repositories, and the source files that [[file]] writes."""
    sources = [one.uri for one in _list_repositories(view, target)]
    sources += [one.url for one in select_node_entries(view.description.packages.repository, node.name, "name")]
    files = select_node_entries(view.description.file, node.name, "path")
    sources += [one.path for one in files if one.path.startswith("/etc/apt/sources.list") and not one.absent]
    return list(dict.fromkeys(sources))


def plan_apt_repositories(view: View, target: Target) -> list[dict[str, Any]]:
    """Return the kind, file name and file content of the repositories of Proxmox VE, Ceph and the base system."""
    return [
        {"kind": one.kind, "file": _get_source_path(one, target), "text": _format_source_file(one, target)}
        for one in _list_repositories(view, target)
    ]


def plan_installation_repositories(view: View, target: Target, proxmox_domain: str) -> list[dict[str, Any]]:
    """Return the repositories for install_pve.sh. Plain Debian has no file from which to read Proxmox's domain."""
    return [
        source | {"text": source["text"].replace(_SERVERS["no-subscription"], f"http://download.{proxmox_domain}")}
        for source in plan_apt_repositories(view, target)
        if source["kind"] != "ceph"
    ]


def _plan_further_repositories(
    target: Target, components: list[str], backports: str, repositories: list[Repository]
) -> Step:
    files = [file for repository in repositories for file in _list_repository_files(repository, target)]
    # Only the node knows which format its entries for the base system have.
    copies = [f"{_SOURCES}components.{suffix}" for suffix in ("list", "sources")] if components or backports else []
    paths = [file["path"] for file in files]
    # The step itself removes a repository's file in the format of earlier releases.
    paths += [path.removesuffix(".sources") + ".list" for path in paths if path.endswith(".sources")]
    values = {
        "suite": target.packages["suite"],
        "security": target.packages["security"],
        "components": components,
        "backports": backports,
        "files": files,
        "paths": [*copies, *paths],
    }
    return Step("repositories", "repositories", values)


def _list_repository_files(stated: Repository, target: Target) -> Iterator[dict[str, str]]:
    """Yield the path and the text of a repository's key, and then those of its source file."""
    kind, is_rpm = f"repository-{stated.name}", target.packages["form"] == "rpm"
    suites = list(stated.suites) or (["x86_64", "noarch"] if is_rpm else [target.packages["suite"]])
    components = " ".join(stated.components) or ("classic" if is_rpm else "" if suites[0].endswith("/") else "main")
    if is_rpm:
        one = _Repository(kind, stated.url.replace("file://", "file:"), suites, components, stated.signer or "")
    else:
        one = _Repository(kind, stated.url, suites, components, get_repository_keyring(stated.name))
        yield {"path": one.key, "text": (stated.key and armor_public_keys(stated.key.data)) or ""}
    yield {"path": _get_source_path(one, target), "text": _format_source_file(one, target)}


def _get_source_path(one: _Repository, target: Target) -> str:
    return f"{_SOURCES}{one.kind}.{'sources' if target.packages['form'] == 'sources' else 'list'}"


def _format_source_file(one: _Repository, target: Target) -> str:
    format_lines = _format_deb822_stanza if target.packages["form"] == "sources" else _format_sources_list_lines
    return "".join(f"{line}\n" for line in format_lines(one, target))


def _list_repositories(view: View, target: Target) -> Iterator[_Repository]:
    stated, known = view.description.packages, target.packages
    suite, key = known["suite"], known["key"]
    if stated.proxmox is not None:
        server = _SERVERS.get(stated.proxmox.at)
        component = stated.proxmox.component or f"pve-{stated.proxmox.at if server else 'no-subscription'}"
        yield _Repository("proxmox", f"{server}/debian/pve" if server else stated.proxmox.at, [suite], component, key)
    if stated.ceph is not None:
        # Before Proxmox VE 8, there is no separate enterprise repository for Ceph.
        at = stated.ceph.at if known["ceph_by_key"] or "/" in stated.ceph.at else "no-subscription"
        component = "main" if not known["ceph_by_key"] else at if at in _SERVERS else "no-subscription"
        uri = f"{_SERVERS[at]}/debian/ceph-{stated.ceph_release}" if at in _SERVERS else at
        yield _Repository("ceph", uri, [suite], stated.ceph.component or component, key)
    if stated.system is not None and known["form"] == "rpm":
        suites = [f"{suite}/branch/{kind}" for kind in ("x86_64", "noarch")]
        yield _Repository("system", stated.system.replace("file://", "file:"), suites, "classic", key)
    elif stated.system is not None:
        yield _Repository(
            "system", stated.system, [suite, f"{suite}-updates"], known["components"], get_debian_keyring(target)
        )
    if stated.security is not None:
        yield _Repository(
            "security", stated.security, [known["security"]], known["components"], get_debian_keyring(target)
        )


def get_debian_keyring(target: Target) -> str:
    """Return the keyring that entries for Debian name, or "" if they rely on APT's trusted keys."""
    return _DEBIAN_KEY if target.packages["form"] == "sources" else ""


def _format_deb822_stanza(one: _Repository, _: Target) -> Iterator[str]:
    """Yield the lines of a repository in the deb822 format, which Proxmox VE 9 uses."""
    yield from ("Types: deb", f"URIs: {one.uri}", f"Suites: {' '.join(one.suites)}")
    if one.components:
        yield f"Components: {one.components}"
    yield f"Signed-By: {one.key}"
    if one.uri.startswith("file:"):
        # A local medium is never refreshed, so its Release file expires.
        yield "Check-Valid-Until: no"


def _format_sources_list_lines(one: _Repository, target: Target) -> Iterator[str]:
    """Yield one sources.list line for each suite. On ALT, the line also names the signing key."""
    if target.packages["form"] == "rpm":
        kind = f"rpm [{one.key}]"
    else:
        options = [f"signed-by={one.key}"] if one.key.startswith(_KEYRINGS) else []
        options += ["check-valid-until=false"] if one.uri.startswith("file:") else []
        kind = f"deb [{' '.join(options)}]" if options else "deb"
    yield from (f"{kind} {one.uri} {suite} {one.components}".rstrip() for suite in one.suites)
