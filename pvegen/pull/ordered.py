"""Recognizes an edited entry in an ordered array, which is a list whose order matters, such as firewall rules.

A rule has no ID, so its name is made from its content. After a change of its port, one name therefore disappears and
another appears. If both are at the same place and have similar values, they count as one edited rule.

`then` and `now` are the cluster's entries by name, after the last apply and now. `parent` names the owner of an array.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from pvegen.pull.entries import load_rules
from pvegen.tables.pull_rules import Entry

_MAX_CANDIDATES = 20
"""How many of the new entries at one place are compared with an old one. The limit keeps the time linear."""


def list_ordered_arrays(entries: Mapping[str, Entry]) -> list[list[str]]:
    """Return the names of the entries in each ordered array."""
    arrays: dict[str, list[str]] = {}
    for name, entry in entries.items():
        if entry.table in load_rules()[entry.table].ORDERED:
            arrays.setdefault(entry.parent, []).append(name)
    return list(arrays.values())


def find_edited_entries(then: Mapping[str, Entry], now: Mapping[str, Entry]) -> Iterator[tuple[str, str]]:
    """Yield the old and the new name wherever a similar entry has taken the place of one that is gone."""
    appeared: dict[str, list[Entry]] = defaultdict(list)
    for name, place in _locate_unmatched_entries(now, then).items():
        appeared[place].append(now[name])
    for name, place in _locate_unmatched_entries(then, now).items():
        if successor := _find_most_similar(then[name], appeared[place][:_MAX_CANDIDATES]):
            appeared[place].remove(now[successor])
            yield name, successor


def _locate_unmatched_entries(entries: Mapping[str, Entry], others: Mapping[str, Entry]) -> dict[str, str]:
    """Map each entry that `others` lacks to the nearest preceding one that both have, or else to its parent."""
    places = {}
    for names in list_ordered_arrays(entries):
        place = entries[names[0]].parent
        for name in names:
            if name in others:
                place = name
            else:
                places[name] = place
    return places


def _find_most_similar(entry: Entry, candidates: Sequence[Entry]) -> str | None:
    """Return the name of the candidate with the largest share of equal values, if that is at least half."""
    shares = {}
    for other in candidates:
        keys = entry.values | other.values
        shares[other.name] = sum(entry.values.get(key) == other.values.get(key) for key in keys) / len(keys)
    similar = [name for name, share in shares.items() if share >= 0.5]
    return max(similar, key=lambda name: shares[name], default=None)
