"""Runs functions of all_nodes.sh on text. No node is contacted."""

from __future__ import annotations

import subprocess
from functools import cache
from pathlib import Path

from helpers.library_support import write_files
from pvegen.compose.all_nodes import ALL_NODES
from pvegen.shell.render import Renderer

STATE = """
results=$PWD here=pve2 call=apply only='' has_started='' own_command=DRIVER new_nodes='' undescribed_members=''
selected_nodes=$described_nodes described_members=$described_nodes named_nodes='' overrides=''
on_node() { exit 99; }
log_in() { exit 99; }
finish() { echo "$@"; exit; }
print_wrapped() { printf '%s\\n' "$@"; }
"""


@cache
def render_functions(cluster: str = "office") -> str:
    """Returns the script for pve1 and pve2, without the line that starts it."""
    values = {"cluster": cluster, "is_cluster": True, "nodes": ["pve1", "pve2"], "addresses": ["pve1=", "pve2="]}
    values |= {"joined_members": ["pve2=pve1"], "host_keys": [], "by_api": False, "admits_keys": True}
    values |= {"join_minutes": 13, "apply_minutes": 45, "secret_versions": [], "qdevice_address": ""}
    return Renderer().render_auxiliary_script(ALL_NODES, values).rpartition('main "$@"')[0]


def run_all_nodes(folder: Path, commands: str, files: dict[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    write_files(folder, files or {})
    script = render_functions() + STATE + commands
    return subprocess.run(["sh"], input=script, cwd=folder, capture_output=True, text=True, check=False)
