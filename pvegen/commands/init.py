"""`pvegen init`: creates a first description that builds without changes."""

import os
import sys
import tomllib
from functools import partial
from pathlib import Path

import click

from pvegen.commands import options
from pvegen.commands.schema_file import SCHEMA_FILE, format_schema
from pvegen.describe.load import LoadResult, load_description_text
from pvegen.describe.writing.starter import (
    ANSWERS,
    InitAnswers,
    format_answer_problem,
    format_file_argument,
    render_starter_description,
)
from pvegen.messages import catalogue, errors
from pvegen.targets import Targets
lazy from pvegen.commands.diagnostics import report_diagnostics

_ATTRIBUTES = ["dist/** text eol=lf"]
_IGNORED_FILES = (
    "receipts/",
    "/{cluster}.tar*",
    "/{cluster}.iso*",
    "*.sealed",
    "*.report",
    "*.receipt",
    "*.facts",
    SCHEMA_FILE,
)

_format = partial(catalogue.format_message, "init")


@click.command("init")
@click.argument("file", type=options.FILE, default="cluster.toml")
@options.target
@click.option("--name", metavar="NAME", help="The cluster name.")
@click.option(
    "--nodes", metavar="NODES", help="The number of nodes, or their names: pve1,pve2 or pve1=10.0.0.11,pve2=10.0.0.12."
)
@click.option("--network", metavar="NETWORK", help="The nodes' subnet, such as 10.0.0.0/24.")
@click.option("--gateway", metavar="ADDRESS", help="The default gateway. Default: the first address of the subnet.")
@click.option("--nic", metavar="NIC", help="The network interface to use as the bridge port.")
@click.option("--domain", metavar="DOMAIN", help="The nodes' DNS domain.")
@click.option("--timezone", metavar="ZONE", help="The nodes' time zone. Default: each node keeps its own.")
def command(file: str, **answers: str | None) -> int:
    """Create a description to start from.

    Without options, on a terminal, it prompts for the values. An existing file is never overwritten. For Proxmox VE's
    own targets, the description leaves the nodes' network unchanged unless you give --nic or --gateway.
    """
    return create_description(file, answers)


def create_description(file: str, stated: dict[str, str | None]) -> int:
    """Writes a new description, its schema and the files for git. Returns 1 if the description would have errors.

    `file` is "-" for standard output, and an existing file is never overwritten. `stated` holds the command's options.
    If none is set, the user is prompted on a terminal, and defaults are used otherwise.
    """
    path = Path(file)
    if file != "-" and os.path.lexists(path):
        raise catalogue.make_user_error("init", "exists", path=file)
    given = {name: value for name, value in stated.items() if value is not None}
    if not given and sys.stdin is not None and sys.stdin.isatty():
        given = _prompt_for_cluster_settings()

    answers = InitAnswers(given)
    loaded = load_description_text(file, render_starter_description(answers, file))
    if loaded.view is None:
        return _report_invalid_init_settings(loaded)
    text = render_starter_description(answers, file, accepted_warnings=_report_warnings_once(loaded))
    if file == "-":
        print(text, end="")
        return 0

    _create_new_file(path, add_schema_line(text))
    nodes = answers.list_nodes()
    count = _format("one" if len(nodes) == 1 else "many", count=len(nodes))
    print(_format("made", path=path, count=count, name=answers["name"], target=answers["target"]))
    create_companion_files(path)
    if len(nodes) == 2:
        print(_format("two_nodes"))
    print(_format("next", argument=format_file_argument(str(path))))
    return 0


def add_schema_line(description: str) -> str:
    """Returns the text of a description with the first line that names its schema for editors."""
    return f"#:schema {SCHEMA_FILE}\n{description}"


def create_companion_files(description: Path) -> None:
    """Creates the schema and the files for git that belong beside a new description, unless they exist."""
    _create_schema(description.with_name(SCHEMA_FILE))
    # dist/ is created in the working directory. For a description outside it, assume the description's folder.
    folder = description.parent if description.is_absolute() or ".." in description.parts else Path()
    cluster = tomllib.loads(description.read_text("utf-8"))["cluster"]["name"]
    ignored = [pattern.format(cluster=cluster) for pattern in _IGNORED_FILES]
    _create_git_file(folder, "attributes", _ATTRIBUTES)
    _create_git_file(folder, "ignore", ignored)


def _prompt_for_cluster_settings() -> dict[str, str]:
    """Prompts for each value of a new description, and validates it before asking for the next."""
    questions = catalogue.load_catalogue().get_message_section("init")
    given: dict[str, str] = {}
    for name in ANSWERS:
        # Without a gateway, the user has already chosen to leave the network unchanged.
        if name == "nic" and not InitAnswers(given).manages_main_bridge:
            continue

        def validate_answer(value: str, name: str = name) -> str:
            if problem := InitAnswers({**given, name: value}).validate_answer(name):
                raise click.BadParameter(problem)
            return value

        default = InitAnswers(given).offer_answer(name)
        question = questions[name] if default else f"{questions[name]}; {questions[name + '_optional']}"
        given[name] = click.prompt(
            question, default=default, show_default=bool(default), value_proc=validate_answer, err=True
        )
    return given


def _report_warnings_once(loaded: LoadResult) -> list[str]:
    """Prints the warnings that the user's answers cause, and returns their codes for `accepted_warnings`."""
    for warning in loaded.diagnostics:
        print(_format("accepted", code=warning.code, warning=format_answer_problem(warning)), file=sys.stderr)
    return sorted({warning.code for warning in loaded.diagnostics})


def _report_invalid_init_settings(loaded: LoadResult) -> int:
    """Reports why the values given to `pvegen init` would produce an invalid cluster description."""
    errors.print_error(catalogue.load_catalogue().get_message_section("init")["wrong"])
    return report_diagnostics([loaded], "text", strict=False, stream=sys.stderr)


def _create_new_file(path: Path, text: str) -> None:
    """Creates a file that must not exist yet, and removes it again if writing fails."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        stream = path.open("xb")
        try:
            with stream:
                stream.write(text.encode())
        except BaseException:
            path.unlink()
            raise
    except FileExistsError as error:
        raise catalogue.make_user_error("init", "exists", path=path) from error
    except OSError as error:
        raise catalogue.make_user_error("init", "unwritable", path=path, why=error) from error


def _create_schema(path: Path) -> None:
    if not os.path.lexists(path):
        _create_new_file(path, format_schema(Targets()))
        print(_format("schema", path=path))


def _create_git_file(folder: Path, kind: str, lines: list[str]) -> None:
    """Creates .gitattributes or .gitignore. For an existing one, it only prints the message of each missing line."""
    path = folder / f".git{kind}"
    if not os.path.lexists(path):
        _create_new_file(path, "".join(f"{line}\n" for line in lines))
        print(_format(kind, path=path))
        return
    present = path.read_text("utf-8", errors="replace")
    for line in lines:
        if line.rstrip("/") not in present:
            print(_format(f"add_{kind}", path=path, line=line))
