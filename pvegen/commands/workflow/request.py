"""The options of the commands that start from a description, and the follow-up commands that repeat them."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from pvegen.describe.load import DEFAULT
from pvegen.remote.advice import OVERRIDES, Advice, format_options, list_login_options

_CHANGING_COMMANDS = ("plan", "apply")


@dataclass(frozen=True)
class Request:
    """The command line of `pvegen apply`, or of another command that builds a description and connects to its nodes.

    - `only`: the selected nodes; all if it is empty.
    - `step`: the only step to run, or None for all.
    - `hosts`: ssh destinations, as NODE=DESTINATION. `user` is the account wherever they name none.
    - `take_back`, `overwrite`, `new_cluster`: the script options that override a refusal.
    - `show_hidden`: whether the terminal shows more of the lines that plans hide.
    - `medium`: the folder on the nodes from which `pvegen update` installs.
    """

    file: str = DEFAULT
    only: Sequence[str] = ()
    step: str | None = None
    hosts: Sequence[str] = ()
    user: str = "root"
    snippets: Path | None = None
    targets: str | None = None
    no_lint: bool = False
    verbose: bool = False
    take_back: bool = False
    overwrite: bool = False
    new_cluster: bool = False
    show_hidden: bool = False
    medium: str | None = None

    @property
    def overrides(self) -> list[str]:
        """The given options that override a refusal, as the scripts take them."""
        given = {"--overwrite": self.overwrite, "--take-back": self.take_back, "--new-cluster": self.new_cluster}
        return [option for option, is_given in given.items() if is_given]

    @property
    def step_options(self) -> list[str]:
        """The option that selects the step, as the scripts take it."""
        return [] if self.step is None else ["--only", self.step]

    def format_command(self, name: str, *extra: str, nodes: Sequence[str] | None = None) -> str:
        """Return the command `pvegen NAME` for the same description and nodes, or for other `nodes`."""
        words = self._list_build_arguments(name) + list_login_options(self.hosts, self.user)
        if self.medium and name == "update":
            words += ["--medium", self.medium]

        selected = self.only if nodes is None else nodes
        for node in selected:
            words += ["--node", node]
        if name in _CHANGING_COMMANDS:
            words += self.step_options
            words += [option for option in self.overrides if option not in extra]
        words += extra
        return f"pvegen {name}{format_options(words)}"

    def _list_build_arguments(self, command: str) -> list[str]:
        """Return the arguments with which a command builds the same scripts."""
        words = []
        if self.file != DEFAULT:
            words += ["--description", self.file] if command == "secret" else [self.file]
        if self.snippets:
            words += ["--snippets", str(self.snippets)]
        if self.targets:
            words += ["--targets", self.targets]
        if self.no_lint:
            words.append("--no-lint")
        return words


@dataclass(frozen=True)
class WorkflowAdvice(Advice):
    """Advises the commands that start from the description, in place of the actions of `pvegen run`."""

    # Matches the commands in a message that get this request's options, such as "pvegen apply" or "pvegen run check".
    # It does not match "pvegen check", which connects to no node.
    COMMAND = re.compile(
        r"\bpvegen (?:run |(?!check))(?P<action>check|plan|apply|verify|pull|status|update|stop|start|secret)(?![\w-])"
    )

    request: Request = Request()

    def format_command(self, action: str) -> str:
        """Return the start of the command that runs an action on all nodes of the same description."""
        request = replace(self.request, only=(), step=None, take_back=False, overwrite=False, new_cluster=False)
        return request.format_command("plan" if action == "check" else action)

    def format_action(self, node: str, action: str, options: Sequence[Sequence[str]]) -> str:
        """Return the command that runs a script's action, or "" if only the script has these options."""
        overrides, steps = [], []
        for name, *value in options:
            if name in OVERRIDES:
                overrides.append(name)
            elif name == "--only":
                steps += value
            elif name not in ("--plan", "--text"):
                return ""

        step = steps[0] if steps else None
        # Other nodes may lack the step, and --only makes any node apply a cluster-wide one.
        request = replace(self.request, step=step, only=[node] if step else self.request.only)
        return request.format_command("plan" if action == "check" else action, *overrides)
