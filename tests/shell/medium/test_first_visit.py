"""`pvegen medium --first-visit`, and a node script's use of that medium. APT is real, but runs no dpkg."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from helpers import workstation
from helpers.account_support import format_table
from helpers.apt_shell_support import AptShellRunner
from helpers.medium_support import (
    DEBIAN_KEYRING,
    PROXMOX_KEYRING,
    AptNode,
    create_key,
    format_control,
    format_report,
    publish,
    write_file,
)
from helpers.messages import has_command_message
from helpers.shell_runner import ShellResult

from pvegen.main import run
from pvegen.messages.errors import run_with_error_handling
from pvegen.openpgp import armor_public_keys, list_fingerprints

pytestmark = [pytest.mark.not_quick, pytest.mark.needs("apt-get", "gpg")]

# Like libnss3-tools, "tools" has the source of a library that Proxmox VE needs. "headers" needs its exact version.
DEBIAN = [
    "base-files 2; Essential: yes",
    "library 2",
    "tools 2; Source: library; Depends: library (>= 1); Recommends: unused",
    "headers 2; Source: library; Depends: library (= 2)",
    "plugin 2; Depends: spare (>= 2)",
    "spare 2",
    "spare-data 2; Depends: spare (= 2)",
    "unused 1",
]
PROXMOX = ["pve-manager 9.0.2; Depends: library", "device 1; Depends: tools"]
INSTALLED = ["pve-manager 9.0.1; Depends: library", "library 1", "spare 1", "spare-data 1; Depends: spare (= 1)"]
DEVICE = {"device_1", "tools_2", "library_2"}
KEYRING = "--keyring=proxmox.gpg"


class Workstation:
    """It has Debian's keyring, and Proxmox's in proxmox.gpg. The mirrors are folders."""

    def __init__(self, folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
        self.folder, self.capsys, self.output = folder, capsys, ""
        self.medium = folder / "medium"
        self.medium.mkdir()
        self.publish("trixie")
        for vendor in ("debian", "proxmox", "company"):
            write_file(folder / f"{vendor}.gpg", create_key(vendor)[0])

    def publish(self, suite: str) -> None:
        publish(self.folder / "debian", suite, "main", "debian", DEBIAN)
        publish(self.folder / "debian-security", f"{suite}-security", "main", "debian", [])
        publish(self.folder / "pve", suite, "pve-no-subscription", "proxmox", PROXMOX)

    def describe(self, *packages: str, target: str = "pve-9", more: str = "", **keys: str) -> None:
        text = workstation.describe_small_cluster(target=target, nodes=["pve1"])
        Path("cluster.toml").write_text(text + format_table("[packages]", install=list(packages), **keys) + more)

    def make(self, *arguments: str, status: int = 0) -> set[str]:
        """Runs the command, and returns the packages on the medium."""
        mirrors = [f"--system=file://{self.folder}/debian", f"--proxmox=file://{self.folder}/pve"]
        result = run_with_error_handling(run, ["medium", *arguments, "medium", *mirrors])
        self.output = " ".join("".join(self.capsys.readouterr()).split())
        assert result == status, self.output
        return {path.name.removesuffix("_amd64.deb") for path in self.medium.rglob("*.deb")}

    def has_printed(self, key: str) -> bool:
        return has_command_message(self.output, "medium", key)


class Node(AptShellRunner):
    """A fresh node without a repository. Its packages are older than those of the mirrors."""

    def __init__(self, folder: Path) -> None:
        folder.mkdir()
        super().__init__(folder)
        stanzas = [format_control(f"{package}; Status: install ok installed") for package in INSTALLED]
        self.write("/var/lib/dpkg/status", "\n".join(stanzas))
        write_file(self.get_path(PROXMOX_KEYRING), create_key("proxmox")[0])

    def install(self, medium: Path, package: str, before: str = "") -> ShellResult:
        shutil.rmtree(self.get_path("/mnt/usb"), ignore_errors=True)
        shutil.copytree(medium, self.get_path("/mnt/usb"))
        return self.run(f"""
            medium_dir=/mnt/usb
            installed() {{ echo installed pve-manager 9; }}
            need_idle_package_manager() {{ :; }}
            {before}
            want_packages {package} ''; show; echo "$package_changes"
        """)


@pytest.fixture
def admin(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Workstation:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("pvegen.medium.first_visit.WORKSTATION_KEYRING", tmp_path / "debian.gpg")
    return Workstation(tmp_path, capsys)


def test_a_node_installs_only_what_it_lacks_and_keeps_its_older_library(admin: Workstation) -> None:
    admin.describe("device", more=format_table("[kernel]", pin="6.14"))
    assert admin.make("--first-visit", KEYRING) == DEVICE and admin.has_printed("complete_for_first_visit")
    node = Node(admin.folder / "pve1")
    result = node.install(admin.medium, "device")
    assert result.stdout.endswith("\ninstall device - 1\ninstall tools - 2\n"), result.output
    assert len(node.list_calls("setsid")) == 1


def test_a_node_refuses_the_upgrade_of_a_library_that_proxmox_needs(admin: Workstation) -> None:
    admin.describe("headers")
    admin.make("--first-visit", KEYRING)
    node = Node(admin.folder / "pve1")
    assert "id: packages.update|names=library" in node.install(admin.medium, "headers").output
    assert not node.list_calls("setsid")


def test_a_node_names_a_package_that_only_its_report_brings(admin: Workstation) -> None:
    admin.describe("plugin")
    assert admin.make("--first-visit", KEYRING) == {"plugin_2", "spare_2"}
    node = Node(admin.folder / "pve1")
    assert "id: packages.not_on_medium|names=spare-data" in node.install(admin.medium, "plugin").output
    assert not node.list_calls("setsid")

    reporter = AptNode(admin.folder / "reporter", INSTALLED)
    reporter.add_key(DEBIAN_KEYRING, "debian")
    reporter.add_key(PROXMOX_KEYRING, "proxmox")
    Path("report").write_bytes(format_report(pve1=reporter.get_package_data()))
    admin.make("report")
    assert "\nupgrade spare-data 1 2\n" in node.install(admin.medium, "plugin").stdout


@pytest.mark.parametrize("fault", ["no Proxmox key", "no Debian keyring", "no key at all", "another key", "unsigned"])
def test_no_medium_is_written_from_an_unverified_index(admin: Workstation, fault: str) -> None:
    admin.describe("device")
    options = [] if fault in ("no Proxmox key", "no key at all") else [KEYRING]
    if fault in ("no Debian keyring", "no key at all"):
        Path("debian.gpg").unlink()
    if fault == "another key":
        publish(admin.folder / "pve", "trixie", "pve-no-subscription", "company", PROXMOX)
    if fault == "unsigned":
        signed = Path("pve/dists/trixie/InRelease")
        signed.with_name("Release").write_text(signed.read_text().partition("\n\n")[2].partition("-----")[0])
        signed.unlink()
    admin.make("--first-visit", *options, status=1)
    assert admin.has_printed("no_indexes") and not list(admin.medium.iterdir())


def test_debians_keyring_does_not_verify_proxmoxs_repository(admin: Workstation) -> None:
    admin.describe("device")
    publish(admin.folder / "pve", "trixie", "pve-no-subscription", "debian", PROXMOX)
    admin.make("--first-visit", status=1)
    assert admin.has_printed("rejected") and not list(admin.medium.iterdir())


def test_each_keyring_counts_and_may_be_armored(admin: Workstation) -> None:
    admin.describe("device")
    Path("debian.gpg").unlink()
    Path("debian.asc").write_text(armor_public_keys(create_key("debian")[0]) or "")
    assert admin.make("--first-visit", KEYRING, "--keyring=debian.asc") == DEVICE


def test_the_described_keys_need_no_option(admin: Workstation, monkeypatch: pytest.MonkeyPatch) -> None:
    release_keys = set(list_fingerprints(create_key("proxmox")[0]))
    monkeypatch.setattr("pvegen.tables.packages.checks.PROXMOX_RELEASE_KEYS", release_keys)
    publish(admin.folder / "debian", "trixie", "main", "company", DEBIAN)
    publish(admin.folder / "shop", "trixie", "main", "company", ["agent 1; Depends: unused"])
    shop = format_table("[[packages.repository]]", name="shop", url="file:///usb/shop", key="company.gpg")
    keys = {"proxmox": "no-subscription", "proxmox_key": "proxmox.gpg", "system_key": "company.gpg"}
    admin.describe("device", "agent", more=shop, **keys)
    found = admin.make("--first-visit", f"--repository=shop=file://{admin.folder}/shop")
    assert found == DEVICE | {"agent_1", "unused_1"}

    node = Node(admin.folder / "pve1")
    node.write("/root/key", armor_public_keys(create_key("company")[0]))
    names = ("system", "repository-shop")
    earlier_steps = [f"remember_apt_file /etc/apt/keyrings/pvegen-{name}.asc cat /root/key" for name in names]
    assert "\ninstall agent - 1\n" in node.install(admin.medium, "agent", "\n".join(earlier_steps)).stdout


def test_an_older_release_gets_the_packages_of_each_node(admin: Workstation) -> None:
    admin.publish("bookworm")
    second = format_table("[[node]]", name="pve2", address="10.0.0.2/24")
    admin.describe("device", target="pve-8", more=second + format_table("[node.packages]", install=["unused"]))
    assert admin.make("--first-visit", KEYRING) == DEVICE | {"unused_1"}
    assert [path.name for path in admin.medium.iterdir()] == ["bookworm"]


def test_bad_input_leaves_an_existing_medium_unchanged(admin: Workstation) -> None:
    admin.describe("device")
    admin.make("--first-visit", KEYRING)
    before = workstation.read_tree(admin.medium)
    admin.make(status=2)
    assert admin.has_printed("report_or_first_visit")
    Path("secret.gpg").write_bytes(create_key("proxmox")[1])
    for name in ("cluster.toml", "secret.gpg"):
        admin.make("--first-visit", f"--keyring={name}", status=1)
        assert admin.has_printed("no_keyring")
    admin.describe("unknown")
    admin.make("--first-visit", KEYRING, status=1)
    assert admin.has_printed("unresolvable")
    admin.describe()
    admin.make("--first-visit")
    assert admin.has_printed("not_needed") and workstation.read_tree(admin.medium) == before
