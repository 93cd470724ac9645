"""What a table declares about itself. The lists of checks, planners, risks, imports and undo steps come from this.

Declarations are loaded with the model, so they name the engines' types only for the type checker, and defer the modules
that use them.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from importlib import import_module
from typing import TYPE_CHECKING, Any, ClassVar, Literal, NamedTuple

from pvegen.describe.model.declarations import Table

if TYPE_CHECKING:
    from pvegen.describe.checks.context import CheckContext
    from pvegen.describe.derivation.views import NodeView, View
    from pvegen.describe.document.source import Path
    from pvegen.probe.facts import Facts
    from pvegen.review.dropped import DroppedObject
    from pvegen.review.edit import ChangedStep, Edit
    from pvegen.targets import Target

Stage = Literal["apt", "packages", "joined", "host", "cluster", "last"]
"""Where steps go in a script. Within a stage, they follow the order of the tables.

- "apt", "packages": after the network, and before the services of Proxmox VE start.
- "joined": after the node has entered the cluster, and before its web interface is checked.
- "host": the system below Proxmox VE.
- "cluster": cluster-wide settings, on which the scripts of all nodes must agree.
- "last": whatever relies on those.
"""

Fate = Literal["undone", "installed", "not-undone", "exclusive", "ends", "stays"]
"""The effect on a node of deleting an entry from the description.

- "undone": the next apply restores the earlier state. `build` and `diff` list the entry, as they do for the next two.
- "installed": a package stays installed.
- "not-undone": the effect of a site's step stays.
- "exclusive": a cluster-wide object stays, unless [exclusive] lists its table.
- "ends": the feature removes itself when it finds a newer script without it.
- "stays": the setting stays, and is no longer checked.
"""

SecretGroup = Literal["objects", "acme-plugins", "accounts", "files", "certificate"]
"""The kinds of secrets. Each has its own options in a script's `secret` command."""


class Step(NamedTuple):
    """One step of a node's setup script.

    - `name`: the name that the script's `--only` option accepts.
    - `snippet`: the step's shell template in `snippets/steps/`.
    - `values`: the variables for that template and for the step's title.
    """

    name: str
    snippet: str
    values: dict[str, Any]


class Deferred:
    """A function of a table's package, such as "checks.check_ceph", whose module is imported at the first call."""

    def __init__(self, package: str, name: str) -> None:
        self.package = package
        self.name = name

    def load(self) -> Any:
        """Imports the function, and returns it."""
        module, _, function = self.name.rpartition(".")
        return getattr(import_module(f"{self.package}.{module}"), function)

    def __call__(self, *arguments: Any) -> Any:
        return self.load()(*arguments)


class Planner(NamedTuple):
    """A function that returns a table's steps for one node.

    `undo_steps` are those of its steps that have a shell function undo_STEP in the runtime, in the order of the script.
    """

    stage: Stage
    plan: Callable[[View, Target, NodeView], Iterable[Step]]
    undo_steps: tuple[str, ...] = ()


class Deletion(NamedTuple):
    """What the deletion of a key does. It also holds for a node's key of the same name.

    - `key`: a dotted path. A longer path makes an exception from a shorter one. The entries of an array of tables are
      identified by the key that their class names in `ID_KEY`, or else by `name`.
    - `name_item`: for a list, returns an item's identity and its name in reports, if they are not the item itself.
    - `example`: a description's lines with this key. One test applies, deletes and applies all that are "undone".
    """

    key: str
    fate: Fate
    name_item: Callable[[str], tuple[str, str]] | None = None
    example: str = ""


class Probe(NamedTuple):
    """The import of a table that has its own part of the probe.

    - `name`: the shell file defines print_NAME, whose facts appear in `Facts.lines` under their first word.
    - `module`: the name of the package's two files, MODULE.sh and MODULE.py. The latter defines
      `import_table(nodes, data)`, which adds to the description's data and returns comments by path. The nodes and the
      cluster-wide objects are already in that data.
    - `is_optional`: whether the facts leave a node only with `--host NAME`, in which a "_" is written as "-".
    """

    name: str
    module: str = "probe"
    is_optional: bool = False


class Secrets(NamedTuple):
    """A function that returns the names which a node script's `secret` command accepts for a table."""

    group: SecretGroup
    list_names: Callable[[View, NodeView], Iterable[str]]


class Declaration(NamedTuple):
    """The parts of a table. Its checks and planners run only if a description uses it.

    - `deletions`: covers each of its keys. There is no default, because a forgotten undo goes unnoticed.
    - `further_keys`: its keys in other tables, such as "node.osd".
    - `also_used_by`: keys of other tables that its checks or planners read even if its own keys are absent.
    - `assess_risk`: returns the steps of an edit with their risks, or None if those of the steps' metadata apply.
    - `list_dropped`: returns the objects that only the old description has, if `deletions` cannot find them.
    - `list_objects`: returns the names of the cluster-wide objects that `pve/removal.toml` does not define.
    - `import_records`: adds what node scripts have recorded on the nodes to an imported description.
    - `list_records`: returns the keys of the records that a node's script keeps, by their kind. By default, these are
      the identifiers of the entries, for each undo step.
    """

    deletions: tuple[Deletion, ...]
    checks: tuple[Callable[[CheckContext], None], ...] = ()
    planners: tuple[Planner, ...] = ()
    further_keys: tuple[str, ...] = ()
    also_used_by: tuple[str, ...] = ()
    secrets: Secrets | None = None
    assess_risk: Callable[[Edit], list[ChangedStep] | None] | None = None
    list_dropped: Callable[[View, View], Iterable[DroppedObject]] | None = None
    list_objects: Callable[[View], Iterable[str]] | None = None
    probes: tuple[Probe, ...] = ()
    import_records: Callable[[Sequence[Facts], dict[str, Any]], None] | None = None
    list_records: Callable[[View, NodeView], dict[str, set[str]]] | None = None

    @property
    def undo_steps(self) -> list[str]:
        """The steps of this table that undo deleted entries."""
        return [step for planner in self.planners for step in planner.undo_steps]


class TableKeys(Table):
    """The top-level keys of one table, with its declaration. `Description` inherits the keys."""

    DECLARATION: ClassVar[Declaration]


def list_key_paths(table: type[TableKeys]) -> list[str]:
    """Returns the dotted paths of all keys that belong to a table."""
    return [*table.KEYS, *table.DECLARATION.further_keys]


def owns_path(table: type[TableKeys], path: Path) -> bool:
    """Returns whether a place in a description belongs to a table."""
    dotted = ".".join(part for part in path if isinstance(part, str)) + "."
    return dotted.startswith(tuple(f"{key}." for key in list_key_paths(table)))
