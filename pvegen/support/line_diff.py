"""Compares the lines of long texts. difflib alone needs more than quadratic time for many scattered changes."""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator, Sequence
from difflib import Match, SequenceMatcher

_MAX_EXACT_LINES = 200


class LineMatcher(SequenceMatcher[str]):
    """First matches the lines that occur once in both texts, and leaves only the gaps between them to difflib."""

    def __init__(self, old: Sequence[str], new: Sequence[str]) -> None:
        super().__init__(None, old, new, autojunk=False)
        self._old, self._new = old, new

    def get_matching_blocks(self) -> list[Match]:
        """Return the runs of equal lines, and last an empty one at the end of both texts."""
        blocks: list[Match] = []
        for block in self._list_matches():
            if blocks and _is_adjacent(blocks[-1], block):
                blocks[-1] = blocks[-1]._replace(size=blocks[-1].size + block.size)
            else:
                blocks.append(block)
        return [*blocks, Match(len(self._old), len(self._new), 0)]

    def _list_matches(self) -> Iterator[Match]:
        anchors = [(0, 0), *_find_anchors(self._old, self._new)]
        ends = [*anchors[1:], (len(self._old), len(self._new))]
        for (old_start, new_start), (old_end, new_end) in zip(anchors, ends, strict=True):
            old, new = self._old[old_start:old_end], self._new[new_start:new_end]
            # In a long gap, difflib starts no match at a frequent line.
            matcher = SequenceMatcher(None, old, new, autojunk=len(old) > _MAX_EXACT_LINES)
            for block in matcher.get_matching_blocks()[:-1]:
                yield Match(old_start + block.a, new_start + block.b, block.size)


def _is_adjacent(first: Match, second: Match) -> bool:
    """In a match, `a` is the position in the old text, and `b` that in the new one."""
    return first.a + first.size == second.a and first.b + first.size == second.b


def _find_anchors(old: Sequence[str], new: Sequence[str]) -> list[tuple[int, int]]:
    """Return the positions in both texts of as many unique lines as keep their order (patience sorting)."""
    old_counts, new_counts = Counter(old), Counter(new)
    new_positions = {line: position for position, line in enumerate(new)}

    # A run is a series of (old position, new position) pairs in which both ascend. `tails[n]` ends the run of n + 1
    # pairs that has the lowest last new position. `previous` links each pair to the one before it in its run.
    tails: list[tuple[int, int]] = []
    previous: dict[tuple[int, int], tuple[int, int]] = {}
    for old_position, line in enumerate(old):
        if old_counts[line] != 1 or new_counts[line] != 1:
            continue
        pair = old_position, new_positions[line]
        length = bisect_left(tails, new_positions[line], key=lambda tail: tail[1])
        if length:
            previous[pair] = tails[length - 1]
        if length == len(tails):
            tails.append(pair)
        else:
            tails[length] = pair

    anchors = tails[-1:]
    while anchors and anchors[-1] in previous:
        anchors.append(previous[anchors[-1]])
    return anchors[::-1]


def format_unified_diff(old: Sequence[str], new: Sequence[str], name: str) -> Iterator[str]:
    """Yield the lines of a unified diff between two versions of a file, neither of which is empty."""
    yield from (f"--- {name}", f"+++ {name}")
    for hunk in LineMatcher(old, new).get_grouped_opcodes():
        _, old_start, _, new_start, _ = hunk[0]
        _, _, old_end, _, new_end = hunk[-1]
        yield f"@@ -{old_start + 1},{old_end - old_start} +{new_start + 1},{new_end - new_start} @@"
        for kind, old_start, old_end, new_start, new_end in hunk:
            if kind == "equal":
                yield from (f" {line}" for line in old[old_start:old_end])
            else:
                yield from (f"-{line}" for line in old[old_start:old_end])
                yield from (f"+{line}" for line in new[new_start:new_end])
