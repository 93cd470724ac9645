"""Signals work in tests as on a terminal, even if the tests run under nohup or in the background of a script."""

import signal
import subprocess
import sys
from pathlib import Path

import pytest

CHILD = """
import signal, subprocess
from sandbox.signals import restore_signals_for_children
restore_signals_for_children()
signal.raise_signal({number})
print(subprocess.run(["dash", "-c", "kill -{number} $$"]).returncode, flush=True)
"""


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGQUIT, signal.SIGHUP])
def test_ignored_signal_is_not_ignored_in_child_processes(number: int) -> None:
    words = ["env", f"--ignore-signal={number:d}", sys.executable, "-c", CHILD.format(number=int(number))]
    done = subprocess.run(words, capture_output=True, text=True, check=False, cwd=Path(__file__).parents[1])
    assert (done.returncode, done.stdout) == (0, f"-{number:d}\n"), done.stderr
