"""The behaviour of a table: its checks, planners, risks and import. It is loaded when a description uses the table."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from importlib import import_module
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import NodeView, View
from pvegen.script import Step
from pvegen.tables.diff_rules import DiffRules
from pvegen.tables.keys import Stage, TableKeys
from pvegen.tables.pull_rules import PullRules
from pvegen.tables.runbook_parts import RunbookParts
from pvegen.targets import Target

if TYPE_CHECKING:  # a build without tables does not load these
    from pvegen.probe.context import ImportContext
    from pvegen.probe.facts import Facts, Notes
    from pvegen.tables.dropped_object import DroppedObject
    from pvegen.tables.edit import ChangedStep, Edit

SecretGroup = Literal["objects", "acme-plugins", "accounts", "files", "certificate", "subscription"]
"""The kinds of secrets. Each has its own options in a script's `secret` command."""

ImportStage = Literal["nodes", "objects", "host", "validated", "complete"]
"""When a table is imported. Each stage finds the tables of the earlier ones in the description's data.

- "nodes": directly after the nodes and their networks.
- "objects": the cluster-wide objects.
- "host": the system below Proxmox VE.
- "validated": after invalid settings have been dropped. The table must add only valid ones.
- "complete": for a table that depends on what the description lacks.
"""


class Planner(NamedTuple):
    """A function that returns a table's steps for one node."""

    stage: Stage
    plan: Callable[[View, Target, NodeView], Iterable[Step]]


class Probe(NamedTuple):
    """The import of a table.

    - `name`: the shell file defines print_NAME, whose facts appear in `Facts.lines` under their first word.
    - `import_table`: adds to the description's data, and returns comments by path.
    - `shell_file`: a file in the table's package, or None if the main part of the probe prints the table's facts.
    - `is_optional`: whether the facts leave a node only with `--host NAME`, in which a "_" is written as "-".
    """

    name: str
    import_table: Callable[[ImportContext], Notes]
    shell_file: str | None = "probe.sh"
    is_optional: bool = False
    stage: ImportStage = "host"


class Secrets(NamedTuple):
    """A function that returns the names which a node script's `secret` command accepts for a table."""

    group: SecretGroup
    list_names: Callable[[View, NodeView], Iterable[str]]


class Declaration(NamedTuple):
    """The functions of a table. Its checks and planners run only if a description uses it.

    - `assess_risk`: returns the steps of an edit with their risks, or None if those of the steps' metadata apply.
    - `list_dropped`: returns the objects that only the old description has, if its `deletions` cannot find them.
    - `list_objects`: returns the names of the cluster-wide objects that `pve/removal.toml` does not define.
    - `import_records`: adds what node scripts have recorded on the nodes to an imported description.
    - `list_records`: returns the keys of the records that a node's script keeps, by their kind. By default, these are
      the identifiers of the entries, for each undo step.
    - `pull_rules`: how `pvegen pull` treats its cluster-wide objects.
    """

    checks: tuple[Callable[[CheckContext], None], ...] = ()
    planners: tuple[Planner, ...] = ()
    secrets: Secrets | None = None
    assess_risk: Callable[[Edit], list[ChangedStep] | None] | None = None
    diff: DiffRules = DiffRules()
    runbook: RunbookParts = RunbookParts()
    list_dropped: Callable[[View, View], Iterable[DroppedObject]] | None = None
    list_objects: Callable[[View], Iterable[str]] | None = None
    probes: tuple[Probe, ...] = ()
    import_records: Callable[[Sequence[Facts], dict[str, Any]], None] | None = None
    list_records: Callable[[View, NodeView], dict[str, set[str]]] | None = None
    pull_rules: PullRules | None = None


def load_declaration(table: type[TableKeys]) -> Declaration:
    """Imports the module `declaration` of a table's package, and returns its `DECLARATION`."""
    declaration: Declaration = import_module(f"{table.__module__}.declaration").DECLARATION
    return declaration
