"""What describes a node: what a beginner writes, or what `pvegen import` does with one addition."""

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
    """pvegen has refused to describe the node, or to build what describes it; the text is what it said."""


def imported(box: Sandbox) -> str:
    """The description that `pvegen import` makes of a running node."""
    with tempfile.TemporaryDirectory() as folder:
        _pvegen(folder, "probe", "-o", "probe.sh")
        Path(folder, "facts").write_text(box.run(Path(folder, "probe.sh").read_text()).stdout)
        _pvegen(folder, "import", "facts", "-o", "cluster.toml")
        return Path(folder, "cluster.toml").read_text()


def script(description: str, source: Path = PROJECT) -> str:
    """The script of the node pve1, by the pvegen in the folder SOURCE."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "cluster.toml").write_text(description)
        _pvegen(folder, "build", "--no-lint", "cluster.toml", "-o", "dist", source=source)
        return next(Path(folder, "dist").rglob("pve1.sh")).read_text()


def _pvegen(folder: str, *words: str, source: Path = PROJECT) -> None:
    """Runs pvegen in a folder."""
    call = [sys.executable, "-m", "pvegen", *words]
    path = {**os.environ, "PYTHONPATH": str(source)}
    done = subprocess.run(call, cwd=folder, env=path, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Refused((done.stderr + done.stdout).strip())


def merged(description: str, addition: str) -> str:
    """A description with an addition: its keys win, its lists are appended; it says of the first node what it says."""
    import tomli_w  # the virtual machine of the lab has none, and imports nothing

    return tomli_w.dumps(_merged(tomllib.loads(description), tomllib.loads(addition)))


def _merged(old: dict[str, Any], new: dict[str, Any]) -> dict[str, Any]:
    found = dict(old)
    for key, value in new.items():
        if key == "node":
            found[key] = [_merged(old[key][0], value[0]), *old[key][1:]]
        elif isinstance(value, dict):
            found[key] = _merged(old.get(key, {}), value)
        elif isinstance(value, list):
            found[key] = [*old.get(key, []), *value]
        else:
            found[key] = value
    return found
