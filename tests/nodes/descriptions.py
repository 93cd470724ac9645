"""Imports a node's description, merges an addition into it, and builds its script."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path
from typing import Any

from sandbox import Sandbox

PROJECT = Path(__file__).parents[2]


class Refused(Exception):
    """pvegen has refused to import the node or to build its description. The message is pvegen's output."""


def import_description(box: Sandbox) -> str:
    """Returns the description that `pvegen import` writes for a running node."""
    with tempfile.TemporaryDirectory() as folder:
        _run_pvegen(folder, "probe", "-o", "probe.sh")
        Path(folder, "facts").write_text(box.run(Path(folder, "probe.sh").read_text()).stdout)
        _run_pvegen(folder, "import", "facts", "-o", "cluster.toml")
        return Path(folder, "cluster.toml").read_text()


def build_script(description: str, source: Path = PROJECT) -> str:
    """Returns the script of the node pve1, built by the pvegen in the folder SOURCE."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "cluster.toml").write_text(description)
        _run_pvegen(folder, "build", "--no-lint", "cluster.toml", "-o", "dist", source=source)
        return next(Path(folder, "dist").rglob("pve1.sh")).read_text()


def _run_pvegen(folder: str, *words: str, source: Path = PROJECT) -> None:
    """Runs pvegen in a folder."""
    call = [sys.executable, "-m", "pvegen", *words]
    path = {**os.environ, "PYTHONPATH": str(source)}
    done = subprocess.run(call, cwd=folder, env=path, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Refused((done.stderr + done.stdout).strip())


def merge_addition(description: str, addition: str) -> str:
    """Merges an addition into a description. Its keys win, its lists are appended, and its node applies to the first
    node.
    """
    import tomli_w  # the lab's virtual machine lacks this module, and never imports a node

    return tomli_w.dumps(_merge_tables(tomllib.loads(description), tomllib.loads(addition)))


def _merge_tables(old: dict[str, Any], new: dict[str, Any]) -> dict[str, Any]:
    found = dict(old)
    for key, value in new.items():
        if key == "node":
            found[key] = [_merge_tables(old[key][0], value[0]), *old[key][1:]]
        elif isinstance(value, dict):
            found[key] = _merge_tables(old.get(key, {}), value)
        elif isinstance(value, list):
            found[key] = [*old.get(key, []), *value]
        else:
            found[key] = value
    return found
