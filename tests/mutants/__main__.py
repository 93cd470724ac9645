"""Plants one bug at a time in a throwaway copy, runs the nearest tests, and lists the bugs that they miss."""

from __future__ import annotations

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

import subjects
from sandbox import workdir
from sandbox.base import get_base_root

from mutants import selection
from mutants.isolation import Isolation
from mutants.mutant import Mutant
from mutants.runner import Runner, Verdict

COPIED_FOLDERS = (*selection.SOURCE_FOLDERS, "tests", "docs", "examples", "dist")
CI_TIERS = ("--tier", "quick", "--tier", "core", "--tier", "ci")
OFFLINE_TESTS = ("-m", "not package_index")


def parse_options(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--since", default="", help="only the lines that differ from this commit")
    parser.add_argument("--subject", type=str.split, default=[], help="only these subjects, separated by spaces")
    parser.add_argument("--files", type=str.split, default=[], help="only these source files and folders")
    parser.add_argument("--count", type=int, help="draw a sample of this size; 0 only counts the mutants")
    parser.add_argument("--seed", type=int, default=1, help="the seed of the sample")
    parser.add_argument("--tests", type=str.split, default=[], help="run these tests instead of the nearest ones")
    parser.add_argument("--sandbox", choices=("yes", "no"), default="yes", help="whether sandbox tests run")
    parser.add_argument("--jobs", type=int, default=1, help="how many sandbox tests run at once")
    options = parser.parse_args(arguments)
    subjects.exit_if_unknown(options.subject)
    if options.count is not None and options.count < 0:
        parser.error("the count must not be negative")
    for path in [*options.files, *options.tests]:
        if not (subjects.ROOT / path.partition("::")[0]).exists():
            parser.error(f"{path} does not exist")
    return options


def find_candidates(options: argparse.Namespace) -> list[Mutant]:
    files = selection.list_sources(subjects.ROOT, options.files)
    if options.subject:
        files = [file for file in files if selection.find_concerns(file).intersection(options.subject)]
    if options.since:
        return selection.list_changed_mutants(subjects.ROOT, files, options.since)
    return [mutant for file in files for mutant in selection.list_mutants(subjects.ROOT, file)]


def list_tests(mutant: Mutant, options: argparse.Namespace) -> list[str]:
    tests = options.tests or selection.list_nearest_tests(mutant.file)
    return [test for test in tests if options.sandbox == "yes" or not test.startswith(selection.SANDBOX_TESTS)]


def isolate_project(snapshot: Path) -> Isolation:
    """Copies the project's folders, so that editing can go on. The tests see the copies at the usual paths."""
    project = subjects.ROOT.resolve()
    git_folder = subprocess.check_output(["git", "rev-parse", "--git-common-dir"], cwd=project, text=True).strip()
    needed = [project, project / git_folder, project / ".debian", workdir.get_folder()]
    needed += [Path(sys.prefix), Path(sys.base_prefix)]
    folders = {folder.resolve(): folder.resolve() for folder in needed if folder.exists()}
    for name in COPIED_FOLDERS:
        folders[project / name] = shutil.copytree(project / name, snapshot / name, symlinks=True)
    return Isolation(project, folders)


def build_pytest_command(options: argparse.Namespace) -> list[str]:
    """With CI=true, a test fails if it cannot run. Skipping it would let mutants survive."""
    variables = ["CI=true", f"PVEGEN_LAB={workdir.get_folder()}"]
    return ["env", *variables, sys.executable, "-m", "pytest", *OFFLINE_TESTS, *(() if options.tests else CI_TIERS)]


def judge_all(mutants: Sequence[Mutant], runner: Runner, options: argparse.Namespace) -> Counter[Verdict]:
    """Prints each verdict at once, and the survivors again at the end."""
    verdicts = Counter[Verdict]()
    survivors = []
    for number, mutant in enumerate(mutants, start=1):
        verdict, reason = runner.judge(mutant, list_tests(mutant, options))
        verdicts[verdict] += 1
        print(f"{number}/{len(mutants)} {mutant.place} {verdict}{': ' if reason else ''}{reason}")
        print(mutant.format_diff(), flush=True)
        if verdict == Verdict.SURVIVED:
            survivors.append(mutant)

    if survivors:
        print("\nSurvivors:", *(f"{mutant.place}\n{mutant.format_diff()}" for mutant in survivors), sep="\n")
    return verdicts


def main(arguments: Sequence[str]) -> int:
    options = parse_options(arguments)
    candidates = find_candidates(options)
    mutants = candidates if options.count is None else selection.draw_sample(candidates, options.count, options.seed)
    print(f"Mutants: {len(mutants)} of {len(candidates)}", flush=True)
    if not mutants:
        return 0
    if os.geteuid() != 0:
        sys.exit("Mutants run only in their own namespaces, which need root.")

    with tempfile.TemporaryDirectory(prefix="mutants-") as snapshot:
        isolation = isolate_project(Path(snapshot))
        trial = isolation.run(["true"], seconds=300)
        if trial.status != 0:
            sys.exit(f"No mutant has run, because this machine cannot isolate them: {trial.output}")
        if any(test.startswith(selection.SANDBOX_TESTS) for mutant in mutants for test in list_tests(mutant, options)):
            get_base_root()  # building it needs the network
        verdicts = judge_all(mutants, Runner(isolation, build_pytest_command(options), options.jobs), options)

    print("\n" + ", ".join(f"{verdicts[verdict]} {verdict}" for verdict in Verdict))
    return 1 if verdicts[Verdict.UNTESTED] else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
