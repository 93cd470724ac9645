"""Reads the files that a description includes, and merges their TOML data with its own.

Nothing overrides anything: a value has exactly one place, so that deleting it there removes it from every cluster.

A `Read` is a file's text (`Source`), its TOML data and its syntax errors. A key's `kind` is its value type, or the
class of its table. With `many`, the key is an array of such tables.
"""

import re
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from pvegen.describe.model.declarations import Key, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import ListOf, MapOf
from pvegen.describe.model.lookup import format_table_name
from pvegen.describe.model.source_file import SourceFile
from pvegen.describe.parsing.converter import SourceReader, convert_include_list, list_map_entries
from pvegen.describe.parsing.reader import LIMIT, Read, UnreadableDescription, parse_description_bytes
from pvegen.document.source import MergedSource, Origin, Path, Source
from pvegen.messages.diagnostic import Diagnostic, LineReference

JOINED_LISTS = frozenset(
    {
        "bundle.signers",
        "cluster.accepted_warnings",
        "cluster.harmless_values",
        "datacenter.registered_tags",
        "datacenter.tag_style_color_map",
        "datacenter.user_tag_access_user_allow_list",
        "exclusive.except",
        "exclusive.tables",
        "firewall.allow",
        "firewall.management",
        "kernel.blacklist",
        "kernel.modules",
        "kernel.parameters",
        "network.extra_hosts",
        "packages.components",
        "packages.install",
        "packages.remove",
        "ssh.root_keys",
        "time.servers",
        "web.allow",
        "web.deny",
    }
)
"""The lists of values to which several files can add. In the others the order matters, or they name hardware."""

ORDERED_TABLES = frozenset({"node", "link", "firewall.rule"})
"""The arrays of tables whose order has a meaning, and which must therefore come from one file."""

# A description is recognized by its format and its cluster's name, and includes do not nest.
_ONLY_IN_MAIN_FILE = (("format",), ("include",), ("cluster", "name"))


class _Setting(NamedTuple):
    """A value or table as one file has it."""

    origin: Origin
    value: Any

    def get_child(self, value: Any, *parts: str | int) -> _Setting:
        """Return a key or an item of this table or list."""
        return _Setting(Origin(self.origin.source, (*self.origin.path, *parts)), value)


def merge_included_files(main: Read, read_source: SourceReader) -> Read:
    """Return the description that results from the main file and the files in its `include`, without that key.

    Raises UnreadableDescription if an included file cannot be read, because that would cause further errors.
    """
    source, data, syntax_errors = main
    files, diagnostics = convert_include_list(source, data["include"], read_source)
    size = len((source.text or "").encode())
    for number, file in enumerate(files):
        size += len(file.data)
        if size > LIMIT and not diagnostics:
            facts = {"value": file.path, "limit": LIMIT}
            diagnostics.append(Diagnostic("includes_too_large", source, ("include", number), facts=facts))
    if diagnostics:
        raise UnreadableDescription(*syntax_errors, *diagnostics, main=source)

    settings = []
    for number, file in enumerate(files):
        try:
            included, included_data, included_errors = _parse_included_file(source, file)
        except UnreadableDescription as unreadable:
            raise UnreadableDescription(*syntax_errors, *diagnostics, *unreadable.diagnostics, main=source) from None
        if not included_data and not included_errors:
            facts = {"value": file.path}
            diagnostics.append(Diagnostic("included_file_empty", source, ("include", number), facts=facts))
        diagnostics += [*included_errors, *_remove_keys_of_main_file(included, included_data)]
        settings.append(_Setting(Origin(included, ()), included_data))
    sources = [setting.origin.source for setting in settings]

    main_data = {key: value for key, value in data.items() if key != "include"}
    merger = _Merger()
    merged = merger.merge_tables(Description, (), [*settings, _Setting(Origin(source, ()), main_data)])
    return MergedSource(source, sources, merger.origins), merged, [*syntax_errors, *diagnostics, *merger.diagnostics]


def _parse_included_file(main: Source, file: SourceFile) -> Read:
    # The main file's name may start with a folder, or with a git revision and a colon.
    name = re.sub(r"[^/\\:]*$", "", main.name, count=1) + file.path
    source, data, diagnostics = parse_description_bytes(name, file.data, may_be_empty=True)
    source.folder = file.path[: file.path.rfind("/") + 1]
    return source, data, diagnostics


def _remove_keys_of_main_file(source: Source, data: dict[str, Any]) -> list[Diagnostic]:
    """Remove the keys that an included file must not have, and return an error for each."""
    diagnostics = []
    for *tables, key in _ONLY_IN_MAIN_FILE:
        table = data.get(tables[0]) if tables else data
        if isinstance(table, dict) and key in table:
            del table[key]
            diagnostics.append(
                Diagnostic("main_file_key_in_include", source, (*tables, key), "key", facts={"key": key})
            )
    return diagnostics


class _Merger:
    """Merges the data of several files. `origins` maps each path of the result to the file that it is from."""

    def __init__(self) -> None:
        self.origins: dict[Path, Origin] = {}
        self.diagnostics: list[Diagnostic] = []

    def merge_tables(self, kind: type[Table], path: Path, tables: Sequence[_Setting]) -> dict[str, Any]:
        """Return one table with the keys of all tables. `-` and `_` in a key are the same."""
        self.origins[path] = tables[-1].origin
        by_key: dict[str, list[_Setting]] = {}
        for table in tables:
            for name, value in table.value.items():
                by_key.setdefault(kind.find_key(name) or name, []).append(table.get_child(value, name))
        return {
            name: self._merge_values(kind.KEYS.get(name), (*path, name), settings) for name, settings in by_key.items()
        }

    def _merge_values(self, key: Key | None, path: Path, settings: Sequence[_Setting]) -> Any:
        self.origins[path] = settings[-1].origin
        if len(settings) == 1:
            return settings[0].value

        kind = key.kind if key else None
        name = format_table_name(path)
        if all(isinstance(setting.value, dict) for setting in settings):
            if isinstance(kind, MapOf):
                return self._merge_maps(path, settings)
            if key and isinstance(kind, type) and not key.many:
                return self.merge_tables(kind, path, settings)

        error_name = "key_set_in_two_files"
        are_lists = all(isinstance(setting.value, list) for setting in settings)
        if are_lists and key and (key.many or isinstance(kind, ListOf)):
            if name in JOINED_LISTS or (key.many and name not in ORDERED_TABLES):
                return self._join_lists(path, settings)
            error_name = "list_split_between_files"
        for setting in settings[1:]:
            self._report_conflict(error_name, name, settings[0], setting, "key")
        return settings[-1].value

    def _merge_maps(self, path: Path, tables: Sequence[_Setting]) -> dict[str, Any]:
        """Merge tables with freely chosen keys. A key with dots is the same with and without quotes."""
        by_key: dict[str, list[_Setting]] = {}
        for table in tables:
            for parts, value in list_map_entries(table.value):
                by_key.setdefault(".".join(parts), []).append(table.get_child(value, *parts))
        return {name: self._merge_values(None, (*path, name), settings) for name, settings in by_key.items()}

    def _join_lists(self, path: Path, lists: Sequence[_Setting]) -> list[Any]:
        """Join lists of values or of tables, and report an item that two files have."""
        joined: list[Any] = []
        first: dict[str, _Setting] = {}
        for item in _list_items(lists):
            name = _identify_item(path, item.value)
            other = first.setdefault(name, item) if name else item
            if other.origin.source is not item.origin.source:
                self._report_conflict("key_set_in_two_files", name, other, item, "value")
            else:
                self.origins[(*path, len(joined))] = item.origin
                joined.append(item.value)
        return joined

    def _report_conflict(self, error_name: str, name: str, first: _Setting, second: _Setting, part: str) -> None:
        facts = {"key": name, "first": LineReference(first.origin.path, part, first.origin.source)}
        self.diagnostics.append(Diagnostic(error_name, second.origin.source, second.origin.path, part, facts=facts))


def _identify_item(path: Path, value: Any) -> str:
    """Return the text by which a repeated item is recognized, or "" if the checks of its table do that."""
    if path == ("acl",) and isinstance(value, dict):  # it has no name
        return "[[acl]] " + ", ".join(f"{key} = {value[key]}" for key in sorted(value))
    return value if isinstance(value, str) else ""


def _list_items(lists: Sequence[_Setting]) -> Iterator[_Setting]:
    for setting in lists:
        yield from (setting.get_child(value, number) for number, value in enumerate(setting.value))
