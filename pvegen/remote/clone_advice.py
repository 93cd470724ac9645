"""The git command that may resolve a node's refusal of an outdated description."""

import subprocess
from pathlib import Path

from pvegen.remote import run_message
from pvegen.support.git import read_git_output


def advise_git_pull(folder: Path) -> list[str]:
    """Return a sentence on updating the clone that contains the folder, or none if it has nothing to pull from."""
    try:
        remotes = read_git_output(folder, "remote")
        is_shallow = read_git_output(folder, "rev-parse", "--is-shallow-repository").strip() == "true"
    except OSError, subprocess.SubprocessError:
        return []
    if not remotes:
        return []
    return [run_message("pull_shallow_clone" if is_shallow else "pull_clone")]
