"""The diff of long texts is a correct one, and as short as that of difflib for a usual edit."""

from __future__ import annotations

import difflib
from random import Random

from pvegen.support.line_diff import LineMatcher, format_unified_diff


def test_the_opcodes_turn_the_old_lines_into_the_new_ones() -> None:
    random = Random(1)
    for _ in range(100):
        old, new = ([str(random.randrange(20)) for _ in range(random.randrange(20))] for _ in range(2))
        result = []
        for kind, old_start, old_end, new_start, new_end in LineMatcher(old, new).get_opcodes():
            result += old[old_start:old_end] if kind == "equal" else new[new_start:new_end]
        assert result == new


def test_a_usual_edit_looks_as_with_difflib() -> None:
    old = [line for number in range(9) for line in ("[[user]]", f"name = {number}", "enable = true", "")]
    new = [*old[:6], "enable = false", *old[7:24], *old[28:], "[[pool]]"]
    diff = list(format_unified_diff(old, new, "a"))
    expected = list(difflib.unified_diff(old, new, "a", "a", lineterm=""))
    assert diff[:11] == expected[:11]
    assert sorted(line for line in diff if line[0] in "+-") == sorted(line for line in expected if line[0] in "+-")
