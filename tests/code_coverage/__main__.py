"""Runs CI's tests in a copy of the project, and lists the shell commands and Python branches that did not run."""

from __future__ import annotations

import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

import pytest
import subjects
from coverage import Coverage

from code_coverage import checkout, report
from code_coverage.plugin import HITS_VARIABLE
from code_coverage.probes import Command, find_commands

COPY = subjects.ROOT / "build/coverage/checkout"
RESULTS = subjects.ROOT / "build/coverage/results"
SHELL_RESULTS = RESULTS / "shell.json"
PYTHON_SETTINGS = RESULTS / "settings.ini"
CI_TIERS = ("--tier", "quick", "--tier", "core", "--tier", "ci")
SUFFIXES = {"shell": (".sh",), "python": (".py",), "all": (".sh", ".py")}
# A build reads and lints the lines of a node's own part, so they cannot have probes.
OWN_PART = re.compile(r"\.(step|fragment)\.sh$|^snippets/script\.sh$")


def find_subjects(file: str) -> set[str]:
    """Returns the subjects of a source file. "shell" also has the rules for all snippets, which do not run them."""
    own_subjects = subjects.find_concerns(file) & set(subjects.list_subjects())
    if file.startswith("snippets/"):
        own_subjects.discard("shell")
    return own_subjects or {"others"}


def group_sources(chosen_subjects: Sequence[str], suffixes: tuple[str, ...]) -> dict[str, list[str]]:
    """Returns the source files of each chosen subject, or of all subjects."""
    sources: dict[str, list[str]] = {}
    for file in sorted(checkout.list_files(subjects.ROOT)):
        if not file.startswith(("pvegen/", "snippets/")) or not file.endswith(suffixes) or OWN_PART.search(file):
            continue
        for subject in find_subjects(file):
            if subject in chosen_subjects or not chosen_subjects:
                sources.setdefault(subject, []).append(file)
    return sources


def load_python_results(changed_files: Sequence[str]) -> Coverage:
    """Writes the settings of coverage.py, and returns its earlier results for the files that have not changed."""
    settings = ["[run]", "branch = True", "patch = subprocess, _exit, fork", "disable_warnings = no-data-collected"]
    settings += [f"include = {COPY}/pvegen/*", f"data_file = {RESULTS}/python"]
    PYTHON_SETTINGS.write_text("\n".join(settings), "utf-8")
    measured = Coverage(config_file=PYTHON_SETTINGS)
    measured.set_option("run:parallel", False)
    measured.load()
    if measured.get_data():
        measured.get_data().purge_files([str(COPY / file) for file in changed_files])
    return measured


def run_tests(arguments: Sequence[str], commands: Sequence[Command], *, measures_python: bool) -> set[str]:
    """Runs pytest in the copy, and returns the keys of the executed commands."""
    wrapper = ["-m", "coverage", "run", f"--rcfile={PYTHON_SETTINGS}"] if measures_python else []
    pytest_command = [sys.executable, *wrapper, "-m", "pytest", "-p", "code_coverage.plugin", "-q", "--tb=no"]

    # Sandboxes have their own /tmp, and tests rewrite paths such as /root and /run in the scripts.
    with tempfile.TemporaryDirectory(dir="/var/tmp", prefix="") as hits:
        checkout.mark_commands(COPY, commands, Path(hits))
        environment = {**os.environ, "PYTHONPATH": f"{COPY}/tests:{COPY}", HITS_VARIABLE: hits}
        done = subprocess.run([*pytest_command, *CI_TIERS, *arguments], cwd=COPY, env=environment, check=False)
        if done.returncode == pytest.ExitCode.TESTS_FAILED:
            print("Tests that compare or edit the text of a script fail because of the probes.")
        elif done.returncode != pytest.ExitCode.OK:
            sys.exit(done.returncode)
        return {commands[int(index)].key for index in os.listdir(hits)}


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--subject", type=str.split, default=[], help="only these subjects, separated by spaces")
    parser.add_argument("--tests", type=shlex.split, default=[], help="run these tests, and add to the last results")
    parser.add_argument("--code", choices=SUFFIXES, default="all", help="the language to measure")
    options = parser.parse_args()
    subjects.exit_if_unknown(options.subject)
    return options


def main() -> None:
    options = parse_options()
    sources = group_sources(options.subject, SUFFIXES[options.code])
    files = sorted({file for files_of_subject in sources.values() for file in files_of_subject})
    python_files = [file for file in files if file.endswith(".py")]

    if not options.tests:
        shutil.rmtree(RESULTS, ignore_errors=True)
    RESULTS.mkdir(parents=True, exist_ok=True)
    changed_files = checkout.update_copy(subjects.ROOT, COPY)
    measured = load_python_results(changed_files)
    executed_keys = set(json.loads(SHELL_RESULTS.read_text()) if SHELL_RESULTS.exists() else [])

    commands = []
    for file in files:
        if file.endswith(".sh"):
            commands += find_commands(file, (COPY / file).read_text("utf-8"))
    default_tests = ["-n", "auto", "--dist", "loadgroup", *(subjects.list_tests(options.subject) or ["tests"])]
    executed_keys |= run_tests(options.tests or default_tests, commands, measures_python=bool(python_files))
    SHELL_RESULTS.write_text(json.dumps(sorted(executed_keys)))
    measured.combine()

    for subject, own_files in sorted(sources.items()):
        own_commands = [command for command in commands if command.file in own_files]
        if own_commands:
            print(*report.format_shell_report(subject, own_commands, executed_keys), sep="\n")
        own_python_files = [file for file in own_files if file in python_files]
        if own_python_files:
            print(*report.format_python_report(subject, COPY, own_python_files, measured), sep="\n")


if __name__ == "__main__":
    main()
