"""Warns about texts of [[file]] entries that are valid, but probably do not do what was meant."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.document.source import Path
from pvegen.document.toml import format_toml_value
from pvegen.messages.diagnostic import VerbatimText
from pvegen.tables.files.content import is_binary
from pvegen.tables.files.content_checks import locate_text
from pvegen.tables.files.line_keys import correct_entry, matches_key
from pvegen.tables.files.model import File
from pvegen.tables.files.template import PLACEHOLDER, collect_values, fill_lines, get_placeholder_name

_CRON_PATH = re.compile(r"/etc/crontab|/(etc/cron\.d|var/spool/cron)/.+")
# A Jinja statement such as "{%if". One with a space, "{% if", is already an error. "%{%Y}" is not Jinja.
_JINJA_STATEMENT = re.compile(rb"\{%(?!-?[ \t])[-+]?\s*(?:end)?(?:if|elif|else|for|set|raw|include|block|macro)\b")
# The "{#" that starts a Jinja comment, but not the shell's "${#name}" or Zabbix's "{#NAME}".
_JINJA_COMMENT_START = re.compile(rb"(?<!\$)\{#(?![\w.]*\})")


def warn_about_contents(context: CheckContext) -> None:
    """Report the likely oversights in each entry, and in the values for templates."""
    files = context.description.file
    if not files:
        return

    places: dict[File, Path] = {file: ("file", number) for number, file in enumerate(files)}
    for file, here in places.items():
        if not is_binary(file.data):
            _check_template_syntax(context, here, file)
            _check_line_endings(context, here, file)

    for node in context.view.nodes:
        values = collect_values(context.view, node)
        _check_unfilled_names(context, _list_values(("values",), context.description.values), values)
        _check_unfilled_names(context, _list_values((*node.path, "values"), node.node.values), values)
        for file in select_node_entries(files, node.name, "path"):
            _check_unfilled_names(context, _list_literal_texts(places[file], file), values)
            _check_line_keys(context, places[file], file, values)


def _check_template_syntax(context: CheckContext, here: Path, file: File) -> None:
    """Check that the text has no template syntax that would reach the node unchanged."""
    if file.template is None and b"{{" in file.data and context.is_valid((*here, "template")):
        context.report("placeholder_outside_template", locate_text(here, file), underline="key", value=file.path)
    if not file.template:
        return

    last_comment_end = max(file.data.rfind(b"#}"), 0)
    found = _JINJA_COMMENT_START.search(file.data, endpos=last_comment_end) or _JINJA_STATEMENT.search(file.data)
    if found:
        number = file.data.count(b"\n", 0, found.start()) + 1
        context.report("jinja_in_template", locate_text(here, file), underline="key", value=file.path, number=number)


def _check_line_endings(context: CheckContext, here: Path, file: File) -> None:
    """Check that the kernel, cron and sudo can read the lines of a file that is meant for them."""
    is_cron_table = bool(_CRON_PATH.fullmatch(file.path))
    if re.match(rb"#!.*\r\n", file.data) or (is_cron_table and b"\r\n" in file.data):
        context.report("script_with_crlf", locate_text(here, file), underline="key", value=file.path)
    if (is_cron_table or file.path.startswith("/etc/sudoers.d/")) and file.data and not file.data.endswith(b"\n"):
        context.report("missing_final_newline", locate_text(here, file), underline="key", value=file.path)


def _list_values(here: Path, values: Mapping[str, str | int] | None) -> Iterator[tuple[Path, str]]:
    return (((*here, name), str(value)) for name, value in (values or {}).items())


def _list_literal_texts(here: Path, file: File) -> Iterator[tuple[Path, str]]:
    """Yield the texts of an entry that are never filled in, with their positions."""
    for key, command in (("validate", file.validate), ("run", file.run)):
        yield (*here, key), " ".join(command)
    for key in file.lines or {}:
        yield (*here, "lines", key), key


def _check_unfilled_names(context: CheckContext, texts: Iterator[tuple[Path, str]], values: dict[str, str]) -> None:
    """Warn about a known placeholder, such as "{{ node.name }}", in these texts. Others may be for another program."""
    for place, text in texts:
        for name in map(get_placeholder_name, PLACEHOLDER.finditer(text.encode())):
            if name in values:
                context.report("placeholder_never_filled", place, underline="key", value=name)


def _check_line_keys(context: CheckContext, here: Path, file: File, values: dict[str, str]) -> None:
    """Check that each new line matches its own key, unless it is a remark that takes the place of the setting.

    A key of `lines` is the start of the line to replace. One that starts with "^" was meant as a regular expression.
    """
    unfilled_lines = dict(file.lines or {})
    for key, line in fill_lines(file, values).items():
        is_remark = line.startswith("# ") and not key.startswith("^")
        if is_remark or not line.strip():
            continue
        if not matches_key(line, key) and not matches_key(unfilled_lines[key], key):
            entry = " = ".join(map(format_toml_value, correct_entry(key, unfilled_lines[key])))
            context.report(
                "line_without_its_key", (*here, "lines", key), underline="key", value=key, right=VerbatimText(entry)
            )
