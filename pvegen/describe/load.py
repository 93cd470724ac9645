"""Load descriptions: read, convert, derive, check; every mistake of each, and what it comes to."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from pvegen.describe.derivation.views import View, derive_view
from pvegen.describe.document.source import Source
from pvegen.describe.parsing.reader import Read, UnreadableDescription, parse_description_bytes, read_description_file
from pvegen.diagnostic import Diagnostic, has_errors
from pvegen.targets import Targets

if TYPE_CHECKING:
    from pvegen.describe.parsing.recovery import RecoveryResult

DEFAULT = "cluster.toml"
MOST_NODES = 500
"""In one cluster. Proxmox VE's own have some 32; every node knows all others, so work grows with their square."""

# Codes of keys that their table does not have.
_OUT_OF_PLACE = ("PVE101", "PVE102", "PVE103", "PVE135", "PVE136")


@dataclass(eq=False)
class LoadResult:
    """One description's file: view is None where a mistake of it is an error."""

    view: View | None
    mistakes: list[Diagnostic]
    source: Source


def load_description(path: str | os.PathLike[str], targets: Targets | None = None) -> LoadResult:
    """Load one description; "-" is standard input. Never raises for what a file holds.

    targets: those there are, by default pvegen's own.
    """
    return _load_with_reader(lambda: read_description_file(os.fspath(path)), targets)


def load_description_text(name: str, text: str | bytes, targets: Targets | None = None) -> LoadResult:
    """The same of a text, as if it stood in a file of that name."""
    return _load_with_reader(
        lambda: parse_description_bytes(name, text.encode() if isinstance(text, str) else text), targets
    )


def _load_with_reader(read: Callable[[], Read], targets: Targets | None) -> LoadResult:
    try:
        source, data, mistakes = read()
    except UnreadableDescription as unreadable:
        return LoadResult(None, unreadable.mistakes, unreadable.mistakes[0].source)
    if isinstance(nodes := data.get("node"), list) and len(nodes) > MOST_NODES:
        facts = {"count": len(nodes), "most": MOST_NODES}
        return LoadResult(None, [*mistakes, Diagnostic("PVE015", source, ("node", MOST_NODES), facts=facts)], source)
    view, found = validate_description(source, data, targets)
    if any(mistake.code in _OUT_OF_PLACE for mistake in found) and (
        headed := _recover_missing_headers(source, mistakes)
    ):
        view, found = validate_description(headed.source, headed.data or {}, targets)
        source, mistakes = headed.source, headed.mistakes
    mistakes += found
    return LoadResult(None if has_errors(mistakes) else view, mistakes, source)


def _recover_missing_headers(source: Source, mistakes: list[Diagnostic]) -> RecoveryResult | None:
    """What a text states with the headers that it lacks; None where it lacks none, or where that is told already."""
    from pvegen.describe.parsing.recovery import recover_missing_headers

    headed = None if any(mistake.code == "PVE041" for mistake in mistakes) else recover_missing_headers(source)
    return headed if headed and headed.data else None


def validate_description(
    source: Source, data: dict[str, Any], targets: Targets | None
) -> tuple[View, list[Diagnostic]]:
    """What the data of a text come to, whatever is wrong with them, and all that is."""
    from pvegen.describe import checks
    from pvegen.describe.parsing.converter import convert_to_description

    converted = convert_to_description(source, data, targets)
    view = derive_view(converted.description)
    return view, converted.mistakes + checks.run_checks(view, source, converted.bad, targets)


def load_descriptions(paths: Iterable[str | os.PathLike[str]], targets: Targets | None = None) -> list[LoadResult]:
    """Load several descriptions, DEFAULT if none is named; two of the same cluster's name are a mistake."""
    names = [os.fspath(path) for path in paths]
    if not names and not os.path.exists(DEFAULT):
        source = Source(DEFAULT, None)
        return [LoadResult(None, [Diagnostic("PVE011", source, part="file", facts={"file": DEFAULT})], source)]
    loaded = [load_description(name, targets) for name in names or [DEFAULT]]
    first: dict[str, LoadResult] = {}
    for one in loaded:
        if one.view is None:
            continue
        cluster = one.view.description.cluster.name
        other = first.setdefault(cluster.lower(), one)
        if other is not one:
            facts = {"value": cluster, "file": other.source.name}
            one.mistakes.append(Diagnostic("PVE012", one.source, ("cluster", "name"), facts=facts))
            one.view = None
    return loaded
