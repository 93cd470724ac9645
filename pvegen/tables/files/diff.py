"""Shows the keys of a [[file]] that a reviewer must see although they are no content, and names its secrets."""

import json
from collections import Counter
from collections.abc import Mapping
from typing import Any

from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.tables.files.model import File
from pvegen.tables.files.template import PLACEHOLDER, get_placeholder_name, list_value_names


def format_lines(path: Path, value: Any) -> list[str]:
    """Returns the actions of an entry, or the value of its `lines`, in TOML."""
    if isinstance(value, File):
        names = [name for name in ("url", "sha256", "link", "absent", "validate", "run") if getattr(value, name)]
        return _format_file_lines(value.lines) + [f"{name} = {_format_value(getattr(value, name))}" for name in names]
    return _format_file_lines(value) if path[::2] == ("file", "lines") else []


def list_secrets(old: Description, new: Description) -> list[Path]:
    """Returns the old texts of the files that have become secret or have gained a secret value, and their values."""
    value_tables: list[Path] = [("values",), *(("node", number, "values") for number in range(len(old.node)))]

    paths: list[Path] = []
    for number, file in enumerate(old.file):
        if any(_gains_secret(file, later) for later in new.file if later.path == file.path):
            paths += [("file", number, key) for key in ("content", "source", "lines")]
            names = [get_placeholder_name(found) for found in PLACEHOLDER.finditer(file.data)]
            paths += [(*table, name) for table in value_tables for name in names]
    return paths


def _gains_secret(old: File, new: File) -> bool:
    return new.secret or bool(Counter(list_value_names(new)) - Counter(list_value_names(old)))


def _format_file_lines(lines: Mapping[str, str] | None) -> list[str]:
    return [f"lines.{_format_value(start)} = {_format_value(line)}" for start, line in (lines or {}).items()]


def _format_value(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False)
