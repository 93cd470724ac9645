"""Runs functions of a node script in the middle of `apply`, to test the checks right before a destructive command."""

from __future__ import annotations

from pathlib import Path

from helpers.runtime_support import read_chapters, run_runtime

# All requirements have been met. Commands are printed instead of run.
APPLYING = """
line_break='
'
call=apply phase=want node=pve1 cluster=mypve step=test changes=0 is_planning='' plan_from='' on_change='' log='' undo=''
run() { shift; echo "run $*"; }
stop() { echo "stop $1"; exit; }
differs() { if [ "$1" = --fault ]; then shift 3; fi; shift 3; "$@"; }
note() { :; }
same() { :; }
"""


def run_during_apply(folder: Path, commands: str, *chapters: str) -> list[str]:
    """Runs shell commands in the folder, and returns their output: "run COMMAND" and "stop REASON" lines.

    The chapters see the subfolders "pve" and "corosync" as those of /etc, and "config.db" as the database of pmxcfs.
    """
    functions = read_chapters(*chapters).replace("/etc/pve", f"{folder}/pve")
    functions = functions.replace("/etc/corosync", f"{folder}/corosync")
    functions = functions.replace("/var/lib/pve-cluster", str(folder))
    return run_runtime(f"{functions}{APPLYING}cd {folder} || exit\nstate_dir=$PWD/state\n{commands}").splitlines()
