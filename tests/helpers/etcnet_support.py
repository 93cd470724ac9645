"""Runs a node script's etcnet merge on files in a temporary folder."""

from __future__ import annotations

import functools
import re
import shutil
import tempfile
from collections.abc import Mapping
from pathlib import Path

from helpers import workstation
from helpers.awk_support import AWKS
from helpers.runtime_support import run_runtime

DESCRIPTION = """\
format = 3
[cluster]
name = "alone"
target = "alt-p9"
domain = "example.org"
[network]
{network}
[[node]]
name = "pve1"
"""


@functools.cache
def build_network_variables(node: str, network: str) -> str:
    """Return the part of a script that defines its network. The arguments are further lines of those two tables."""
    if "nic =" not in node:
        node = node.replace("\n", '\nnic = "eth0"\n', 1)
    if "gateway =" not in network:
        network += '\ngateway = "10.0.0.1"'
    with tempfile.TemporaryDirectory() as folder:
        view = workstation.load_view_from_text(DESCRIPTION.format(network=network) + node, Path(folder))
        script = workstation.render_scripts(view)[0].head
    pattern = r"^network_interfaces=[^\n]*\n|^network_state='[^']*'\n|^network_file\(\) \{.*?\n\}\n"
    return "".join(re.findall(pattern, script, re.M | re.S))


def write_files(files: Mapping[str, str], folder: Path) -> None:
    """Make these files the only content of the folder."""
    shutil.rmtree(folder, ignore_errors=True)
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def run_merge(variables: str, files: Mapping[str, str], folder: Path, output: str, awk: str = AWKS[0]) -> list[str]:
    """Return the lines that `new_network OUTPUT` prints for these files."""
    write_files(files, folder)
    return run_runtime(f"{variables}\nnew_network {output}", awk=awk, ifaces=str(folder)).splitlines()


def parse_files(lines: list[str], before: Mapping[str, str]) -> dict[str, str]:
    """Return the files in the output of the merge, and check that it marks exactly the unchanged ones."""
    files: dict[str, str] = {}
    marks = set()
    for line in lines:
        name, colon, text = line.partition(":")
        if colon:
            files[name] = f"{files.get(name, '')}{text}\n"
        else:
            marks.add(name)
    assert marks == {f"{name} unchanged" for name, text in files.items() if before.get(name) == text}
    return files


def select_unedited(files: Mapping[str, str]) -> dict[str, str]:
    """Return the files that the merge only reads."""
    return {name: text for name, text in files.items() if name.startswith("default/") or ".d/" in name}
