"""The data model of a node script, before it is rendered as shell."""

from typing import Any, NamedTuple

# Takes the place of the network manager in scripts that manage no interface. Their runtime has no network code.
NO_NETWORK = "none"


class Step(NamedTuple):
    """One step of a node's setup script.

    - `name`: the name that the script's `--only` option accepts.
    - `snippet`: the NAME of the step's shell template, `NAME.step.sh`.
    - `values`: the variables for that template and for the step's title.
    """

    name: str
    snippet: str
    values: dict[str, Any]


class Script(NamedTuple):
    """The plan of a node's setup script, before it is rendered as shell code.

    `values` are the variables for the script's outer template and its shared shell functions.
    """

    node: str
    steps: list[Step]
    values: dict[str, Any]
