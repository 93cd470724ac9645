"""A ShellRunner node with an empty store and the file FILE, and the states that this file can have later."""

from __future__ import annotations

from hashlib import sha256
from pathlib import Path

from helpers.shell_cases import STORE, Case, Files, write_files
from helpers.shell_runner import ShellRunner

FILE = "/etc/site"
FIRST = f"first{FILE}"
PATHS = f"{STORE}/paths"
HEADING = "# STEP SERVICE SHA-256 PATH\n"
REJECTING_SSHD = f"sshd_config={FILE}; sshd_accepts() {{ false; }}"
_SETUP = "look_at_unit() { :; }; unit_load=loaded unit_active=active unit_state=idle unit_file=enabled"


def format_paths(*writers: str) -> str:
    """Returns the store's list of paths after FILE was written. Each writer is "STEP SERVICE"."""
    checksum = sha256(b"ours\n").hexdigest()
    return HEADING + "".join(f"{writer} {checksum} {FILE}\n" for writer in writers or ["test -"])


CREATED: Files = {FILE: "ours\n", f"{STORE}/written{FILE}": "ours\n", PATHS: format_paths()}
WRITTEN: Files = {**CREATED, f"{STORE}/{FIRST}": "old\n"}
EDITED: Files = {**WRITTEN, FILE: "edited\n"}
DIRECTORY: Files = {**WRITTEN, FILE: None, f"{FILE}/notes": ""}


def check_file_case(folder: Path, case: Case) -> None:
    shell = ShellRunner(folder)
    write_files(shell, {FILE: "old\n", PATHS: HEADING, f"{STORE}/units": ""})
    shell.get_path(f"{STORE}/pending").mkdir()
    shell.record("diff3")
    shell.mock("lsattr")
    shell.mock("systemctl")
    case.check(shell, _SETUP, ["systemctl"])
