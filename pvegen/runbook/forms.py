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
from pvegen.bytecode import Bytecode
from pvegen.markdown import code_span, fenced, plain

_FOLDER = os.path.join(os.path.dirname(__file__), "templates")
# Letters of a word that a column of a table has room for.
_LONG = 26
_DIVIDES = re.compile(r"(?<=[/@!,=])(?=\w)")


class Forms:
    """Spells out runbooks; texts: the template of what they say."""

    def __init__(self, texts: str = "runbook.j2") -> None:
        self._texts = texts
        self._markdown = _environment(_as_markdown, code=_markdown_code, name=_markdown_name, fenced=_fenced, flat=flat)
        self._html = _environment(_as_html, code=_html_code, name=_html_name)

    def markdown(self, values: dict[str, Any]) -> str:
        """RUNBOOK.md."""
        text = self._markdown.get_template(self._texts).render(values, form="markdown.j2")
        lines = [line.rstrip() for line in text.strip().splitlines()]
        return re.sub(r"\n{3,}", "\n\n", "\n".join(lines)) + "\n"

    def html(self, values: dict[str, Any]) -> str:
        """runbook.html."""
        texts = Markup(self._html.get_template(self._texts).render(values, form="html.j2"))
        text = self._html.get_template("page.j2").render(what=values["what"], cluster=values["cluster"], texts=texts)
        return "\n".join(line for line in map(str.strip, text.splitlines()) if line) + "\n"


def _environment(finalize: Any, **filters: Any) -> jinja2.Environment:
    """A form's environment; finalize: what `{{ }}` prints."""
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(_FOLDER),
        bytecode_cache=Bytecode(),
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
def _as_markdown(_: jinja2.runtime.Context, value: Any) -> Any:
    """What `{{ }}` prints in Markdown: markup as it is, data as plain text in one line."""
    return value if hasattr(value, "__html__") else Markup(plain(value))


@jinja2.pass_context
def _as_html(_: jinja2.runtime.Context, value: Any) -> Any:
    """What `{{ }}` prints in HTML: markup as it is, data as plain text in one line, which Jinja then escapes."""
    return value if hasattr(value, "__html__") else catalogue.visible(str(value))


def flat(value: object) -> Markup:
    """Markup in one line, data as plain text in it."""
    text = str(value) if isinstance(value, Markup) else plain(value)
    return Markup(" ".join(text.split()))


def _markdown_code(value: object) -> Markup:
    """Data as code in Markdown."""
    return Markup(code_span(value))


def _fenced(lines: list[str], kind: str) -> Markup:
    """Lines as a block of code in Markdown."""
    return Markup(fenced(lines, kind))


def _markdown_name(value: object) -> Markup:
    """Data as a name in Markdown."""
    return Markup(f"**{plain(value)}**")


def _html_code(value: object) -> Markup:
    """Data as code in HTML."""
    return _html("code", value)


def _html_name(value: object) -> Markup:
    """Data as a name in HTML."""
    return _html("b", value)


def _html(element: str, value: object) -> Markup:
    """Data in an element; a word too long for a column may break."""
    text = catalogue.visible(str(value))
    if max(map(len, text.split()), default=0) <= _LONG:
        return Markup(f"<{element}>{escape(text)}</{element}>")
    # Rather behind what divides it than in the middle of a part.
    return Markup(f'<{element} class="long">{_DIVIDES.sub("<wbr>", escape(text))}</{element}>')
