"""The parser rejects ambiguous escapes, and only the dots of one key count towards its limit on nesting."""

from __future__ import annotations

import random
import tomllib

import pytest

from pvegen.document.editor import TomlEditor
from pvegen.document.source import Place, Source
from pvegen.document.toml import parse_toml

DOTS = "a." * 1001
VALUES = [
    f'"{DOTS}"', f"'{DOTS}'", f'"\\"{DOTS}\\\\"', f'"""\n"{DOTS}\\\n""""', f"'''\n'{DOTS}\\'''", f"1 # {DOTS}\"",
    '"#"', "'\"'", '""', "''", "[" + '"10.0.0.1", ' * 400 + "]", "[" + "1.5, " * 1001 + "]",
]  # fmt: skip


@pytest.mark.parametrize("seed", range(10))
def test_dots_in_values_and_comments_are_accepted_and_hide_no_overlong_key(seed: int) -> None:
    chance = random.Random(seed)
    text = "".join(f"key{number} = {value}\n" for number, value in enumerate(chance.sample(VALUES, 5)))
    assert parse_toml(text) == tomllib.loads(text)
    for line in (f"{DOTS}a = 1", f"[{DOTS}a]", f"x = {{ y = '#', {DOTS}a = 1 }}", '"=".' * 1001 + "a = 1"):
        with pytest.raises(RecursionError):
            parse_toml(text + line)


@pytest.mark.parametrize("value", [r'"DOM\edith"', r'"\x41"', r'"""\\\e"""', r'["\e[0m", "a\x2db"]'])
def test_ambiguous_escapes_are_rejected(value: str) -> None:
    assert tomllib.loads(f"key = {value}")
    with pytest.raises(tomllib.TOMLDecodeError):
        parse_toml(f"key = {value}")


@pytest.mark.parametrize(
    "value",
    [
        *("{a = 1,}", "{a = 1, }", "{\n}", "[{a = 1,\nb = 2}]", "{a = [\n] # é }\n}", "{a = {b = 1, # c\n},\n}"),
        *("{a = [\n1,\n]}", '{a = """\n,}"""}', "[{}, # {\n]", "{a = 1, b = 2}"),
        *(r'"\\edith"', r"'\x41'", r'"\e[0m\u00e9\U0001F600"', '"02:30"', '1 # "\\x41"\n'),
        *("02:30", "2020-01-01T02:30Z", "2020-01-01 02:30+02:00", "02:30:00", "2020-01-01T02:30:00+02:00"),
    ],
)
def test_toml_1_1_is_accepted_and_later_keys_keep_their_positions(value: str) -> None:
    text = f"table = {{ key = {value},\n  last = 12 }}\nnext = 3\n"
    assert parse_toml(text) == tomllib.loads(text)
    line = value.count("\n") + 2
    assert Source("", text).locate(("table", "last")) == Place(line, 10, line, 12)
    assert Source("", text).locate(("next",), "key") == Place(line + 1, 1, line + 1, 5)


def test_edits_keep_the_comments_and_the_layout_of_an_inline_table() -> None:
    editor = TomlEditor("a = { # é\n  # above\n  b = 1, # first\n  c = 2, # second\n  d = 3, # third\n}\n")
    editor.set_value(("a", "b"), 4)
    editor.set_value(("a", "e"), 5)
    editor.delete(("a", "c"))
    editor.delete_keeping_comments(("a", "d"))
    assert editor.text == "# third\na = { # é\n  # above\n  b = 4, # first\n  e = 5,\n}\n"
