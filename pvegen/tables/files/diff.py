"""Shows the keys of a [[file]] that a reviewer must see although they are no content."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from pvegen.document.source import Path
from pvegen.tables.files.model import File


def format_lines(path: Path, value: Any) -> list[str]:
    """Returns the actions of an entry, or the value of its `lines`, in TOML."""
    if isinstance(value, File):
        names = [name for name in ("url", "sha256", "link", "absent", "validate", "run") if getattr(value, name)]
        return _format_file_lines(value.lines) + [f"{name} = {_format_value(getattr(value, name))}" for name in names]
    return _format_file_lines(value) if path[::2] == ("file", "lines") else []


def _format_file_lines(lines: Mapping[str, str] | None) -> list[str]:
    return [f"lines.{_format_value(start)} = {_format_value(line)}" for start, line in (lines or {}).items()]


def _format_value(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False)
