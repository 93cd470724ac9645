"""Writes and reads the checksum in a script's second line."""

import hashlib
from collections.abc import Iterable


def insert_script_digest(head: str, rest: Iterable[str] = ()) -> str:
    """Computes a script's SHA-256, and returns `head` with that checksum in its second line.

    `head` is the start of the script, and `rest` has the texts that follow it. The checksum covers all of them, except
    for the second line.
    """
    first, _, others = head.split("\n", 2)
    checksum = hashlib.sha256(f"{first}\n{others}".encode())
    for text in rest:
        checksum.update(text.encode())
    return f"{first}\ndigest='{checksum.hexdigest()}'\n{others}"


def read_script_digest(script: str) -> str:
    """Returns the checksum from the second line of a script."""
    digest_line = script.split("\n", maxsplit=2)[1]
    return digest_line.removeprefix("digest='").removesuffix("'")
