"""The message catalogue: every code is complete, and reading one code gives the same result as a full parse."""

from __future__ import annotations

import re
import string
import tomllib
from pathlib import Path

import pytest

import pvegen
from pvegen.messages import catalogue

PACKAGE = Path(pvegen.__file__).parent
FILES = sorted([*(PACKAGE / "messages" / "en").iterdir(), *(PACKAGE / "tables").rglob("*errors.toml")])
ENTRIES = {name: entry for path in FILES for name, entry in tomllib.loads(path.read_text("utf-8")).items()}
CODES = sorted(code for code in ENTRIES if code.startswith("PVE"))


def test_codes_read_individually_match_a_full_parse() -> None:
    texts = catalogue.load_catalogue("en")
    assert texts.codes == CODES
    assert {code: texts.get_diagnostic_texts(code)._asdict() for code in CODES} == {
        code: {"code": code, **ENTRIES[code]} for code in CODES
    }


@pytest.mark.parametrize("code", CODES)
def test_every_code_has_title_message_advice_and_explanation(code: str) -> None:
    entry = ENTRIES[code]
    assert set(entry) == {"title", "what", "do", "explain"}
    assert entry["what"].endswith((".", "?", "said}", "{circle}.")) or "{" in entry["what"]
    assert len(entry["explain"].split()) > 15
    assert max(len(line) for line in entry["explain"].splitlines()) <= 90


def test_catalogue_has_exactly_the_codes_that_are_used() -> None:
    used = {c for path in PACKAGE.rglob("*.py") for c in re.findall(r'"(PVE\d{3})"', path.read_text("utf-8"))}
    assert used == set(CODES)


@pytest.mark.parametrize("language", catalogue.list_languages())
def test_translations_use_only_the_placeholders_of_the_english_text(language: str) -> None:
    other = catalogue.load_catalogue(language)
    for code in CODES:
        for name in ("what", "do"):
            assert list_placeholders(getattr(other.get_diagnostic_texts(code), name)) <= list_placeholders(
                ENTRIES[code]["what"]
            ) | list_placeholders(ENTRIES[code]["do"])


def list_placeholders(template: str) -> set[str]:
    return {name for _, name, _, _ in string.Formatter().parse(template) if name}


def test_huge_values_are_truncated_and_escaped_in_messages() -> None:
    from pvegen.describe.document.source import Source
    from pvegen.messages.diagnostic import Diagnostic

    diagnostic = Diagnostic("PVE113", Source("x", ""), facts={"value": 16**6000, "text": "\x1b[2J" + "x" * 500})
    shown = catalogue.load_catalogue("en").format_diagnostic("{value} {text}", diagnostic)
    assert len(shown) < 300
    assert "\x1b" not in shown


def test_a_second_language_falls_back_to_english(tmp_path: Path) -> None:
    (tmp_path / "report.toml").write_text('[report]\nerror = "ошибка"\n', "utf-8")
    (tmp_path / "errors-keys.toml").write_text('[PVE101]\ntitle = "неизвестный ключ"\n', "utf-8")
    both = catalogue.Catalogue([str(tmp_path), str(PACKAGE / "messages" / "en")])
    assert both.get_message_section("report")["error"] == "ошибка"
    assert both.get_message_section("report")["warning"] == "warning"
    assert both.get_diagnostic_texts("PVE101").title == "неизвестный ключ"
    assert both.get_diagnostic_texts("PVE101").what == ENTRIES["PVE101"]["what"]
    assert both.codes == CODES
