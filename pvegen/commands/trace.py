"""`pvegen trace`: shows where a line or step of a script comes from.

A line is influenced by keys of the description, and by facts: the properties of the target system. An influence that
`sets` the line determines its text. Any other one only decides whether the line is present.
"""

import json
import re
from functools import partial
from pathlib import Path
from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.diagnostics import get_valid_description_or_exit
from pvegen.comparison import built_folder
from pvegen.comparison.trace import Influence, Trace, Tracer
from pvegen.describe.derivation.views import View
from pvegen.describe.model.spelling import spell_last_key
from pvegen.document.source import Source
from pvegen.document.toml import to_plain_value
from pvegen.messages import catalogue, errors
from pvegen.messages.errors import InternalError
from pvegen.output.folder import read_built_file
from pvegen.shell.render import Renderer
from pvegen.targets import Targets
from pvegen.targets.facts import Fact, format_os_property_value, parse_facts
lazy from pvegen import __version__

_format = partial(catalogue.format_message, "review")
# Extracts the step name from a line of a script's TAP output, such as "time" from "not ok 3 - time".
_TAP = re.compile(r"\s*(?:not )?ok(?: \d+)? - (?P<name>[a-z-]+)(?::.*)?$")


@click.command("trace")
@click.argument("where", type=options.FILE, metavar="SCRIPT:LINE|STEP")
@click.option(
    "-d",
    "--description",
    "stated",
    type=options.FILE,
    metavar="FILE",
    help="The description. Default: search the current folder and its subfolders.",
)
@options.snippets
@options.targets
@options.make_format_option("text", "json")
def command(**given: Any) -> int:
    """Show where a line or step of a script comes from.

    It prints the step, the snippet, and the description keys and target facts that affect the line.
    Instead of LINE, you can give a step name or a TAP line from a run.
    """
    return print_trace(**given)


def print_trace(where: str, *, stated: str | None, snippets: Path | None, targets: str | None, form: str) -> int:
    """Prints which template and settings produced a line (FILE:LINE) or step (FILE:STEP) of a built script.

    Returns the exit status: 1 if the description has errors or does not produce this script, and 2 if the line or step
    does not exist.
    """
    file, place = split_file_and_position(where)
    if not place.strip():
        errors.print_error(_format("no_place", where=where))
        return errors.EXIT_USAGE

    all_targets = Targets(targets)
    path = Path(file)
    folder = built_folder.open_built_folder(path.parent)
    loaded = built_folder.find_source_description(folder, stated, all_targets)
    view = get_valid_description_or_exit(loaded)
    tracer = _create_script_line_tracer(view, path, snippets, all_targets)
    _require_script_matches_description(tracer, folder, path, loaded.source)

    lines = _resolve_line_range(tracer, place)
    if lines is None:
        facts = {"place": place, "file": file, "last": len(tracer.lines) - 1, "steps": ", ".join(tracer.list_steps())}
        errors.print_error(_format("no_such_place", **facts))
        return errors.EXIT_USAGE
    report = _TraceReport(where, tracer.trace_lines(*lines), view, loaded.source, all_targets)
    print(json.dumps(report.to_json(), indent=2, ensure_ascii=False) if form == "json" else report.format_text())
    return 0


def split_file_and_position(where: str) -> tuple[str, str]:
    """Splits the argument of `pvegen trace` into the file name and the position in that file.

    Both may contain colons: the file name after a Windows drive letter, and the position if it is a line of TAP output.
    """
    if re.search(r":\d+$", where):
        file, _, place = where.rpartition(":")
        return file, place
    drive_length = 2 if re.match(r"[A-Za-z]:[\\/]", where) else 0
    file, _, place = where[drive_length:].partition(":")
    return where[:drive_length] + file, place


def _create_script_line_tracer(view: View, path: Path, snippets: Path | None, targets: Targets) -> Tracer:
    """Creates the object that traces the lines of a node's script back to their sources.

    Raises UserError if the cluster description has no such node.
    """
    number = next((node.index for node in view.nodes if f"{node.name}.sh" == path.name), None)
    if number is None:
        names = ", ".join(f"{node.name}.sh" for node in view.nodes)
        raise catalogue.make_user_error("review", "no_script", file=path.name, scripts=names)
    return Tracer(view, number, targets.load(view.description.cluster.target), Renderer(snippets))


def _require_script_matches_description(
    tracer: Tracer, folder: built_folder.BuiltFolder, path: Path, source: Source
) -> None:
    """Raises UserError unless the description produces exactly this script, because the trace would be wrong."""
    try:
        same = read_built_file(path) == tracer.script.text.encode()
    except FileNotFoundError as error:
        raise catalogue.make_user_error("review", "script_not_built", file=path) from error
    except OSError as error:
        raise catalogue.make_user_error("build", "unreadable", path=path, why=error) from error
    if same:
        return

    built_version = folder.manifest.version
    if not folder.is_unmodified(path.name):
        key = "edited"
    elif built_version != __version__:
        key = "other_version"
    else:
        key = "otherwise"
    raise catalogue.make_user_error(
        "review", key, file=path, built=built_version, version=__version__, description=source.name
    )


def _resolve_line_range(tracer: Tracer, place: str) -> tuple[int, int] | None:
    """Converts a position in a script to its first and last line number, or None if there is no such position.

    The position is a line number, a step name, or a line of the script's TAP output.
    """
    if place.isdecimal():
        number = int(place)
        return (number, number) if 1 <= number < len(tracer.lines) else None
    step = _TAP.match(place)
    try:
        return tracer.find_step_lines(step["name"] if step else place)
    except KeyError:
        return None


class _TraceReport:
    """Formats the origin of script lines as text or JSON."""

    def __init__(self, where: str, traced: Trace, view: View, source: Source, targets: Targets) -> None:
        name = view.description.cluster.target
        self._where, self._traced, self._source, self._target = where, traced, source, name
        self._facts = {fact.name: fact for fact in parse_facts(targets.read_text(name), targets.load(name).data)}

    def to_json(self) -> dict[str, Any]:
        """Returns the trace as JSON data, with the same information as the text format."""
        traced = self._traced
        return {
            "format": 1,
            "where": self._where,
            "lines": [traced.first, traced.last],
            "text": traced.text,
            "step": traced.step or None,
            "title": traced.title or None,
            "why": traced.why or None,
            "snippet": f"snippets/{traced.snippet}",
            "snippet_line": traced.snippet_line or None,
            "function": traced.function or None,
            "keys": [self._convert_key_to_json(influence) for influence in traced.keys],
            "facts": [self._convert_os_property_to_json(influence) for influence in traced.facts],
        }

    def _convert_key_to_json(self, influence: Influence) -> dict[str, Any]:
        if influence.leaf is None:
            raise InternalError(f"{influence.name} is not a description key")
        value = influence.leaf.value
        stated = self._source.has_path(influence.leaf.path)
        place = self._source.locate(influence.leaf.path)
        return {
            "key": influence.name,
            "sets": influence.sets,
            "stated": stated,
            "file": catalogue.escape_unprintable(self._source.find_origin(influence.leaf.path).source.name),
            "line": place.line,
            "column": place.column,
            "value": format_os_property_value(to_plain_value(value)) if value is not None and value != () else None,
            "derived": influence.leaf.key.derived or None,
            "doc": influence.leaf.key.doc,
        }

    def _convert_os_property_to_json(self, influence: Influence) -> dict[str, Any]:
        fact: Fact | None = self._facts.get(influence.name)
        file = f"targets/{self._target}.toml"
        if fact is None:
            return {
                "fact": influence.name,
                "sets": influence.sets,
                "file": file,
                "line": 1,
                "value": None,
                "source": None,
            }
        return {
            "fact": influence.name,
            "sets": influence.sets,
            "file": file,
            "line": fact.line,
            "value": format_os_property_value(fact.value),
            "source": fact.source or None,
        }

    def format_text(self) -> str:
        """Returns the trace as human-readable text."""
        traced, data = self._traced, self.to_json()
        first = traced.text.split("\n")[0].strip()
        lines = [f"{catalogue.escape_unprintable(self._where)}: {catalogue.escape_unprintable(first)}"]
        if traced.step:
            lines.append(_format("step", name=traced.step, title=traced.title))
            lines.append(_format("why", why=traced.why))
        number = f":{traced.snippet_line}" if traced.snippet_line else ""
        lines.append(_format("snippet", snippet=f"snippets/{traced.snippet}{number}"))
        if traced.function:
            lines.append(_format("runtime", function=traced.function))

        for sets in (True, False):
            lines += [self._format_description_key(key) for key in data["keys"] if key["sets"] == sets]
            lines += [self._format_os_property(fact) for fact in data["facts"] if fact["sets"] == sets]
        if not data["keys"] and not data["facts"] and not traced.function:
            lines.append(_format("fixed"))
        return "\n".join(lines)

    def _format_description_key(self, key: dict[str, Any]) -> str:
        kind = "key" if key["sets"] else "decides"
        value = _format("value", value=key["value"]) if key["value"] is not None else ""
        if not key["stated"]:
            value += " " + _format("unstated", derived=key["derived"] or _format("default"))
        where = f"{key['file']}:{key['line']}:{key['column']}"
        return _format(kind, where=where, key=spell_last_key(key["key"]), value=value, doc=key["doc"])

    def _format_os_property(self, fact: dict[str, Any]) -> str:
        value = _format("value", value=fact["value"]) if fact["value"] is not None else ""
        source = f" [{fact['source']}]" if fact["source"] else ""
        kind = "fact" if fact["sets"] else "fact_decides"
        where = f"{fact['file']}:{fact['line']}"
        return _format(kind, where=where, fact=fact["fact"], value=value, source=source)
