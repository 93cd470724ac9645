"""The converter limits the total size of a description's source files, and stops reading at that limit."""

from __future__ import annotations

import pytest

from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.describe.model.source_file import MAX_SIZE, SOURCE_FILE
from pvegen.describe.parsing.converter import _Converter
from pvegen.document.source import Source


class Sources(Table):
    files = declare_toml_key(ListOf(SOURCE_FILE), "", applied_to="", example='["a"]')


@pytest.mark.not_quick
def test_total_size_is_refused_once_and_later_files_are_not_read() -> None:
    read: list[str] = []

    def read_source(path: str) -> bytes:
        read.append(path)
        return bytes(MAX_SIZE)

    converter = _Converter(Source("x", ""), {}, None, read_source)
    converter.convert_table(Sources, ("table",), {"files": list("abcdefg")})
    assert [(one.code, one.path[-1]) for one in converter.diagnostics] == [("PVE765", 4)]
    assert read == list("abcde")
