"""Compares `diff` and `receipts` for many sites, and `diff` for many nodes, with their build.

    python tests/bench/fleet.py

The times are processor seconds. The build has ShellCheck's results in its cache, as in the usual change.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path

from run import Workstation, measure_alternately, print_ratio

# The numbers of sites, of nodes in each, and of earlier commits. `diff` searches these commits for a revert.
SIZES = ((12, 3, 0), (120, 3, 0), (12, 3, 20), (1, 25, 0), (1, 250, 0))


def measure(workstation: Workstation, *arguments: str, status: int = 0) -> float:
    """Runs pvegen, and returns the processor seconds of it and its programs."""
    before = os.times()
    done = subprocess.run(
        [sys.executable, "-m", "pvegen", *arguments], env=workstation.env, cwd=workstation.folder, capture_output=True
    )
    if done.returncode != status:
        sys.exit(f"{arguments[0]}: exit status {done.returncode}\n{done.stderr.decode()}")
    after = os.times()
    return after.children_user + after.children_system - before.children_user - before.children_system


def bench_offboarding(workstation: Workstation, sites: int, nodes: int, commits: int) -> None:
    """Measures the removal of one person. One site in six has not been visited since."""
    from helpers.fleet_support import commit_all, write_fleet, write_report
    from helpers.two_clusters_support import offboard_boris

    folder = workstation.folder
    names = write_fleet(folder, sites, nodes)
    (folder / ".gitignore").write_text("/pyc\n/cache\n*.report\n")
    files = [f"{name}.toml" for name in names]
    for number in range(commits):
        with (folder / "common" / "people.toml").open("a") as people:
            people.write(f'\n[[group]]\nname = "team{number}"\n')
        commit_all(folder)
    workstation.build("--no-lint", *files)
    commit_all(folder)
    reports = [write_report(folder, name).name for name in names]

    offboard_boris(folder)
    workstation.build(*files)
    commit_all(folder)
    for name in names[sites // 6 :]:
        write_report(folder, name)

    build, diff, receipts = measure_alternately(
        1,
        lambda: measure(workstation, "build", *files),
        lambda: measure(workstation, "diff", "--since", "HEAD~", *files),
        lambda: measure(workstation, "receipts", "--built", "dist", *reports, status=int(sites >= 6)),
    )
    for command, seconds in (("diff", diff), ("receipts", receipts)):
        note = f"{seconds:.1f} s to {build:.1f} s for the build"
        print_ratio(f"{command} for {sites} sites of {nodes} nodes, after {commits} commits", seconds, build, 2, note)


def main() -> None:
    for sites, nodes, commits in SIZES:
        with tempfile.TemporaryDirectory(prefix="pvegen-bench-") as folder:
            bench_offboarding(Workstation(Path(folder)), sites, nodes, commits)


if __name__ == "__main__":
    main()
