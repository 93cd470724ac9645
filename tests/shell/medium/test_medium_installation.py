"""The node script's use of a medium. APT is real, apart from the final call that would run dpkg."""

from __future__ import annotations

import shutil
from collections.abc import Callable
from pathlib import Path

import pytest
from helpers.apt_shell_support import AptShellRunner
from helpers.medium_support import DEBIAN_KEYRING, create_key, publish, write_file
from helpers.messages import has_script_message
from helpers.shell_runner import ShellResult

from pvegen.openpgp import armor_public_keys

pytestmark = [pytest.mark.not_quick, pytest.mark.needs("apt-get", "gpg")]

SOURCES = "/mnt/usb/trixie/update.list"
ENTRY = "file:/elsewhere/trixie/system trixie main"
PACKAGE = "/mnt/usb/trixie/system/pool/tool_2_amd64.deb"
START = """
medium_dir=/mnt/usb
installed() { echo installed pve-manager 9; }
need_idle_package_manager() { :; }
"""


class Node(AptShellRunner):
    """The medium has version 2 of `tool`. The node's mirror is unreachable until `start_mirror`."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.write("/etc/apt/sources.list", f"deb [signed-by=/{DEBIAN_KEYRING}] copy:/srv/mirror trixie main\n")
        self.write("/mnt/usb/trixie/pvegen-medium")
        self.fill_medium("tool 2")

    def fill_medium(self, *packages: str, signer: str = "debian", options: str = "") -> None:
        publish(self.get_path("/mnt/usb/trixie/system"), "trixie", "main", signer, packages)
        write_file(self.get_path("/mnt/usb/key.gpg"), create_key(signer)[0])
        self.write(SOURCES, f"deb {options} {ENTRY}\n")

    def start_mirror(self) -> None:
        publish(self.get_path("/srv/mirror"), "trixie", "main", "debian", ["tool 1"])

    def install(self, before: str = "") -> ShellResult:
        result = self.run(f"{START}{before}\nwant_packages tool ''; show; echo \"$package_changes\"")
        assert not list(self.get_path("/dev/shm").iterdir())
        return result


@pytest.fixture
def node(tmp_path: Path) -> Node:
    return Node(tmp_path)


FAULTS: dict[str, tuple[Callable[[Node], object], str]] = {
    "damaged": (lambda node: node.write(PACKAGE, "x" * node.get_path(PACKAGE).stat().st_size), "tool_2_amd64.deb"),
    "incomplete": (lambda node: node.get_path(PACKAGE).unlink(), "id: packages.not_on_medium|names=tool"),
    "stale": (lambda node: node.fill_medium("other 1"), "id: packages.medium_unusable"),
    "unmounted": (lambda node: shutil.rmtree(node.get_path("/mnt/usb")), "/mnt/usb has no complete medium"),
    "edited": (lambda node: node.write(SOURCES, "deb file:/other trixie main\n"), SOURCES),
    "too new": (
        lambda node: node.fill_medium("tool 2; Depends: pve-manager (>= 10)", "pve-manager 10"),
        "id: packages.update|names=pve-manager",
    ),
}


def test_a_missing_package_comes_from_the_medium_and_the_sources_stay(node: Node) -> None:
    sources = node.read("/etc/apt/sources.list")
    result = node.install()
    assert result.stdout.endswith("install tool - 2\n") and len(node.list_calls("setsid")) == 1
    assert has_script_message(result.stdout, "packages.from_medium", date="2025-01-01")
    assert node.read("/etc/apt/sources.list") == sources


@pytest.mark.parametrize("fault", FAULTS)
def test_a_bad_medium_is_named_only_if_the_nodes_repositories_fail_too(node: Node, fault: str) -> None:
    damage, cause = FAULTS[fault]
    damage(node)
    refused = node.install()
    assert refused.status == 1 and cause in refused.output and not node.list_calls("setsid")
    node.start_mirror()
    result = node.install()
    assert result.stdout.endswith("install tool - 1\n") and "medium" not in result.output


def test_no_option_on_the_medium_replaces_the_nodes_keys(node: Node) -> None:
    for options in ("[trusted=yes]", "[signed-by=/mnt/usb/key.gpg]"):
        node.fill_medium("tool 2", signer="vendor", options=options)
        refused = node.install("phase=need")
        assert "id: packages.medium_unusable" in refused.stdout and "is not signed" in refused.stdout
        # APT itself obeys the option.
        unchecked = f'print_medium_entries() {{ echo "deb {options} {ENTRY.replace("elsewhere", "mnt/usb")}"; }}'
        assert node.install(f"phase=need\n{unchecked}").stdout.endswith("install tool - 2\n")


def test_a_plan_selects_the_repository_with_its_versions(node: Node) -> None:
    node.start_mirror()
    for version in (1, 2):
        node.write("/root/plan", f"change test command apt-get\nrun apt-get install\n+tool ({version})\n")
        result = node.install("phase=need plan_from=/root/plan\nread_plan() { approved_plan=$(cat /root/plan); }")
        assert result.stdout.endswith(f"install tool - {version}\n")


def test_a_new_repository_is_tested_on_the_medium_with_the_described_key(node: Node) -> None:
    publish(node.get_path("/mnt/usb/trixie/repository-shop.2"), "./", "", "vendor", ["tool 3"])
    node.write("/etc/apt/sources.list.d/pvegen-repository-shop.list", "deb copy:/srv/shop ./\n")

    def is_accepted(signer: str, lacking: str = "") -> bool:
        node.write("/root/key", armor_public_keys(create_key(signer)[0]))
        commands = f"""{START}
            remember_apt_file /etc/apt/keyrings/pvegen-repository-shop.asc cat /root/key
            untested_repositories='pvegen-components pvegen-repository-shop' lacking_components='{lacking}'
            can_read_new_repositories"""
        return node.run(commands).status == 0

    assert not is_accepted("vendor")
    node.write("/mnt/usb/trixie/install/pve1/update.list", f"deb {ENTRY}\ndeb file:/trixie/repository-shop.2 ./\n")
    assert is_accepted("vendor", "file 1 1 trixie main")
    assert not is_accepted("vendor", "file 1 1 trixie contrib")
    assert not is_accepted("debian")


def test_only_a_node_that_lacks_a_package_uses_the_medium(node: Node) -> None:
    for steps, package, status in (("install", "tool", 0), ("install", "pve-manager", 1), ("time", "tool", 64)):
        step = f"step_names={steps}\nstep_install() {{\n want_packages {package} ''\n}}"
        assert node.run(f"{START}{step}\nmain lacks-packages").status == status
    assert node.run(f"{START}want_packages pve-manager ''").status == 0
    assert not node.list_calls("apt-get")


def test_the_option_takes_a_plain_absolute_path(node: Node) -> None:
    assert node.run('read_call apply --medium /usb; echo "$repeated_options"').stdout == " --medium /usb\n"
    for words in ("--medium", "--medium usb", "--medium '/my usb'", "rollback --medium /usb"):
        assert node.run(f"read_call {words}").status == 64


def test_the_advice_names_a_private_mount_point_or_a_slow_clock(node: Node) -> None:
    node.get_path("/mnt/usb").chmod(0o700)
    for error, key in (("File not found", "private_medium_do"), ("a is not valid yet b", "future_do")):
        assert has_script_message(node.run(f"{START}reject_medium '{error}'").output, f"packages.{key}")


def test_a_described_medium_that_is_not_mounted_names_the_command_for_one_node(node: Node) -> None:
    source = node.run(
        "phase=need packages_by=dpkg\n"
        "want_source ceph /etc/apt/sources.list.d/pvegen-ceph.list <<END\ndeb file:///absent trixie main\nEND\nshow"
    )
    node.write("/etc/apt/sources.list", f"deb {ENTRY}\n")
    for refused in (source, node.install("medium_dir=''")):
        assert has_script_message(refused.output, "packages.one_medium_do", node="pve1")
