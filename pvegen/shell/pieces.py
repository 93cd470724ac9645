"""The rendered files of the shared shell code, and the checksums in their marker lines."""

import hashlib
from typing import NamedTuple

# The placeholder for a checksum that has not been computed yet.
NO_DIGEST = "0" * 64


class Piece(NamedTuple):
    """One rendered file of the shared shell code, with its name and number of lines."""

    name: str
    text: str
    lines: int


def make_piece(name: str, text: str) -> Piece:
    """Wraps the text of a rendered shell file in a `Piece`, and makes it end with exactly one empty line."""
    text = text.strip("\n") + "\n\n"
    return Piece(name, text, text.count("\n"))


def join_pieces(pieces: list[Piece]) -> str:
    """Returns the text of all pieces."""
    return "".join(piece.text for piece in pieces)


def insert_checksum(pieces: list[Piece], end: str = "") -> tuple[list[Piece], str]:
    """Computes the SHA-256 of a section of shared shell code, and writes it into the section's marker line.

    The checksum covers all text below that line, followed by `end`. Returns (updated files, checksum).
    """
    first, *others = pieces
    below = first.text.partition(f" {NO_DIGEST}\n")[2] + join_pieces(others) + end
    digest = hashlib.sha256(below.encode()).hexdigest()
    return [first._replace(text=first.text.replace(NO_DIGEST, digest)), *others], digest
