"""States the unsafe settings of a running cluster in its imported description, and marks their lines.

A check reports an error if a description leaves an unsafe choice open. It passes the fact `unsafe_choice`, which is the
setting that keeps the cluster as it is. The import writes that setting, where it drops the key of any other error.
"""

import re
from typing import Any

from pvegen.describe.writing.commented_toml import LineComment
from pvegen.document.source import Path
from pvegen.messages.catalogue import load_catalogue
from pvegen.probe import import_message
from pvegen.probe.facts import Notes
from pvegen.probe.validation import validate_imported_data
from pvegen.targets import Targets

_MARK = "UNSAFE: "


def state_unsafe_choices(data: dict[str, Any], notes: Notes, targets: Targets) -> None:
    """Write each unsafe choice that the description must state, with a comment on its line."""
    stated: set[tuple[Path, str]] = set()
    # A choice can lead to another one.
    while True:
        count = len(stated)
        for error in validate_imported_data(data, targets).open_choices:
            path, value = error.facts["unsafe_choice"]
            if (path, repr(value)) in stated:
                continue
            stated.add((path, repr(value)))
            _set_value(data, path, value)
            title = load_catalogue().get_diagnostic_texts(error.code).title
            notes[path] = [LineComment(f"{_MARK}{title} ({error.code})")]
        if len(stated) == count:
            return


def _set_value(data: dict[str, Any], path: Path, value: object) -> None:
    table: Any = data
    for part in path[:-1]:
        table = table.setdefault(part, {}) if isinstance(part, str) else table[part]
    table[path[-1]] = value


def format_unsafe_lines(text: str) -> list[str]:
    """Return a heading and the marked lines of a description with their numbers, or nothing if it has none."""
    marked = []
    for number, line in enumerate(text.split("\n"), start=1):
        if re.search(rf"  # {_MARK}.* \(PVE[0-9]+\)$", line):
            marked.append(import_message("unsafe_line", number=number, line=line.replace(f"# {_MARK}", "# ")))
    return [import_message("unsafe_choices"), *marked] if marked else []
