"""Generates and sets up sites: `make sites COUNT=50 SEED=1`, or a single one: `make sites SITE="nodes.2 dns.dead"`."""

from __future__ import annotations

import argparse
import multiprocessing
import os
import sys
import tempfile
import traceback
from concurrent.futures import ProcessPoolExecutor, as_completed
from pathlib import Path

from sandbox.once import use_cache_folder

from .administrator import SiteResult, set_up_site
from .rules import Violation
from .spec import SiteSpec, generate_spec, parse_spec

# A worker that is started in another way cannot import the functions of a package's __main__.
FORK = multiprocessing.get_context("fork")


def attempt(spec: SiteSpec) -> SiteResult:
    """Returns the result for a site. An unfinished set-up is a violation too, because a script may hang."""
    try:
        return set_up_site(spec)
    except Exception as error:
        return SiteResult(spec, [Violation(1, f"the set-up was aborted: {error!r:.200}")], log=[traceback.format_exc()])


def format_result(label: str, result: SiteResult, *, shows_output: bool) -> str:
    """Returns one line. A site with violations also gets these, its output, and the command that repeats it."""
    advice = f" (advice followed: {', '.join(result.followed)})" if result.followed else ""
    lines = [f"{'FAILED' if result.violations else 'ok'} {label}: {result.spec}{advice}"]
    if result.violations or shows_output:
        lines += [f"    | {line}" for line in "\n".join(result.log).splitlines()]
    if result.violations:
        lines += [f"  {violation}" for violation in result.violations]
        lines.append(f'  make sites SITE="{result.spec}"')
    return "\n".join(lines)


def main() -> int:
    parser = argparse.ArgumentParser(prog="make sites", description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--count", type=int, default=20, help="how many sites")
    parser.add_argument("--jobs", type=int, default=2, help="how many at once")
    parser.add_argument("--site", default="", help="sites by their conditions, separated by commas, in place of seeds")
    options = parser.parse_args()
    specs = {f"seed {seed}": generate_spec(seed) for seed in range(options.seed, options.seed + options.count)}
    if options.site:
        try:
            specs = {f"site {number}": parse_spec(name) for number, name in enumerate(options.site.split(","), 1)}
        except ValueError as error:
            parser.error(str(error))
    passed = 0
    with (
        tempfile.TemporaryDirectory() as cache,
        ProcessPoolExecutor(options.jobs, FORK, initializer=use_cache_folder, initargs=(Path(cache),)) as pool,
    ):
        labels = {pool.submit(attempt, spec): label for label, spec in specs.items()}
        for future in as_completed(labels):
            result = future.result()
            passed += not result.violations
            print(format_result(labels[future], result, shows_output=len(specs) == 1), flush=True)
    print(f"{passed} of {len(specs)} sites keep the four rules.")
    return int(passed != len(specs))


if __name__ == "__main__":
    os.environ.setdefault("LC_ALL", "C.UTF-8")
    sys.exit(main())
