"""The data model of a node script, before it is rendered as shell."""

from __future__ import annotations

from typing import Any, NamedTuple

from pvegen.describe.derivation.views import View

# Takes the place of the network manager in scripts that manage no interface. Their runtime has no network code.
NO_NETWORK = "none"


class Step(NamedTuple):
    """One step of a node script.

    name is what `--only` accepts. snippet is the template in `snippets/steps/`. values are passed to that template and
    to the step's title.
    """

    name: str
    snippet: str
    values: dict[str, Any]


class Script(NamedTuple):
    """A node script before rendering. values are passed to the script's frame and to the runtime."""

    node: str
    steps: list[Step]
    values: dict[str, Any]


def joins_through_api(view: View) -> bool:
    return view.description.cluster.join == "api"
