"""The parser accepts only TOML 1.0, and only the dots of one key count towards its limit on nesting."""

from __future__ import annotations

import random
import tomllib

import pytest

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


@pytest.mark.parametrize(
    "value",
    [
        *("{a = 1,}", "{a = 1, }", "{\n}", "[{a = 1,\nb = 2}]", "{a = [\n] # c\n}"),
        *(r'"DOM\edith"', r'"\x41"', r'"""\\\e"""', "02:30", "2020-01-01T02:30Z"),
    ],
)
def test_the_additions_of_toml_1_1_are_rejected(value: str) -> None:
    assert tomllib.loads(f"key = {value}")
    with pytest.raises(tomllib.TOMLDecodeError):
        parse_toml(f"key = {value}")


@pytest.mark.parametrize(
    "value",
    [
        *("{a = [\n1,\n]}", '{a = """\n,}"""}', "[{}, # {\n]"),
        *(r'"\\edith"', r"'\x41'", '"02:30"', "02:30:00", "2020-01-01T02:30:00+02:00"),
    ],
)
def test_similar_text_of_toml_1_0_is_accepted(value: str) -> None:
    assert parse_toml(f"key = {value}") == tomllib.loads(f"key = {value}")
