"""A rollback tells pvecm's edit of sshd_config from an administrator's (setup_sshd_config in PVE::Cluster::Setup)."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.runtime_support import run_runtime

pytestmark = pytest.mark.not_quick

YES = "PermitRootLogin yes\n"
MATCH = "Match Address 10.0.0.0/24\n"
BLOCK = '# BEGIN pvegen office: root login\n"PermitRootLogin" no\n# END pvegen office: root login\n'

# The text before and after pvecm's edit. The names say which versions of pve-cluster make it.
PVECM_EDITS = {
    "all: a comment": ("Port 22\n#PermitRootLogin no\nUsePAM yes\n", f"Port 22\n{YES}UsePAM yes\n"),
    "all: the first of two lines": ("#PermitRootLogin no\nPermitRootLogin no\n", f"{YES}PermitRootLogin no\n"),
    "all: no line": ("Port 22\n", f"Port 22\n{YES}"),
    "old: an indented line": ("\tPermitRootLogin no\n", f"\tPermitRootLogin no\n{YES}"),
    "old: after a Match block": (f"Port 22\n{MATCH}", f"Port 22\n{MATCH}{YES}"),
    "9.1.16: an indented line": ("\tPermitRootLogin no\nPort 22\n", f"{YES}Port 22\n"),
    "9.1.16: lower case": ("permitrootlogin=no\n", YES),
    "9.1.16: a comment with a space": ("# PermitRootLogin no\nPermitRootLogin no\n", f"{YES}PermitRootLogin no\n"),
    "9.1.16: before a Match block": (f"Port 22\n{MATCH}", f"Port 22\n{YES}{MATCH}"),
    "9.1.16: despite a Match block": (f"PermitRootLogin no\n{MATCH}{YES}", f"{YES}{MATCH}{YES}"),
}
MANUAL_EDITS = {
    "a Match block after the installer's line": (YES, f"{YES}{MATCH}{YES}"),
    "another line beside an old Match block": (f"{MATCH}{YES}", f"Port 22\n{MATCH}{YES}"),
    "a second Match block": (f"{MATCH}{YES}", f"{MATCH}{YES}Match Address 10.1.0.0/24\n{YES}"),
    "another value": ("#PermitRootLogin no\n", "PermitRootLogin prohibit-password\n"),
}


def read_foreign_text(folder: Path, last: str, present: str) -> str:
    (folder / "last").write_text(last)
    (folder / "config").write_text(BLOCK + present)
    return run_runtime(f"""cluster=office sshd_config={folder}/config line_break='\n'
        print_foreign_text {folder}/config {folder}/last""")


@pytest.mark.parametrize("name", PVECM_EDITS)
def test_the_edit_of_pvecm_is_reverted(tmp_path: Path, name: str) -> None:
    before, after = PVECM_EDITS[name]
    assert read_foreign_text(tmp_path, before, after) == before


@pytest.mark.parametrize("name", MANUAL_EDITS)
def test_a_manual_edit_is_kept(tmp_path: Path, name: str) -> None:
    before, after = MANUAL_EDITS[name]
    assert read_foreign_text(tmp_path, before, after) == after
