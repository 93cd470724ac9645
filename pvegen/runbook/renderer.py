"""The two forms of a runbook: Markdown and HTML, of one template of texts.

A form is a template of macros (`markdown.j2`, `html.j2`). What comes from the
description or the scripts is data: whatever `{{ }}` prints is escaped by the form's own
rules, here, and never by the care of whoever writes a text.
"""

from __future__ import annotations

import os
import re
from typing import Any

import jinja2
from markupsafe import Markup, escape

from pvegen import catalogue
from pvegen.bytecode import TemplateCache
from pvegen.markdown import escape_markdown, format_code_block, format_code_span

_FOLDER = os.path.join(os.path.dirname(__file__), "templates")
# Letters of a word that a column of a table has room for.
_LONG = 26
_DIVIDES = re.compile(r"(?<=[/@!,=])(?=\w)")


class PageRenderer:
    """Spells out runbooks; texts: the template of what they say."""

    def __init__(self, texts: str = "runbook.j2") -> None:
        self._texts = texts
        self._markdown = _create_jinja_environment(
            _escape_for_markdown,
            code=_format_markdown_code,
            name=_format_markdown_name,
            fenced=_format_code_block,
            flat=flatten_markup,
        )
        self._html = _create_jinja_environment(_escape_for_html, code=_format_html_code, name=_format_html_name)

    def render_markdown(self, values: dict[str, Any]) -> str:
        """RUNBOOK.md."""
        text = self._markdown.get_template(self._texts).render(values, form="markdown.j2")
        lines = [line.rstrip() for line in text.strip().splitlines()]
        return re.sub(r"\n{3,}", "\n\n", "\n".join(lines)) + "\n"

    def render_html(self, values: dict[str, Any]) -> str:
        """runbook.html."""
        texts = Markup(self._html.get_template(self._texts).render(values, form="html.j2"))
        text = self._html.get_template("page.j2").render(what=values["what"], cluster=values["cluster"], texts=texts)
        return "\n".join(line for line in map(str.strip, text.splitlines()) if line) + "\n"


def _create_jinja_environment(finalize: Any, **filters: Any) -> jinja2.Environment:
    """A form's environment; finalize: what `{{ }}` prints."""
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(_FOLDER),
        bytecode_cache=TemplateCache(),
        auto_reload=False,
        autoescape=True,
        # What is compiled outlives this version of the escapes.
        optimized=False,
        undefined=jinja2.StrictUndefined,
        finalize=finalize,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters |= filters
    return environment


@jinja2.pass_context
def _escape_for_markdown(_: jinja2.runtime.Context, value: Any) -> Any:
    """What `{{ }}` prints in Markdown: markup as it is, data as plain text in one line."""
    return value if hasattr(value, "__html__") else Markup(escape_markdown(value))


@jinja2.pass_context
def _escape_for_html(_: jinja2.runtime.Context, value: Any) -> Any:
    """What `{{ }}` prints in HTML: markup as it is, data as plain text in one line, which Jinja then escapes."""
    return value if hasattr(value, "__html__") else catalogue.escape_unprintable(str(value))


def flatten_markup(value: object) -> Markup:
    """Markup in one line, data as plain text in it."""
    text = str(value) if isinstance(value, Markup) else escape_markdown(value)
    return Markup(" ".join(text.split()))


def _format_markdown_code(value: object) -> Markup:
    """Data as code in Markdown."""
    return Markup(format_code_span(value))


def _format_code_block(lines: list[str], kind: str) -> Markup:
    """Lines as a block of code in Markdown."""
    return Markup(format_code_block(lines, kind))


def _format_markdown_name(value: object) -> Markup:
    """Data as a name in Markdown."""
    return Markup(f"**{escape_markdown(value)}**")


def _format_html_code(value: object) -> Markup:
    """Data as code in HTML."""
    return _wrap_in_html_element("code", value)


def _format_html_name(value: object) -> Markup:
    """Data as a name in HTML."""
    return _wrap_in_html_element("b", value)


def _wrap_in_html_element(element: str, value: object) -> Markup:
    """Data in an element; a word too long for a column may break."""
    text = catalogue.escape_unprintable(str(value))
    if max(map(len, text.split()), default=0) <= _LONG:
        return Markup(f"<{element}>{escape(text)}</{element}>")
    # Rather behind what divides it than in the middle of a part.
    return Markup(f'<{element} class="long">{_DIVIDES.sub("<wbr>", escape(text))}</{element}>')
