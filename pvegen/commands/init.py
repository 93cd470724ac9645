"""`pvegen init`: a first description, that builds as it is."""

from __future__ import annotations

import os
import sys
from functools import partial
from pathlib import Path

from pvegen import catalogue, errors
from pvegen.describe.load import LoadResult, load_description_text
from pvegen.describe.writing.starter import ANSWERS, InitAnswers, format_file_argument, render_starter_description

_ATTRIBUTES = "dist/** text eol=lf"


def create_description(file: str, stated: dict[str, str | None]) -> int:
    """Write it, and .gitattributes beside it; 1 where it would have mistakes. Never writes over a file.

    file: its name, "-" for standard output; stated: the answers that the call gives.
    Without any a terminal is asked; elsewhere the usual ones hold.
    """
    path = Path(file)
    if file != "-" and os.path.lexists(path):
        raise catalogue.make_user_error("init", "exists", path=file)
    given = {name: value for name, value in stated.items() if value is not None}
    if not given and sys.stdin is not None and sys.stdin.isatty():
        given = _prompt_for_answers()
    answers = InitAnswers(given)
    loaded = load_description_text(file, render_starter_description(answers, file))
    if loaded.view is None:
        return _report_invalid_answers(loaded)
    if file == "-":
        print(loaded.source.text, end="")
        return 0
    _create_new_file(path, loaded.source.text or "")
    _print_init_summary(path, answers)
    return 0


def _prompt_for_answers() -> dict[str, str]:
    """What somebody at a terminal answers; each is looked at before the next is asked."""
    import click

    words = catalogue.load_catalogue().get_topic("init")
    given: dict[str, str] = {}
    for name in ANSWERS:

        def validate_answer(value: str, name: str = name) -> str:
            if wrong := InitAnswers({**given, name: value}).validate_answer(name):
                raise click.BadParameter(wrong)
            return value

        given[name] = click.prompt(words[name], default=InitAnswers(given)[name], value_proc=validate_answer, err=True)
    return given


def _report_invalid_answers(loaded: LoadResult) -> int:
    """Tell what is wrong with what would have been written."""
    from pvegen.commands.diagnostics import report_diagnostics

    errors.print_error(catalogue.load_catalogue().get_topic("init")["wrong"])
    return report_diagnostics([loaded], "text", strict=False, stream=sys.stderr)


def _create_new_file(path: Path, text: str) -> None:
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
        raise catalogue.make_user_error("init", "exists", path=path) from error
    except OSError as error:
        raise catalogue.make_user_error("init", "unwritable", path=path, why=error) from error


def _print_init_summary(path: Path, answers: InitAnswers) -> None:
    """What was made, .gitattributes with it, and what to do next."""
    nodes = answers.list_nodes()
    told = partial(catalogue.format_message, "init")
    count = told("one" if len(nodes) == 1 else "many", count=len(nodes))
    print(told("made", path=path, count=count, name=answers["name"], target=answers["target"]))
    # dist/ is made where pvegen is called, which is above the description or beside it.
    beside = path.is_absolute() or ".." in path.parts
    attributes = path.with_name(".gitattributes") if beside else Path(".gitattributes")
    if not os.path.lexists(attributes):
        _create_new_file(attributes, f"{_ATTRIBUTES}\n")
        print(told("attributes", path=attributes))
    elif _ATTRIBUTES not in attributes.read_text("utf-8", errors="replace"):
        print(told("add_attributes", path=attributes, line=_ATTRIBUTES))
    calls = {
        "build": f"pvegen build{format_file_argument(str(path))}",
        "apply": "pvegen run apply",
        "verify": "pvegen run verify",
    }
    print(told("next", width=max(map(len, calls.values())), **calls))
