"""Hints for the commands, options and arguments that users of other tools try first."""

from functools import partial
from pathlib import Path

import click

from pvegen.messages import catalogue
lazy from pvegen.describe.load import DEFAULT, load_unchecked_description

_format = partial(catalogue.format_message, "call")
_UNDO_COMMANDS = ("undo", "revert", "rollback")
_DRY_RUN_OPTIONS = ("--dry-run", "--check")
# The message for a dry run, by command.
_DRY_RUN_HINTS = {
    "apply": "dry_run_apply",
    "pull": "dry_run_pull",
    "update": "dry_run_update",
    "plan": "dry_run_needless",
    "verify": "dry_run_needless",
    "status": "dry_run_needless",
}


def add_hint(error: click.NoSuchCommand | click.NoSuchOption) -> click.UsageError:
    """Returns the error with a hint in place of click's similar names, or unchanged if it is no known guess."""
    key = _choose_hint(error)
    if key is None:
        return error
    return click.UsageError(f"{error.message} {_format(key)}", error.ctx)


def _choose_hint(error: click.NoSuchCommand | click.NoSuchOption) -> str | None:
    if isinstance(error, click.NoSuchCommand):
        return "undo" if error.command_name in _UNDO_COMMANDS else None
    if error.ctx is None:
        return None
    command = error.ctx.command
    if error.option_name in _DRY_RUN_OPTIONS:
        return _DRY_RUN_HINTS.get(command.name or "")
    if error.option_name == "--limit":
        has_node_option = any("--node" in parameter.opts for parameter in command.params)
        return "limit" if has_node_option else "limit_unsupported"
    return None


def refuse_node_as_file(argument: str) -> None:
    """Raises UserError if a command's FILE does not exist, and cluster.toml has a node of that name."""
    if argument in ("-", DEFAULT) or Path(argument).exists():
        return
    view = load_unchecked_description(Path(DEFAULT))
    if view and argument in [node.name for node in view.nodes]:
        raise catalogue.make_user_error("call", "node_as_file", node=argument)
