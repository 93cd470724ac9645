"""Helpers that test_text_output.py shares with other tests."""

from __future__ import annotations

from typing import Any

from sandbox import Sandbox
from sandbox.machine import Result

PROMPT = 1
SCREEN = 24


def run_on_console(box: Sandbox, words: str, **options: Any) -> Result:
    """Runs the script on a terminal, and asserts that every console can display its output."""
    options = {"tty": True, "timeout": 120, **options}
    done = box.run(f"sh /root/pve1.sh {words}", **options)
    text = done.stdout
    assert text.isascii() and text.replace("\n", "").isprintable(), text
    assert all(len(line) < 80 or " " not in line for line in text.split("\n")), text
    assert [line for line in text.split("\n") if line != line.rstrip()] == []
    return done
