"""Stores the texts of a description line by line in the manifest, so that git can merge edits of distant lines.

A text of several lines becomes {"$lines": [...]}, and a source file {"path": ..., "$lines": [...]}. No key of a
description has a dollar sign. A binary source file keeps its record, as do all texts in manifests before 0.16.0.
"""

import base64
from typing import Any

_LINES = "$lines"


def split_texts(value: Any) -> Any:
    """Returns the plain data of a description, with its texts as lists of lines."""
    if isinstance(value, list):
        return [split_texts(item) for item in value]
    if isinstance(value, str) and "\n" in value.rstrip("\n"):
        return {_LINES: value.split("\n")}
    if not isinstance(value, dict):
        return value
    if value.keys() != {"path", "base64"}:
        return {key: split_texts(item) for key, item in value.items()}
    try:
        return {"path": value["path"], _LINES: base64.b64decode(value["base64"], validate=True).decode().split("\n")}
    except ValueError, TypeError:
        return value


def join_texts(value: Any) -> Any:
    """Reverses `split_texts`. Raises TypeError if a list of lines is damaged."""
    if isinstance(value, list):
        return [join_texts(item) for item in value]
    if not isinstance(value, dict):
        return value
    if _LINES not in value:
        return {key: join_texts(item) for key, item in value.items()}
    text = "\n".join(value[_LINES])
    return {"path": value["path"], "base64": base64.b64encode(text.encode()).decode()} if "path" in value else text
