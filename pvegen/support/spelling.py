"""Finds the closest match for a misspelled word."""

from collections.abc import Sequence
lazy import difflib


def find_closest_match(word: str, known: Sequence[str], likeness: float = 0.6) -> str | None:
    """Returns the known word that is most similar to `word`, ignoring case, or None if none is similar.

    `likeness` is the minimum similarity, from 0 to 1.
    """
    by_fold = {name.casefold(): name for name in known}
    found = difflib.get_close_matches(word.casefold(), by_fold, n=1, cutoff=likeness)
    return by_fold[found[0]] if found else None
