"""Keeps the folders tests/unit and tests/build free of tests that need a shell or another program."""

from __future__ import annotations

import os
import re
from typing import Any

FOLDERS = ("tests/unit/", "tests/build/")
# ShellCheck is installed as a Python package. tar unpacks the releases that git exports.
ALLOWED_PROGRAMS = re.compile(r"python[\d.]*|shellcheck|git|tar")


class NeedsAnotherFolder(Exception):
    """A test has started a program that its folder does not allow."""


def refuse_other_programs(event: str, arguments: tuple[Any, ...]) -> None:
    """An audit hook (sys.addaudithook) that raises NeedsAnotherFolder before such a program starts."""
    if event != "subprocess.Popen" or not os.environ.get("PYTEST_CURRENT_TEST", "").startswith(FOLDERS):
        return
    program = os.path.basename(os.fsdecode(arguments[0]))
    if not ALLOWED_PROGRAMS.fullmatch(program):
        raise NeedsAnotherFolder(f"This test starts {program}. Move it to tests/shell.")
