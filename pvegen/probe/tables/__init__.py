"""The tables of a description whose import is complete in two files of this package, which nothing else has to list.

NAME.sh defines `print_NAME`. The probe calls it, and its facts appear in `Facts.lines` under their first word.
NAME.py defines `import_table(nodes, data)`, which adds to the description's data and returns comments by path. The
nodes and the cluster-wide objects are already in that data.
"""

from __future__ import annotations

from collections.abc import Sequence
from importlib import import_module
from pathlib import Path
from typing import Any

from pvegen.describe.document import source
from pvegen.probe.facts import Facts

Notes = dict[source.Path, list[str]]


def list_probe_files() -> list[Path]:
    """Returns the shell file of each table, sorted by name."""
    return sorted(Path(__file__).parent.glob("*.sh"))


def import_tables(nodes: Sequence[Facts], data: dict[str, Any]) -> Notes:
    """Adds all tables of this package to `data`, and returns their comments."""
    notes: Notes = {}
    for file in list_probe_files():
        notes |= import_module(f"{__name__}.{file.stem}").import_table(nodes, data)
    return notes
