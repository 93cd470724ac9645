"""Advice for a change during which some nodes cannot be reached.

The first node applies the cluster-wide settings. While it is absent, old access therefore remains on all nodes.
"""

from collections.abc import Collection, Sequence
from pathlib import Path
from typing import NamedTuple

from pvegen.remote import run_message
from pvegen.remote.advice import format_options


class ApplyCommand(NamedTuple):
    """The options of a suggested `pvegen run apply`, apart from its nodes.

    `connection` has the --built, --host and --user options, and `words` the options for the scripts.
    """

    connection: Sequence[str]
    plan_folder: Path | None
    words: Sequence[str]

    def format_options(self, nodes: Sequence[str]) -> str:
        """Format the options that apply these nodes, or all nodes if there are none."""
        options = list(self.connection)
        for name in nodes:
            options += ["--node", name]
        if self.plan_folder:
            options += ["--plan", str(self.plan_folder)]

        # `pvegen run` has its own --take-back. All other script options follow "--".
        if "--take-back" in self.words:
            options.append("--take-back")
        script_options = [word for word in self.words if word != "--take-back"]
        if script_options:
            options += ["--", *script_options]
        return format_options(options)


def advise_applying_others(
    nodes: Sequence[str], absent: Collection[str], others: Sequence[str], apply: ApplyCommand
) -> list[str]:
    """Return the lines that say how to apply the other nodes, and what the absent ones keep until they are applied.

    `nodes` are all nodes of the cluster, beginning with the first one.
    """
    names = ", ".join(name for name in nodes if name in absent)
    command = run_message("apply_others", nodes=names, options=apply.format_options(others))
    return [command, *describe_absent_nodes(nodes, absent, others)]


def describe_absent_nodes(nodes: Sequence[str], absent: Collection[str], others: Sequence[str]) -> list[str]:
    """Return the lines that say where old access remains, and how one of the others replaces an absent first node."""
    names = ", ".join(name for name in nodes if name in absent)
    if nodes[0] not in absent:
        return [run_message("absent", nodes=names)]
    return [
        run_message("take_over", first=nodes[0], other=others[0]),
        run_message("absent_first", nodes=names, all=", ".join(nodes)),
    ]
