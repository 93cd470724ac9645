"""Data escaped for Markdown is rendered by GitHub's renderer (cmark-gfm) as the same text, never as markup."""

from __future__ import annotations

import html
import re

import cmarkgfm
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pvegen.messages.catalogue import escape_unprintable
from pvegen.messages.markdown import escape_markdown, escape_outside_code, format_code_block, format_code_span

TEXTS = [
    "a|b", "``` \n```", "<script>x</script>", "&lt;", "a & b", "1. x", "# x", "- x", "](javascript:x)", "~old~ ~~gone~~",
    "see https://example.org/a_b_c", "www.example.org/a_b", "admin_of_it@example.org", "`<b>approved</b>```", "\\# x\\",
    "'; rm -rf / #", "$(id)", "\x1b[31m", "\u202eabc",
]  # fmt: skip


def _render_visible_text(markdown: str) -> str:
    """Returns the text that a reader sees, after asserting that it contains no markup."""
    page = cmarkgfm.github_flavored_markdown_to_html(markdown).strip()
    # GitHub turns addresses into links, which does not change the text.
    page = re.sub(r"</?a[^>]*>", "", page)
    assert page.startswith("<p>") and page.endswith("</p>") and "<" not in page[3:-4], page
    return html.unescape(page[3:-4])


@pytest.mark.parametrize("text", TEXTS)
def test_escaped_text_is_rendered_literally(text: str) -> None:
    assert _render_visible_text(f"x {escape_markdown(text)}") == "x " + escape_unprintable(text)


@pytest.mark.not_quick
@settings(max_examples=200, deadline=None, database=None, derandomize=True)
@given(st.text(st.sampled_from("ab1 `*_~[]()<>&#|\\!.:/@w-+=\"'"), min_size=1))
def test_random_escaped_text_is_rendered_literally(text: str) -> None:
    assert _render_visible_text(f"x{escape_markdown(text)}x") == f"x{text}x"


@pytest.mark.parametrize("text", TEXTS)
def test_code_spans_and_blocks_hold_any_text(text: str) -> None:
    page = cmarkgfm.github_flavored_markdown_to_html(f"x {format_code_span(text)}")
    assert html.unescape(re.sub("</?(p|code|a)[^>]*>", "", page)).strip() == f"x {escape_unprintable(text)}"
    assert cmarkgfm.github_flavored_markdown_to_html(format_code_block([text], "text")).count("</code>") == 1


def test_code_spans_in_messages_are_not_escaped() -> None:
    assert escape_outside_code("pve_1: run `sh a_b.sh`, then c*d") == "pve\\_1: run `sh a_b.sh`, then c\\*d"
