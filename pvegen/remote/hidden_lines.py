"""Fetches lines that a plan hides, for --show-hidden. They travel only through memory and pipes."""

import re

from pvegen.node_output.plans import plan_error
from pvegen.node_output.plans.hidden_lines import insert_hidden_lines, list_hidden_lines
from pvegen.node_output.plans.parser import SavedPlan
from pvegen.node_output.secret_kinds import list_secret_names
from pvegen.remote.nodes import Node
from pvegen.remote.shell import build_remote_command
from pvegen.shell.awk import quote_awk_program

_OUTPUT_MARKER = "pvegen-hidden\n"
_LINE = re.compile(r"^(?P<path_index>\d+) (?P<line_number>\d+) (?P<text>.*)$", re.MULTILINE)


def add_hidden_lines(node: Node, plan: SavedPlan) -> SavedPlan:
    """Return a copy of the node's new plan, with the hidden lines that its filter lets pass. It is only for a terminal.

    Raises UserError if the node cannot be asked.
    """
    secrets = list_secret_names(node.script)
    wanted = {path: numbers for path, numbers in list_hidden_lines(plan).items() if f"file{path}" not in secrets}
    if not wanted:
        return plan
    arguments = [*(path, " ".join(map(str, numbers))) for path, numbers in wanted.items()]
    awk_program = quote_awk_program("secrets/text", "secrets/readable")
    result = node.ssh.renew().run(f"filter={awk_program}\n{build_remote_command('hidden_lines', arguments=arguments)}")
    if result.status:
        raise plan_error("hidden_not_fetched", node=node.name, why=result.err.strip())
    paths = list(wanted)
    found = _LINE.findall(result.out.partition(_OUTPUT_MARKER)[2])
    return insert_hidden_lines(plan, {(paths[int(index)], int(number)): text for index, number, text in found})
