"""The behaviour of a table: its checks, planners, risks and import. It is loaded when a description uses the table.

A table is a part of the cluster description, such as [[storage]], and has its own package. `View` is the description
with all derived values, and `NodeView` is one node of it.

`pvegen import` writes a description of an existing cluster. It reads "facts": the lines that a shell script, the probe,
prints on each node.
"""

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

    - `name`: such as "ceph". The shell file must then define the function print_ceph. Its output line "ceph pool
      guests" appears as "pool guests" in the list `Facts.lines["ceph"]`.
    - `import_table`: adds the table to the new description's data, and returns the TOML comments for each key path.
    - `shell_file`: a file in the table's package, or None if the main part of the probe prints the table's facts.
    - `is_optional`: whether the probe prints the facts only on request, such as `--host root-keys` for "root_keys".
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

    For comparing an old and a new description:

    - `assess_risk`: returns the script steps that one edit changes, each with its risk. None selects the default risks.
    - `list_dropped`: returns the objects that only the old description has, such as deleted firewall rules.
    - `list_objects`: returns the names of the described cluster-wide objects, such as "firewall/alias/office". Neither
      function is needed for the kinds of objects that pve/removal.toml defines.

    For `pvegen import`, where a "record" is a node's note of a setting that a script has applied, and can later undo:

    - `import_records`: adds the recorded settings, such as services, to the new description's data.
    - `list_records`: returns the records that a description still covers, by kind, such as {"module": {"vfio_pci"}}.
      The import warns that a script would undo the others. By default, each kind is the name of one of the table's undo
      steps, and has the IDs of the table's entries.

    `pull_rules` tell `pvegen pull` how to copy changes of the table's objects from the cluster into the description.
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
