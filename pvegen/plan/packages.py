"""Template values for the `packages` step: one APT source file for each described repository."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.targets import Target

# Proxmox's public and enterprise repositories. The node script replaces these placeholder host names.
_SERVERS = {"no-subscription": "http://PROXMOX-DOWNLOAD", "enterprise": "https://PROXMOX-ENTERPRISE"}
_DEBIAN_KEY = "/usr/share/keyrings/debian-archive-keyring.gpg"


class _Repository(NamedTuple):
    """One APT repository. `key` is the path of its signing key, or "" if APT already trusts the repository."""

    kind: str
    uri: str
    suites: list[str]
    components: str
    key: str


def plan_apt_repositories(view: View, target: Target) -> list[dict[str, Any]]:
    """Return the kind, file name and file content of each described repository."""
    form = target.packages["form"]
    return [
        {
            "kind": one.kind,
            "file": f"/etc/apt/sources.list.d/pvegen-{one.kind}.{'sources' if form == 'sources' else 'list'}",
            "text": "\n".join((_format_deb822_stanza if form == "sources" else _format_sources_list_lines)(one, target))
            + "\n",
        }
        for one in _list_repositories(view, target)
    ]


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
            "system", stated.system, [suite, f"{suite}-updates"], known["components"], _get_debian_keyring(target)
        )
    if stated.security is not None:
        yield _Repository(
            "security", stated.security, [known["security"]], known["components"], _get_debian_keyring(target)
        )


def _get_debian_keyring(target: Target) -> str:
    return _DEBIAN_KEY if target.packages["form"] == "sources" else ""


def _format_deb822_stanza(one: _Repository, _: Target) -> Iterator[str]:
    """Yield the lines of a repository in the deb822 format, which Proxmox VE 9 uses."""
    yield from ("Types: deb", f"URIs: {one.uri}", f"Suites: {' '.join(one.suites)}", f"Components: {one.components}")
    yield f"Signed-By: {one.key}"
    if one.uri.startswith("file:"):
        # A local medium is never refreshed, so its Release file expires.
        yield "Check-Valid-Until: no"


def _format_sources_list_lines(one: _Repository, target: Target) -> Iterator[str]:
    """Yield one sources.list line for each suite. On ALT, the line also names the signing key."""
    kind = f"rpm [{one.key}]" if target.packages["form"] == "rpm" else "deb"
    if kind == "deb" and one.uri.startswith("file:"):
        kind = "deb [check-valid-until=false]"
    yield from (f"{kind} {one.uri} {suite} {one.components}" for suite in one.suites)
