"""Finds the key that an unknown name misspells. A merely similar key, which has another meaning, is never returned."""

import re
from collections.abc import Iterable


def fold_name(name: str) -> str:
    """Return a name in lower case and without separators, so that `user_id`, `UserID` and `userid` are equal."""
    return re.sub("[-_ ]", "", name.lower())


def find_variant(name: str, keys: Iterable[str]) -> str | None:
    """Return the key that differs from the name only in case, separators or a plural s."""
    folded, by_fold = fold_name(name), {fold_name(key): key for key in keys}
    forms = (folded, f"{folded}s", folded.removesuffix("s"), folded.removesuffix("ss"))
    return next((by_fold[form] for form in forms if form in by_fold), None)


def find_misspelt_key(name: str, keys: Iterable[str]) -> str | None:
    """Return the key that the name is a typo of, or None if there is not exactly one."""
    matches = [key for key in keys if _is_typo(name.lower(), key.lower())]
    return matches[0] if len(matches) == 1 else None


def _is_typo(name: str, key: str) -> bool:
    """Compare word by word, because `max_size` is close to `min_size` as a whole. Another digit is another key."""
    if re.findall("[0-9]", name) != re.findall("[0-9]", key):
        return False
    written, right = re.split("[-_]", name), re.split("[-_]", key)
    if len(written) != len(right):
        written, right = [fold_name(name)], [fold_name(key)]
    differing = [(word, key_word) for word, key_word in zip(written, right, strict=True) if word != key_word]
    return len(differing) == 1 and _is_misspelt_word(*differing[0])


def _is_misspelt_word(written: str, right: str) -> bool:
    if len(right) <= 3:
        # Most changes of a short word make a different word.
        is_alike = set(written) == set(right) or (len(written) == len(right) == 3 and written[:2] == right[:2])
        return is_alike and _has_at_most_edits(written, right, 1)
    return _has_at_most_edits(written, right, 1 if len(right) < 8 else 2)


def _has_at_most_edits(written: str, right: str, edits: int) -> bool:
    """Return whether that many added, omitted, replaced or swapped letters turn one word into the other."""
    while written and right and written[0] == right[0]:
        written, right = written[1:], right[1:]
    if written == right or edits == 0:
        return written == right
    rests = [(written[1:], right), (written, right[1:]), (written[1:], right[1:])]
    is_swapped = written[:2] == right[:2][::-1]
    if is_swapped:
        rests.append((written[2:], right[2:]))
    return any(_has_at_most_edits(*rest, edits - 1) for rest in rests)
