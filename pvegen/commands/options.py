"""Parameter types with shell completion, and the options that several commands share."""

import re
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

import click
lazy from click.shell_completion import CompletionItem

from pvegen.error_report import FORMATS
lazy from pvegen.shell.site import require_current_version
lazy from pvegen.targets import get_builtin_targets


class PathType(click.ParamType[Any]):
    """A click parameter type for a file or folder name, with shell completion."""

    name = "path"

    def __init__(self, kind: str, converter: Callable[[str], Any] = str) -> None:
        """Creates a parameter type for paths.

        - `kind`: click's completion type, "file" or "dir".
        - `converter`: turns the path into the value that the command receives.
        """
        self._kind, self._converter = kind, converter

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """Converts a path from the command line to the value that the command function receives."""
        return self._converter(value) if isinstance(value, str) else value

    def shell_complete(self, ctx: click.Context, param: click.Parameter, incomplete: str) -> list[CompletionItem]:
        """Asks the shell to use its own file or folder completion."""
        return [CompletionItem(incomplete, type=self._kind)]


class CompletedName(click.ParamType[Any]):
    """A click parameter type whose shell completion offers names from a list.

    It accepts any value. The command validates the name itself, so that it can suggest a similar one.
    """

    name = "name"

    def __init__(self, list_candidates: Callable[[click.Context], Iterable[tuple[str, str]]]) -> None:
        """Stores the function that lists the shell completion candidates as (name, help text) pairs."""
        self._list_candidates = list_candidates

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """Returns the command-line argument unchanged, without validating it."""
        return value

    def shell_complete(self, ctx: click.Context, param: click.Parameter, incomplete: str) -> list[CompletionItem]:
        """Returns the candidates that start with the typed text, ignoring case."""
        return [
            CompletionItem(name, help=text)
            for name, text in self._list_candidates(ctx)
            if name.lower().startswith(incomplete.lower())
        ]


def _list_target_names(_: click.Context) -> Iterable[tuple[str, str]]:
    """Returns the name and title of each supported OS and Proxmox VE version, for shell completion."""
    targets = get_builtin_targets()
    return [(name, targets.load(name).title) for name in targets.list_names()]


def _check_snippets_version(context: click.Context, _: click.Parameter, folder: Path | None) -> Path | None:
    """Refuses custom snippets that were copied from another pvegen version."""
    if folder is not None and not context.resilient_parsing:
        require_current_version(folder)
    return folder


def _validate_account_name(_context: click.Context, _parameter: click.Parameter, name: str) -> str:
    """Refuses a name that ssh could take for an option. A directory's accounts can have an @ in their names."""
    if not re.fullmatch(r"\w[\w.@-]*", name):
        raise click.BadParameter(f"{name!r} is not an account name. Example: --user anna")
    return name


def make_format_option(*formats: str) -> Callable[[Callable[..., int]], Callable[..., int]]:
    """Returns a click `--format` option that accepts the given formats. The first one is the default."""
    return click.option(
        "--format", "form", type=click.Choice(formats), default=formats[0], show_default=True, help="The output format."
    )


FILE, FOLDER = PathType("file"), PathType("dir")
FILE_PATH, FOLDER_PATH = PathType("file", Path), PathType("dir", Path)
TARGET = CompletedName(_list_target_names)

files = click.argument("files", nargs=-1, type=FILE, metavar="[FILE]...")
strict = click.option("--strict", is_flag=True, help="Treat warnings as errors.")
old_build = click.option("--old-build", is_flag=True, help="Use the build even if its description has changed since.")
hosts = click.option(
    "--host",
    "hosts",
    multiple=True,
    metavar="NODE=DESTINATION",
    help="The ssh destination of a node. Default: its described address.",
)
user = click.option(
    "--user",
    default="root",
    envvar="PVEGEN_USER",
    show_envvar=True,
    metavar="ACCOUNT",
    callback=_validate_account_name,
    help="Log in as this account, which needs sudo. Default: root.",
)
take_back = click.option(
    "--take-back", is_flag=True, help="Let the scripts revert newer ones, or give back removed access."
)
no_lint = click.option(
    "--no-lint",
    is_flag=True,
    hidden=True,
    help="Do not run ShellCheck on each node's own code. A build never runs it on pvegen's shared code.",
)
target = click.option(
    "--target", type=TARGET, metavar="NAME", help="The nodes' operating system; `pvegen targets` lists the names."
)
targets = click.option(
    "--targets",
    type=FOLDER,
    metavar="DIR",
    hidden=True,
    help="Custom targets; they override built-in targets of the same name.",
)
snippets = click.option(
    "--snippets",
    type=FOLDER_PATH,
    metavar="DIR",
    hidden=True,
    callback=_check_snippets_version,
    help="Custom shell snippets; they override built-in snippets of the same name.",
)
report_format = make_format_option(*FORMATS)
