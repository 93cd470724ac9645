"""Renders one runbook template as Markdown and as HTML.

Each output format is a template of macros (`markdown.j2`, `html.j2`). Everything that `{{ }}` prints is escaped here by
the rules of that format, so template authors need not do it.
"""

import os
import re
from typing import Any

import jinja2
from markupsafe import Markup, escape

from pvegen.messages import catalogue
from pvegen.messages.markdown import escape_markdown, format_code_block, format_code_span
from pvegen.support.bytecode import TemplateCache

_TEMPLATES = os.path.join(os.path.dirname(__file__), "templates")
# The longest word that fits in a table column.
_MAX_WORD_LENGTH = 26
# The position after a separator, such as the "@" and the "!" in monitor@pve!prometheus.
_BREAK_POINTS = re.compile(r"(?<=[/@!,=])(?=\w)")


class PageRenderer:
    """Renders a runbook template, given by its file name, in both output formats."""

    def __init__(self, template: str = "runbook.j2") -> None:
        self._template = template
        self._markdown = _create_jinja_environment(
            _escape_for_markdown,
            code=_format_markdown_code,
            name=_format_markdown_name,
            fenced=_format_code_block,
            flat=collapse_markup_to_one_line,
        )
        self._html = _create_jinja_environment(_escape_for_html, code=_format_html_code, name=_format_html_name)

    def render_markdown(self, values: dict[str, Any]) -> str:
        """Return the runbook as Markdown."""
        text = self._markdown.get_template(self._template).render(values, form="markdown.j2")
        lines = [line.rstrip() for line in text.strip().splitlines()]
        return re.sub(r"\n{3,}", "\n\n", "\n".join(lines)) + "\n"

    def render_html(self, values: dict[str, Any]) -> str:
        """Return the runbook as a self-contained HTML page."""
        texts = Markup(self._html.get_template(self._template).render(values, form="html.j2"))
        text = self._html.get_template("page.j2").render(what=values["what"], cluster=values["cluster"], texts=texts)
        return "\n".join(line for line in map(str.strip, text.splitlines()) if line) + "\n"


def _create_jinja_environment(finalize: Any, **filters: Any) -> jinja2.Environment:
    """Create the Jinja environment of an output format. finalize converts each value that `{{ }}` prints."""
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(_TEMPLATES),
        bytecode_cache=TemplateCache(),
        auto_reload=False,
        autoescape=True,
        # Constant folding would bake today's escaping into the bytecode cache.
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
    """Return markup unchanged, and any other value as one line of escaped Markdown."""
    return value if hasattr(value, "__html__") else Markup(escape_markdown(value))


@jinja2.pass_context
def _escape_for_html(_: jinja2.runtime.Context, value: Any) -> Any:
    """Return markup unchanged, and any other value as one line of text, which Jinja then escapes."""
    return value if hasattr(value, "__html__") else catalogue.escape_unprintable(str(value))


def collapse_markup_to_one_line(value: object) -> Markup:
    """Collapse all whitespace, so that the value fits on one Markdown line. Data is escaped first."""
    text = str(value) if isinstance(value, Markup) else escape_markdown(value)
    return Markup(" ".join(text.split()))


def _format_markdown_code(value: object) -> Markup:
    """Format a value as a Markdown code span."""
    return Markup(format_code_span(value))


def _format_code_block(lines: list[str], kind: str) -> Markup:
    """Format lines as a fenced Markdown code block."""
    return Markup(format_code_block(lines, kind))


def _format_markdown_name(value: object) -> Markup:
    """Format a name in bold, in Markdown."""
    return Markup(f"**{escape_markdown(value)}**")


def _format_html_code(value: object) -> Markup:
    """Format a value as an HTML code element."""
    return _wrap_in_html_element("code", value)


def _format_html_name(value: object) -> Markup:
    """Format a name in bold, in HTML."""
    return _wrap_in_html_element("b", value)


def _wrap_in_html_element(element: str, value: object) -> Markup:
    """Escape a value and wrap it in an element. Words that are too long for a table column may break."""
    text = catalogue.escape_unprintable(str(value))
    if max(map(len, text.split()), default=0) <= _MAX_WORD_LENGTH:
        return Markup(f"<{element}>{escape(text)}</{element}>")
    # Prefer a break after a separator to one in the middle of a name.
    return Markup(f'<{element} class="long">{_BREAK_POINTS.sub("<wbr>", escape(text))}</{element}>')
