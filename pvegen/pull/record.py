"""Parses and formats the record: a JSON file on each node that says who has applied which settings, and when.

`pvegen apply` writes it, so that later commands can tell what has changed since.
docs/development/records.md has the format.
`settings` are the values of a description by table, object and key, such as
settings["user"]["user/anna@pve"]["enable"]. Times are Unix timestamps.
"""

import json
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from pvegen.pull.entries import Settings, hide_template_values

FORMAT = 1
MAX_APPLIES = 20
_TIME_LIMIT = 2**33  # in the year 2242


class Apply(NamedTuple):
    """An apply that has changed the settings.

    `folders` has the ID of each workstation folder (git clone) from which exactly these settings were applied.
    """

    who: str
    time: int
    folders: list[str]
    settings: Settings


class Baseline(NamedTuple):
    """The last apply of all steps, with which `pvegen pull` compares the cluster.

    - `script`: the checksum of the script that the node had applied last at that time.
    - `facts`: the cluster's configuration directly after the apply, as the read-only script probe.sh has printed it.
    """

    who: str
    time: int
    script: str
    settings: Settings
    facts: str


class Record(NamedTuple):
    """One node's record.

    - `history`: the last applies, oldest first.
    - `unfinished`: an apply that is running or has stopped part way, so any of its settings may be in effect.
    - `seen_removals`: a script that runs at a node's console can remove an object without appearing in `history`. This
      maps the ID of each such removal to the folders that have applied since, which need no more warning about it.
    """

    history: Sequence[Apply] = ()
    baseline: Baseline | None = None
    unfinished: Apply | None = None
    seen_removals: Mapping[str, Sequence[str]] = {}


class NewerRecord(Exception):
    """A later version of pvegen has written the record, which must therefore be neither used nor replaced."""


def format_record(record: Record) -> bytes:
    """Return the content of the record's file: one line of JSON."""
    history = [apply._asdict() for apply in record.history]
    baseline = record.baseline._asdict() if record.baseline else None
    data = {"format": FORMAT, "history": history, "baseline": baseline}
    if record.unfinished:
        data["unfinished"] = record.unfinished._asdict()
    if record.seen_removals:
        data["seen_removals"] = record.seen_removals
    return json.dumps(data).encode() + b"\n"


def parse_record(text: str) -> Record:
    """Parse a record. A missing or damaged one is empty. Raises NewerRecord."""
    try:
        data = json.loads(text)
        if data["format"] > FORMAT:
            raise NewerRecord
        history = [Apply(**_check_fields(fields)) for fields in data["history"]]
        baseline = Baseline(**_check_fields(data["baseline"])) if data["baseline"] else None
        unfinished = Apply(**_check_fields(data["unfinished"])) if "unfinished" in data else None
        seen_removals = {key: list(map(str, folders)) for key, folders in data.get("seen_removals", {}).items()}
        return Record(history, baseline, unfinished, seen_removals)
    except ValueError, TypeError, KeyError, AttributeError, RecursionError:
        return Record()


def _check_fields(fields: dict[str, Any]) -> dict[str, Any]:
    """Return the fields of an apply or a baseline. Raises ValueError if one has the wrong type."""
    types = {"time": int, "folders": list, "settings": dict}
    if not all(isinstance(value, types.get(name, str)) for name, value in fields.items()):
        raise ValueError
    if not 0 <= fields["time"] < _TIME_LIMIT:
        raise ValueError

    scalars = list(fields.get("folders", ()))
    for table in fields["settings"].values():
        for entry in table.values():
            for value in entry.values():
                scalars += value if isinstance(value, list) else [value]
    if not all(isinstance(scalar, str | int) for scalar in scalars):
        raise ValueError

    # Version 0.8.0 has recorded the template values themselves.
    return fields | {"settings": hide_template_values(fields["settings"])}


def merge_histories(applies: Iterable[Apply]) -> list[Apply]:
    """Return one history from the applies that any node knows. A repeated apply only adds its folder."""
    history: list[Apply] = []
    for apply in sorted(applies, key=lambda apply: apply.time):
        if history and history[-1].settings == apply.settings:
            folders = dict.fromkeys([*history[-1].folders, *apply.folders])
            history[-1] = history[-1]._replace(folders=list(folders))
        else:
            history.append(apply)
    return history[-MAX_APPLIES:]
