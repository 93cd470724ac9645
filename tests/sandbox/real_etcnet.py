"""The installed etcnet that PVEGEN_ETCNET names. Sandboxes run it in place of the mock."""

import os
from pathlib import Path

import pytest

VARIABLE = "PVEGEN_ETCNET"
MOCK = "etcnet"
"""The folder in tests/mocks that the real program replaces."""
INIT_SCRIPT = "/etc/rc.d/init.d/network"
REQUIRED = (INIT_SCRIPT, "/etc/net/scripts/functions", "/usr/sbin/ifup", "/usr/sbin/ifdown")
IGNORED = ("/usr/lib/systemd/", "/etc/sysconfig/")
"""The simulated system defines its own units and host settings."""
LINKS = {"/etc/init.d/network": INIT_SCRIPT}
UNIT = {"ExecStart": f"{INIT_SCRIPT} start", "ExecStop": f"{INIT_SCRIPT} stop"}
"""The commands of the package's network.service."""


def is_real() -> bool:
    """Returns whether sandboxes run real etcnet instead of the mock."""
    return bool(os.environ.get(VARIABLE))


def list_files() -> dict[str, Path]:
    """Returns {path on a node: file in the directory}. A node has /bin, /lib and /sbin below /usr."""
    top = Path(os.environ[VARIABLE])
    found = {}
    for file in sorted(top.rglob("*")):
        relative = file.relative_to(top)
        path = f"/usr/{relative}" if relative.parts[0] in ("bin", "lib", "sbin") else f"/{relative}"
        if file.is_file() and not path.startswith(IGNORED):
            found[path] = file
    return found


def check_directory() -> None:
    """Ends pytest with a usage error if the directory has no etcnet. Makes its path absolute, because tests change
    directory.
    """
    if not is_real():
        return
    top = Path(os.environ[VARIABLE]).resolve()
    os.environ[VARIABLE] = str(top)
    if top == Path("/"):
        fault = "is this machine's own root file system, but the tests need a directory with only etcnet"
    elif missing := sorted(set(REQUIRED) - list_files().keys()):
        fault = f"is not an installed etcnet: it lacks {', '.join(missing)}"
    else:
        return
    raise pytest.UsageError(f'ETCNET={top} {fault}. See "Real etcnet" in docs/development/lab.md.')
