"""Makes nodes and tries them: `make nodes COUNT=500 SEED=1`, or one alone: `make nodes NODE="pve-9 short mtu.jumbo"`."""

from __future__ import annotations

import argparse
import functools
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
from .needless import trial_beside
from .smaller import smallest
from .told import Told
from .words import Words, words_of, words_of_seed


def attempt(release: Path, words: Words, *, with_plan: bool = False) -> Told:
    """What came of a node; that its trial did not come to its end is a violation, too: a script may hang."""
    if lacking := kernel.lacking(words):
        return Told(words, f"left out: {lacking}")
    try:
        return trial_beside(release, words, with_plan=with_plan)
    except Exception:
        fault = traceback.format_exc()
        told = Told(words, "broken off", log=[fault])
        told.add("a trial comes to its end", fault.splitlines()[-1][:300])
        return told


def command(words: Words, *, with_plan: bool = False) -> str:
    """What runs just this node again."""
    return f'make nodes NODE="{words}"' + (" PLAN=yes" if with_plan else "")


def kind_of_end(end: str) -> str:
    """Ends of one kind differ in numbers alone."""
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
            [words_of(asked.node)]
            if asked.node
            else list(map(words_of_seed, range(asked.seed, asked.seed + asked.count)))
        )
    except ValueError as wrong:
        parser.error(str(wrong))
    violations: dict[tuple[str, str], list[tuple[Words, Violation]]] = {}
    ends: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as folder, ProcessPoolExecutor(asked.jobs) as pool:
        tried = functools.partial(attempt, check_out_release(Path(folder, "release")), with_plan=asked.plan)
        for done in as_completed([pool.submit(tried, words) for words in nodes]):
            told = done.result()
            ends[kind_of_end(told.end)] += 1
            if asked.node:
                print("\n".join(told.log))
            print(f"{told.words}: {told.end}", *(f"  {one}" for one in told.violations), sep="\n", flush=True)
            for one in told.violations:
                violations.setdefault(one.kind, []).append((told.words, one))
        print("\nHow nodes ended:", *(f"{count:5} {end}" for end, count in ends.most_common()), sep="\n")
        if violations and not asked.node:
            print(f"\n{len(violations)} kinds of violation, each on its smallest node:", flush=True)
            tries = {pool.submit(smallest, found, kind, tried): len(found) for kind, found in violations.items()}
            for done in as_completed(tries):
                words, one = done.result()
                print(f"{tries[done]:5} nodes, {one}\n      {command(words, with_plan=asked.plan)}", flush=True)
    return bool(violations)


if __name__ == "__main__":
    os.environ.setdefault("LC_ALL", "C.UTF-8")
    sys.exit(main())
