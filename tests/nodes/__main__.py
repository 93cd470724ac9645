"""Generates and tests nodes: `make nodes COUNT=500 SEED=1`, or a single one: `make nodes NODE="pve-9 short
mtu.jumbo"`.
"""

from __future__ import annotations

import argparse
import functools
import multiprocessing
import os
import re
import sys
import tempfile
import traceback
from collections import Counter
from concurrent.futures import ProcessPoolExecutor, as_completed
from pathlib import Path

from history import check_out_release

from . import kernel
from .compare import Violation
from .needless_refusals import run_trial_against_release
from .shrink import shrink_node
from .trial_result import TrialResult
from .words import NodeSpec, generate_spec, parse_spec

# A worker that is started in another way cannot import the functions of a package's __main__.
FORK = multiprocessing.get_context("fork")


def attempt(release: Path, words: NodeSpec, *, with_plan: bool = False) -> TrialResult:
    """Returns the result for a node. An unfinished trial is a violation too, because a script may hang."""
    if lacking := kernel.describe_missing_features(words):
        return TrialResult(words, f"left out: {lacking}")
    try:
        return run_trial_against_release(release, words, with_plan=with_plan)
    except Exception:
        fault = traceback.format_exc()
        result = TrialResult(words, "broken off", log=[fault])
        result.add("a trial comes to its end", fault.splitlines()[-1][:300])
        return result


def format_rerun_command(words: NodeSpec, *, with_plan: bool = False) -> str:
    """Returns the command that runs only this node again."""
    return f'make nodes NODE="{words}"' + (" PLAN=yes" if with_plan else "")


def classify_outcome(end: str) -> str:
    """Returns the outcome with its numbers masked, so that similar outcomes are grouped."""
    return re.sub(r"\d[\d.:/]*", "N", end)[:150]


def main() -> int:
    parser = argparse.ArgumentParser(prog="make nodes", description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--count", type=int, default=20, help="how many nodes")
    parser.add_argument("--jobs", type=int, default=2, help="how many at once")
    parser.add_argument("--node", default="", help="a node by its words, in place of seeds")
    parser.add_argument("--plan", action="store_true", help="make a plan first, and apply it with --plan")
    asked = parser.parse_args()
    try:
        nodes = (
            [parse_spec(asked.node)]
            if asked.node
            else list(map(generate_spec, range(asked.seed, asked.seed + asked.count)))
        )
    except ValueError as wrong:
        parser.error(str(wrong))
    violations: dict[tuple[str, str], list[tuple[NodeSpec, Violation]]] = {}
    ends: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as folder, ProcessPoolExecutor(asked.jobs, FORK) as pool:
        tried = functools.partial(attempt, check_out_release(Path(folder, "release")), with_plan=asked.plan)
        for done in as_completed([pool.submit(tried, words) for words in nodes]):
            result = done.result()
            ends[classify_outcome(result.end)] += 1
            if asked.node:
                print("\n".join(result.log))
            print(f"{result.words}: {result.end}", *(f"  {one}" for one in result.violations), sep="\n", flush=True)
            for one in result.violations:
                violations.setdefault(one.kind, []).append((result.words, one))
        print("\nHow nodes ended:", *(f"{count:5} {end}" for end, count in ends.most_common()), sep="\n")
        if violations and not asked.node:
            print(f"\n{len(violations)} kinds of violation, each on its smallest node:", flush=True)
            tries = {pool.submit(shrink_node, found, kind, tried): len(found) for kind, found in violations.items()}
            for done in as_completed(tries):
                words, one = done.result()
                print(
                    f"{tries[done]:5} nodes, {one}\n      {format_rerun_command(words, with_plan=asked.plan)}",
                    flush=True,
                )
    return bool(violations)


if __name__ == "__main__":
    os.environ.setdefault("LC_ALL", "C.UTF-8")
    sys.exit(main())
