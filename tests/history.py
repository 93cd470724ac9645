"""The last release, from the history of this clone: what today's pvegen is compared with."""

from __future__ import annotations

import subprocess
from pathlib import Path

LAST_RELEASE = "6464c695"


def check_out_release(folder: Path) -> Path:
    """Makes FOLDER, with the sources of the last release."""
    subprocess.run(["git", "clone", "--quiet", "--no-checkout", Path(__file__).parents[1], folder], check=True)
    subprocess.run(["git", "-C", folder, "checkout", "--quiet", LAST_RELEASE], check=True)
    return folder
