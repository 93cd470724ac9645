"""Applies generated `lines` to generated files, and tests what must hold for all of them."""

from __future__ import annotations

import random
from collections import Counter
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.line_editor import LineEditor, Refused

pytestmark = pytest.mark.not_quick

NAMES = ("relay", "relay6", "port", "a.b", "10", "größe", "x*", "limit")
SEPARATORS = ("=", " = ", ": ", " ", "\t")
VALUES = ("1", "1.0", "", "& \\n %s", "'a' \"b\"", "x \\")
OTHER_LINES = ("", " ", "[section]", "# prose", "  continued", "\udcff\udcfe", "start port", "}\r")
FILES_PER_SEED = 25


def generate_file(chance: random.Random) -> str:
    """Returns a file with settings in all spellings. Its comments tell the lines apart."""
    lines = []
    for number in range(chance.randint(0, 8)):
        start = chance.choice(["", "", "", "", "#", "; ", "  "]) + chance.choice(NAMES) + chance.choice(SEPARATORS)
        setting = f"{start}old{number} {chance.choice(VALUES)}" + chance.choice(["", "", "\r"])
        lines.append(chance.choice([setting, setting, chance.choice(OTHER_LINES)]))
    return "\n".join(lines) + chance.choice(["\n", "\n", ""])


def generate_lines(chance: random.Random) -> dict[str, str]:
    """Returns described lines, each with another name. Only they contain "new"."""
    lines = {}
    for name in chance.sample(NAMES, chance.randint(1, 4)):
        indentation, separator = chance.choice(["", "", "", "  "]), chance.choice(SEPARATORS)
        key = indentation + chance.choice(["", "", "#"]) + name + chance.choice(["", separator])
        lines[key] = f"{indentation}{name}{separator}new {chance.choice(VALUES)}"
    return lines


def split_lines(text: str) -> list[str]:
    return text.removesuffix("\n").split("\n") if text else []


def assert_only_described_lines_differ(original: str, edited: str, lines: dict[str, str]) -> None:
    """Asserts that each original line is in its place, byte for byte, or is replaced by a line for the same name."""
    before, after = split_lines(original), split_lines(edited)
    assert Counter(line for line in after if "new" in line) == Counter(lines.values())
    for old, new in zip(before, after[: len(before)], strict=True):
        assert old == new or ("new" in new and get_name(old) == get_name(new))
    assert all("new" in line for line in after[len(before) :])


def get_name(line: str) -> str:
    return line.lstrip("#; ").replace("=", " ").replace(":", " ").split()[0]


@pytest.mark.parametrize("seed", range(8))
def test_lines_are_idempotent_keep_other_lines_and_can_be_undone(tmp_path: Path, seed: int) -> None:
    chance, applied = random.Random(seed), 0
    for _ in range(FILES_PER_SEED):
        original = generate_file(chance)
        editor = LineEditor(tmp_path, AWKS[seed % len(AWKS)], original)
        for lines in (generate_lines(chance), generate_lines(chance)):
            print(repr(original), lines)
            try:
                editor.ask("diff", lines)
            except Refused:
                continue
            edited = editor.apply(lines)
            applied += 1
            assert editor.ask("content", lines) == edited
            assert editor.ask("record", lines).encode(errors="surrogateescape") == editor.record.read_bytes()
            assert_only_described_lines_differ(original, edited, lines)
        assert editor.ask("content", {}) == "".join(f"{line}\n" for line in split_lines(original))
    assert applied >= FILES_PER_SEED
