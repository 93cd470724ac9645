"""The part of a table's declaration that the runbooks need. Their text is in pvegen/runbook/templates/."""

from collections.abc import Callable, Collection, Iterable, Sequence
from typing import Any, NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.script import Script


class Port(NamedTuple):
    """One row in the runbook's table of network ports that must be open.

    - `direction`: "nodes", "workstations", "acme" or "out".
    - `purpose`: selects a label in the template.
    """

    direction: str
    purpose: str
    ports: str
    to: str = ""


class RunbookParts(NamedTuple):
    """A table's functions for the runbooks.

    - `list_ports`: returns the ports that must be open for it.
    - `build_values`: returns its entries of the value `tables` in runbook.j2, given the planned scripts.
    - `build_change_values`: returns its values for change.j2, given the old and new description and the joining nodes.
    """

    list_ports: Callable[[View], Iterable[Port]] | None = None
    build_values: Callable[[View, Sequence[Script]], dict[str, Any]] | None = None
    build_change_values: Callable[[View, View, Collection[str]], dict[str, Any]] | None = None
