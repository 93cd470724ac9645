"""What is always known about a table: its keys, and what their deletion does. `declaration.py` has its behaviour."""

from __future__ import annotations

from collections.abc import Callable
from typing import ClassVar, Literal, NamedTuple

from pvegen.describe.model.declarations import Table
from pvegen.document.source import Path
from pvegen.tables.fates import DeclaredFate

Stage = Literal["apt", "packages", "joined", "host", "cluster", "last"]
"""Where steps go in a script. Within a stage, they follow the order of the tables.

- "apt", "packages": after the network, and before the services of Proxmox VE start.
- "joined": after the node has entered the cluster, and before its web interface is checked.
- "host": the system below Proxmox VE.
- "cluster": cluster-wide settings, on which the scripts of all nodes must agree.
- "last": whatever relies on those.
"""


class Deletion(NamedTuple):
    """What the deletion of a key does. It also holds for a node's key of the same name.

    - `key`: a dotted path. A longer path makes an exception from a shorter one. The entries of an array of tables are
      identified by the key that their class names in `ID_KEY`, or else by `name`.
    - `name_item`: for a list, returns an item's identity and its name in reports, if they are not the item itself.
    - `example`: a description's lines with this key. One test applies, deletes and applies all that are "undone".
    """

    key: str
    fate: DeclaredFate
    name_item: Callable[[str], tuple[str, str]] | None = None
    example: str = ""


class UndoStep(NamedTuple):
    """A step that has a shell function undo_NAME, with the stage of its planner."""

    stage: Stage
    name: str


class Outline(NamedTuple):
    """The facts about a table that are needed even if a description does not use it.

    - `deletions`: covers each of its keys. There is no default, because a forgotten undo goes unnoticed.
    - `undo_steps`: the steps that undo its deleted entries, in the order of the script.
    - `further_keys`: its keys in other tables, such as "node.osd".
    - `also_used_by`: keys of other tables that its checks or planners read even if its own keys are absent.
    """

    deletions: tuple[Deletion, ...]
    undo_steps: tuple[UndoStep, ...] = ()
    further_keys: tuple[str, ...] = ()
    also_used_by: tuple[str, ...] = ()


class TableKeys(Table):
    """The top-level keys of one table, with its outline. `Description` inherits the keys."""

    OUTLINE: ClassVar[Outline]


def list_key_paths(table: type[TableKeys]) -> list[str]:
    """Returns the dotted paths of all keys that belong to a table."""
    return [*table.KEYS, *table.OUTLINE.further_keys]


def owns_path(table: type[TableKeys], path: Path) -> bool:
    """Returns whether a place in a description belongs to a table."""
    dotted = ".".join(part for part in path if isinstance(part, str)) + "."
    return dotted.startswith(tuple(f"{key}." for key in list_key_paths(table)))
