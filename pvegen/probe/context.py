"""The input of a table's import function."""

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.messages.diagnostic import Diagnostic
from pvegen.probe.facts import Facts
from pvegen.targets import Target


class Validation(NamedTuple):
    """The description with its derived values, and the errors that would prevent a build.

    `open_choices` are the errors that the import ends by stating an unsafe choice. They are not among `errors`.
    """

    view: View
    errors: list[Diagnostic]
    open_choices: list[Diagnostic]


Validator = Callable[[dict[str, Any]], Validation]


class ImportContext(NamedTuple):
    """An import in progress.

    - `nodes`: the facts of each node, in the order of `data["node"]`. The first has the cluster-wide objects.
    - `data`: the TOML data of the description, to which a table adds its own.
    - `validate`: checks such data as `pvegen build` would.
    - `is_exclusive`: whether the description will have exclusive tables, and so must name all objects.
    """

    nodes: Sequence[Facts]
    data: dict[str, Any]
    target: Target
    validate: Validator
    is_exclusive: bool
