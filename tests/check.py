"""`make check`: runs the quick tests, and then the core and ci tests that a change concerns."""

from __future__ import annotations

import argparse
import subprocess
import sys
import textwrap
from collections.abc import Iterable, Sequence
from pathlib import Path

import pytest
import subjects


def read_git_paths(repository: Path, *arguments: str) -> set[str]:
    """Runs a git command that lists paths, and exits with git's message if it fails."""
    command = ["git", "-C", str(repository), arguments[0], "-z", *arguments[1:]]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(done.stderr.strip())
    return set(done.stdout.split("\0")) - {""}


def list_changed_paths(repository: Path, since: str) -> tuple[set[str], str]:
    """Returns the changed paths, and the name of the change. A renamed file counts with both of its paths."""
    names = ("--name-only", "--no-renames")
    paths = read_git_paths(repository, "diff", *names, since or "HEAD", "--")
    paths |= read_git_paths(repository, "ls-files", "--others", "--exclude-standard")
    if since:
        return paths, f"the changes since {since}"
    if paths:
        return paths, "the uncommitted changes"
    return read_git_paths(repository, "show", *names, "--first-parent", "--format=", "HEAD"), "the last commit"


def collect_concerns(paths: Iterable[str]) -> set[str]:
    """Returns the subjects and tests of all paths. A path that the table lacks fails in the quick tests."""
    concerns: set[str] = set()
    for path in paths:
        try:
            concerns |= subjects.find_concerns(path)
        except subjects.UnknownPath:
            continue
    return concerns


def choose_concerns(options: argparse.Namespace) -> tuple[set[str], str]:
    """Returns the subjects and tests to run, and the reason for that choice."""
    named = set(options.subject.split())
    subjects.exit_if_unknown(named)
    if named and not options.since:
        return named, "SUBJECT"
    paths, change = list_changed_paths(subjects.ROOT, options.since)
    return named | collect_concerns(paths), change


def format_choice(concerns: set[str], reason: str, has_weekly: bool) -> str:
    other_subjects = [subject for subject in subjects.list_subjects() if subject not in concerns]
    tiers = "core, ci and weekly" if has_weekly else "core and ci"
    chosen = ", ".join(sorted(concerns)) or "none"
    left = ", ".join([*other_subjects, "the other tests outside subject folders", "the linters"])
    lines = [f"Chosen for {reason} ({tiers} tests): {chosen}.", f"Left to CI: {left}."]
    return "\n".join(textwrap.fill(line, 100, subsequent_indent="    ", break_on_hyphens=False) for line in lines)


def list_pytest_arguments(concerns: set[str], has_weekly: bool) -> list[str]:
    arguments = ["-n", "auto", "--dist", "loadgroup", "--tier", "core", "--tier", "ci"]
    if has_weekly:
        arguments += ["--tier", "weekly", "-m", "not lab"]
    return [*arguments, *subjects.list_tests(concerns)]


def run_pytest(pytest_path: str, arguments: Sequence[str]) -> int:
    return subprocess.run([pytest_path, *arguments], cwd=subjects.ROOT, check=False).returncode


def parse_options(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pytest", default="pytest", help="the pytest command")
    parser.add_argument("--since", default="", help="take all changes since this commit")
    parser.add_argument("--subject", default="", help="take these subjects, separated by spaces")
    parser.add_argument("--weekly", action="store_true", help="add the weekly tests that need no lab")
    return parser.parse_args(arguments)


def main(arguments: Sequence[str]) -> int:
    options = parse_options(arguments)
    concerns, reason = choose_concerns(options)
    choice = format_choice(concerns, reason, options.weekly)
    print(choice, flush=True)
    status = run_pytest(options.pytest, [])
    if status != 0 or not concerns:
        return status
    status = run_pytest(options.pytest, list_pytest_arguments(concerns, options.weekly))
    print(choice)
    # Some subjects have only quick tests.
    return 0 if status == pytest.ExitCode.NO_TESTS_COLLECTED else status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
