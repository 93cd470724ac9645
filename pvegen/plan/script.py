"""What a script is made of, before it is spelled out."""

from __future__ import annotations

from typing import Any, NamedTuple

from pvegen.describe.derivation.views import View


class Step(NamedTuple):
    """One step of a node's script.

    name: as `--only` takes it; snippet: the file in `snippets/steps/`; values: what
    the snippet and the step's title name.
    """

    name: str
    snippet: str
    values: dict[str, Any]


class Script(NamedTuple):
    """One node's script before it is spelled out.

    values: what the frame and the runtime need.
    """

    node: str
    steps: list[Step]
    values: dict[str, Any]


def joins_through_api(view: View) -> bool:
    return view.description.cluster.join == "api"
