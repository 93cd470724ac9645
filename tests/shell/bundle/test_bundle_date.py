"""all_nodes.sh and verify-bundle read a signed date alike, and an older bundle changes no node."""

from __future__ import annotations

import hashlib
import random
import subprocess
from pathlib import Path

import pytest
from helpers.all_nodes_support import run_all_nodes

from pvegen.bundle import date, signature
from pvegen.bundle.archive import pack_tar
from pvegen.bundle.contents import Bundle
from pvegen.messages.errors import UserError
from pvegen.node_output.cluster_report import load_report
from pvegen.output.manifest import compute_sha256sums
from pvegen.runbook.bundle_commands import MEDIUM

pytestmark = [pytest.mark.needs("ssh-keygen"), pytest.mark.not_quick]

ARCHIVE = pack_tar(Bundle("office", {"SHA256SUMS": compute_sha256sums({"pve1.sh": b"script"})}))
EARLIER, SIGNED, LATER = "2025-12-31T23:59:59Z", "2026-01-01T00:00:00Z", "2026-01-01T00:00:01Z"
OTHER_SIGNER = r"SHA256:abc $(exit) `id` %s \n Tom Z"
CONSOLE = """
PVEGEN_BUNDLE=/media/office.tar folder=$PWD/office date_record=$PWD/record printed_mount_point=$PWD/usb
commit_record=$PWD/commits local_record_folder=$PWD/node
mkdir -p node
ln -s -f nodes/pve2 local
withdraw_earlier_results() { :; }
format_same_command() { :; }
"""


class Console:
    """Has the files that the launcher leaves for all_nodes.sh, and the cluster's record."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        for name in ("anna", "boris"):
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / name], check=True)
        [self.undated] = signature.create_signatures([ARCHIVE], folder / "anna")
        self.dated = self.undated + self.sign_date("anna", ARCHIVE)
        (folder / ".tar").write_bytes(ARCHIVE)

    def sign_date(self, key: str, data: bytes, commit: str = "uncommitted") -> bytes:
        line = f"pvegen-date 1 {hashlib.sha256(data).hexdigest()} {SIGNED} {commit}\n".encode()
        return line + signature.create_signatures([line], self.folder / key)[0]

    def run(self, content: bytes, recorded: str = EARLIER, setup: str = "") -> tuple[int, str]:
        """Returns the exit status, and the time that is recorded afterwards."""
        (self.folder / ".sig").write_bytes(content)
        files = {"record": f"{recorded} {OTHER_SIGNER}\n", "office/pve1.sh": "script"}
        done = run_all_nodes(self.folder, f"{CONSOLE}{setup}\ncheck_bundle_date; record_bundle_date", files)
        self.output = done.stdout + done.stderr
        return done.returncode, (self.folder / "record").read_text().split()[0]

    def verify_on_workstation(self, content: bytes) -> str:
        first, date_block = signature.split_signature_file(content)
        return date.verify_date("sig", ARCHIVE, date_block, signature.extract_signer_key("sig", first))


@pytest.fixture
def console(tmp_path: Path) -> Console:
    return Console(tmp_path)


def test_an_older_bundle_needs_take_back_which_resets_the_record(console: Console) -> None:
    for call in ("apply", "update"):
        assert console.run(console.dated, LATER, f"call={call}") == (1, LATER)
        assert "00:00:00 UTC by SHA256:" in console.output and f"00:00:01 UTC by {OTHER_SIGNER}\n" in console.output
        assert console.run(console.dated, LATER, f"call={call} overrides=' --take-back'") == (0, SIGNED)
    assert console.run(console.dated, LATER, "call=verify") == (0, LATER) and OTHER_SIGNER in console.output


def test_only_apply_advances_the_record(console: Console) -> None:
    assert console.run(console.dated, EARLIER) == console.run(console.dated, SIGNED) == (0, SIGNED)
    assert console.run(console.dated, EARLIER, "call=update") == (0, EARLIER)


def test_a_missing_date_and_a_damaged_record_only_warn(console: Console) -> None:
    assert console.run(console.undated, LATER) == (0, LATER) and "Warning" in console.output
    assert console.run(console.dated, "nonsense") == (0, SIGNED) and "Warning" in console.output


def test_the_node_keeps_the_date_while_etc_pve_is_unavailable(console: Console) -> None:
    local_record = console.folder / "node/record"
    assert console.run(console.dated, EARLIER, "rm local") == (0, EARLIER)
    assert local_record.read_text().startswith(SIGNED) and "Warning" not in console.output
    assert console.run(console.dated, EARLIER) == (0, SIGNED) and not local_record.exists()
    assert console.run(console.dated, EARLIER, "is_cluster=''") == (0, SIGNED) and local_record.exists()

    local_record.write_text(f"{LATER} {OTHER_SIGNER}\n")
    assert console.run(console.dated, EARLIER) == console.run(console.dated, EARLIER, "rm local") == (1, EARLIER)
    assert console.run(console.dated, EARLIER, "rm -r local node")[0] == 0 and "Warning" in console.output


def pack_commit(time: str, suffix: str = "") -> str:
    """Returns the commands that give the unpacked bundle this unsigned date."""
    return f"""
        echo pvegen-commit 1 {time} {"a1" * 20} {suffix} >office/COMMIT.txt
        (cd office && sha256sum COMMIT.txt >SHA256SUMS)
    """


def test_an_older_unsigned_bundle_needs_take_back(console: Console) -> None:
    def run(time: str, setup: str = "") -> tuple[int, str]:
        status, signed_time = console.run(b"", EARLIER, pack_commit(time) + setup)
        assert signed_time == EARLIER
        return status, (console.folder / "commits").read_text().split()[0]

    assert run(SIGNED) == run(SIGNED) == (0, SIGNED)
    assert run(LATER, "call=update") == (0, SIGNED)
    assert run(LATER) == (0, LATER)
    assert run(SIGNED) == run(SIGNED, "call=update") == (1, LATER) and "a1a1a1a1a1a1" in console.output
    assert run(SIGNED, "call=verify") == (0, LATER)
    assert run(LATER, "echo >>office/COMMIT.txt") == (1, LATER)
    # The file of an earlier bundle may remain in the folder.
    assert run(SIGNED, ": >office/SHA256SUMS") == (0, LATER) and "Warning" in console.output
    assert run(SIGNED, "overrides=' --take-back'") == (0, SIGNED)


def test_an_older_bundle_with_uncommitted_changes_is_refused(console: Console) -> None:
    assert console.run(b"", EARLIER, pack_commit(SIGNED))[0] == 0
    assert console.run(b"", EARLIER, pack_commit(SIGNED, "uncommitted"))[0] == 0
    assert console.run(b"", EARLIER, pack_commit(EARLIER, "uncommitted"))[0] == 1
    assert "with uncommitted changes" in " ".join(console.output.split())


def test_signed_uncommitted_changes_supersede_their_commit(console: Console) -> None:
    assert console.run(console.dated, EARLIER, pack_commit(EARLIER, "uncommitted")) == (0, SIGNED)
    assert console.run(b"", SIGNED, pack_commit(EARLIER)) == (1, SIGNED)


def test_an_unsigned_date_never_blocks_a_signed_bundle(console: Console) -> None:
    assert console.run(b"", EARLIER, pack_commit("2099-01-01T00:00:00Z")) == (0, EARLIER)
    assert console.run(console.dated, EARLIER, pack_commit(EARLIER)) == (0, SIGNED)
    # The same commit is accepted without its later signature, and an earlier one is not.
    assert console.run(b"", SIGNED, pack_commit(EARLIER)) == (0, SIGNED)
    assert console.run(b"", SIGNED, pack_commit("2025-01-01T00:00:00Z")) == (1, SIGNED)


def test_an_unsigned_bundle_is_compared_with_the_signature_if_no_commit_is_recorded(console: Console) -> None:
    assert console.run(b"", LATER, pack_commit(SIGNED)) == (1, LATER)


def test_an_unpacked_bundle_has_only_the_date_of_its_own_archive(console: Console) -> None:
    unpacked = "PVEGEN_BUNDLE=''; cp .tar office.tar; cp .sig office.tar.sig; is_safe_for_report() { :; }\n"
    assert console.run(console.dated, EARLIER, unpacked) == (0, SIGNED)
    for fault in ("echo other >office/pve1.sh", "rm office.tar", "is_safe_for_report() { false; }"):
        assert console.run(console.dated, EARLIER, unpacked + fault) == (0, EARLIER)


def test_an_older_bundle_is_refused_when_unpacked_as_printed(console: Console) -> None:
    unpacked = """
        PVEGEN_BUNDLE=''
        mkdir usb; cp .tar usb/office.tar; cp .sig usb/office.tar.sig
        is_safe_for_report() { :; }
    """
    assert console.run(console.dated, LATER, unpacked) == (1, LATER) and OTHER_SIGNER in console.output
    assert run_all_nodes(console.folder, 'echo "$printed_mount_point"').stdout == f"{MEDIUM}\n"


def test_the_report_carries_the_signed_commit(console: Console) -> None:
    write_report = """
        signed_commit='' is_interrupted=yes reviewed_report=''
        save_report() { report_path=office.report; pack_report >"$report_path"; }
        print_progress_line() { :; }
        trap write_report EXIT
    """
    commit = "a1" * 20
    for content, expected in (
        (console.undated + console.sign_date("anna", ARCHIVE, commit), commit),
        (console.undated, ""),
    ):
        assert console.run(content, setup=write_report)[0] == 0
        report = load_report(console.folder / "office.report")
        assert report and report.commit == expected


def test_a_signature_saved_by_an_editor_has_the_same_date(console: Console) -> None:
    for line_end, encoding in (("\r\n", "utf-8-sig"), ("\r\n", "utf-16"), (" \n\n\t", "ascii")):
        saved = console.dated.decode().strip().replace("\n", line_end).encode(encoding)
        assert console.run(saved) == (0, SIGNED)
        assert console.output == console.verify_on_workstation(saved) + "\n"


def test_a_damaged_or_foreign_date_is_refused(console: Console) -> None:
    contents = [
        console.undated + console.sign_date("boris", ARCHIVE),
        console.undated + console.sign_date("anna", b"another archive"),
        console.dated.replace(SIGNED.encode(), LATER.encode()),
        console.dated.replace(b"\npvegen-date", b"pvegen-date"),
    ]
    for position in random.Random(1).sample(range(len(console.undated) + 1, len(console.dated) - 1), 6):
        contents += [console.dated[:position], console.dated[:position] + b"!" + console.dated[position + 1 :]]
    for content in contents:
        assert console.run(content, setup="overrides=' --take-back'") == (1, EARLIER), content
        with pytest.raises(UserError):
            console.verify_on_workstation(content)
