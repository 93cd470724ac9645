"""What the words of a call are, as shells complete them: files, folders, targets, codes and keys."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Any

import click

if TYPE_CHECKING:
    from pathlib import Path

    from click.shell_completion import CompletionItem

VARIABLE = "_PVEGEN_COMPLETE"
"""By it a shell says what it wants, as click has it: bash_source, bash_complete."""


class PathType(click.ParamType[Any]):
    """A file's or a folder's name, which the shell itself completes."""

    name = "path"

    def __init__(self, kind: str, make: Callable[[str], Any] = str) -> None:
        """kind: "file" or "dir", click's words; make: what becomes of the name."""
        self._kind, self._make = kind, make

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """What the command gets."""
        return self._make(value) if isinstance(value, str) else value

    def shell_complete(self, ctx: click.Context, param: click.Parameter, incomplete: str) -> list[CompletionItem]:
        """Leave it to the shell."""
        from click.shell_completion import CompletionItem

        return [CompletionItem(incomplete, type=self._kind)]


def _to_path(value: str) -> Path:
    """As a Path; pathlib takes a while to load, and only what writes or reads folders needs it."""
    from pathlib import Path

    return Path(value)


FILE, FOLDER = PathType("file"), PathType("dir")
FILE_PATH, FOLDER_PATH = PathType("file", _to_path), PathType("dir", _to_path)


class CompletedName(click.ParamType[Any]):
    """One of what pvegen has by name; whether it is, the command says, with what is near."""

    name = "name"

    def __init__(self, known: Callable[[click.Context], Iterable[tuple[str, str]]]) -> None:
        """known: the names, each with a few words on it, by the call so far; asked for by a shell alone."""
        self._known = known

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """What the command gets."""
        return value

    def shell_complete(self, ctx: click.Context, param: click.Parameter, incomplete: str) -> list[CompletionItem]:
        """Those that begin so, in small letters or large ones."""
        from click.shell_completion import CompletionItem

        return [
            CompletionItem(name, help=said)
            for name, said in self._known(ctx)
            if name.lower().startswith(incomplete.lower())
        ]


def _list_target_names(_: click.Context) -> Iterable[tuple[str, str]]:
    from pvegen.targets import get_builtin_targets

    return [(name, get_builtin_targets().load(name).title) for name in get_builtin_targets().list_names()]


def _list_explain_topics(_: click.Context) -> Iterable[tuple[str, str]]:
    from pvegen import catalogue
    from pvegen.commands.explain_key import list_key_names

    texts = catalogue.load_catalogue()
    return [*((name, "") for name in list_key_names()), *((code, texts.get_entry(code).title) for code in texts.codes)]


def _list_built_nodes(ctx: click.Context) -> Iterable[tuple[str, str]]:
    """Those of the built folder that the call names, or of the only one; none where the call would be refused."""
    from pathlib import Path

    from pvegen.commands.bundle import find_only_built_folder
    from pvegen.errors import UserError
    from pvegen.remote.nodes import load_cluster
    from pvegen.remote.ssh import Ssh

    try:
        cluster = load_cluster(ctx.params.get("built") or find_only_built_folder(Path("dist")), (), Ssh)
    except (OSError, UserError):
        return []
    return [(node.name, node.address) for node in cluster.nodes]


TARGET, EXPLAINED, NODE = (
    CompletedName(_list_target_names),
    CompletedName(_list_explain_topics),
    CompletedName(_list_built_nodes),
)


def handle_shell_completion(command: click.Command) -> int | None:
    """Answer the shell that asks what could stand in a call; None where none does."""
    instruction = os.environ.get(VARIABLE)
    if not instruction:
        return None
    from click.shell_completion import FishComplete, get_completion_class, shell_complete

    from pvegen import catalogue, errors

    # Or a description would end at its first comma.
    FishComplete.source_template = FishComplete.source_template.replace('split ","', 'split -m 1 ","')
    if get_completion_class(instruction.partition("_")[0]) is None:
        errors.print_error(catalogue.format_message("call", "unknown_shell", variable=VARIABLE, value=instruction))
        return errors.EXIT_USAGE
    return shell_complete(command, {}, "pvegen", VARIABLE, instruction)


def expand_windows_globs(arguments: Iterable[str]) -> list[str]:
    """Arguments with patterns of files spelled out, which shells on Windows leave to the program."""
    if os.name != "nt":
        return list(arguments)
    from glob import glob

    return [name for argument in arguments for name in (sorted(glob(argument)) or [argument])]
