"""Helpers that run the comparison functions of node scripts on configuration files in PVE's own format."""

from __future__ import annotations

import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from helpers.workstation import get_renderer
from pvegen import targets
from pvegen.compose import plan_node_scripts
from pvegen.describe.load import load_description
from pvegen.shell.library import link_library

TESTS = Path(__file__).resolve().parents[1]
sys.path.append(str(TESTS / "mocks" / "pve" / "usr" / "lib" / "standin"))

FUNCTIONS = (
    "list_cron_jobs", "cluster_values", "value_of", "thing_is", "has_assigned_role", "read_assigned_roles", "is_word", "claim_job_line",
    "list_present_values", "list_default_values", "print_object_values", "set_object_file", "is_making_plan",
    "hide_undescribed_notes",
)  # fmt: skip


def decode_arguments(has: list[str]) -> dict[str, str]:
    """Returns a step's KEY=VALUE arguments as PVE's commands receive them for a new object, with text decoded."""
    from pve.sections import decode_text

    return {name.rstrip("+?:"): decode_text(value) for name, _, value in (word.partition("=") for word in has)}


def load_view(text: str) -> Any:
    """Returns the derived view of a description, or raises AssertionError with its errors."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "x.toml")
        path.write_text(text, "utf-8")
        loaded = load_description(path)
    assert loaded.view is not None, [(diagnostic.code, diagnostic.facts) for diagnostic in loaded.diagnostics]
    return loaded.view


def plan_step_values(text: str) -> dict[str, dict[str, Any]]:
    """Returns the values of each step of the description's first node, by step name."""
    seen = load_view(text)
    first = plan_node_scripts(seen, targets.load_builtin_target(seen.description.cluster.target))[0]
    return {step.name: step.values for step in first.steps}


def extract_functions(text: str) -> str:
    """Returns the runtime functions that compare values, from the script of the description's first node."""
    seen = load_view(text)
    script = (
        get_renderer()
        .render_script(plan_node_scripts(seen, targets.load_builtin_target(seen.description.cluster.target))[0])
        .text
    )
    found = [re.search(rf"^{name}\(\) \{{\n.*?^\}}\n", script, re.M | re.S) for name in FUNCTIONS]
    old = "old_jobs=list_cron_jobs\n" if "\nold_jobs=" in script else ""
    declared = "".join(
        re.findall(
            r"""^(?:harmless_options=".*?"|option_defaults='.*?'|awk_(?:harmless|present_values)='.*?^[^\n]*')\n""",
            script,
            re.M | re.S,
        )
    )
    functions = "".join(one[0] for one in found if one)
    functions += "is_key_recorded() {\n    true\n}\n"  # as after a first apply
    return old + declared + (link_library(functions) + functions).replace("/etc/pve", "$folder")


def format_folder_assignment(folder: Path) -> str:
    """Returns the shell line that makes the functions read `folder` instead of /etc/pve."""
    return f"folder={shlex.quote(str(folder))}"


def list_differences(shell: str, cases: Iterable[tuple[Path, str, list[str]]]) -> list[str]:
    """Returns one line per difference between a folder's files and an object's KEY=VALUE settings.

    All cases run in one shell.
    """
    lines = []
    for folder, thing, words in cases:
        lines.append(
            f"{format_folder_assignment(folder)} thing={shlex.quote(thing)} thing_create={'x' if thing == 'options' else ''}"
        )
        lines.append('value_of "$thing" type || echo "$thing: not there"')
        lines.append(f'thing_is {shlex.join(words)} || echo "$thing: $thing_lacks"')
    return run_shell(shell, lines)


def run_shell(shell: str, lines: list[str]) -> list[str]:
    """Runs shell lines that call the extracted functions, and returns their output lines."""
    lines = [shell, "line_break='\n' thing_change=x", *lines]
    done = subprocess.run(
        ["dash"],
        input="\n".join(lines),
        capture_output=True,
        text=True,
        env={"LC_ALL": "C", "PATH": "/usr/bin:/bin"},
        check=False,
    )
    assert done.stderr == "", done.stderr
    return done.stdout.splitlines()
