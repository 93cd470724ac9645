"""Tests the naming rules of snippets/README.md, by which the built-in snippets are found."""

from __future__ import annotations

import os
import re
from collections import Counter

from helpers.workstation import ROOT

from pvegen.shell import layout
from pvegen.shell.snippets import read_builtin_file

FILE_NAME = re.compile(
    r"""
    \w+\.step\.(sh|toml) | [\w-]+\.fragment\.sh | ([\w-]+\.)?messages\.toml | \w+\.awk | README\.md | variables\.toml
    | [\w-]+(\.[a-z-]+)?(\.change)?\.sh
    """,
    re.VERBOSE,
)


def test_every_file_has_a_name_by_which_it_is_found() -> None:
    released = layout.map_overridable_names().values()
    paths = [path for path in layout.list_files() if "/" in path and not path.startswith("update/")]
    names = [os.path.basename(path) for path in paths if path not in released]
    assert [name for name in names if not FILE_NAME.fullmatch(name) or name[0].isdigit()] == []


def test_every_folder_is_a_table_or_explained_in_the_readme() -> None:
    tables = {path.stem for path in (ROOT / "pvegen/tables").iterdir()} - {"install"}
    explained = re.findall(r"(?m)^\| \[?`(\w+)/`", read_builtin_file("README.md").decode())
    assert {path.partition("/")[0] for path in layout.list_files() if "/" in path} - tables == set(explained)


def test_no_two_steps_have_the_same_name() -> None:
    names = Counter(map(layout.get_stem, layout.list_shell_files("step")))
    assert [name for name, count in names.items() if count > 1] == []


def test_each_chapter_is_in_one_folder_and_has_one_marker() -> None:
    chapters: dict[str, list[str]] = {}
    for path in layout.list_shell_files("chapter"):
        chapters.setdefault(layout.get_stem(path), []).append(path)
    for name, paths in chapters.items():
        text = "".join(read_builtin_file(path).decode() for path in paths)
        assert len({*map(os.path.dirname, paths)}) == 1, paths
        assert re.findall(r"(?m)^# CHAPTER (\S+) \{\{ digest \}\}$", text) == [name], paths


def test_every_released_name_has_a_file() -> None:
    assert {*layout.map_overridable_names().values()} - {*layout.list_files()} == set()
