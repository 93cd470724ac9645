"""How GitHub knows a finding again: by a number for each line, of the hundred characters that begin there.

GitHub reads this one alone, works it out itself for files that lack it, and warns of any other (codeql-action,
src/fingerprints.ts: hash).
"""

from __future__ import annotations

import struct
from collections import Counter

_LENGTH = 100
_BASE = 37
_FIRST = _BASE ** (_LENGTH - 1)
_BITS = (1 << 64) - 1
_END = 0xFFFF


def compute_line_fingerprints(text: str) -> list[str]:
    """The fingerprint of each line: its number, in hexadecimal, and how often that number was there by then."""
    codes, starts = list[int](), set[int]()
    for line in text.replace("\r\n", "\n").replace("\r", "\n").split("\n"):
        starts.add(len(codes))
        data = line.replace(" ", "").replace("\t", "").encode("utf-16-le", "surrogatepass")
        codes += [*struct.unpack(f"<{len(data) // 2}H", data), ord("\n")]
    codes[-1:] = [_END, *[0] * _LENGTH]
    number = 0
    for code in codes[:_LENGTH]:
        number = number * _BASE + code
    seen, found = Counter[int](), list[str]()
    for at in range(len(codes) - _LENGTH):
        number &= _BITS
        if at in starts:
            seen[number] += 1
            found.append(f"{number:x}:{seen[number]}")
        number = (number - codes[at] * _FIRST) * _BASE + codes[at + _LENGTH]
    return found
