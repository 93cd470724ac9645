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

# The numbers of sites, of nodes in each, and of earlier commits, and whether the bundles are signed.
SIZES = (
    (12, 3, 0, False),
    (120, 3, 0, False),
    (12, 3, 200, False),
    (12, 3, 200, True),
    (1, 25, 0, False),
    (1, 250, 0, False),
)
_FIRST_VALUE = 7770000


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


def commit_changes(folder: Path, count: int) -> None:
    """Commits changes of a shared value. Editing it in the built files too gives what a build would, much faster."""
    from helpers.fleet_support import commit_all

    search = ["git", "grep", "-l", str(_FIRST_VALUE)]
    paths = [folder / name for name in subprocess.check_output(search, cwd=folder, text=True).split()]
    for value in range(_FIRST_VALUE, _FIRST_VALUE + count):
        for path in paths:
            path.write_text(path.read_text().replace(str(value), str(value + 1)))
        commit_all(folder)


def bench_offboarding(workstation: Workstation, sites: int, nodes: int, commits: int, is_signed: bool) -> None:
    """Measures the removal of one person. All sites have the same node names, and none has been visited since."""
    from helpers.fleet_support import commit_all, write_fleet, write_report
    from helpers.two_clusters_support import offboard_boris

    folder = workstation.folder
    names = write_fleet(folder, sites, nodes, node_prefix="pve")
    (folder / ".gitignore").write_text("/pyc\n/cache\n*.report\n")
    files = [f"{name}.toml" for name in names]
    hosts = folder / "common" / "hosts.toml"
    hosts.write_text(hosts.read_text().replace('"vm.swappiness" = 10', f'"fs.file-max" = {_FIRST_VALUE}'))
    workstation.build("--no-lint", *files)
    commit_all(folder)
    commit_changes(folder, commits)
    workstation.build("--no-lint", *files)
    reports = [write_report(folder, name, is_signed=is_signed).name for name in names]

    offboard_boris(folder)
    workstation.build(*files)
    commit_all(folder)

    build, diff, receipts = measure_alternately(
        1,
        lambda: measure(workstation, "build", *files),
        lambda: measure(workstation, "diff", "--since", "HEAD~", *files),
        lambda: measure(workstation, "receipts", "--built", "dist", *reports, status=1),
    )
    for command, seconds in (("diff", diff), ("receipts", receipts)):
        note = f"{seconds:.1f} s to {build:.1f} s for the build"
        case = f"{sites} sites of {nodes} nodes, after {commits} commits{', signed' * is_signed}"
        print_ratio(f"{command} for {case}", seconds, build, 2, note)


def main() -> None:
    for size in SIZES:
        with tempfile.TemporaryDirectory(prefix="pvegen-bench-") as folder:
            bench_offboarding(Workstation(Path(folder)), *size)


if __name__ == "__main__":
    main()
