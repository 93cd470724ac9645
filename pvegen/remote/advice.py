"""Turns the commands that a node script advises into commands for the workstation.

For example, `sh pve2.sh apply --only time` becomes `pvegen run apply --node pve2 -- --only time`. An action that the
workstation lacks, such as `sh pve2.sh rollback`, gets the prefix `ssh DESTINATION`.
"""

import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import ClassVar

from pvegen.node_output.secret_kinds import convert_secret_commands
from pvegen.remote.ssh import is_root_destination

# An option's value does not include the punctuation that ends the sentence.
_VALUE = r" [^\s`;,]*[^\s`;,.]"
_NAME_WITH_VALUE = rf"(?:only|from|plan|activate|confirm-within|confirm){_VALUE}|fingerprint [^\s`;,]+"
# One script option with its leading space, such as " --only time" or " --overwrite".
_OPTION = re.compile(f" --(?:{_NAME_WITH_VALUE}|[a-z-]+)")
OVERRIDES = ("--overwrite", "--take-back", "--new-cluster")
"""The script options that override a refusal. A plan records them."""
_SCRIPT = r"\bsh (?:\S*/)?(?P<node>[^/\s]+)\.sh "
# For example "sh /root/pve2.sh apply --only time", or "sh pve2.sh plan FILE".
_ACTION = re.compile(rf"{_SCRIPT}(?P<action>check|apply|verify|plan{_VALUE})\b(?P<options>(?:{_OPTION.pattern})*)")
_NODE_ONLY_ACTION = re.compile(rf"{_SCRIPT}(?:copy|rollback|watch)\b")
_POWER_ACTION = re.compile(r"\bsh update\.sh (?=(?:stop|start)\b)")
# A diff shows the content of a file, which must not be rewritten.
_DIFF_LINE = re.compile(r"(?:# )? {8,}[-+]")


def format_options(words: Sequence[str]) -> str:
    """Format the options of a suggested command, each with a leading space."""
    # Double quotes work in sh, cmd and PowerShell.
    return "".join(f' "{word}"' if " " in word else f" {word}" for word in words)


def list_login_options(hosts: Sequence[str], user: str) -> list[str]:
    """Return the --host and --user options with which a suggested command logs in like this one."""
    default_user = os.environ.get("PVEGEN_USER") or "root"
    options = []
    for host in hosts:
        options += ["--host", host]
    if user != default_user:
        options += ["--user", user]
    return options


@dataclass(frozen=True)
class Advice:
    """Converts suggested commands, so that they reach the same nodes as the present `pvegen run`.

    - `destinations`: the ssh destination of each node.
    - `connection`: the --built, --host and --user options.
    - `plan_folder`: the folder of the plans. With `is_planned`, every suggested apply is limited to them.
    """

    COMMAND: ClassVar[re.Pattern[str]] = re.compile(
        r"\bpvegen (?:run |(?=update(?! --report)|secret))(?P<action>check|plan|apply|verify|update|secret)(?![\w-])"
    )
    """Matches the commands that get the `connection` options, such as "pvegen run apply" and "pvegen secret"."""

    destinations: Mapping[str, str] = field(default_factory=dict)
    connection: Sequence[str] = ()
    plan_folder: str = ""
    is_planned: bool = False

    def convert(self, text: str) -> str:
        """Replace each `sh NODE.sh ...` in a text with the command that does the same from the workstation."""
        if _DIFF_LINE.match(text):
            return text
        text = _ACTION.sub(self._convert_action, convert_secret_commands(text))
        text = _POWER_ACTION.sub("pvegen ", text)
        text = _NODE_ONLY_ACTION.sub(self._prefix_with_ssh, text)
        return self.COMMAND.sub(self._complete_command, text)

    def format_command(self, action: str) -> str:
        """Return the start of the command that runs an action on the same cluster."""
        return f"pvegen run {action}{format_options(self.connection)}"

    def _complete_command(self, match: re.Match[str]) -> str:
        """Add the options to a command, unless it already has them."""
        command = self.format_command(match["action"])
        has_options = match.string.startswith(command, match.start())
        return match[0] if has_options else command

    def _convert_action(self, match: re.Match[str]) -> str:
        if match["node"] not in self.destinations:
            return match[0]
        # The workstation asks by itself, and a command that ssh runs has no terminal.
        options = [option.split() for option in _OPTION.findall(match["options"]) if option != " --ask"]
        converted = self.format_action(match["node"], match["action"].split()[0], options)
        return converted or self._prefix_with_ssh(match).replace(" --ask", "")

    def format_action(self, node: str, action: str, options: Sequence[Sequence[str]]) -> str:
        """Return the command that runs an action of a node's script, or "" if only the script has these options.

        `options` is a list such as [["--only", "time"], ["--overwrite"]].
        """
        option_names = [option[0] for option in options]
        # A plan allows these options only if it was made with them.
        if self.is_planned and action == "apply" and any(name in OVERRIDES for name in option_names):
            action = "plan"

        words = ["--node", node]
        if "--plan" in option_names or (self.is_planned and action != "verify"):
            words += ["--plan", self.plan_folder]
        if ["--take-back"] in options:
            words.append("--take-back")

        script_options = []
        for name, *value in options:
            if name not in ("--plan", "--take-back", "--text"):
                script_options += [name, *value]
        if script_options:
            words += ["--", *script_options]
        return f"pvegen run {action}{format_options(words)}"

    def _prefix_with_ssh(self, match: re.Match[str]) -> str:
        destination = self.destinations.get(match["node"])
        if not destination:
            return match[0]
        # A rollback asks only at a terminal.
        ssh = "ssh -t" if match[0].endswith("rollback") else "ssh"
        if is_root_destination(destination):
            return f"{ssh} {destination} {match[0]}"
        with_absolute_path = re.sub(r"^sh (?!/)", "sh /root/", match[0])
        return f"{ssh} {destination} sudo {with_absolute_path}"
