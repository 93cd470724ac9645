"""Gets secrets from a prompt, a file or standard input, and sets them on their nodes.

A secret's form is one "line", a "file", a "certificate" with its key, or a "token", which the node creates. Its scope
says where the value goes: once to the "cluster", to all "nodes" that take it, or to a single "node".
"""

import os
import sys
from collections.abc import Sequence
from functools import partial
from typing import NamedTuple

import click

from pvegen.commands.password import prompt_password
from pvegen.commands.workflow.findings import format_findings
from pvegen.commands.workflow.transcript import Transcript
from pvegen.messages import errors
from pvegen.node_output.secret_kinds import format_secret_command, get_secret_kind, list_secret_names
from pvegen.remote import run_error, run_message
from pvegen.remote.advice import Advice
from pvegen.remote.login import log_in_to_nodes
from pvegen.remote.login_trial import NewLoginError
from pvegen.remote.nodes import Node
from pvegen.remote.secret_transfer import (
    ScriptOutput,
    SecretTask,
    SecretValue,
    find_missing_secrets,
    print_node_output,
    set_secret,
)
from pvegen.support import textfile
from pvegen.support.wrapping import print_wrapped

# In bytes. The scripts have lower limits for some secrets.
_MAX_SIZE = 1 << 20
_STANDARD_INPUT = "/dev/stdin"


class SecretFiles(NamedTuple):
    """The values of --data-file, --cert-file and --key-file. "-" is standard input."""

    data: str | None = None
    certificate: str | None = None
    key: str | None = None


def set_secrets(
    names: Sequence[str], nodes: Sequence[Node], files: SecretFiles, advice: Advice, *, are_chosen: bool, verbose: bool
) -> int:
    """Sets the named secret, or else each missing one, and returns the exit status.

    `are_chosen` means that --node has selected the nodes.
    """
    if names:
        return _set_named_secret(names[0], nodes, files, advice, are_chosen=are_chosen, verbose=verbose)
    return _set_missing_secrets(nodes, advice, verbose=verbose)


def validate_secret_arguments(names: Sequence[str], files: SecretFiles) -> None:
    """Raises a usage error if there are several names, or files without a name."""
    if any(files) and not names:
        raise click.UsageError("--data-file, --cert-file and --key-file are only for a secret with a NAME.")
    if len(names) > 1:
        # The further words are not repeated, because they may be the secret.
        raise click.UsageError("secret takes one name. Give the value at the prompt, on standard input or in a file.")


def _set_named_secret(
    name: str, nodes: Sequence[Node], files: SecretFiles, advice: Advice, *, are_chosen: bool, verbose: bool
) -> int:
    task = SecretTask(name, _choose_nodes(name, nodes, are_chosen))
    kind = get_secret_kind(name)
    if kind.form != "certificate" and (files.certificate or files.key):
        raise click.UsageError("--cert-file and --key-file are only for the secret named certificate.")
    if kind.form == "token" and files.data:
        raise click.UsageError("Proxmox VE chooses a token's value, which is printed to standard output.")

    logins = log_in_to_nodes(task.nodes)
    # The script of a node that has not joined leaves cluster-wide objects alone, and succeeds.
    if kind.scope == "cluster" and task.nodes[0].joins and logins[task.nodes[0].name].state != "member":
        raise run_error("secret_not_joined", node=task.nodes[0].name, name=name)

    values = get_secret_values(name, _join_node_names(task), files)
    if values is None:
        raise run_error("secret_empty", name=name)
    succeeded = set_secret(task, values, choose_script_output(advice, verbose=verbose))
    if not succeeded:
        return errors.EXIT_FAILURE
    _print_message("secret_set", name=name, nodes=_join_node_names(task))
    _print_advice(advice, run_message("secret_next"))
    return 0


def _set_missing_secrets(nodes: Sequence[Node], advice: Advice, *, verbose: bool) -> int:
    """Asks for each missing secret and sets it, and returns the exit status. Without a terminal it only lists them."""
    tasks = []
    nodes = [node for node in nodes if list_secret_names(node.script)]
    if nodes:
        log_in_to_nodes(nodes)
        if _has_terminal():
            _print_message("secrets_checking")
        tasks = find_missing_secrets(nodes, partial(_print_failed_check, advice=advice))

    if _has_terminal():
        skipped, failed = ask_for_secrets(tasks, choose_script_output(advice, verbose=verbose))
    else:
        skipped, failed = tasks, []

    if still_missing := [task for task in tasks if task in skipped or task in failed]:
        commands = (f"  {format_secret_command(task.name, task.nodes[0].name)}" for task in still_missing)
        _print_advice(advice, run_message("secrets_missing"), *commands)
        return errors.EXIT_FAILURE if failed else errors.EXIT_CHANGES
    _print_advice(advice, run_message("secrets_set" if tasks else "secrets_complete"))
    return 0


def _print_failed_check(node: Node, tap: str, advice: Advice) -> None:
    """Prints the failures of a script's check, and any output that is not TAP."""
    transcript = Transcript()
    messages = [transcript.read_line(line) for line in tap.splitlines()]
    print_node_output(node, "\n".join(message for message in messages if message), advice)
    if findings := format_findings({node.name: transcript}, advice.convert):
        print_wrapped(*findings, stream=sys.stderr)


def ask_for_secrets(tasks: Sequence[SecretTask], output: ScriptOutput) -> tuple[list[SecretTask], list[SecretTask]]:
    """Prompts for each secret on the terminal and sets it. Returns the skipped ones and the failed ones."""
    skipped, failed = [], []
    for task in tasks:
        try:
            values = _ask_for_values(task)
            if values is None:
                skipped.append(task)
                continue
            succeeded = set_secret(task, values, output)
            if succeeded:
                _print_message("secret_set", name=task.name, nodes=_join_node_names(task))
            else:
                failed.append(task)
        except NewLoginError:
            raise
        except errors.UserError as error:
            errors.print_error(str(error))
            failed.append(task)
    return skipped, failed


def _choose_nodes(name: str, nodes: Sequence[Node], are_chosen: bool) -> list[Node]:
    """Returns the nodes on which the secret is set. Raises UserError if none takes it, or if the choice is open."""
    takers = [node for node in nodes if name in list_secret_names(node.script)]
    if not takers:
        raise _explain_unknown_secret(name, nodes)
    scope = get_secret_kind(name).scope
    if scope == "node" and len(takers) > 1 and not are_chosen:
        raise run_error("secret_which_node", name=name, nodes=", ".join(node.name for node in takers))
    return takers[:1] if scope == "cluster" else takers


def _explain_unknown_secret(name: str, nodes: Sequence[Node]) -> Exception:
    if name.startswith("user/") and name.endswith("@pam"):
        account = name.removeprefix("user/").removesuffix("@pam")
        return run_error("secret_of_root" if account == "root" else "secret_of_pam_user", account=account)

    valid_names = dict.fromkeys(secret for node in nodes for secret in list_secret_names(node.script))
    key = "secret_unknown" if valid_names else "secret_none"
    return run_error(key, name=name, nodes=", ".join(node.name for node in nodes), known=", ".join(valid_names))


def _ask_for_values(task: SecretTask) -> list[SecretValue] | None:
    """Prompts for a missing secret. Returns None if the user skips it."""
    if get_secret_kind(task.name).form == "token":
        answer = _prompt("ask_token", task.name, _join_node_names(task))
        # A token needs no value, only consent.
        return [] if answer.lower() in ("y", "yes") else None
    return get_secret_values(task.name, _join_node_names(task), SecretFiles())


def get_secret_values(name: str, nodes: str, files: SecretFiles) -> list[SecretValue] | None:
    """Reads or prompts for what the script needs for this secret. Returns None if the input is empty.

    `nodes` names the receivers in a prompt.
    """
    form = get_secret_kind(name).form
    if form == "token":
        return []

    path, key_path = files.certificate or files.data, files.key
    if path is None and not _has_terminal():
        path = "-"
    elif path is None and form == "line":
        if notice := get_secret_kind(name).notice:
            _print_message(notice)
        return _prompt_for_password(name, nodes)
    elif path is None:
        path = os.path.expanduser(_prompt("ask_certificate" if form == "certificate" else "ask_file", name, nodes))
        if path and form == "certificate" and key_path is None:
            key_path = os.path.expanduser(_prompt("ask_key", name, nodes))
    if not path:
        return None

    value = _read_value(path)
    if form == "line":
        value = _take_first_line(value)
    if not value.data:
        raise run_error("secret_empty_file", file=value.origin)
    if form == "certificate":
        # Without a file of its own, the key is in the certificate's file.
        key = _read_value(key_path) if key_path and key_path != path else value
        return [value, key]
    return [value]


def _prompt_for_password(name: str, nodes: str) -> list[SecretValue] | None:
    question = "ask_node_secret" if get_secret_kind(name).scope == "node" else "ask_secret"
    password = prompt_password(run_message(question, name=name, nodes=nodes))
    if not password:
        return None
    if get_secret_kind(name).is_chosen:
        repeated = prompt_password(run_message("ask_secret_again"))
        if repeated != password:
            raise run_error("secret_mismatch", name=name)
    return [SecretValue(f"{password}\n".encode("utf-8", "surrogateescape"), _STANDARD_INPUT)]


def _read_value(path: str) -> SecretValue:
    """Reads a file, a pipe or standard input. A terminal is refused, because it would echo the secret."""
    is_standard_input = path in ("-", _STANDARD_INPUT)
    origin = _STANDARD_INPUT if is_standard_input else path
    try:
        with open(0 if is_standard_input else path, "rb", closefd=not is_standard_input) as stream:
            if stream.isatty():
                raise run_error("secret_terminal", file=origin)
            data = stream.read(_MAX_SIZE + 1)
    except OSError as error:
        raise run_error("secret_unreadable", file=origin, why=error.strerror or error) from None
    if len(data) > _MAX_SIZE:
        raise run_error("secret_too_large", file=origin)
    return SecretValue(data, origin)


def _take_first_line(value: SecretValue) -> SecretValue:
    """Returns the first line of a value, which is where `pass` keeps the password. It is empty if that line is."""
    line, _, rest = textfile.normalize_text_bytes(value.data).partition(b"\n")
    if b"\0" in line:
        raise run_error("secret_binary", file=value.origin)
    if line and rest.strip():
        _print_message("secret_first_line", file=value.origin)
    return value._replace(data=line + b"\n" if line else b"")


def _prompt(question: str, name: str, nodes: str) -> str:
    """Asks on standard error, because standard output is reserved for tokens."""
    print(run_message(question, name=name, nodes=nodes), end="", file=sys.stderr, flush=True)
    line = sys.stdin.readline()
    if not line:
        raise errors.abort_prompt()
    return line.strip()


def _has_terminal() -> bool:
    return sys.stdin is not None and sys.stdin.isatty()


def choose_script_output(advice: Advice, *, verbose: bool) -> ScriptOutput:
    """Returns the output of `pvegen secret`: everything that the scripts print, as text."""
    options = ["--text"] if verbose else ["--text", "--quiet"]
    return ScriptOutput(options, partial(print_node_output, advice=advice))


def _join_node_names(task: SecretTask) -> str:
    return ", ".join(node.name for node in task.nodes)


def _print_message(key: str, **values: str) -> None:
    print_wrapped(run_message(key, **values), stream=sys.stderr)


def _print_advice(advice: Advice, *lines: str) -> None:
    """Prints the lines, with the options that their commands need in order to reach the same nodes."""
    print_wrapped(*map(advice.convert, lines), stream=sys.stderr)
