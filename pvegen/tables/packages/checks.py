"""Checks the described packages and APT repositories.

A target's `form` is the format of its APT sources: "list", "sources" (deb822), "rpm" (ALT), or "" if pvegen manages
none. The `at` of a repository is "enterprise", "no-subscription" or a URL.
"""

from pvegen.describe.checks.context import CheckContext
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference
from pvegen.openpgp import armor_public_keys, find_mail_domain, list_fingerprints
from pvegen.tables.packages.mirror_keys import INSTALLATION_SUITE, collect_mirror_keys, is_proxmox_server
from pvegen.tables.packages.model import NodePackages, Packages, Repository

# Besides the packages that the target requires. The node script knows the dependencies, and refuses many more.
_VITAL_PACKAGES = ("proxmox-ve", "corosync", "etcnet", "ifupdown", "ifupdown2", "systemd", "proxmox-default-kernel")
# The two keys in proxmox-archive-keyring-trixie.gpg, whose SHA-256 is in the section "SecureApt" of Proxmox's manual.
PROXMOX_RELEASE_KEYS = {
    "F4E136C67CDCE41AE6DE6FC81140AF8F639E0C39",  # Proxmox Bookworm Release Key
    "24B30F06ECC1836A4E5EFECBA7BCD1420BFE778E",  # Proxmox Trixie Release Key
}


def check_apt_repositories(context: CheckContext) -> None:
    """Check that each APT repository and the Ceph release are available for the nodes' OS and Proxmox VE version."""
    packages = context.description.packages
    if context.target is None:
        return
    target_packages = context.target.packages
    for name in ("proxmox", "ceph", "ceph_release", "system", "security"):
        path: Path = ("packages", name)
        if getattr(packages, name) is None or not context.is_valid(path):
            continue
        if target_packages["form"] == "" or (target_packages["form"] == "rpm" and name != "system"):
            context.report("target_lacks_repository", path, underline="key", key=name)

    if packages.ceph is None or target_packages["form"] in ("", "rpm"):
        return
    release: Path = ("packages", "ceph_release")
    if packages.ceph_release is None and "/" not in packages.ceph.at:
        context.report("missing_ceph_release", ("packages", "ceph"), known=target_packages["ceph"])
    elif (
        packages.ceph_release is not None
        and packages.ceph_release not in target_packages["ceph"]
        and context.is_valid(release)
    ):
        context.report("target_lacks_ceph_release", release, value=packages.ceph_release, known=target_packages["ceph"])


def check_mirror_keys(context: CheckContext) -> None:
    """Check that each key of a mirror is a public key, and that the target's APT can bind it to that mirror."""
    if context.target is None:
        return
    for kind, key in collect_mirror_keys(context.description.packages).items():
        path: Path = ("packages", f"{kind}_key")
        if not context.is_valid(path):
            continue
        if context.target.packages["form"] in ("", "rpm"):
            context.report("target_lacks_repository", path, underline="key", key=path[-1])
        elif armor_public_keys(key.data) is None:
            context.report("invalid_openpgp_key", path)


def check_installation(context: CheckContext) -> None:
    """Check that Proxmox VE can be installed from Proxmox's own server, which is all that `proxmox_key` is then for."""
    packages, path = context.description.packages, ("packages", "proxmox_key")
    if packages.proxmox_key is None or context.target is None or not context.is_valid(path, ("packages", "proxmox")):
        return
    if packages.proxmox is None or not is_proxmox_server(packages):
        return
    if context.target.packages["suite"] != INSTALLATION_SUITE:
        context.report("target_lacks_installation", path, underline="key")
    elif packages.proxmox.at == "enterprise":
        context.report("installation_without_repository", path, underline="key")
    elif armor_public_keys(packages.proxmox_key.data) is None:
        context.report("invalid_openpgp_key", path)
    elif not _has_only_proxmox_keys(packages.proxmox_key.data):
        context.report("signing_key_without_domain", path)


def _has_only_proxmox_keys(data: bytes) -> bool:
    """Return whether the file has only Proxmox's release keys, and names the domain of their repository."""
    return PROXMOX_RELEASE_KEYS.issuperset(list_fingerprints(data)) and bool(find_mail_domain(data))


def check_packages(context: CheckContext) -> None:
    """Check the package lists and components of the cluster and of each node, and the further repositories."""
    _check_package_lists(context, ("packages",), context.description.packages)
    for number, node in enumerate(context.description.node):
        _check_package_lists(context, ("node", number, "packages"), node.packages)
    for number, repository in enumerate(context.description.packages.repository):
        _check_repository(context, ("packages", "repository", number), repository)


def _check_package_lists(context: CheckContext, path: Path, packages: Packages | NodePackages) -> None:
    vital = [*_VITAL_PACKAGES, *(context.target.release["packages"] if context.target else ())]
    for number, name in enumerate(packages.remove):
        here: Path = (*path, "remove", number)
        if not context.is_valid(here):
            continue
        if name in vital:
            context.report("required_package_removed", here, value=name)
        elif name in packages.install and context.is_valid((*path, "install")):
            context.report("package_installed_and_removed", here, value=name, first=LineReference((*path, "install")))
    if context.target is None:
        return
    form = context.target.packages["form"]
    if packages.components and form == "" and context.is_valid((*path, "components")):
        context.report("target_lacks_repository", (*path, "components"), underline="key", key="components")
    if packages.backports and form in ("", "rpm") and context.is_valid((*path, "backports")):
        context.report("target_lacks_repository", (*path, "backports"), underline="key", key="backports")


def _check_repository(context: CheckContext, path: Path, repository: Repository) -> None:
    if context.target is None or not context.is_valid(*((*path, key) for key in repository.KEYS)):
        return
    form = context.target.packages["form"]
    signing_key, wrong_key = ("signer", "key") if form == "rpm" else ("key", "signer")
    # A flat repository has a directory in place of a suite, and no components.
    are_flat = [suite.endswith("/") for suite in repository.suites]
    if form == "":
        context.report("target_lacks_repository", (*path, "name"), key=repository.name)
    elif getattr(repository, wrong_key) is not None:
        context.report(
            "target_lacks_signing_key_option", (*path, wrong_key), underline="key", key=wrong_key, other=signing_key
        )
    elif getattr(repository, signing_key) is None:
        context.report("repository_without_signing_key", (*path, "name"), value=repository.name, key=signing_key)
    elif repository.key is not None and armor_public_keys(repository.key.data) is None:
        context.report("invalid_openpgp_key", (*path, "key"))

    if any(are_flat) and (repository.components or not all(are_flat) or form == "rpm"):
        context.report("invalid_flat_repository", (*path, "suites"))
