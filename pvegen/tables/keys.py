"""The classes with which a table, such as [[file]], declares its TOML keys and the effect of deleting them.

These declarations are always loaded. The table's checks and script steps are loaded on demand; see declaration.py.
"""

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
    """The effect on the nodes when a key is deleted. It also holds for the key of the same name in [[node]].

    - `key`: a dotted path, such as "ssh.root_keys". A longer path makes an exception from a shorter one. The entries of
      an array of tables are identified by the key that their class names in `ID_KEY`, or else by `name`.
    - `fate`: the effect, such as "undone" or "stays". fates.py explains the values.
    - `name_item`: maps an item of a list to its ID and its name in reports, such as a line of authorized_keys to the
      SSH key and its comment. By default, the item itself is both.
    - `example`: TOML text that sets the key. If the fate is "undone", a test applies this text and then deletes it.
    """

    key: str
    fate: DeclaredFate
    name_item: Callable[[str], tuple[str, str]] | None = None
    example: str = ""


class UndoStep(NamedTuple):
    """A script step that can undo deleted entries, and its stage. The step "files" has a shell function undo_files."""

    stage: Stage
    name: str


class Outline(NamedTuple):
    """The properties of a table that are needed even if a description does not use the table.

    - `deletions`: a `Deletion` for each of its keys. There is no default, because a forgotten undo goes unnoticed.
    - `undo_steps`: the steps that undo its deleted entries, in the order of the script.
    - `further_keys`: its keys in other tables, such as "node.osd" for [ceph].
    - `also_used_by`: keys of other tables that make its checks and planners run too. For example, [[dataset]] lists
      "storage", because a ZFS storage may need a dataset.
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
