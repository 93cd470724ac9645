"""update.sh names repositories that make updates miss or mix releases. On Debian, APT is real and reads local files."""

from __future__ import annotations

from hashlib import sha256
from pathlib import Path

import pytest
from helpers.update_support import ScriptedNode

pytestmark = pytest.mark.not_quick

BOOKWORM = "Origin: Debian\nLabel: Debian\nSuite: oldstable\nVersion: 12.12\nCodename: bookworm"
TRIXIE = "Origin: Debian\nLabel: Debian\nSuite: stable\nVersion: 13.2\nCodename: trixie"
SECURITY = "Origin: Debian\nLabel: Debian-Security\nSuite: {}-security\nVersion: {}\nCodename: {}-security"
PROXMOX = "Origin: Proxmox\nLabel: Proxmox Debian Repository\nSuite: stable\nCodename: {}"
INSTALLED = "pve-manager=8.4.1 base-files=12.4+deb12u12 ceph-base=18.2.7-pve1 ceph-mon=18.2.7-pve1 tool=1"
# {directory/suite: (the head of its Release file, its packages)}
REPOSITORIES = {
    "debian/bookworm": (BOOKWORM, "base-files=12.4+deb12u12 ceph-base=16.2.15"),
    "debian/trixie": (TRIXIE, "base-files=13.8 ceph-base=18.2.7+ds-1"),
    "security/bullseye-security": (SECURITY.format("oldoldstable", 11, "bullseye"), "tool=1+old"),
    "security/bookworm-security": (SECURITY.format("oldstable", 12, "bookworm"), "other=1"),
    "security/trixie-security": (SECURITY.format("stable", 13, "trixie"), "other=2"),
    "security/stable-security": (SECURITY.format("stable", 13, "trixie"), "tool=2"),
    "pve/bullseye": (PROXMOX.format("bullseye"), "pve-manager=7.4-20"),
    "pve/bookworm": (PROXMOX.format("bookworm"), "pve-manager=8.4.1"),
    "pve/trixie": (PROXMOX.format("trixie"), "pve-manager=9.0.3"),
    "stale/bookworm": (PROXMOX.format("bookworm"), "pve-manager=8.1.4"),
    "new/bookworm": (PROXMOX.format("bookworm"), "pve-manager=8.4.14"),
    "reef/bookworm": (PROXMOX.format("bookworm"), "ceph-base=18.2.7-pve1"),
    "aptly/prod": ("Origin: Debian\nSuite: prod\nCodename: prod", "base-files=12.4+deb12u12 pve-manager=8.4.1"),
    "aptly/fixes": ("Origin: Debian\nSuite: fixes\nCodename: fixes", "tool=2"),
    "reprepro/site": ("Origin: Debian\nSuite: testing\nCodename: site", "base-files=12.4+deb12u12 tool=2"),
    "renamed/next": ("Suite: next", "base-files=13.8"),
    "vendor/jammy": ("Origin: Vendor\nSuite: stable\nCodename: jammy", "tool=2"),
}
DEBIAN = "debian/bookworm security/bookworm-security"
USUAL = f"{DEBIAN} pve/bookworm"


def format_packages(packages: str, field: str) -> str:
    stanzas = (package.partition("=") for package in packages.split())
    return "".join(f"Package: {name}\nVersion: {new}\nArchitecture: all\n{field}\n\n" for name, _, new in stanzas)


def use_real_apt(node: ScriptedNode, repositories: str) -> None:
    """Give the node APT with a database of its own, and these repositories."""
    for name, (head, packages) in REPOSITORIES.items():
        place, index = name.replace("/", "/dists/"), format_packages(packages, "Filename: x.deb\nSize: 1")
        node.write(f"{place}/main/binary-amd64/Packages", index)
        node.write(f"{name.partition('/')[0]}/x.deb", "x")
        checksum = f"{sha256(index.encode()).hexdigest()} {len(index)} main/binary-amd64/Packages"
        node.write(f"{place}/Release", f"{head}\nDate: Wed, 01 Jan 2025 00:00:00 UTC\nSHA256:\n {checksum}\n")
    lines = (f"deb [trusted=yes] copy:{node.root}/{name.replace('/', ' ')} main\n" for name in repositories.split())
    node.write("etc/apt/sources.list", "".join(lines))
    node.write("boot/x")
    node.write("var/lib/dpkg/status", format_packages(INSTALLED, "Status: install ok installed"))
    for folder in ("etc/apt/preferences.d", "etc/apt/apt.conf.d", "var/lib/apt/lists/partial", "var/cache/apt"):
        (node.root / folder).mkdir(parents=True)
    config = node.write("apt.conf", f'Dir "{node.root}/"; APT::Architecture "amd64"; APT::Sandbox::User "root";\n')
    for program in ("apt-get", "apt-cache"):
        node.mock(program, f'APT_CONFIG={config} exec /usr/bin/{program} "$@"')


def describe_packages(node: ScriptedNode, before: str = "") -> str:
    done = node.run(f"{before}\ndescribe_packages")
    assert done.stderr == ""
    return done.stdout.replace(f"copy:{node.root}/", "").replace(str(node.root), "").rstrip()


def add_ceph(node: ScriptedNode, required: str = "reef") -> None:
    node.write("etc/pve/ceph.conf", "[global]\nmon_host = 10.0.0.1\n")
    node.mock("ceph", f"echo require_osd_release {required}")


@pytest.mark.needs("apt-get")
@pytest.mark.parametrize(
    ("repositories", "state"),
    [
        (USUAL, "- is up to date"),
        ("aptly/prod", "- is up to date"),
        ("aptly/prod aptly/fixes", "small 1 update is available, no reboot needed"),
        ("reprepro/site pve/bookworm", "small 1 update is available, no reboot needed"),
        (f"{USUAL} vendor/jammy", "small 1 update is available, no reboot needed"),
    ],
)
def test_complete_repositories_are_accepted_under_any_name(tmp_path: Path, repositories: str, state: str) -> None:
    node = ScriptedNode(tmp_path, "pve-8")
    use_real_apt(node, repositories)
    assert describe_packages(node) == state


@pytest.mark.needs("apt-get")
@pytest.mark.parametrize(
    ("repositories", "pin", "kind", "text"),
    [
        (DEBIAN, "", "-", "no enabled APT repository offers Proxmox VE 8"),
        (f"{DEBIAN} pve/bullseye", "", "-", "no enabled APT repository offers Proxmox VE 8"),
        (f"{DEBIAN} stale/bookworm", "", "-", "only pve-manager 8.1.4, older than installed"),
        ("new/bookworm", "", "small", "no enabled APT repository offers Debian 12"),
        ("debian/bookworm pve/bookworm", "", "-", "offers the security updates of Debian 12"),
        (f"{USUAL} security/bullseye-security", "", "small", "security bullseye-security is for bullseye, not bookworm"),
        (f"{DEBIAN} new/bookworm", "o=Proxmox=50", "-", "an APT pin excludes pve-manager 8.4.14"),
        (USUAL, "n=bookworm=990", "-", "the security updates have a lower APT priority"),
        (f"{USUAL} security/stable-security", "n=trixie-security=100", "small", "is for trixie, not bookworm"),
        (f"{USUAL} security/trixie-security", "", "-", "is for trixie, not bookworm"),
        (f"{USUAL} security/stable-security", "", "!", "security stable-security is for trixie, not bookworm"),
        (f"{USUAL} renamed/next", "", "!", "offer Debian 13, but Proxmox VE 8 needs Debian 12"),
    ],
)  # fmt: skip
def test_missed_updates_are_named_and_mixed_releases_are_refused(
    tmp_path: Path, repositories: str, pin: str, kind: str, text: str
) -> None:
    node = ScriptedNode(tmp_path, "pve-8")
    use_real_apt(node, repositories)
    if pin:
        release, _, priority = pin.rpartition("=")
        node.write("etc/apt/preferences", f"Package: *\nPin: release {release}\nPin-Priority: {priority}\n")
    state = describe_packages(node)
    assert state.split()[0] == kind and text in state and "up to date" not in state


@pytest.mark.needs("apt-get")
@pytest.mark.parametrize("repositories", [USUAL, f"{USUAL} reef/bookworm"])
def test_a_ceph_cluster_needs_the_repository_of_its_release(tmp_path: Path, repositories: str) -> None:
    node = ScriptedNode(tmp_path, "pve-8")
    use_real_apt(node, repositories)
    add_ceph(node)
    assert ("no enabled APT repository offers Ceph 18" in describe_packages(node)) == (repositories == USUAL)


@pytest.mark.needs("apt-get")
@pytest.mark.parametrize(
    ("repositories", "state"),
    [
        (USUAL, "upgrade needs the upgrade from Proxmox VE 8 to 9 (3 packages)"),
        ("aptly/prod", "! no enabled APT repository offers Proxmox VE 9"),
        (DEBIAN, "! no enabled APT repository offers Proxmox VE 9"),
        ("reprepro/site pve/bookworm", "! no enabled APT repository offers Debian 13"),
    ],
)
def test_an_upgrade_needs_all_repositories_of_the_next_release(
    node: ScriptedNode, repositories: str, state: str
) -> None:
    use_real_apt(node, repositories)
    assert describe_packages(node, "mkdir $staged_sources; stage_sources").startswith(state)


ALT = "rpm [{0}] http://user:secret@mirror/ALTLinux {0}/branch/{1} classic\n"
P10 = ALT.format("p10", "x86_64") + ALT.format("p10", "noarch")


def make_alt_node(folder: Path, sources: str, simulation: str, version: str = "7.4.1") -> ScriptedNode:
    node = ScriptedNode(folder, "alt-p10")
    node.write("etc/apt/sources.list.d/mirror.list", sources)
    node.mock("rpm", f"[ $2 != --qf ] || echo {version}")
    node.mock("apt-repo", ":")
    node.set_updates(simulation)
    return node


@pytest.mark.parametrize(
    ("sources", "kind", "notice"),
    [
        (P10, "small", ""),
        (P10.replace(" p10/branch/", "/p10/branch "), "small", ""),
        ("rpm cdrom:[ALT Server-V 10.1 x86_64]/ ALTLinux main\n", "small", ""),
        (f"{P10}rpm http://git.example.org repo/345678/x86_64 task\n", "small", ""),
        (P10.replace("rpm", "#rpm"), "small", "no APT repository is enabled"),
        (ALT.format("p10", "x86_64"), "small", "offers the noarch packages of p10"),
        (ALT.format("p10", "noarch") + ALT.format("p10", "x86_64-i586"), "small", "offers the binary packages of p10"),
        (P10.replace("p10", "p9"), "small", "mirror.list has a repository of p9, not p10"),
        (P10 + ALT.format("p11", "noarch"), "!", "mirror.list has a repository of p11, not p10"),
        (f"{P10}rpm [alt] http://mirror/ALTLinux Sisyphus/x86_64 classic\n", "!", "a repository of Sisyphus, not p10"),
    ],
)
def test_alt_repositories_must_be_complete_and_of_one_branch(
    tmp_path: Path, sources: str, kind: str, notice: str
) -> None:
    state = describe_packages(make_alt_node(tmp_path, sources, "Inst tool [1-alt1] (2-alt1 p10)"))
    assert state.split()[0] == kind and (notice in state if notice else ";" not in state) and "secret" not in state


def test_an_alt_upgrade_is_refused_if_the_medium_has_the_old_branch(tmp_path: Path) -> None:
    node = make_alt_node(tmp_path, "", "", "6.3.3")
    medium = node.write("mnt/update.list", "rpm file:/mnt x86_64 classic\n").parent
    state = describe_packages(node, f"mkdir $staged_sources; source_dir={medium}")
    assert state.startswith("! no enabled APT repository offers Proxmox VE 7")


@pytest.mark.parametrize(
    ("old", "new", "required", "state"),
    [
        ("14.2.22", "17.2.7", "nautilus", "! Ceph would not start after an upgrade from 14 to 17"),
        ("1:14.2.22", "1:16.2.9", "nautilus", "packages 1 update is available; this upgrades Ceph from 14 to 16"),
        ("15.2.17", "17.2.7", "nautilus", "! Ceph 17 would not start, as the upgrade to 15 is unfinished"),
        ("17.2.7", "16.2.9", "quincy", "! the update would downgrade Ceph from 17 to 16"),
        ("17.2.6", "17.2.7", "quincy", "packages 1 update is available"),
        ("14.2.22", "17.2.7", "", "packages 1 update is available"),
    ],
)
def test_ceph_may_advance_by_two_releases(tmp_path: Path, old: str, new: str, required: str, state: str) -> None:
    node = make_alt_node(tmp_path, P10, f"Inst ceph-osd [{old}-alt1:p9+1.1.1.1@1] ({new}-alt1:p10+1.1.1.1@1 p10)")
    if required:
        add_ceph(node, required)
    assert describe_packages(node).partition(". ")[0] == state
