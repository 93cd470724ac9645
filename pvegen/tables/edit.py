"""One difference between an old and a new description, as the functions that assess its risk get it."""

from collections.abc import Callable
from typing import Any, NamedTuple

from pvegen.describe.model.declarations import Key, Table
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.script import Script
from pvegen.script.risks import Risk
from pvegen.targets import Target


class ChangedStep(NamedTuple):
    """A step of one node's script that differs between the old and the new description, with its risk level."""

    node: str
    step: str
    risk: Risk


class Side(NamedTuple):
    """The old or the new description, with its target and its planned scripts by node name."""

    description: Description
    target: Target
    scripts: dict[str, Script]


class Edit(NamedTuple):
    """One changed key or table.

    - `kind`: "changed" for a key, and "added" or "removed" for a table.
    - `path`: its location in the old description, such as ("backup", 0, "keep_last") in the first [[backup]].
    - `was`, `now`: the old and the new value of a key, or the name of a table. None means that it is absent.
    - `steps`: the steps of the node scripts that this edit alone changes, each with the default risk of that step.
    - `all_steps`: the steps that all edits together change.
    - `is_unset`: whether the new description has the key in `unset`, so that its default or inherited value applies.
    """

    kind: str
    path: Path
    was: Any
    now: Any
    steps: list[ChangedStep]
    all_steps: list[ChangedStep]
    old: Side
    new: Side
    is_unset: bool = False

    @property
    def entry_index(self) -> int:
        """The position of the edited entry in a top-level array of tables: 0 for the first [[backup]]."""
        return int(self.path[1])

    def list_keys(self) -> list[Key]:
        """Returns the declaration of the edited key, followed by those of the tables around it."""
        keys: list[Key] = []
        table: type[Table] = Description
        for name in (part for part in self.path if isinstance(part, str)):
            keys.insert(0, table.KEYS[name])
            table = keys[0].kind  # type: ignore[assignment]  # a key with subkeys is a table
        return keys

    def set_risk(self, risk: Risk, applies: Callable[[ChangedStep], bool] = lambda _: True) -> list[ChangedStep]:
        """Returns a copy of `steps` in which each step has this risk if `applies` is true for it."""
        return [step._replace(risk=risk) if applies(step) else step for step in self.steps]
