"""Formats the findings of `pvegen pull`, and the applies that a plan undoes.

`pvegen pull` copies changes of the cluster into the description. Its `proposal` is the edited description. An Undo is a
described setting that would revert an earlier apply. A side is one version of a setting: as last "applied", as
"described" now, or as it is in the "cluster".
"""

import json
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime

from pvegen.describe.model.spelling import spell_key
from pvegen.messages.catalogue import escape_unprintable
from pvegen.pull import pull_message
from pvegen.pull.changes import Change, Conflict, Differences
from pvegen.pull.history import Undo
from pvegen.pull.proposal import Proposal
from pvegen.support.passwords import mask_setting
from pvegen.tables.pull_rules import Values

_MAX_NAMES = 20


def format_time(seconds: int) -> str:
    """Format the time of an apply."""
    return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%d %H:%M UTC")


def join_names(names: Sequence[str]) -> str:
    """Return the first names, and the number of the others."""
    return ", ".join(names[:_MAX_NAMES]) + (f" (+{len(names) - _MAX_NAMES})" if len(names) > _MAX_NAMES else "")


def list_undo_lines(undos: Sequence[Undo]) -> Iterator[str]:
    """Yield a heading for each apply that is undone, and a line for each of its settings."""
    for time, who in sorted({(undo.apply.time, undo.apply.who) for undo in undos}):
        yield pull_message("undoes", who=who, time=format_time(time))
        names = dict.fromkeys(_name_undo(undo) for undo in undos if undo.apply.time == time)
        yield from (f"  {escape_unprintable(name)}" for name in names)


def _name_undo(undo: Undo) -> str:
    detail = spell_key(undo.setting.key) or pull_message("was_deleted" if undo.value else "was_added")
    return f"{undo.setting.name} ({detail})"


def list_findings(differences: Differences, proposal: Proposal) -> Iterator[str]:
    """Yield the lines between the diff and the question. New access comes last."""
    rejected = [f"{change.label}: {error}" for change, error in proposal.rejected]
    added = proposal.list_added_objects()
    sections = {
        "undescribed": [join_names(differences.undescribed)] if differences.undescribed else [],
        "deleted": [join_names(differences.deleted)] if differences.deleted else [],
        "secret": [change.label for change in differences.secret],
        "rejected": rejected + [pull_message("undescribable", name=name) for name in differences.undescribable],
        "conflicts": [*_list_conflict_lines(conflict) for conflict in differences.conflicts],
        "missing": differences.missing,
        "notes": differences.notes,
        # Deleting these entries later also removes the objects from the cluster.
        "taken_over": [join_names(added)] if added else [],
        "new_access": proposal.list_new_access(differences),
    }
    for heading, lines in sections.items():
        if lines:
            yield from ("", pull_message(heading), *(f"  {escape_unprintable(line)}" for line in lines))


def format_offer(change: Change) -> str:
    """Return the text before the question about one change: the entry's name, and its described and actual values."""
    entry = change.entry
    sides_by_kind: dict[str, dict[str, Values | None]] = {
        "add": {"described": None, "cluster": entry.values},
        "delete": {"described": entry.values, "cluster": None},
        "reorder": {"cluster": {"order": change.order}},
        "set": {"described": {key: entry.values.get(key) for key in change.values}, "cluster": change.values},
    }
    lines = [entry.name, *(_format_side(side, values) for side, values in sides_by_kind[change.kind].items())]
    return "\n".join(map(escape_unprintable, lines))


def _list_conflict_lines(conflict: Conflict) -> list[str]:
    sides = {"applied": conflict.applied, "described": conflict.described, "cluster": conflict.cluster}
    return [conflict.change.entry.name, *(_format_side(side, values) for side, values in sides.items())]


def _format_side(side: str, values: Values | None) -> str:
    pairs = [
        f"{spell_key(key)} = {json.dumps(mask_setting(key, value), ensure_ascii=False)}"
        for key, value in (values or {}).items()
        if value is not None
    ]
    placeholder = pull_message("absent" if values is None else "unset")
    return pull_message(f"side_{side}", values=", ".join(pairs) or placeholder)
