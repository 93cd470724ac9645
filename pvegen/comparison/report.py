"""The result of `pvegen diff`, which change_report.py and json_report.py format."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pvegen.comparison.baseline import Baseline
from pvegen.comparison.compare import Comparison
from pvegen.comparison.new_nodes import NewNode
from pvegen.error_report import Finding
from pvegen.messages import catalogue
from pvegen.tables.dropped_object import DroppedObject


class DiffReport(NamedTuple):
    """The result of `pvegen diff`: the old state of the cluster, the new description's name, and their differences.

    - `runbook`: the command that writes instructions for the manual steps, or "" if there are none.
    - `reverted`: maps each node whose script returns to an earlier version to the commit of that version.
    - `dropped`: the objects that only the old description has.
    - `replaced`: the nodes that get a new machine.
    - `obstacle`: why the new scripts must not be run, or "".
    - `warnings`: those that only the new description has.
    - `nodes`: the nodes of the new description.
    """

    before: Baseline
    after: str
    compared: Comparison
    runbook: str = ""
    reverted: Mapping[str, str] = {}
    dropped: Sequence[DroppedObject] = ()
    replaced: Sequence[str] = ()
    obstacle: str = ""
    warnings: Sequence[Finding] = ()
    new_nodes: Sequence[NewNode] = ()
    nodes: Sequence[str] = ()

    @property
    def old(self) -> str:
        """The display name of the old side of the comparison, such as a build folder or git revision."""
        return catalogue.escape_unprintable(self.before.name)

    @property
    def new(self) -> bool:
        """Whether the cluster is new, so that there is no earlier description."""
        return self.before.view is None

    @property
    def is_built(self) -> bool:
        """Whether the old side is a built folder that already has the new description."""
        return self.before.kind == "folder" and not self.compared.changes

    @property
    def has_code_changes(self) -> bool:
        """Whether the scripts would change even with an unchanged description, for example after a pvegen upgrade."""
        return self.before.code is not None and self.before.code.parts.has_changes

    @property
    def has_changes(self) -> bool:
        """Whether the description, a machine or the scripts' code has changed."""
        return bool(self.compared.changes or self.replaced) or self.new or self.has_code_changes
