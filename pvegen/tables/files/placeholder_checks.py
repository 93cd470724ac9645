"""Checks that no placeholder or template syntax of a [[file]] reaches a node by accident."""

import re
from collections.abc import Iterator, Mapping

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.document.source import Path
from pvegen.tables.files.content import is_binary
from pvegen.tables.files.content_checks import locate_text
from pvegen.tables.files.model import File
from pvegen.tables.files.template import PLACEHOLDER, collect_values, get_placeholder_name

# A Jinja statement such as "{%if". One with a space, "{% if", is already an error. "%{%Y}" is not Jinja.
_JINJA_STATEMENT = re.compile(rb"\{%(?!-?[ \t])[-+]?\s*(?:end)?(?:if|elif|else|for|set|raw|include|block|macro)\b")
# The "{#" that starts a Jinja comment, but not the shell's "${#name}" or Zabbix's "{#NAME}".
_JINJA_COMMENT_START = re.compile(rb"(?<!\$)\{#(?![\w.]*\})")


def check_placeholders(context: CheckContext) -> None:
    """Check each entry, and the values for templates."""
    files = context.description.file
    if not files:
        return

    places: dict[File, Path] = {file: ("file", number) for number, file in enumerate(files)}
    for file, here in places.items():
        if file.template and not is_binary(file.data):
            _check_jinja_syntax(context, here, file)

    for node in context.view.nodes:
        names = {*collect_values(context.view, node), "node.address"}
        _check_unfilled_names(context, _list_values(("values",), context.description.values), names)
        _check_unfilled_names(context, _list_values((*node.path, "values"), node.node.values), names)
        for file in select_node_entries(files, node.name, "path"):
            if file.template is not False:
                _check_unfilled_names(context, _list_literal_texts(places[file], file), names)
            if file.template is None and context.is_valid((*places[file], "template")):
                _check_plain_text(context, places[file], file, names)


def _find_known_name(text: bytes, names: set[str]) -> str:
    """Return the first of these names that a text has in double braces, or "". Others may be for another program."""
    found = map(get_placeholder_name, PLACEHOLDER.finditer(text))
    return next((name for name in found if name in names), "")


def _check_plain_text(context: CheckContext, here: Path, file: File, names: set[str]) -> None:
    """Check that an entry without the key `template` has no known placeholder."""
    name = _find_known_name(file.data, names)
    if name and not is_binary(file.data):
        context.report(
            "placeholder_outside_template", locate_text(here, file), underline="key", value=file.path, name=name
        )


def _check_jinja_syntax(context: CheckContext, here: Path, file: File) -> None:
    """Warn about a Jinja comment or statement in a template."""
    last_comment_end = max(file.data.rfind(b"#}"), 0)
    found = _JINJA_COMMENT_START.search(file.data, endpos=last_comment_end) or _JINJA_STATEMENT.search(file.data)
    if found:
        number = file.data.count(b"\n", 0, found.start()) + 1
        context.report("jinja_in_template", locate_text(here, file), underline="key", value=file.path, number=number)


def _list_values(here: Path, values: Mapping[str, str | int] | None) -> Iterator[tuple[Path, str]]:
    return (((*here, name), str(value)) for name, value in (values or {}).items())


def _list_literal_texts(here: Path, file: File) -> Iterator[tuple[Path, str]]:
    """Yield the texts of an entry that are never filled in, with their positions."""
    for key, command in (("validate", file.validate), ("run", file.run)):
        yield (*here, key), " ".join(command)
    for key in file.lines or {}:
        yield (*here, "lines", key), key


def _check_unfilled_names(context: CheckContext, texts: Iterator[tuple[Path, str]], names: set[str]) -> None:
    """Check that texts which are never filled in have no known placeholder."""
    for place, text in texts:
        if name := _find_known_name(text.encode(), names):
            context.report("placeholder_never_filled", place, underline="key", value=name)
