"""Helpers that test_receipt.py shares with other tests."""

from __future__ import annotations

import hashlib

from sandbox import Sandbox

APPLIED = "/var/log/pvegen/alone.apply.receipt"


def read_receipt_lines(box: Sandbox, path: str = APPLIED) -> list[str]:
    """Returns the lines of a receipt after checking its digest."""
    text = box.read(path)
    assert text.endswith("\n")
    rest, _, last = text[:-1].rpartition("\n")
    letters = dict(zip("2345679ACFHJKPRX", "0123456789abcdef", strict=True))
    found = "".join(letters[c] for c in last.removeprefix("digest ").replace("-", "")[:20])
    assert hashlib.sha256(f"{rest}\n".encode()).hexdigest()[:20] == found
    return rest.split("\n")


def get_receipt_value(found: list[str], key: str) -> str:
    return next(line.removeprefix(f"{key} ") for line in found if line.startswith(f"{key} "))
