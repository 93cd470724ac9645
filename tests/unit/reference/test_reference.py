"""The generated pages in docs/ match the model and the catalogue."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from pvegen import reference
from pvegen.describe.model.lookup import list_tables
from pvegen.describe.model.spelling import spell_key
from pvegen.script.site_steps import DOCUMENTED_FUNCTIONS, PLAN_PREFIXES

ROOT = Path(__file__).parents[3]
DOCS = ROOT / reference.FOLDER
PAGES = reference.render_reference_pages(ROOT)


@pytest.mark.parametrize("name", PAGES)
def test_page_is_current(name: str) -> None:
    page = DOCS / name
    assert page.read_text("utf-8") == reference.replace_generated_part(page, PAGES[name]), (
        "stale: renew it by `python -m pvegen.reference`"
    )


def test_regenerating_a_page_keeps_the_text_around_the_generated_part() -> None:
    for name, manual in {"description.md": "# The description\n", "description/file.md": "\n## Details\n"}.items():
        text = reference.replace_generated_part(DOCS / name, "New rows\n")
        assert manual in text and "New rows\n" in text and "| Key | Type |" not in text


def test_description_in_the_introduction_has_no_errors(tmp_path: Path) -> None:
    from pvegen.describe.load import load_description

    path = tmp_path / "x.toml"
    path.write_text(
        (DOCS / "description.md").read_text("utf-8").split("```toml\n")[1].split("```")[0], encoding="utf-8"
    )
    assert load_description(path).diagnostics == []


def test_every_step_function_and_message_is_fully_explained() -> None:
    rows = [line for name in ("words.md", "messages.md") for line in PAGES[name].splitlines() if line.startswith("| ")]
    assert [row for row in rows if row.endswith("|  |")] == []
    # A placeholder is separated from the preceding word.
    assert [row for row in rows if re.search(r"[a-z]:?[A-Z]{4}", row)] == []


def test_the_guide_explains_every_documented_function() -> None:
    named = set(re.findall(r"`(\w+)[` ]", (ROOT / "docs" / "files.md").read_text("utf-8")))
    assert {*DOCUMENTED_FUNCTIONS, *PLAN_PREFIXES} - named == set()


def read_table_section(header: str) -> str:
    """Returns the generated text below the heading of a table."""
    page = PAGES[f"description/{header.strip('[]').partition('.')[0]}.md"]
    return page.partition(f"# `{header}`\n")[2].partition("\n## ")[0]


def test_every_key_is_listed_under_its_table_or_under_the_table_that_it_links_to() -> None:
    _root, *tables = list_tables()
    linked = {}
    for header, table, _ in tables:
        section = read_table_section(header)
        if link := re.search(r"It has the keys of \[`(.+?)`\]", section):
            linked[header] = link[1]
            section = read_table_section(link[1])
        keys = [spell_key(name) for name, key in table.KEYS.items() if not isinstance(key.kind, type)]
        assert re.findall(r"(?m)^\| `(\w+)` \|", section) == keys, header
    assert linked["[[node.bond]]"] == "[[network.bond]]"
    assert linked["[[firewall.group.rule]]"] == linked["[[node.firewall.rule]]"] == "[[firewall.rule]]"


def test_the_errors_page_has_only_advice_without_placeholders() -> None:
    advice = [line for line in PAGES["errors.md"].splitlines() if line.startswith("> ")]
    assert "> Write, for example: erasure_coding = { k = 4, m = 2 }" in advice
    assert [line for line in advice if re.search(r"\{\w+\}", line)] == []


def test_no_page_is_left_from_a_removed_table() -> None:
    assert reference.find_obsolete_pages(DOCS, PAGES) == []
    without_time = {name: text for name, text in PAGES.items() if name != "description/time.md"}
    assert reference.find_obsolete_pages(DOCS, without_time) == [DOCS / "description/time.md"]


def test_messages_call_the_script_by_its_usual_name() -> None:
    assert "sh NODE.sh apply --overwrite" in PAGES["messages.md"]
    assert "AGAIN" not in PAGES["messages.md"]
