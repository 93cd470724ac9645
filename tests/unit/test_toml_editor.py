"""The TOML editor changes what it is asked to, and no other byte."""

from __future__ import annotations

import copy
import re
import tomllib
from collections.abc import Iterator
from random import Random
from typing import Any

import pytest
from helpers.properties import PROPERTIES_MODE
from helpers.toml_spellings import spell_toml

from pvegen.document.editor import TomlEditor
from pvegen.document.source import Path
from pvegen.support.textfile import decode_text, encode_like

DATA = {
    "format": 1,
    "user": [{"name": "é", "groups": ["a", "b", "c"]}, {"name": "b", "groups": []}, {"name": "c"}],
    "wall": {"on": True, "group": [{"name": "g", "rule": [{"name": "r"}, {"name": "s"}]}, {"name": "h"}]},
}
TEXTS = ["plain", "it's", 'a "b" \\ # c', "two\nlines\x7f", "Ünï 😀", ""]


def list_containers(value: Any, path: Path = ()) -> Iterator[tuple[Path, Any]]:
    if isinstance(value, dict | list):
        yield path, value
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from list_containers(item, (*path, key))


def edit_both(editor: TomlEditor, data: dict[str, Any], random: Random) -> None:
    path, found = random.choice(list(list_containers(data)))
    text, action = random.choice(TEXTS), random.randrange(4)
    if isinstance(found, list):
        index = random.randrange(len(found) + 1)
        if action == 0 and index < len(found) > 1:
            editor.delete((*path, index))
            del found[index]
        elif (
            action == 1
            and 0 < index < len(found)
            and not any("rule" in one or "sub" in one or "groups" in one for one in found)
        ):
            editor.swap_items((*path, 0), (*path, index))
            found[0], found[index] = found[index], found[0]
        else:
            found.insert(index, text if path[-1] == "groups" else {"name": text})
            editor.insert_item((*path, index), found[index])
    elif action == 0 and "name" in found and isinstance(path[-1] if path else "", int):
        editor.delete((*path, "name"))
        del found["name"]
    elif action == 1:
        editor.insert_item((*path, "rule", 0), {"name": text})
        found.setdefault("rule", []).insert(0, {"name": text})
    elif action == 2:
        editor.set_value((*path, "sub", "name"), text)
        found.setdefault("sub", {})["name"] = text
    else:
        editor.set_value((*path, "name"), text)
        found["name"] = text


@pytest.mark.parametrize("seed", range(1500 if PROPERTIES_MODE else 40))
def test_random_edits_give_the_same_data_in_every_spelling(seed: int) -> None:
    random, data = Random(seed), copy.deepcopy(DATA)
    editor = TomlEditor(text := spell_toml(data, random))
    assert editor.text == text
    for _ in range(8):
        edit_both(editor, data, random)
        assert tomllib.loads(editor.text) == data
    assert sorted(re.findall("# heading.*", editor.text)) == sorted(re.findall("# heading.*", text))


@pytest.mark.parametrize(
    ("before", "edit", "after"),
    [
        ("a-b  = 'x'     # c\n", ("set_value", ("a_b",), "yyy"), "a-b  = 'yyy'   # c\n"),
        ("[t]\n  a = 1\n\n# u\n[u]", ("set_value", ("t", "b"), 2), "[t]\n  a = 1\n  b = 2\n\n# u\n[u]"),
        ("t.a = 1\nu = 2\n", ("set_value", ("t", "b"), 2), "t.a = 1\nt.b = 2\nu = 2\n"),
        ("[[t.r]]\na = 1\n", ("set_value", ("t", "b"), 2), "[[t.r]]\na = 1\n\n[t]\nb = 2\n"),
        ("a = [\n  1 # c\n]\n", ("insert_item", ("a", 1), 2), "a = [\n  1, # c\n  2\n]\n"),
        ("a = [1, 2, 3] # c\n", ("delete", ("a", 2)), "a = [1, 2] # c\n"),
        ("t = { a = 1, b = 2 }\n", ("delete", ("t", "a")), "t = { b = 2 }\n"),
        ("a = 1\n\n[[t]]\nb = 1\n\n# u\n[u]\n", ("delete", ("t", 0)), "a = 1\n\n# u\n[u]\n"),
        ("[[t]]\n# b = 1\n\n# u\n[u]\n", ("insert_item", ("t", 1), {}), "[[t]]\n# b = 1\n\n[[t]]\n\n# u\n[u]\n"),
        (
            "s = '''\n# text'''\n  # t\n[[t]]\n",
            ("insert_item", ("t", 0), {"a": 1}),
            "s = '''\n# text'''\n[[t]]\na = 1\n\n  # t\n[[t]]\n",
        ),
        ("a = [\n 1, # one\n 2 # two\n]", ("swap_items", ("a", 0), ("a", 1)), "a = [\n 2, # two\n 1 # one\n]"),
    ],
)
def test_an_edit_follows_the_layout_around_it(before: str, edit: tuple[Any, ...], after: str) -> None:
    editor = TomlEditor(before)
    getattr(editor, edit[0])(*edit[1:])
    assert editor.text == after


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize(("usual", "odd"), [("\n", "\r\n"), ("\r\n", "\n"), ("\r", "\r"), ("\r\r\n", "\r\n")])
def test_an_edited_file_keeps_its_encoding_and_line_endings(encoding: str, usual: str, odd: str) -> None:
    original = f"é{usual}b{odd}c{usual}d".encode(encoding)
    edited = encode_like(original, decode_text(original).replace("c", "new\nc").replace("b", "B"))
    assert edited == f"é{usual}B{odd}new{usual}c{usual}d".encode(encoding)
