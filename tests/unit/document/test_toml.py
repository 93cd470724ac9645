"""Descriptions are TOML 1.0 on every workstation: the extra syntax that newer Python versions accept is rejected."""

from __future__ import annotations

import random
import sys
import tomllib
from types import SimpleNamespace

import pytest

from pvegen.describe.diagnostics import syntax
from pvegen.document import toml
from pvegen.document.source import Source

NEWER = [
    'a = {\n  b = 1 }', "a = { b = 1, }", 'a = { b = 1, # c\n c = 2 }', 'a = { b = 1\n}', 'a = "\\e"',
    'x = 1\na = ["y", "\\x41"]', "a = 07:32", "a = 1979-05-27 07:32", 'a = [{ b = "}" }, {\n}]', 'a = """\n"\\e"""',
]  # fmt: skip
PARTS = [
    "a = ", "b = ", '"x"', "1", "{", "}", "[", "]", ",", "\n", " ", "#c\n", "\\n", '"', "'", "07:32:00",
    "1979-05-27T07:32:00Z", '"""', "'''", "[t]\n", "[[n]]\n", '"a\\\\e"', "{a = 1}", "{a = [1,\n2]}", "'\\e'", '"{"',
]  # fmt: skip


def get_parse_error(text: str) -> Exception | None:
    try:
        toml.parse_toml(text)
    except ValueError as error:
        return error
    return None


@pytest.mark.skipif(sys.version_info >= (3, 15), reason="the parser that this is compared with takes TOML 1.0 alone")
@pytest.mark.parametrize("text", NEWER)
def test_toml_1_1_syntax_gets_the_same_error_with_old_and_new_parsers(
    text: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    old = get_parse_error(text)
    monkeypatch.setattr(toml, "_ACCEPTS_TOML_1_1", True)
    monkeypatch.setattr(toml, "tomllib", SimpleNamespace(loads=lambda _: {}))
    new = get_parse_error(text)
    assert old is not None and new is not None
    diagnostics = [syntax.diagnose_syntax_error(Source("x", text), error) for error in (old, new)]
    assert diagnostics[0].code == diagnostics[1].code
    assert (
        diagnostics[0].place is not None
        and diagnostics[1].place is not None
        and diagnostics[0].place.line == diagnostics[1].place.line
    )


@pytest.mark.not_quick
@pytest.mark.skipif(sys.version_info >= (3, 15), reason="the parser that this is compared with takes TOML 1.0 alone")
def test_valid_toml_1_0_is_never_flagged_as_1_1() -> None:
    chance, right = random.Random(1), 0
    for _ in range(30_000):
        text = "".join(chance.choice(PARTS) for _ in range(chance.randint(2, 9)))
        try:
            tomllib.loads(text)
        except ValueError:
            continue
        right += 1
        assert toml.find_toml_1_1_syntax(text) is None, text
    assert right > 100
