"""Boots the virtual machine for manual use, with a shell on this terminal and everything that the tests have.

Run `python -m lab.vm` with tests/ in PYTHONPATH. `exit` shuts the machine down; Ctrl-A x stops it at once.
"""

from __future__ import annotations

import subprocess
import sys
import tempfile
from pathlib import Path

from .image import ensure_image
from .machine import build_vm_command
from .requirements import find_missing_requirement
from .share import write_share


def main() -> int:
    """Returns QEMU's exit status, or 1 if the virtual machine cannot run here."""
    reason = find_missing_requirement()
    if reason is not None:
        print(reason, file=sys.stderr)
        return 1
    with tempfile.TemporaryDirectory(prefix="pvegen-vm-") as directory:
        share = Path(directory, "share.tar")
        write_share(share)
        words = build_vm_command(ensure_image(), share, "-serial", "mon:stdio", kernel="lab.shell")
        return subprocess.run(words, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
