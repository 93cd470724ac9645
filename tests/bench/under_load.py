"""Checks whether tests pass on a busy machine: repeats a command while other processes keep the processors busy.

    python tests/bench/under_load.py [-n RUNS] [-b BUSY] [COMMAND...]

The default is ten runs of the quick and core tiers beside two busy processes. Prints the duration and pytest's summary of
each run, and keeps the output of failed runs. The exit status is 1 if any run failed.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


@contextmanager
def generate_load(count: int) -> Iterator[None]:
    """Runs `count` CPU-bound processes during the with statement. They also exit if this process ends."""
    code = "import os, sys\nwhile os.getppid() == int(sys.argv[1]):\n    sum(range(10**6))"
    started = [subprocess.Popen([sys.executable, "-c", code, str(os.getpid())]) for _ in range(count)]
    try:
        yield
    finally:
        for process in started:
            process.kill()
            process.wait()


def extract_summary(output: str) -> str:
    """Returns the closing summary line of each pytest run in the output."""
    return "; ".join(line.strip("= ") for line in output.splitlines() if " passed" in line and " in " in line)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("-n", type=int, default=10, metavar="RUNS")
    parser.add_argument("-b", type=int, default=2, metavar="BUSY")
    parser.add_argument("command", nargs=argparse.REMAINDER, metavar="COMMAND")
    called = parser.parse_args()
    command = called.command or ["make", "check-core"]
    folder = Path(tempfile.mkdtemp(prefix="pvegen-under-load-"))
    failed = 0
    with generate_load(called.b):
        for number in range(1, called.n + 1):
            began = time.monotonic()
            done = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
            line = f"run {number} of {called.n}: {time.monotonic() - began:.0f} s, {extract_summary(done.stdout) or 'no test ran'}"
            if done.returncode or not extract_summary(done.stdout):
                failed += 1
                log = folder / f"{number}.log"
                log.write_text(done.stdout, "utf-8")
                line += f"; exit status {done.returncode}, see {log}"
            print(line, flush=True)
    if not failed:
        folder.rmdir()
    print(f"{called.n - failed} of {called.n} runs passed beside {called.b} busy processes: {' '.join(command)}")
    return bool(failed)


if __name__ == "__main__":
    sys.exit(main())
