"""A medium is unsigned input: which files and names a node takes from it, and which options it reports."""

from __future__ import annotations

import random
import re
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library, write_files
from helpers.shell_runner import ShellRunner
from helpers.update_support import build_script

pytestmark = pytest.mark.not_quick

ENTRY = "deb [trusted=yes] file:/usb/trixie/system trixie-updates main contrib"
KEY = "/usr/share/keyrings/debian-archive-keyring.gpg"
OWN_OPTIONS = f"check-valid-until=false target=Packages signed-by={KEY}"


def convert(folder: Path, text: str, awk: str = AWKS[0]) -> list[str]:
    write_files(folder, {"trixie/update.list": text})
    return run_library(f"print_medium_entries {folder} trixie/update.list /copy 2>/dev/null || echo refused", awk=awk)


@pytest.mark.parametrize("awk", AWKS)
def test_only_valid_names_are_taken_from_a_source_file(tmp_path: Path, awk: str) -> None:
    expected = f"deb [{OWN_OPTIONS}] file:/copy/trixie/system trixie-updates main contrib"
    assert convert(tmp_path, f"# Comment\r\n{ENTRY}\r\n", awk) == [expected]
    assert convert(tmp_path, "", awk) == ["refused"]
    for valid, invalid in (
        ("deb ", "deb-src "), ("deb ", "dep "), ("file:", "copy:"), ("/system", "/mirror"), ("/trixie/", "/forky/"),
        ("trixie-updates", "sid"), ("-updates", "/../x"), ("contrib", "../x"), (" main contrib", ""),
    ):  # fmt: skip
        assert convert(tmp_path, f"{ENTRY}\n{ENTRY.replace(valid, invalid)}\n", awk) == ["refused"]


def test_a_damaged_entry_is_refused_or_gets_only_our_options(tmp_path: Path) -> None:
    generator = random.Random(1)
    start = re.escape(f"deb [{OWN_OPTIONS}] file:/copy/trixie/system trixie")
    for _ in range(40):
        position = generator.randrange(len(ENTRY))
        noise = "".join(generator.choices('[]/.%"#= \t\\a', k=2))
        [line] = convert(tmp_path, ENTRY[:position] + noise + ENTRY[position:])
        assert re.fullmatch(rf"refused|{start}[\w.-]*([ /]\w[\w.-]*)*/?", line)


def test_only_regular_files_of_complete_releases_are_listed(tmp_path: Path) -> None:
    listed = ["trixie/pvegen-medium", "trixie/system/dists/trixie/InRelease", "trixie/system/pool/a+b_1~2_all.deb"]
    others = ["trixie/system/key.gpg", "trixie/system/a b.deb", "trixie/drivers/a.deb", "bookworm/pvegen-medium"]
    others += ["forky/update.list", "old copy/pvegen-medium", "old copy/update.list"]
    write_files(tmp_path, dict.fromkeys(listed + others, ""))
    commands = f"is_pvegen_medium {tmp_path} || echo incomplete; list_medium_files {tmp_path}"
    assert run_library(commands) == ["incomplete"]
    write_files(tmp_path, {"trixie/update.list": ""})
    (tmp_path / "trixie/system/link.deb").symlink_to("key.gpg")
    (tmp_path / "stable").symlink_to("trixie")
    assert run_library(commands) == listed


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    runner = ShellRunner(tmp_path, build_script(tmp_path, target="pve-9"))
    runner.mock("uname", "echo pve1")
    return runner


def test_an_update_names_the_options_that_bypass_the_nodes_keys(shell: ShellRunner) -> None:
    for name, options, named in (
        ("a.list", f"arch=amd64 trusted=no {OWN_OPTIONS}", ""),
        ("a.list", " arch=amd64 trusted=yes ", "trusted=yes"),
        ("a.list", f"signed-by={KEY},/usb/key", f"signed-by={KEY},/usb/key"),
        ("a.list", "signed-by=/etc/apt/../../usb/key", "signed-by=/etc/apt/../../usb/key"),
        ("a.sources", f"Signed-By:\n {KEY}", ""),
        ("a.sources", "Trusted: yes", "trusted=yes"),
        ("a.sources", "Signed-By:\n -----BEGIN PGP PUBLIC KEY BLOCK-----", "signed-by"),
    ):
        text = f"deb [{options}] file:/usb ./\n" if name == "a.list" else f"Types: deb\nURIs: file:/usb\n{options}\n"
        for line_end in ("\n", "\r\n"):
            path = shell.write(f"/mnt/usb/{name}", text.replace("\n", line_end))
            output = shell.run("source_dir=/mnt/usb; list_unsafe_options").output
            assert output == (named and f"{named} in /mnt/usb/{name}\n")
        path.unlink()


def test_an_update_names_a_mount_point_that_apt_cannot_enter(shell: ShellRunner) -> None:
    shell.write("/mnt/usb/site/a.list").parent.chmod(0o755)
    shell.get_path("/mnt/usb").chmod(0o700)
    for error, is_named in (("File not found", True), ("Bad signature", False)):
        output = shell.run(f"source_dir=/mnt/usb/site; describe_apt_error 'E: {error}'").output
        assert ("chmod a+rx /mnt/usb," in output) == is_named


def test_a_node_without_a_package_database_prints_no_package_data(shell: ShellRunner) -> None:
    result = shell.run("print_package_data")
    assert (result.status, result.stdout) == (1, "")


def test_no_folder_is_blamed_if_all_are_open() -> None:
    assert run_library("find_private_folder /usr/share 'File not found' || echo none") == ["none"]


def test_only_the_workstation_is_advised_to_fetch_the_report_over_ssh(shell: ShellRunner) -> None:
    for caller, command in (
        ("", "pvegen-bundle FILE verify"),
        ("PVEGEN_MARKERS=yes", "pvegen update --report small.report"),
        ("PVEGEN_MARKERS=yes PVEGEN_CONSOLE=pve1", "pvegen-bundle FILE verify"),
    ):
        assert command in shell.run(f"{caller}\nadvise_new_medium").stdout
