"""Checks what the [[file]] entries contain: templates, single lines and commands."""

import re

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import NodeView
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.describe.model.source_file import MAX_SIZE
from pvegen.document.source import Path
from pvegen.document.toml import format_toml_value
from pvegen.messages.diagnostic import VerbatimText
from pvegen.pve import host_paths
from pvegen.tables.files.line_keys import correct_entry, matches_key
from pvegen.tables.files.model import File
from pvegen.tables.files.template import (
    PLACEHOLDER,
    collect_values,
    fill_lines,
    fill_template,
    get_placeholder_name,
    is_secret_name,
)

_PROGRAM = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.+-]*|/[A-Za-z0-9_@+,:./-]+")
# A line of vzdump.conf that limits the number of backups (read_vzdump_defaults in PVE::VZDump). 0 is no limit.
_RETENTION = re.compile(rb"(?m)^[ \t]*(?:maxfiles:[ \t]*|prune-backups:.*keep-(?!all)[a-z]+=)0*[1-9]")


def check_contents(context: CheckContext) -> None:
    """Check the texts of each entry, and what each node gets from them."""
    files = context.description.file
    if not files:
        return

    places: dict[File, Path] = {file: ("file", number) for number, file in enumerate(files)}
    for file, here in places.items():
        _check_commands(context, here, file)

    for node in context.view.nodes:
        values = collect_values(context.view, node)
        for file in select_node_entries(files, node.name, "path"):
            is_text_known = _check_template(context, places[file], file, node, values)
            if is_text_known:
                _check_lines(context, places[file], fill_lines(file, values))
                _check_line_keys(context, places[file], file, values)
                _check_boot_file(context, places[file], file, values)
                _check_backup_defaults(context, places[file], file, values)


def locate_text(here: Path, file: File) -> Path:
    """Return the position of the key that has the text of an entry."""
    if file.lines:
        return (*here, "lines")
    return (*here, "source" if file.source else "content")


def _check_commands(context: CheckContext, here: Path, file: File) -> None:
    """Check that each command starts with a program, and that `validate` gets to see the new content."""
    for key, command in (("validate", file.validate), ("run", file.run)):
        if not command or not context.is_valid((*here, key)):
            continue
        if not _PROGRAM.fullmatch(command[0]):
            context.report("invalid_program_name", (*here, key, 0), value=command[0])
        elif key == "validate" and not any("%s" in word for word in command[1:]):
            context.report("validate_without_file_argument", (*here, key))


def _check_template(context: CheckContext, here: Path, file: File, node: NodeView, values: dict[str, str]) -> bool:
    """Check that the template can be filled in for a node, and return whether it can. Any other entry passes."""
    if not file.template:
        return True
    if not context.is_valid(("values",), (*node.path, "values"), (*node.path, "address")):
        return False

    place, filled_size = locate_text(here, file), len(file.data)
    for placeholder in PLACEHOLDER.finditer(file.data):
        name = get_placeholder_name(placeholder)
        if is_secret_name(name):
            continue
        if name in values:
            filled_size += len(values[name].encode()) - len(placeholder[0])
            continue

        line = file.data.count(b"\n", 0, placeholder.start()) + 1
        if not name:
            context.report(
                "invalid_template_placeholder", place, underline="key", value=placeholder[0].decode(), number=line
            )
        elif name.startswith("secret."):
            context.report("invalid_template_value_name", place, underline="key", value=name.removeprefix("secret."))
        elif context.is_valid(("values", name), (*node.path, "values", name)):
            context.report(
                "unknown_template_name",
                place,
                underline="key",
                value=name,
                number=line,
                node=node.name,
                names=sorted(values)[:20],
            )
        return False

    if filled_size > MAX_SIZE:
        context.report("filled_template_too_large", place, underline="key", node=node.name)
    return filled_size <= MAX_SIZE


def _check_lines(context: CheckContext, here: Path, lines: dict[str, str]) -> None:
    """Check that no two keys of `lines` can select the same line, before or after the change.

    `lines` maps the start of an existing line to the line that replaces it.
    """
    for start, line in lines.items():
        if not line.strip():
            context.report("invalid_file_line", (*here, "lines", start))
        for other, other_line in lines.items():
            if other != start and (other.startswith(start) or other_line.startswith(start) or other_line == line):
                context.report("overlapping_lines", (*here, "lines", start), underline="key", value=start, other=other)
                return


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


def _check_boot_file(context: CheckContext, here: Path, file: File, values: dict[str, str]) -> None:
    """Check that a source of the boot files leaves blacklisting to [kernel]."""
    if host_paths.get_boot_follow_up(file.path) != "initramfs":
        return
    if re.search(rb"(?m)^[ \t]*blacklist[ \t]", fill_template(file, file.data, values)):
        context.report("module_blacklist_in_file", (*here, "path"), value=file.path)


def _check_backup_defaults(context: CheckContext, here: Path, file: File, values: dict[str, str]) -> None:
    """Check that vzdump.conf gets no retention, which would prune backups without the consent that a removal needs."""
    if file.path != "/etc/vzdump.conf":
        return
    texts = [fill_template(file, file.data, values), *map(str.encode, fill_lines(file, values).values())]
    if any(map(_RETENTION.search, texts)):
        context.report("retention_in_file", locate_text(here, file), underline="key", value=file.path)
