"""Provides the hosts on which pages run: a workstation with `pvegen`, and the nodes of the page's description."""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest
from sandbox.iso import get_default_system
from sandbox.requirements import require_sandbox
from scripts.nodes import Nodes
from scripts.support import ROOT, get_target, use_source_folder

from .runner import Console, Host, PageWorkstation

# The description that pages use unless they write their own.
DEFAULT_CLUSTER = Path(__file__).with_name("cluster.toml")
# A script learns the key of its login from the journal, which the sandbox lacks.
JOURNALCTL = """#!/bin/sh
case $* in *SYSLOG_IDENTIFIER=sshd*) tac /run/standin/log/sshd | tr -d '\\r' ;; *) exec /usr/bin/journalctl "$@" ;; esac
"""


@pytest.fixture
def page_workstation(tmp_path: Path) -> PageWorkstation:
    """Returns a workstation with the checkout's targets and examples, a description, an SSH key and `pvegen`."""
    made = PageWorkstation(tmp_path)
    made.install_pvegen()
    shutil.copytree(ROOT / "pvegen" / "targets", made.folder / "pvegen" / "targets")
    shutil.copytree(ROOT / "examples", made.folder / "examples")
    made.put("cluster.toml", DEFAULT_CLUSTER.read_bytes())
    key = str(made.home / ".ssh" / "id_ed25519")
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "alice", "-f", key], check=True)
    return made


@pytest.fixture
def nodes(page_workstation: PageWorkstation) -> Iterator[dict[str, Host]]:
    """Yields the nodes of the workstation's cluster.toml, created on first use. Without a sandbox, the test is
    skipped then.
    """
    with ExitStack() as stack:

        class LazyHosts(dict[str, Host]):
            def __missing__(self, name: str) -> Host:
                require_sandbox()
                text = (page_workstation.folder / "cluster.toml").read_text("utf-8")
                use_source_folder(page_workstation.folder)
                stack.callback(use_source_folder, None)
                made = stack.enter_context(Nodes(text, key=False, system=get_default_system(get_target(text))))
                page_workstation.nodes = made
                for node, box in made.node.items():
                    box.remove(f"/root/{node}.sh")
                    box.put("/usr/sbin/journalctl", JOURNALCTL, 0o755)
                    self[node] = Console(box)
                return self[name]

        yield LazyHosts()
