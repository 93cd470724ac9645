"""Runs a script's `secret` command over ssh. The value travels only through memory and pipes.

A secret's scope says where its value goes: once to the "cluster", to all "nodes" that take it, or to a single "node".
"""

import base64
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from pvegen.messages.catalogue import escape_unprintable
from pvegen.messages.errors import UserError
from pvegen.node_output.secret_kinds import get_secret_kind, list_requested_secrets, list_secret_names
from pvegen.remote import run_error, run_message
from pvegen.remote.advice import Advice
from pvegen.remote.login_trial import LOGIN_TRIAL_MARKER, LoginTrials, NewLoginError
from pvegen.remote.node_printer import print_node_line
from pvegen.remote.nodes import Node, disconnect_nodes
from pvegen.remote.parallel import run_parallel
from pvegen.remote.script_run import RunLostError, ScriptRun
from pvegen.remote.session_request import CHANGES_PENDING
from pvegen.remote.shell import build_remote_command, list_sh_arguments
from pvegen.remote.ssh import LOST, CommandResult
from pvegen.support.wrapping import print_wrapped

# The pipes that programs/secret.sh provides.
_VALUE_PIPES, _TOKEN_PIPE = ("/dev/stdin", "/dev/fd/4"), "/dev/fd/3"
# The script's options, by the form of the secret.
_OPTIONS = {
    "line": ("--password-fd", "0"),
    "file": ("--data-file", _VALUE_PIPES[0]),
    "certificate": ("--cert-file", _VALUE_PIPES[0], "--key-file", _VALUE_PIPES[1]),
    "token": ("--token-file", _TOKEN_PIPE),
}
_OUTPUT_MARKER = "pvegen-secret\n"


class SecretValue(NamedTuple):
    """The bytes of a secret, and the name of the local file that messages should give as their origin."""

    data: bytes
    origin: str


class SecretTask(NamedTuple):
    """A secret, and the nodes that get one value for it."""

    name: str
    nodes: list[Node]


class ScriptOutput(NamedTuple):
    """The script options that choose the form of the output, and the function that prints a node's output."""

    options: Sequence[str]
    show: Callable[[Node, str], None]


def find_missing_secrets(nodes: Sequence[Node], show_failure: Callable[[Node, str], None]) -> list[SecretTask]:
    """Run `check` on the nodes, and return the secrets that they ask for.

    If a check fails, it passes the TAP output to `show_failure`, and raises UserError.
    """
    requested: dict[str, list[str]] = {}

    def check(node: Node) -> bool:
        node = replace(node, action="check")
        node.upload_script()
        result = node.run_with_uploads("check")
        if result.status not in (0, CHANGES_PENDING):
            show_failure(node, result.out + result.err)
            raise run_error("failed_last", nodes=node.name, call="check", status=result.status)
        requested[node.name] = list_requested_secrets(result.out)
        return True

    run_parallel(check, nodes, len(nodes), partial(disconnect_nodes, nodes))
    return group_secret_requests(nodes, requested)


def group_secret_requests(nodes: Sequence[Node], requested: Mapping[str, Sequence[str]]) -> list[SecretTask]:
    """Return one task for each value that is needed. `requested` has the names that each node has asked for."""
    tasks: dict[tuple[str, str], SecretTask] = {}
    for node in nodes:
        accepted_names = list_secret_names(node.script)
        for name in dict.fromkeys(requested.get(node.name, ())):
            if name not in accepted_names:
                continue
            scope = get_secret_kind(name).scope
            owner = node.name if scope == "node" else ""  # nodes share the task in the other scopes
            task = tasks.setdefault((name, owner), SecretTask(name, nodes=[]))
            if scope != "cluster" or not task.nodes:
                task.nodes.append(node)
    return list(tasks.values())


def set_secret(task: SecretTask, values: Sequence[SecretValue], output: ScriptOutput) -> bool:
    """Set the secret on one node after another, and return whether that succeeded. It stops at the first failure.

    A new token is printed to standard output, and everything else to standard error. Raises NewLoginError if a node
    rejects a new login afterwards.
    """
    for index, node in enumerate(task.nodes):
        status = _run_secret_command(node, task.name, values, output)
        if status:
            print_wrapped(_describe_failure(node, status, skipped=task.nodes[index + 1 :]), stream=sys.stderr)
            return False
    return True


def _describe_failure(node: Node, status: int, skipped: Sequence[Node]) -> str:
    if status == LOST:
        key = "secret_lost"
    elif skipped:
        key = "failed"
    else:
        key = "failed_last"
    names = ", ".join(other.name for other in skipped)
    return run_message(key, node=node.name, nodes=node.name, call="secret", status=status, left=names)


def _encode_values(values: Sequence[SecretValue]) -> bytes:
    """Return the input of programs/secret.sh: one line of base64 for each pipe, which is empty if that is unused."""
    lines = [base64.b64encode(value.data) + b"\n" for value in values]
    unused_pipes = len(_VALUE_PIPES) - len(values)
    return b"".join(lines) + b"\n" * unused_pipes


def _run_secret_command(node: Node, name: str, values: Sequence[SecretValue], output: ScriptOutput) -> int:
    """Run the command on one node, print its output, and return its exit status."""
    kind, trials = get_secret_kind(name), LoginTrials(node.ssh)
    node = replace(node, action="secret")
    node.upload_script()

    arguments = [node.script_path, "secret", name, *_OPTIONS[kind.form], *output.options]

    # An account's password or a file can lock the administrator out, so the script asks for a test login (a trial).
    # That needs a detached run, whose output goes to a file. Other secrets avoid it, so that no file holds a token.
    if kind.scope == "nodes":
        result = _run_with_login_trials(node, _encode_values(values), arguments, trials)
    else:
        result = node.run_with_uploads("secret", _encode_values(values), arguments)

    # The value is shown even after a failure, because Proxmox VE never shows it again.
    if token := result.out.partition(_OUTPUT_MARKER)[2].strip():
        print(escape_unprintable(token), flush=True)
    text = result.err.replace(_TOKEN_PIPE, run_message("standard_output"))
    for pipe, value in zip(_VALUE_PIPES, values, strict=False):
        text = text.replace(pipe, value.origin)
    output.show(node, text)

    if result.status == 0:
        trials.confirm_success(node.name, needs_new_login=not trials.count)
    elif trials.first_error:
        raise NewLoginError(run_message("secret_locks_out", node=node.name, name=name))
    return result.status if result.status >= 0 else LOST


def _run_with_login_trials(node: Node, stdin: bytes, arguments: Sequence[str], trials: LoginTrials) -> CommandResult:
    """Run programs/secret.sh detached, like an apply, and answer the script's requests for a new login."""
    lines: list[str] = []
    status = LOST

    def handle_line(line: str) -> None:
        if line.startswith(LOGIN_TRIAL_MARKER):
            run.send_answer(trials.answer(line))
        elif line != _OUTPUT_MARKER.strip():
            lines.append(line)

    def follow(program: str) -> bool:
        nonlocal status
        status = run.run(list_sh_arguments(program, arguments), stdin=stdin, answers=True)
        if not trials.is_locked_out:
            run.finish()
        return True

    run = ScriptRun(node.ssh, node.name, node.checksums, handle_line)
    program = build_remote_command("uploads", "secret", checksums=node.checksums)
    try:
        # In a worker thread, so that Ctrl+C stops the script and still waits for its output.
        run_parallel(follow, [program], jobs=1, stop=run.stop)
    except RunLostError as error:
        raise UserError(str(error)) from error
    return CommandResult(status, out="", err="\n".join(lines).strip("\n"))


def print_node_output(node: Node, text: str, advice: Advice) -> None:
    """Print all of a script's output to standard error."""
    for line in text.strip("\n").splitlines():
        print_node_line(node.name, escape_unprintable(advice.convert(line)), sys.stderr)
