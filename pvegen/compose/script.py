"""The data model of a node script, before it is rendered as shell."""

from __future__ import annotations

from typing import Any, NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.tables.declaration import Step

# Takes the place of the network manager in scripts that manage no interface. Their runtime has no network code.
NO_NETWORK = "none"


class Script(NamedTuple):
    """The plan of a node's setup script, before it is rendered as shell code.

    `values` are the variables for the script's outer template and its shared shell functions.
    """

    node: str
    steps: list[Step]
    values: dict[str, Any]


def joins_through_api(view: View) -> bool:
    return view.description.cluster.join == "api"
