"""Tests APT repositories: APT accepts each generated entry, and competing entries are disabled."""

from __future__ import annotations

import re
import shutil
import subprocess
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path

import pytest
from helpers import workstation
from helpers.installation_support import KEY

from pvegen import targets
from pvegen.tables.packages.plan import plan_apt_repositories, plan_package_steps

SERVERS = {"PROXMOX-DOWNLOAD": "download.example.org", "PROXMOX-ENTERPRISE": "enterprise.example.org"}
DEBIAN = [
    name
    for name in targets.list_builtin_target_names()
    if targets.load_builtin_target(name).packages["form"] in ("list", "sources")
]
CHAPTER = (workstation.ROOT / "snippets/packages/packages.sh").read_text("utf-8")
READER = (workstation.ROOT / "snippets/shared/apt_sources.sh").read_text("utf-8")


def plan_repositories(target: str, stated: str, folder: Path) -> list[dict[str, str]]:
    """Returns the repositories planned for a description with these lines in [packages]."""
    text = (
        workstation.describe_small_cluster().replace('target = "alt-p11"', f'target = "{target}"')
        + f"\n[packages]\n{stated}\n"
    )
    view = workstation.load_view_from_text(text, folder)
    return plan_apt_repositories(view, targets.load_builtin_target(target))


def list_apt_index_uris(folder: Path) -> list[str]:
    """Returns the index URIs that APT derives from the sources in a directory, without network access.

    Raises AssertionError if APT cannot parse the sources.
    """
    words = [
        "-o",
        f"Dir::Etc::SourceList={folder}/sources.list",
        "-o",
        f"Dir::Etc::SourceParts={folder}/sources.list.d",
    ]
    done = subprocess.run(["apt-get", *words, "--print-uris", "update"], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")
    return re.findall(r"'(\S+)/InRelease'", done.stdout)


@pytest.mark.needs("apt-get")
@pytest.mark.parametrize("target", ["pve-8", "pve-9"])
@pytest.mark.parametrize(
    ("stated", "wanted"),
    [
        ('proxmox = "enterprise"', ["https://enterprise.example.org/debian/pve/dists/SUITE"]),
        ('proxmox = "no-subscription"', ["http://download.example.org/debian/pve/dists/SUITE"]),
        ('proxmox = "http://10.0.0.9:8080/pve/"', ["http://10.0.0.9:8080/pve/dists/SUITE"]),
        ('proxmox = "file:///media/pve/2025-10-16T08:07:41Z"', ["file:/media/pve/2025-10-16T08:07:41Z/dists/SUITE"]),
        (
            'ceph = "no-subscription"\nceph_release = "CEPH"',
            ["http://download.example.org/debian/ceph-CEPH/dists/SUITE"],
        ),
        ('ceph = "https://10.0.0.9/ceph enterprise"', ["https://10.0.0.9/ceph/dists/SUITE"]),
        (
            'system = "http://10.0.0.9/debian"',
            [f"http://10.0.0.9/debian/dists/SUITE{part}" for part in ("", "-updates")],
        ),
        ('security = "http://10.0.0.9/debian-security"', ["http://10.0.0.9/debian-security/dists/SECURITY"]),
    ],
    ids=["enterprise", "no-subscription", "mirror", "medium", "ceph", "mirror-of-ceph", "system", "security"],
)
def test_apt_accepts_each_generated_repository(target: str, stated: str, wanted: list[str], tmp_path: Path) -> None:
    known = targets.load_builtin_target(target).packages
    words = {"CEPH": known["ceph"][0], "SUITE": known["suite"], "SECURITY": known["security"]}
    (tmp_path / "sources.list").touch()
    (tmp_path / "sources.list.d").mkdir()
    for one in plan_repositories(target, fill_placeholders(stated, words), tmp_path):
        (tmp_path / "sources.list.d" / Path(one["file"]).name).write_text(
            fill_placeholders(one["text"], SERVERS), "utf-8"
        )
    assert sorted(list_apt_index_uris(tmp_path)) == [fill_placeholders(one, words) for one in wanted]


MIRROR = "http://10.0.0.9/debian"
SITE = f'[[packages.repository]]\nname = "site"\nurl = "{MIRROR}"\ncomponents = ["site"]\nkey = "own.asc"\n'
SIGNED_SYSTEM = f'system = "{MIRROR}"\nsystem_key = "own.asc"\n'


@pytest.mark.needs("apt-get")
@pytest.mark.parametrize("target", ["pve-8", "pve-9"])
@pytest.mark.parametrize(
    "stated",
    [
        f'{SIGNED_SYSTEM}proxmox = "{MIRROR}/"\nproxmox_key = "own.asc"\n',
        f'system = "{MIRROR}"\nceph = "{MIRROR}"\nceph_key = "own.asc"\n',
        SIGNED_SYSTEM + SITE,
        SITE + SITE.replace('"site"', '"other"'),
    ],
    ids=["proxmox and system", "one key", "further repository", "two further repositories"],
)
def test_repositories_with_one_release_file_name_the_same_key(target: str, stated: str, tmp_path: Path) -> None:
    shutil.copy(KEY, tmp_path / "own.asc")
    text = f"{workstation.describe_small_cluster(target=target)}[packages]\n{stated}"
    view = workstation.load_view_from_text(text, tmp_path)
    (tmp_path / "sources.list").touch()
    (tmp_path / "sources.list.d").mkdir()
    entries = []
    for step in plan_package_steps(view, targets.load_builtin_target(target), view.nodes[0]):
        files = [(one["file"], one["text"]) for one in step.values.get("sources", ())]
        files += [(one["path"], one["text"]) for one in step.values.get("files", ())]
        entries += [(Path(path).name, text) for path, text in files if "/sources.list.d/" in path]
    for name, text in entries:
        (tmp_path / "sources.list.d" / name).write_text(text)

    assert list_apt_index_uris(tmp_path)
    assert ["/etc/apt/keyrings/pvegen-" in text for _, text in entries] == [True, True]


def fill_placeholders(text: str, words: dict[str, str]) -> str:
    for name, value in words.items():
        text = text.replace(name, value)
    return text


@pytest.fixture(scope="module")
def signer(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[str]]:
    """Yields a gpg command that signs with a temporary key."""
    home = str(tmp_path_factory.mktemp("gpg"))
    gpg = ["gpg", "--homedir", home, "--batch", "--quiet", "--passphrase", ""]
    subprocess.run([*gpg, "--quick-gen-key", "mirror@example.org", "ed25519", "sign"], check=True)
    yield gpg
    subprocess.run(["gpgconf", "--homedir", home, "--kill", "gpg-agent"], check=True)


def create_repository(folder: Path, suite: str, components: str, signer: list[str]) -> None:
    """Creates a repository with one empty package. Its index expired long ago, like that of an offline medium."""
    place = folder / "dists" / suite
    text = b"Package: from-the-medium\nVersion: 1\nArchitecture: all\nFilename: it.deb\nSize: 0\n"
    checksums = []
    for component in components.split():
        file = place / component / "binary-amd64" / "Packages"
        file.parent.mkdir(parents=True)
        file.write_bytes(text)
        checksums.append(f" {sha256(text).hexdigest()} {len(text)} {file.relative_to(place)}\n")
    dates = "Date: Wed, 01 Jan 2025 00:00:00 UTC\nValid-Until: Wed, 08 Jan 2025 00:00:00 UTC\n"
    release = f"Codename: {suite}\n{dates}Architectures: amd64\nComponents: {components}\nSHA256:\n{''.join(checksums)}"
    subprocess.run([*signer, "--clearsign", "-o", str(place / "InRelease")], input=release.encode(), check=True)


@pytest.mark.needs("apt-get", "gpg")
@pytest.mark.parametrize("target", DEBIAN)
def test_apt_finds_packages_on_an_offline_medium_with_an_expired_index(
    target: str, signer: list[str], tmp_path: Path
) -> None:
    """Uses all kinds of repository in a separate root. They are signed, and older than APT accepts from a server."""
    known, root = targets.load_builtin_target(target).packages, tmp_path / "root"
    for folder in (
        "etc/apt/sources.list.d",
        "etc/apt/trusted.gpg.d",
        "var/lib/apt/lists/partial",
        "var/cache/apt",
        "keys",
    ):
        (root / folder).mkdir(parents=True)
    kinds = ("proxmox", "ceph", "system", "security")
    stated = [f'{kind} = "file://{tmp_path}/{kind}"' for kind in kinds]
    for one in plan_repositories(target, "\n".join(stated), tmp_path):
        (root / one["file"][1:]).write_text(one["text"].replace("/usr/share/keyrings", f"{root}/keys"), "utf-8")
        suites = re.findall(r"^Suites: (.*)|^deb \S+ \S+ (\S+)", one["text"], re.MULTILINE)
        components = re.findall(r"^Components: (.*)|^deb \S+ \S+ \S+ (.*)", one["text"], re.MULTILINE)
        for suite in " ".join(map("".join, suites)).split():
            create_repository(tmp_path / one["kind"], suite, "".join(components[0]), signer)
    key = subprocess.run([*signer, "--export"], capture_output=True, check=True).stdout
    place = root / ("keys" if known["key"] else "etc/apt/trusted.gpg.d")
    for file in ("proxmox-archive-keyring.gpg", "debian-archive-keyring.gpg"):
        (place / file).write_bytes(key)
    apt = [
        "-o",
        f"Dir={root}",
        "-o",
        "Dir::State::status=/dev/null",
        "-o",
        "APT::Architecture=amd64",
        "-o",
        "APT::Sandbox::User=root",
    ]
    done = subprocess.run(["apt-get", *apt, "update"], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")
    policy = subprocess.run(
        ["apt-cache", *apt, "policy", "from-the-medium"], capture_output=True, text=True, check=True
    ).stdout
    assert {kind for kind in kinds if f"{tmp_path}/{kind} " in policy} == set(kinds)


@pytest.mark.parametrize("target", ["alt-p8", "alt-p11"])
def test_alt_repository_has_one_line_per_architecture(target: str, tmp_path: Path) -> None:
    """The lines match those of apt-repo 1.4.4, without the one for 32-bit programs.

    ALT's APT parses this format (ReadAppend in sourcelist.cc), and looks for base/release under each line's path
    (rpmListIndex::ReleaseURI).
    """
    (one,) = plan_repositories(target, 'system = "file:///media/alt"', tmp_path)
    branch, signer = target[4:], "updates" if target == "alt-p8" else target[4:]
    assert one["text"] == "".join(
        f"rpm [{signer}] file:/media/alt {branch}/branch/{part} classic\n" for part in ("x86_64", "noarch")
    )


# ------------------------------------------------- existing entries

LINES = """\
# Debian, and others
deb http://ftp.example.org/debian bookworm main contrib
deb http://ftp.example.org/debian bookworm-updates main contrib
deb http://security.example.org/debian-security bookworm-security main contrib
deb-src http://ftp.example.org/debian bookworm main
deb https://enterprise.example.org/debian/pve bookworm pve-enterprise
deb [arch=amd64] http://download.example.org/debian/pve/ bookworm pve-no-subscription
deb https://repo.example.net/linux/debian bookworm main
deb https://vendor.example.net/debian stable main
deb https://other.example.net/debian bookworm main
deb https://packages.example.net/debian tool-bookworm main
deb http://packages.example.net/debian bookworm extras main
deb https://enterprise.example.org/debian/ceph-quincy bookworm enterprise
"""
STANZAS = """\
Types: deb
URIs: https://enterprise.example.org/debian/pve
Suites: trixie
Components: pve-enterprise
Signed-By: /usr/share/keyrings/proxmox-archive-keyring.gpg

# The system
Types: deb deb-src
URIs: http://ftp.example.org/debian/
Suites: trixie trixie-updates
Components: main contrib non-free-firmware
Enabled: yes
Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg

Types: deb
URIs: https://enterprise.example.org/debian/ceph-squid
Suites: trixie
Components: enterprise
Enabled: false
"""
BRANCH = """\
rpm [p11] http://ftp.example.org/pub/ALTLinux p11/branch/x86_64 classic gostcrypto
rpm [p11] http://ftp.example.org/pub/ALTLinux p11/branch/noarch classic
"""


def format_call(mode: str, file: str, release: str, arguments: str) -> str:
    """Returns shell code that calls process_source_entries on a node that has only this source file."""
    found = re.search(r"^process_source_entries\(\) \{\n.*?^\}\n", CHAPTER, re.MULTILINE | re.DOTALL)
    assert found is not None
    return (
        f'with_planned_file() {{ file=$1; shift; "$@" "$file"; }}\n{READER}{found[0]}'
        f"source_records=$(list_apt_entries {file} {file} | classify_apt_sources {release})\n"
        f"process_source_entries {mode} {file} {arguments}"
    )


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("file", "wanted", "is_on", "off"),
    [
        ("a.list", "proxmox http://download.example.org/debian/pve bookworm pve-no-subscription", True, ["/pve bookworm pve-enterprise"]),
        ("a.list", "proxmox http://10.0.0.9/pve bookworm pve-no-subscription", False, ["pve-enterprise", "pve-no-subscription"]),
        ("a.list", "ceph http://10.0.0.9/ceph bookworm no-subscription", False, ["ceph-quincy"]),
        ("a.list", "system http://10.0.0.9/debian bookworm bookworm-updates/main contrib", False, ["ftp.example.org"]),
        ("a.list", "system http://ftp.example.org/debian bookworm bookworm-updates/main contrib", True, []),
        ("a.list", "security http://10.0.0.9/debian-security bookworm-security main", False, ["bookworm-security"]),
        ("a.list", "proxmox http://download.example.org/debian/pve trixie pve-no-subscription", False, ["pve-enterprise", "pve-no-subscription"]),
        ("a.list", "system http://ftp.example.org/debian bullseye bullseye-updates/main contrib", False, []),
        ("a.sources", "proxmox http://download.example.org/debian/pve trixie pve-no-subscription", False, ["URIs: https://enterprise.example.org/debian/pve"]),
        ("a.sources", "system http://10.0.0.9/debian trixie trixie-updates/main non-free-firmware", False, ["URIs: http://ftp"]),
        ("a.sources", "system http://ftp.example.org/debian trixie trixie-updates/main non-free-firmware", True, []),
        ("a.sources", "ceph http://10.0.0.9/ceph trixie no-subscription", False, []),
        ("alt.list", "system http://10.0.0.9/alt p11/branch/x86_64 p11/branch/noarch/classic", False, ["x86_64", "noarch"]),
        ("alt.list", "system http://ftp.example.org/pub/ALTLinux p11/branch/x86_64 p11/branch/noarch/classic", True, []),
    ],
)  # fmt: skip
def test_only_entries_that_offer_the_same_packages_from_another_uri_are_disabled(
    file: str, wanted: str, is_on: bool, off: list[str], tmp_path: Path
) -> None:
    kind, uri, rest = wanted.split(" ", 2)
    suites, _, components = rest.rpartition("/") if "/" in rest else rest.partition(" ")
    text = {"a.list": LINES, "a.sources": STANZAS, "alt.list": BRANCH}[file]
    (tmp_path / file).write_text(text, "utf-8")
    given = f"'{kind}' '{uri}' '{suites}' '{components}' /"
    printed, tested = (
        subprocess.run(
            ["sh", "-c", format_call(mode, file, re.split("[ /-]", suites)[0], given)],
            cwd=tmp_path,
            capture_output=True,
            text=True,
            check=False,
        )
        for mode in ("print", "test")
    )
    assert (printed.stderr, tested.stderr, tested.returncode == 0) == ("", "", is_on)
    if file.endswith(".list"):
        assert printed.stdout == "".join(
            f"# {line}" if any(part in line for part in off) and line.startswith(("deb", "rpm")) else line
            for line in text.splitlines(keepends=True)
        )
        return
    stanzas = text.split("\n\n")
    for number, stanza in enumerate(stanzas):
        if any(part in stanza for part in off):
            stanzas[number] = stanza.rstrip("\n").replace("Enabled: yes\n", "") + "\nEnabled: no"
    assert printed.stdout.rstrip("\n") == "\n\n".join(stanzas).rstrip("\n")


def test_without_a_subscription_all_enterprise_repositories_are_disabled(tmp_path: Path) -> None:
    """The installers of Proxmox VE 8 and 9 also enable the enterprise repository of Ceph."""
    (tmp_path / "a.list").write_text(LINES, "utf-8")
    given = "proxmox http://10.0.0.9/pve bookworm x https://enterprise."
    words = ["sh", "-c", format_call("print", "a.list", "bookworm", given)]
    done = subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, check=True)
    assert done.stdout.count("enterprise.") == 2
    assert [line for line in done.stdout.splitlines() if "enterprise." in line and not line.startswith("# ")] == []


@pytest.mark.needs("apt-get")
@pytest.mark.parametrize("target", ["pve-8", "pve-9"])
@pytest.mark.parametrize("ceph", ["http://10.0.0.9/ceph-squid", "no-subscription"])
def test_only_the_mirror_of_a_key_names_it(tmp_path: Path, target: str, ceph: str) -> None:
    shutil.copy(KEY, tmp_path / "own.asc")
    stated = f'ceph = "{ceph}"\nceph_release = "squid"\nceph_key = "own.asc"\nsystem = "http://10.0.0.9/debian"'
    planned = plan_repositories(target, stated, tmp_path)
    with_key = [source["kind"] for source in planned if "/etc/apt/keyrings/pvegen-ceph.asc" in source["text"]]
    assert with_key == ([] if ceph == "no-subscription" else ["ceph"])

    (tmp_path / "sources.list.d").mkdir()
    for source in planned:
        (tmp_path / "sources.list.d" / Path(source["file"]).name).write_text(source["text"])
    assert len(list_apt_index_uris(tmp_path)) == 3
