"""A sandbox with ALT's apt-repo: the mock, or the real Perl script if PVEGEN_APT_REPO names it."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from sandbox import Sandbox
from sandbox.systems import load_system

MAIN_LIST, EXTRA_LIST = "/etc/apt/sources.list", "/etc/apt/sources.list.d/extra.list"
PRIORITY_MACRO = "/etc/rpm/macros.d/priority_distbranch"


def format_repositories(branch: str) -> list[str]:
    """Return the lines of a local mirror. Its host name contains the name of a branch."""
    return [
        f"rpm [{branch}] http://ftp9.office/ALTLinux {branch}/branch/{part} classic" for part in ("x86_64", "noarch")
    ]


@contextmanager
def open_sandbox() -> Iterator[Sandbox]:
    """The real script needs ALT's /bin/sh, bash, and reads its paths from apt-config, for which Debian's serves."""
    program = Path(os.environ.get("PVEGEN_APT_REPO") or Path(__file__).parent / "altpackages.py")
    with Sandbox(
        "alt-p10",
        sh="bash",
        held=list(load_system("alt-p10").units),
        files={"/usr/bin/apt-repo": (program.read_bytes(), 0o755)},
    ) as box:
        yield box


def reset_repositories(box: Sandbox) -> None:
    """Give the node one p9 repository in each list, and nothing else."""
    main, extra = format_repositories("p9")
    box.run(
        f"rm -rf /etc/apt /etc/rpm; mkdir -p /etc/apt/sources.list.d /etc/apt/apt.conf.d /etc/rpm/macros.d\n"
        f"printf '%s\\n' '# mirror' '{main}' >{MAIN_LIST}; echo '{extra}' >{EXTRA_LIST}"
    ).check()


def list_repositories(box: Sandbox) -> list[str]:
    return box.run("apt-repo list").check().stdout.splitlines()
