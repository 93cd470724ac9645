"""`pvegen init`: a first description, that builds as it is."""

from __future__ import annotations

import os
import sys
from functools import partial
from pathlib import Path

from pvegen import catalogue, errors
from pvegen.describe.first import ANSWERS, Answers, argument, text_of
from pvegen.describe.load import Loaded, load_text

_ATTRIBUTES = "dist/** text eol=lf"


def init(file: str, stated: dict[str, str | None]) -> int:
    """Write it, and .gitattributes beside it; 1 where it would have mistakes. Never writes over a file.

    file: its name, "-" for standard output; stated: the answers that the call gives.
    Without any a terminal is asked; elsewhere the usual ones hold.
    """
    path = Path(file)
    if file != "-" and os.path.lexists(path):
        raise catalogue.refused("init", "exists", path=file)
    given = {name: value for name, value in stated.items() if value is not None}
    if not given and sys.stdin is not None and sys.stdin.isatty():
        given = _asked()
    answers = Answers(given)
    loaded = load_text(file, text_of(answers, file))
    if loaded.view is None:
        return _refuse(loaded)
    if file == "-":
        print(loaded.source.text, end="")
        return 0
    _write(path, loaded.source.text or "")
    _tell(path, answers)
    return 0


def _asked() -> dict[str, str]:
    """What somebody at a terminal answers; each is looked at before the next is asked."""
    import click

    words = catalogue.load().topic("init")
    given: dict[str, str] = {}
    for name in ANSWERS:

        def right(value: str, name: str = name) -> str:
            if wrong := Answers({**given, name: value}).wrong(name):
                raise click.BadParameter(wrong)
            return value

        given[name] = click.prompt(words[name], default=Answers(given)[name], value_proc=right, err=True)
    return given


def _refuse(loaded: Loaded) -> int:
    """Tell what is wrong with what would have been written."""
    from pvegen.commands.mistakes import tell

    errors.complain(catalogue.load().topic("init")["wrong"])
    return tell([loaded], "text", strict=False, stream=sys.stderr)


def _write(path: Path, text: str) -> None:
    """Make a new file, whole or not at all."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        made = path.open("xb")
        try:
            with made:
                made.write(text.encode())
        except BaseException:
            path.unlink()
            raise
    except FileExistsError as error:
        raise catalogue.refused("init", "exists", path=path) from error
    except OSError as error:
        raise catalogue.refused("init", "unwritable", path=path, why=error) from error


def _tell(path: Path, answers: Answers) -> None:
    """What was made, .gitattributes with it, and what to do next."""
    nodes = answers.nodes()
    told = partial(catalogue.told, "init")
    count = told("one" if len(nodes) == 1 else "many", count=len(nodes))
    print(told("made", path=path, count=count, name=answers["name"], target=answers["target"]))
    # dist/ is made where pvegen is called, which is above the description or beside it.
    beside = path.is_absolute() or ".." in path.parts
    attributes = path.with_name(".gitattributes") if beside else Path(".gitattributes")
    if not os.path.lexists(attributes):
        _write(attributes, f"{_ATTRIBUTES}\n")
        print(told("attributes", path=attributes))
    elif _ATTRIBUTES not in attributes.read_text("utf-8", errors="replace"):
        print(told("add_attributes", path=attributes, line=_ATTRIBUTES))
    calls = {"build": f"pvegen build{argument(str(path))}", "apply": "pvegen run apply", "verify": "pvegen run verify"}
    print(told("next", width=max(map(len, calls.values())), **calls))
