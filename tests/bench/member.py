"""Compares the processor time of a cluster member's script with that of 0.10.0, on the same node.

    python tests/bench/member.py                        # the first node of the README's example, in the sandbox
    PVEGEN_ROOT=DIR python tests/bench/member.py real   # the same node on real Proxmox VE, before the others join

docs/development/decisions/speed.md describes the method.
"""

from __future__ import annotations

import statistics
import sys
from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from helpers.formats import remove_commit_scripts
from history import build_with_release
from lab.cluster import Lab
from lab.real import is_real
from run import format_milliseconds, print_ratio
from sandbox.machine import Machine
from scripts.nodes import Nodes
from scripts.support import PLACE, ROOT, build

BASELINE = "2902bdbf"
AIMS = {"verify": 0.6, "apply": 0.6, "check": 1}
ROUNDS = 3
# Runs a command, and prints its processor seconds and those that the node's other processes have used meanwhile.
_TIMER = """
import glob, os, resource, subprocess, sys, time
def read_daemon_times():
    times = {}
    for path in glob.glob("/proc/[0-9]*/stat"):
        pid = int(path.split("/")[2])
        try:
            child_ticks = open(path).read().rpartition(")")[2].split()[13:15]
            process_clock = ~pid << 3 | 2  # as from clock_getcpuclockid(3)
            times[pid] = time.clock_gettime(process_clock) + sum(map(int, child_ticks)) / os.sysconf("SC_CLK_TCK")
        except OSError:
            continue
    del times[os.getpid()]
    return times
before = read_daemon_times()
done = subprocess.run(sys.argv[1:], capture_output=True, text=True)
daemons = sum(read_daemon_times().values()) - sum(before.values())
if done.returncode:
    sys.exit(done.stdout + done.stderr)
usage = resource.getrusage(resource.RUSAGE_CHILDREN)
print(usage.ru_utime + usage.ru_stime, daemons)
"""


class Cost(NamedTuple):
    """The processor seconds of one run: of the script with its child processes, and of the whole node."""

    script: float
    node: float

    def __str__(self) -> str:
        return f"{format_milliseconds(self.node)} ({format_milliseconds(self.script)} without the daemons)"


def compute_median(costs: list[Cost]) -> Cost:
    return Cost(statistics.median(cost.script for cost in costs), statistics.median(cost.node for cost in costs))


def read_readme_example() -> str:
    """Return the first description in the README."""
    after_fence = (ROOT / "README.md").read_text("utf-8").partition("```toml\n")[2]
    return after_fence.partition("```")[0]


def measure_command(node: Machine, *command: str) -> Cost:
    """Return the processor seconds that the node needs for a command."""
    done = node.run(["python3", "-c", _TIMER, *command], timeout=600).check()
    script, daemons = map(float, done.stdout.split())
    return Cost(script, script + daemons)


def switch_to_script(node: Machine, script: str) -> None:
    """Make SCRIPT the only one that the node remembers. An older script would also run the check of the newer one."""
    node.run("rm -f /var/lib/pvegen/*/builds").check()
    node.put(PLACE, script)
    node.run_file(PLACE, "apply", timeout=600).check()


def compare_with_baseline(node: Machine, text: str) -> None:
    """Print the ratio of each action for pve1 of a description. The two scripts take turns."""
    scripts = {"now": build(text)["pve1"], "then": build_with_release(BASELINE, remove_commit_scripts(text))["pve1"]}
    times: dict[tuple[str, str], list[Cost]] = defaultdict(list)
    for _ in range(ROUNDS):
        for side, script in scripts.items():
            switch_to_script(node, script)
            for action in AIMS:
                times[side, action].append(measure_command(node, "sh", PLACE, action))
    for action, aim in AIMS.items():
        now = compute_median(times["now", action])
        then = compute_median(times["then", action])
        print_ratio(
            f"{action} of an unchanged member, to {BASELINE}", now.node, then.node, aim, f"{now}, against {then}"
        )


def bench_sandbox() -> None:
    with Nodes(read_readme_example(), system="pve-9:iso-lvm") as nodes:
        nodes.form()
        nodes.agree()
        compare_with_baseline(nodes["pve1"], nodes.text)


def bench_real() -> None:
    with Lab(read_readme_example(), ["pve1"]) as lab:
        lab.apply("pve1").expect(0)
        compare_with_baseline(lab["pve1"], lab.text)


if __name__ == "__main__":
    if not sys.argv[1:]:
        bench_sandbox()
    elif sys.argv[1:] == ["real"] and is_real():
        bench_real()
    else:
        sys.exit(__doc__)
