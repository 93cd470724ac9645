"""The two ways to type a command at a site: on a workstation with ssh, or at a node's console."""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
from functools import lru_cache

from sandbox import Result
from sandbox.patience import LONGEST
from scripts import support
from scripts.nodes import ANSWERS, PASSWORD, get_root_key

from .description import format_description
from .site import Site

TIMEOUT = 300
CONSOLE_ANSWERS = {**ANSWERS, "Type yes:": "yes", "q: cancel": ""}
# pam_env reads that file.
_LOGIN = "stty rows 24 columns 9999; set -a; [ ! -f /etc/environment ] || . /etc/environment; set +a"
_build_scripts = lru_cache(maxsize=1)(support.build)


def prepare_workstation(site: Site) -> None:
    """Sets up the workstation's folder, with an ssh that knows no other hosts or keys."""
    folder = site.folder
    (folder / "key").touch(0o600)
    (folder / "key").write_text(get_root_key("workstation")[0])
    (folder / "config").write_text(
        f"IdentityFile {folder}/key\nIdentitiesOnly yes\nUserKnownHostsFile {folder}/known\n"
    )
    (folder / "ssh").touch(0o755)
    (folder / "ssh").write_text(f'#!/bin/sh\nexec /usr/bin/ssh -F {folder}/config "$@"\n')


def run_on_workstation(site: Site, command: str) -> Result:
    """Runs a pvegen command on the site's switch. The workstation knows the nodes' current host keys."""
    (site.folder / "cluster.toml").write_text(format_description(site.spec))
    with (site.folder / "known").open("w") as known:
        for name, node in site.running.items():
            key = node.read(f"{node.system.settings['ssh-dir']}/ssh_host_ed25519_key.pub")
            known.write(f"{site.spec.addresses[name]} {key}")
    words = [*shlex.split(command), "--no-lint"]
    if words[1] == "apply":
        words.append("--yes")
    done = subprocess.run(
        [*site.switch.enter(), sys.executable, "-m", *words],
        cwd=site.folder,
        env={**os.environ, "PATH": f"{site.folder}:{os.environ['PATH']}", "PYTHONPATH": str(support.ROOT)},
        input=f"{PASSWORD}\n",
        capture_output=True,
        text=True,
        timeout=TIMEOUT * LONGEST,
        check=False,
    )
    return Result(done.returncode, done.stdout, done.stderr)


def run_at_console(site: Site, name: str, command: str) -> Result:
    """Runs a command on a node's terminal, in the folder of its script, and agrees to every question.

    The terminal is so wide that each message is one line, as on the workstation.
    """
    node = site.nodes[name]
    if site.spec.has("access.console"):
        node.put(f"/root/{name}.sh", _build_scripts(format_description(site.spec))[name])
    return node.run(f"{_LOGIN}\n{command}", cwd="/root", answers=CONSOLE_ANSWERS, timeout=TIMEOUT)
