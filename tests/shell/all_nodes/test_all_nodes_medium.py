"""The members' copies of a medium: their contents, their lifetime, and their use by apply."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.all_nodes_console import COPIES, COPY, PACKAGE, STICK, Console

pytestmark = pytest.mark.not_quick

STATE = f"rm -rf $results; mkdir $results; medium_folder={STICK} medium_nodes='' keeps_medium=''"
INSTALLATIONS = {
    "update.sh installs": ("systemctl", "echo active"),
    "systemd does not answer": ("systemctl", "exit 1"),
    "a node script installs": ("pgrep", "echo 100"),
    "pgrep fails": ("pgrep", "exit 3"),
}


@pytest.fixture
def console(tmp_path: Path) -> Console:
    return Console(tmp_path)


def copy_medium(console: Console) -> int:
    return console.run_functions(f"{STATE}; copy_medium pve1").status


@pytest.mark.parametrize("option", ["trusted=yes", "signed-by=/usb/trixie/proxmox/key.gpg"])
def test_a_copy_is_readable_and_has_no_option_key_or_link_of_the_stick(console: Console, option: str) -> None:
    console.add_medium(f"[{option}]")
    key = console.write(f"{STICK}/trixie/proxmox/key.gpg")
    console.write(f"{STICK}/trixie/other.list")
    console.get_path(f"{STICK}/trixie/proxmox/link.deb").symlink_to(key)
    assert copy_medium(console) == 0

    copy = console.get_path(COPY)
    files = {str(path.relative_to(copy)) for path in copy.rglob("*") if not path.is_dir()}
    assert files == {"SHA256SUMS", "trixie/pvegen-medium", "trixie/update.list", PACKAGE}
    assert {path.stat().st_mode for path in [copy, *copy.rglob("*")]} == {0o40755, 0o100644}
    entries = str(console.read(f"{COPY}/trixie/update.list"))
    assert option not in entries and f" file:{COPY}/trixie/proxmox " in entries


@pytest.mark.parametrize(
    ("program", "arguments"),
    [
        ("mkdir", "*/medium"),
        ("grep", "-x*update*"),
        ("sha256sum", "*update.list"),
        ("sha256sum", "*.deb*"),
        ("tar", "-c*"),
        ("mkdir", "*.new"),
        ("df", "*"),
        ("tar", "-x*"),
        ("sha256sum", "-c*"),
        ("rm", f"*{COPY}"),
    ],
)
def test_a_failed_copy_keeps_the_earlier_one(console: Console, program: str, arguments: str) -> None:
    console.add_medium()
    console.write(f"{COPY}/{PACKAGE}", "old")
    console.fail(program, arguments)
    assert copy_medium(console) == 1
    assert console.read(f"{COPY}/{PACKAGE}") == "old"


def test_a_copy_that_cannot_be_renamed_does_not_count(console: Console) -> None:
    console.add_medium()
    console.fail("mv", "-T*")
    assert copy_medium(console) == 1


def test_an_edited_or_removed_medium_is_not_copied(console: Console) -> None:
    assert copy_medium(console) == 1
    console.add_medium()
    console.write(f"{STICK}/trixie/update.list", "deb file:/usb/trixie/../other trixie main\n")
    assert copy_medium(console) == 1
    assert console.list_copies() == []


def test_the_installation_needs_room_beside_the_copy(console: Console) -> None:
    console.add_medium()
    console.write(f"{STICK}/{PACKAGE}").write_bytes(bytes(1 << 20))
    result = console.run_functions(f"{STATE}; copy_medium pve1 || release_medium pve1")
    assert "256 MiB" in result.stderr and "261 MiB" in result.stderr
    assert console.list_copies() == []


@pytest.mark.parametrize("changed_folder", [STICK, COPY])
def test_only_an_outdated_or_damaged_copy_is_replaced(console: Console, changed_folder: str) -> None:
    console.add_medium()
    assert copy_medium(console) == copy_medium(console) == 0
    assert len(console.list_calls("df")) == 1
    console.write(f"{changed_folder}/{PACKAGE}", "bad")
    assert copy_medium(console) == 0
    assert console.read(f"{COPY}/{PACKAGE}") == console.read(f"{STICK}/{PACKAGE}")


@pytest.mark.parametrize("name", INSTALLATIONS)
def test_a_copy_stays_unchanged_while_apt_may_read_it(console: Console, name: str) -> None:
    console.add_medium()
    console.write(f"{COPY}/{PACKAGE}", "old")
    console.mock(*INSTALLATIONS[name])
    assert f"pve1 keeps {COPY}" in console.run_functions(f"{STATE}; copy_medium pve1 || release_medium pve1").stdout
    assert console.read(f"{COPY}/{PACKAGE}") == "old" and console.list_copies() == [COPY]


@pytest.mark.parametrize(
    ("setup", "copies"),
    [("", []), ("keeps_medium=yes", [COPY]), ("medium_folder=", [COPY]), (">/etc/pve/pvegen-update/pve2", [COPY])],
)
def test_a_copy_is_removed_only_at_the_end_of_its_job(console: Console, setup: str, copies: list[str]) -> None:
    console.write(f"{COPY}/{PACKAGE}")
    console.run_functions(f"{STATE}; {setup}\nrelease_medium pve1")
    assert console.list_copies() == copies


@pytest.mark.parametrize(
    ("setup", "is_found"),
    [
        ("", True),
        ("package_folder=/srv/mirror", False),
        (f"PVEGEN_BUNDLE=/root/office.tar package_folder={STICK}", True),
        ("PVEGEN_BUNDLE=/root/office.tar", False),
        ("PVEGEN_BUNDLE=", True),
        ("PVEGEN_BUNDLE=; >/root/office.tar", False),
        (f"PVEGEN_BUNDLE=; rm {STICK}/office.tar", False),
    ],
)
def test_the_medium_is_given_or_beside_the_archive(console: Console, setup: str, is_found: bool) -> None:
    console.add_medium()
    console.write(f"{STICK}/office.tar")
    result = console.run_functions(f"folder=/root/office printed_mount_point={STICK}; {setup}\nfind_medium")
    assert result.stdout.split() == [STICK] * is_found


@pytest.mark.parametrize("setup", ["PVEGEN_BUNDLE=", f"package_folder={STICK}/"])
@pytest.mark.parametrize(("owner", "found"), [("office", f"{STICK}/office"), ("harbour", STICK)])
def test_the_medium_in_the_clusters_own_folder_comes_first(
    console: Console, setup: str, owner: str, found: str
) -> None:
    console.add_medium()
    for name in ("office.tar", f"{owner}/trixie/pvegen-medium", f"{owner}/trixie/update.list"):
        console.write(f"{STICK}/{name}")
    result = console.run_functions(f"folder=/root/office printed_mount_point={STICK}; {setup}\nfind_medium")
    assert result.stdout.strip().removesuffix("/") == found


@pytest.mark.parametrize(
    ("arguments", "status", "calls"),
    [("apply", 0, "plan check apply verify"), ("plan", 4, "plan"), ("check --only files", 4, ""), ("verify", 0, "")],
)
def test_only_a_node_that_lacks_a_package_uses_the_medium(
    console: Console, arguments: str, status: int, calls: str
) -> None:
    console.add_medium()
    console.write("/srv/pve2.lacks-packages", "exit 0")
    assert console.call(arguments).status == status
    assert console.list_events("--medium") == [f"pve2 {call} --medium" for call in calls.split()]
    assert console.list_copies() == []


@pytest.mark.parametrize("has_medium", [True, False])
def test_apply_works_without_a_usable_medium(console: Console, has_medium: bool) -> None:
    if has_medium:
        console.add_medium()
        console.fail("df")
    console.write("/srv/pve2.lacks-packages", "exit 0")
    result = console.call("apply --yes")
    assert result.status == 0 and ("pve2 cannot use the medium" in result.stdout) == has_medium
    assert console.list_events("apply") == ["pve1 apply", "pve2 apply"]


def test_a_node_that_needs_its_own_console_keeps_its_copy(console: Console) -> None:
    console.add_medium()
    console.write("/srv/pve2.lacks-packages", "exit 0")
    console.write("/srv/pve2.plan", "changes='change bridge network interfaces'")
    result = console.call("apply")
    assert result.status == 4 and f"sh /root/pve2.sh apply --ask --medium {COPY}\n" in result.stdout
    assert console.list_copies() == [COPIES["pve2"]]
