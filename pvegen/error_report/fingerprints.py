"""Computes the line fingerprints with which GitHub code scanning recognizes a finding across commits.

A fingerprint is a hash of the 100 characters that start at the line. GitHub warns about any other algorithm
(codeql-action, src/fingerprints.ts: hash).
"""

import struct
from collections import Counter

_LENGTH = 100
_BASE = 37
_FIRST = _BASE ** (_LENGTH - 1)
_BITS = (1 << 64) - 1
_END = 0xFFFF


def compute_line_fingerprints(text: str) -> list[str]:
    """Returns the fingerprint of each line, as "hexadecimal hash:occurrence number"."""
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
