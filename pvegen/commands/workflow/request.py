"""The options that `pvegen plan`, `apply` and `verify` share, and the follow-up commands that repeat them."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from pvegen.describe.load import DEFAULT
from pvegen.remote.advice import OVERRIDES, Advice, format_options

_RUN_COMMAND = re.compile(r"\bpvegen run (plan|apply|verify)\b(?! -)")


@dataclass(frozen=True)
class Request:
    """The command line of `pvegen plan`, `apply` or `verify`.

    - `only`: the selected nodes; all if it is empty.
    - `hosts`: ssh destinations, as NODE=DESTINATION.
    - `take_back`, `overwrite`, `new_cluster`: the script options that override a refusal.
    - `show_hidden`: whether the terminal shows more of the lines that plans hide.
    """

    file: str = DEFAULT
    only: Sequence[str] = ()
    hosts: Sequence[str] = ()
    snippets: Path | None = None
    targets: str | None = None
    no_lint: bool = False
    verbose: bool = False
    take_back: bool = False
    overwrite: bool = False
    new_cluster: bool = False
    show_hidden: bool = False

    @property
    def overrides(self) -> list[str]:
        """The given options that override a refusal, as the scripts take them."""
        given = {"--overwrite": self.overwrite, "--take-back": self.take_back, "--new-cluster": self.new_cluster}
        return [option for option, is_given in given.items() if is_given]

    @property
    def host_options(self) -> list[str]:
        """The --host options."""
        return [word for host in self.hosts for word in ("--host", host)]

    def format_command(self, name: str, *extra: str, nodes: Sequence[str] | None = None) -> str:
        """Return the command `pvegen NAME` for the same description and nodes, or for other `nodes`."""
        words = [
            *([] if self.file == DEFAULT else [self.file]),
            *(["--snippets", str(self.snippets)] if self.snippets else []),
            *(["--targets", self.targets] if self.targets else []),
            *["--no-lint"] * self.no_lint,
            *self.host_options,
            *(word for node in (self.only if nodes is None else nodes) for word in ("--node", node)),
            *(option for option in self.overrides if name != "verify" and option not in extra),
            *extra,
        ]
        return f"pvegen {name}{format_options(words)}"


@dataclass(frozen=True)
class WorkflowAdvice(Advice):
    """Advises `pvegen plan`, `apply` and `verify` wherever they can do the job, and `pvegen run` otherwise."""

    request: Request = Request()

    def convert(self, text: str) -> str:
        """Replace the commands for a node, and the longer ones for the workstation."""
        return super().convert(_RUN_COMMAND.sub(lambda found: self.request.format_command(found[1]), text))

    def format_action(self, node: str, action: str, options: Sequence[Sequence[str]]) -> str:
        """Return the command that runs a script's action with these options."""
        names = [option[0] for option in options if option[0] not in ("--plan", "--text")]
        if not set(names) <= set(OVERRIDES):
            return super().format_action(node, action, options)
        return self.request.format_command("plan" if action == "check" else action, *names)
