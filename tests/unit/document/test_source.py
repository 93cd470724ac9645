"""Source positions of keys and values, in every syntax that TOML allows."""

from __future__ import annotations

import tomllib

import pytest

from pvegen.document.source import Path, Source

TEXT = '''# Кластер
a.b."c d" = "привет"   # comment
[x.y]
k = {z = 1, q.w = [1, {r = 2}]}
"quoted" = 'text'
[[node]]
name = 'pve1'
[[node.bond]]
nics = ["eth0",   # one
  "eth1"]
[[node.bond]]
nics = []
[[node]]
\tname\t=\t"pve2"
[[node.bond]]
nics = ["eth2"]
long = """
x"""
'''


@pytest.mark.parametrize(
    ("path", "part", "text"),
    [
        (("a", "b", "c d"), "value", '"привет"'),
        (("a", "b", "c d"), "key", '"c d"'),
        (("x", "y"), "value", "[x.y]"),
        (("x", "y", "k", "z"), "value", "1"),
        (("x", "y", "k", "q", "w", 0), "value", "1"),
        (("x", "y", "k", "q", "w", 1, "r"), "value", "2"),
        (("x", "y", "quoted"), "key", '"quoted"'),
        (("node", 0), "value", "[[node]]"),
        (("node", 0, "name"), "value", "'pve1'"),
        (("node", 0, "bond", 0, "nics", 1), "value", '"eth1"'),
        (("node", 0, "bond", 1, "nics"), "value", "[]"),
        (("node", 1, "name"), "key", "name"),
        (("node", 1, "name"), "value", '"pve2"'),
        (("node", 1, "bond", 0, "nics", 0), "value", '"eth2"'),
        (("node", 1, "nic"), "value", "[[node]]"),
    ],
)
def test_located_range_covers_the_key_or_value(path: Path, part: str, text: str) -> None:
    tomllib.loads(TEXT)
    source = Source("x.toml", TEXT)
    place = source.locate(path, part)
    assert place.line == place.end_line
    assert source.lines[place.line - 1][place.column - 1 : place.end_column - 1] == text


def test_substring_is_located_unless_the_string_has_escapes() -> None:
    source = Source("x.toml", 'ключ = 1\nname = "аbc"\nescaped = "\\u0041b"\n')
    place = source.locate(("name",), "value", (1, 2))
    assert source.lines[1][place.column - 1 : place.end_column - 1] == "b"
    assert source.locate(("escaped",), "value", (1, 2)) == source.locate(("escaped",))


def test_unknown_path_falls_back_to_the_start_of_the_file() -> None:
    assert Source("x.toml", TEXT).locate(("nothing", 3, "name"))[:2] == (1, 1)


@pytest.mark.parametrize("text", ["", "[", "[[", "a = ", "]]]]", "a.b.", "= 1", "\ufeff", "[a]\n[a]\n[[a]]"])
def test_locate_works_on_invalid_toml(text: str) -> None:
    assert Source("x.toml", text).locate(("a", 0, "b")).line == 1 or text.startswith("[a]")
