"""Loads descriptions by parsing, converting, deriving and checking them, and collects all diagnostics.

A `Read` is a file's text (`Source`), its TOML data and its syntax errors. `read_source` returns the content of another
file that the description names. A `View` is the description with its derived values.
"""

import os
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from pvegen.describe.derivation.views import View, derive_cluster_settings
from pvegen.describe.parsing.reader import Read, UnreadableDescription, parse_description_bytes, read_description_file
from pvegen.describe.parsing.source_folder import DiskFolder
from pvegen.document.source import MergedSource, Source
from pvegen.messages.diagnostic import Diagnostic, has_errors
from pvegen.targets import Targets
lazy from pvegen.describe.checks.runner import run_description_checks
lazy from pvegen.describe.parsing.converter import SourceReader, convert_to_description
lazy from pvegen.describe.parsing.includes import merge_included_files
lazy from pvegen.describe.parsing.recovery import RecoveryResult, recover_missing_headers

DEFAULT = "cluster.toml"
MOST_NODES = 500
"""The node limit. Real clusters have a few dozen nodes, and the build time grows with the square of the count."""

# The errors for a key that is not valid in its table, which can mean that a header is missing.
_OUT_OF_PLACE = (
    "misspelled_key",
    "key_in_wrong_table",
    "unknown_key",
    "unknown_key_beside_similar_key",
    "synonym_of_key_in_other_table",
)


@dataclass(eq=False)
class LoadResult:
    """The result of loading one description file. `view` is None if the file has errors.

    `accepted` has the warnings that the description silences. They are not among the other diagnostics.
    """

    view: View | None
    diagnostics: list[Diagnostic]
    source: Source
    accepted: list[Diagnostic] = field(default_factory=list)


def load_description(
    path: str | os.PathLike[str], targets: Targets | None = None, *, as_baseline: bool = False
) -> LoadResult:
    """Load one description file ("-" is standard input). Invalid content is reported, never raised.

    `targets` defaults to the built-in targets. Source files are read from the file's folder, or for standard input from
    the working directory. A baseline is only compared and never built, so it may have the errors marked `build_only`.
    """
    read_source = DiskFolder(Path(path).parent).read_file
    return _load_with_reader(lambda: read_description_file(os.fspath(path)), targets, read_source, as_baseline)


def load_unchecked_description(path: Path) -> View | None:
    """Read a description's values without the checks, which need its target. Return None if they cannot be read."""
    read_source = DiskFolder(path.parent).read_file
    try:
        source, data, diagnostics = _add_included_files(read_description_file(os.fspath(path)), read_source)
    except UnreadableDescription:
        return None
    converted = convert_to_description(source, data, None, read_source)
    if has_errors(_omit_build_only_errors(diagnostics + converted.diagnostics)):
        return None
    return derive_cluster_settings(converted.description)


def load_description_text(
    name: str,
    text: str | bytes,
    targets: Targets | None = None,
    read_source: SourceReader | None = None,
    *,
    as_baseline: bool = False,
) -> LoadResult:
    """Load a description from a string or bytes. Diagnostics use `name` as the file name.

    By default, source files are read from the folder of `name`.
    """
    data = text.encode() if isinstance(text, str) else text
    read_source = read_source or DiskFolder(Path(name).parent).read_file
    return _load_with_reader(lambda: parse_description_bytes(name, data), targets, read_source, as_baseline)


def list_included_files(path: Path) -> list[str]:
    """Return the paths in the `include` of a cluster's description. Any other file, and an unreadable one, has none."""
    try:
        _, data, _ = read_description_file(os.fspath(path))
    except UnreadableDescription:
        return []
    included = data.get("include") if "cluster" in data else None
    return [name for name in included if isinstance(name, str)] if isinstance(included, list) else []


def _add_included_files(main: Read, read_source: SourceReader) -> Read:
    _, data, _ = main
    if "include" not in data:
        return main
    return merge_included_files(main, read_source)


def _omit_build_only_errors(diagnostics: list[Diagnostic]) -> list[Diagnostic]:
    return [diagnostic for diagnostic in diagnostics if not diagnostic.is_build_only]


def _load_with_reader(
    read: Callable[[], Read], targets: Targets | None, read_source: SourceReader, as_baseline: bool
) -> LoadResult:
    try:
        merged = _add_included_files(read(), read_source)
    except UnreadableDescription as unreadable:
        return LoadResult(None, unreadable.diagnostics, unreadable.source)
    loaded = _check_description(merged, targets, read_source, as_baseline)
    for diagnostic in loaded.diagnostics:
        diagnostic.move_to_origin()
    return loaded


def _check_description(read: Read, targets: Targets | None, read_source: SourceReader, as_baseline: bool) -> LoadResult:
    source, data, diagnostics = read
    nodes = data.get("node")
    if isinstance(nodes, list) and len(nodes) > MOST_NODES:
        facts = {"count": len(nodes), "most": MOST_NODES}
        too_many = Diagnostic("too_many_nodes", source, ("node", MOST_NODES), facts=facts)
        return LoadResult(None, [*diagnostics, too_many], source)

    view, findings = validate_description(source, data, targets, read_source)
    if any(finding.error_name in _OUT_OF_PLACE for finding in findings):
        recovered = _recover_missing_headers(source, diagnostics)
        if recovered:
            view, findings = validate_description(recovered.source, recovered.data or {}, targets, read_source)
            source, diagnostics = recovered.source, recovered.diagnostics
    diagnostics += findings
    if as_baseline:
        diagnostics = _omit_build_only_errors(diagnostics)

    accepted_codes = view.description.cluster.accepted_warnings
    accepted = [diagnostic for diagnostic in diagnostics if diagnostic.is_warning and diagnostic.code in accepted_codes]
    diagnostics = [diagnostic for diagnostic in diagnostics if diagnostic not in accepted]
    return LoadResult(None if has_errors(diagnostics) else view, diagnostics, source, accepted)


def _recover_missing_headers(source: Source, diagnostics: list[Diagnostic]) -> RecoveryResult | None:
    """Parse a description again after inserting forgotten table headers. Return None if none is missing."""
    if isinstance(source, MergedSource):
        return None
    if any(diagnostic.error_name == "missing_header" for diagnostic in diagnostics):
        return None
    recovered = recover_missing_headers(source)
    return recovered if recovered and recovered.data else None


def validate_description(
    source: Source, data: dict[str, Any], targets: Targets | None, read_source: SourceReader | None = None
) -> tuple[View, list[Diagnostic]]:
    """Validate the parsed TOML of a cluster description.

    Return the cluster's derived settings (even if there are errors), and all errors and warnings.
    """
    converted = convert_to_description(source, data, targets, read_source)
    view = derive_cluster_settings(converted.description)
    findings = run_description_checks(view, source, converted.invalid_paths, targets, written=data)
    return view, converted.diagnostics + findings


def load_descriptions(paths: Iterable[str | os.PathLike[str]], targets: Targets | None = None) -> list[LoadResult]:
    """Load several description files, or cluster.toml if none is given. Duplicate cluster names are an error."""
    names = [os.fspath(path) for path in paths]
    if not names and not os.path.exists(DEFAULT):
        source = Source(DEFAULT, None)
        missing = Diagnostic("no_default_description", source, part="file", facts={"file": DEFAULT})
        return [LoadResult(None, [missing], source)]

    loaded = [load_description(name, targets) for name in names or [DEFAULT]]
    by_cluster: dict[str, LoadResult] = {}
    for result in loaded:
        if result.view is None:
            continue
        cluster = result.view.description.cluster.name
        first = by_cluster.setdefault(cluster.lower(), result)
        if first is not result:
            facts = {"value": cluster, "file": first.source.name}
            main_file = result.source.list_files()[0]
            duplicate = Diagnostic("cluster_described_twice", main_file, ("cluster", "name"), facts=facts)
            result.diagnostics.append(duplicate)
            result.view = None
    return loaded
