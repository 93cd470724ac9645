"""Formats the code of a subject that has not run."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path

from coverage import Coverage

from code_coverage.probes import KINDS, Command


def format_shell_report(subject: str, commands: Sequence[Command], executed_keys: set[str]) -> Iterator[str]:
    counts = []
    for kind in KINDS:
        commands_of_kind = [command for command in commands if command.kind == kind]
        missed = [command for command in commands_of_kind if command.key not in executed_keys]
        for command in missed:
            yield f"  {command.file}:{command.line}: {kind} in {command.function or 'the script'}: {command.text[:80]}"
        counts.append(f"{len(missed)} of {len(commands_of_kind)} {kind}s")
    yield f"{subject}, shell, never executed: {', '.join(counts)}"


def format_python_report(subject: str, copy: Path, files: Sequence[str], measured: Coverage) -> Iterator[str]:
    branch_count = taken_count = 0
    for file in files:
        lines = (copy / file).read_text("utf-8").split("\n")
        _, _, missed_lines, _ = measured.analysis(str(copy / file))
        findings = dict.fromkeys(missed_lines, "never executed")
        for line, (branches, taken) in measured.branch_stats(str(copy / file)).items():
            branch_count += branches
            taken_count += taken
            if taken < branches:
                findings.setdefault(line, "a branch was never taken")
        for line, finding in sorted(findings.items()):
            yield f"  {file}:{line}: {finding}: {lines[line - 1].strip()[:80]}"
    yield f"{subject}, Python, never taken: {branch_count - taken_count} of {branch_count} branches"
