"""PVE's files, written as PVE writes them, and read by the functions that node scripts read them with."""

from __future__ import annotations

import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from pvegen import targets
from pvegen.describe.load import load_description
from pvegen.plan import plan_node_scripts
from pvegen.shell.render import Renderer

TESTS = Path(__file__).resolve().parents[1]
sys.path.append(str(TESTS / "mocks" / "pve" / "usr" / "lib" / "standin"))

FUNCTIONS = (
    "list_cron_jobs", "cluster_values", "value_of", "thing_is", "has_assigned_role", "list_assigned_roles", "is_word", "has_job_line",
)  # fmt: skip


def words(has: list[str]) -> dict[str, str]:
    """The words of a step as PVE's commands get them for what is made anew: text for people as it was described."""
    from pve.sections import decoded

    return {name.rstrip("+?"): decoded(value) for name, _, value in (word.partition("=") for word in has)}


def view(text: str) -> Any:
    """A description's text with all that is derived; AssertionError with the mistakes where it has some."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "x.toml")
        path.write_text(text, "utf-8")
        loaded = load_description(path)
    assert loaded.view is not None, [(mistake.code, mistake.facts) for mistake in loaded.mistakes]
    return loaded.view


def steps(text: str) -> dict[str, dict[str, Any]]:
    """The values of the steps of a description's first node, by name."""
    seen = view(text)
    first = plan_node_scripts(seen, targets.load_builtin_target(seen.description.cluster.target))[0]
    return {step.name: step.values for step in first.steps}


def functions(text: str) -> str:
    """The runtime's functions that compare values, from the script of a description's first node."""
    seen = view(text)
    script = (
        Renderer()
        .render_script(plan_node_scripts(seen, targets.load_builtin_target(seen.description.cluster.target))[0])
        .text
    )
    found = [re.search(rf"^{name}\(\) \{{\n.*?^\}}\n", script, re.M | re.S) for name in FUNCTIONS]
    old = "old_jobs=list_cron_jobs\n" if found[0] else ""
    return old + "".join(one[0] for one in found if one).replace("/etc/pve", "$folder")


def look_at(folder: Path) -> str:
    """The line after which the functions read a folder in place of /etc/pve."""
    return f"folder={shlex.quote(str(folder))}"


def differences(shell: str, cases: Iterable[tuple[Path, str, list[str]]]) -> list[str]:
    """What the files in a folder say otherwise than KEY=VALUE of a thing, a line each; all cases in one shell."""
    lines = []
    for folder, thing, words in cases:
        lines.append(f"{look_at(folder)} thing={shlex.quote(thing)} thing_create={'x' if thing == 'options' else ''}")
        lines.append('value_of "$thing" type || echo "$thing: not there"')
        lines.append(f'thing_is {shlex.join(words)} || echo "$thing: $thing_lacks"')
    return said(shell, lines)


def said(shell: str, lines: list[str]) -> list[str]:
    """What some lines of shell print that call these functions."""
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
