"""Converts TOML data to a Description, and reports all errors in keys, types and values in one pass.

An invalid value is replaced with a placeholder and its path is recorded, so that the checks can still run without
reporting follow-up errors for it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, NamedTuple

from pvegen.describe.diagnostics import suggestions
from pvegen.describe.diagnostics.examples import parse_bool, suggest_example_value
from pvegen.describe.diagnostics.foreign_settings import (
    convert_name_address_pairs_to_nodes,
    correct_foreign_settings,
    is_address_assignment_method,
)
from pvegen.describe.model import characters, kinds
from pvegen.describe.model.declarations import REQUIRED, Key, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import FrozenMap, InvalidValue, Kind, ListOf, MapOf
from pvegen.describe.model.lookup import find_tables_with_key, format_declared_key, format_table_name
from pvegen.describe.model.placeholders import AGAIN, BROKEN, make_placeholder_table, make_placeholder_value
from pvegen.describe.model.source_file import MAX_TOTAL_SIZE, SOURCE_FILE, SourceFile, reject_private_key
from pvegen.document.source import Path, Source
from pvegen.document.toml import format_toml_value, get_toml_type_name
from pvegen.messages.diagnostic import Diagnostic, GlossaryTerm, VerbatimText
from pvegen.targets import Targets, get_builtin_targets

if TYPE_CHECKING:
    from pvegen.describe.diagnostics.unknown_keys import UnknownKeyExplainer

# The errors for a missing required key.
_MISSING = ("missing_required_key", "missing_required_choice", "missing_format")
# The errors for a string that is not a valid address.
_NO_ADDRESS = ("invalid_address_for_ip_version", "missing_prefix_length")

SourceReader = Callable[[str], bytes]
"""Returns the content of a file beside the description, given its relative path. Raises InvalidValue."""


class ConversionResult(NamedTuple):
    """A converted description, its diagnostics, and the paths whose values are placeholders or unreliable."""

    description: Description
    diagnostics: list[Diagnostic]
    invalid_paths: set[Path]


def convert_to_description(
    source: Source, data: dict[str, Any], targets: Targets | None = None, read_source: SourceReader | None = None
) -> ConversionResult:
    """Convert TOML data to a Description. `targets` defaults to the built-in targets.

    Without `read_source`, the data must include the content of its source files, as in a manifest.
    """
    converter = _Converter(source, data, targets, read_source)
    description = converter.convert_table(Description, (), data)
    diagnostics = [
        one for one in converter.diagnostics if one.error_name not in _MISSING or one.path not in converter.misplaced
    ]
    return ConversionResult(description, diagnostics, converter.invalid_paths)


def convert_include_list(
    source: Source, value: Any, read_source: SourceReader
) -> tuple[tuple[SourceFile, ...], list[Diagnostic]]:
    """Return the files that the value of `include` names, with their content, and the errors in that value."""
    converter = _Converter(source, {}, None, read_source)
    return converter.convert_value_of_key(Description.KEYS["include"], ("include",), value), converter.diagnostics


class _Converter:
    """Converts parsed TOML to a `Description` and collects the errors.

    `misplaced` holds the paths of keys that were found in the wrong table.
    """

    def __init__(
        self, source: Source, data: dict[str, Any], targets: Targets | None, read_source: SourceReader | None
    ) -> None:
        self.source = source
        self._read_source = read_source
        self._total_source_size = 0
        self._targets = targets or get_builtin_targets()
        self._data = data
        self.diagnostics: list[Diagnostic] = []
        self.invalid_paths: set[Path] = set()
        self._new_bonds: set[tuple[Path, str]] = set()
        self.misplaced: set[Path] = set()
        self._excused: set[str] = set()

    def _reject_value(
        self, error_name: str, path: Path, part: str = "value", inside: tuple[int, int] | None = None, **facts: Any
    ) -> None:
        """Report an error, and mark the value at `path` as invalid."""
        self.invalid_paths.add(path)
        self._report(error_name, path, part, inside, **facts)

    def _report(
        self, error_name: str, path: Path, part: str = "value", inside: tuple[int, int] | None = None, **facts: Any
    ) -> None:
        """Report an error without marking the value as invalid, because the intended value is known."""
        named = self.source.get_written_key(path)
        self.diagnostics.append(Diagnostic(error_name, self.source, path, part, inside, {"key": named} | facts))

    def convert_table(self, kind: type[Table], path: Path, data: dict[str, Any]) -> Any:
        """Convert a table to its model class, using placeholders for invalid and missing keys."""
        data = self._rename_to_declared_keys(kind, path, data)
        if not path and (setting := convert_name_address_pairs_to_nodes(data)):
            self._report(setting.error_name, (setting.key,), **setting.facts)
            names = setting.facts["names"]
            for number, name in enumerate(names, len(data["node"]) - len(names)):
                self.source.add_path_alias(("node", number), (), setting.key, name)
        self._correct_foreign_settings(kind, path, data)
        meant = self._report_unknown_keys(kind, path, data)
        values = {}
        for name, key in kind.KEYS.items():
            here = (*path, name)
            if name in data:
                values[name] = self.convert_value_of_key(key, here, data[name])
            else:
                values[name] = self._get_default_or_report_missing_key(
                    key, here, name in meant or here in self.invalid_paths
                )
        return kind(**values)

    def _rename_to_declared_keys(self, kind: type[Table], path: Path, data: dict[str, Any]) -> dict[str, Any]:
        """Return a copy of a table in which each known key has its declared name. Reports a key in two spellings."""
        renamed: dict[str, Any] = {}
        written: dict[str, str] = {}
        for name, value in data.items():
            declared = kind.find_key(name) or name
            if declared in written:
                # It is located now, before an alias leads to the first spelling.
                place = self.source.locate((*path, name), "key")
                facts = {"key": name, "other": written[declared]}
                self.diagnostics.append(
                    Diagnostic("key_in_two_spellings", self.source, (*path, name), "key", None, facts, place)
                )
            else:
                renamed[declared], written[declared] = value, name
        for declared, name in written.items():
            if name != declared:
                self.source.add_path_alias((*path, declared), path, name)
        return renamed

    def _correct_foreign_settings(self, kind: type[Table], path: Path, data: dict[str, Any]) -> None:
        """Report settings in another program's style, such as `netmask`, and translate them in `data`."""
        for setting in correct_foreign_settings(
            kind, format_table_name(path), data, partial(self._collect_bond_names, path)
        ):
            if "bond" in setting.facts:
                self._new_bonds.add((path[:2], setting.facts["bond"]))
            self._report(setting.error_name, (*path, setting.key), "key", **setting.facts)
            if setting.meant:
                self.invalid_paths.add((*path, setting.meant))

    def _collect_bond_names(self, path: Path) -> set[str]:
        """Return the bond names that are already taken for the table at `path`."""
        new = {name for where, name in self._new_bonds if where in (("network",), path[:2])}
        return {*new, *suggestions.iter_bond_names(path, self._data)}

    @cached_property
    def _unknown(self) -> UnknownKeyExplainer:
        """Explains unknown keys. Its modules are imported only for a description that has one."""
        from pvegen.describe.diagnostics.unknown_keys import UnknownKeyExplainer

        return UnknownKeyExplainer(self._data, self._targets)

    def _report_unknown_keys(self, kind: type[Table], path: Path, data: dict[str, Any]) -> set[str]:
        """Report the unknown keys of a table, and return the keys that were probably meant.

        A nested table with a misspelled header is added to `data` under its correct name.
        """
        meant = set()
        for name in [name for name in data if name not in kind.KEYS]:
            if name.startswith(AGAIN) and self.source.is_repaired:
                self._check_repeated_table(kind.KEYS.get(name.lstrip(AGAIN)), (*path, name), data[name])
                if isinstance(first := data.get(name.lstrip(AGAIN)), dict) and isinstance(data[name], dict):
                    # A key in the repeated table must not be reported as missing from the first one.
                    data[name.lstrip(AGAIN)] = {**dict.fromkeys(data[name], BROKEN), **first}
                continue
            faults, likely = self._unknown.explain_key(kind, path, name, data)
            for fault in faults:
                if fault.error_name == "misspelled_key" and get_toml_type_name(data[name]) == "tables":
                    for number in range(len(data[name])):
                        self._reject_value(fault.error_name, (*path, name, number), **fault.facts)
                    continue
                self._reject_value(fault.error_name, (*path, name), "key", fault.inside, **fault.facts)
                if fault.error_name in (
                    "key_in_wrong_table",
                    "top_level_table_nested",
                    "nested_table_without_parent",
                    "table_instead_of_key",
                ):
                    self._suppress_missing_key_error(name)
                if fault.error_name == "list_instead_of_tables":
                    self.invalid_paths.add((fault.facts["header"].strip("[]"),))
            if likely is None:
                continue
            if isinstance(kind.KEYS[likely].kind, type) and isinstance(data[name], dict | list):
                self._treat_misspelled_table_as_intended(kind.KEYS[likely], (*path, likely), name, data)
            elif likely not in data:
                meant.add(likely)
                self.invalid_paths.add((*path, likely))
        return meant

    def _suppress_missing_key_error(self, name: str) -> None:
        """Suppress the "missing key" error for a key that was already reported as being in the wrong table."""
        if name in self._excused:
            return
        self._excused.add(name)
        for header, _ in find_tables_with_key(name):
            table = header.strip("[]")
            data: Any = self._data if not header.startswith("[") else self._data.get(table, {})
            tables = (
                {(table, number): one for number, one in enumerate(data)}
                if isinstance(data, list)
                else {(table,) if header.startswith("[") else (): data}
            )
            lacking = {(*path, name) for path, one in tables.items() if isinstance(one, dict) and name not in one}
            self.misplaced |= lacking
            self.invalid_paths |= lacking

    def _check_repeated_table(self, key: Key | None, path: Path, data: Any) -> None:
        """Report the errors in the second occurrence of a TOML table.

        Missing keys are not reported, because the first occurrence may have them.
        """
        if key is None or not isinstance(key.kind, type) or key.many or not isinstance(data, dict):
            return
        before = len(self.diagnostics)
        self.convert_table(key.kind, path, data)
        self.diagnostics[before:] = [
            diagnostic for diagnostic in self.diagnostics[before:] if diagnostic.error_name not in _MISSING
        ]

    def _treat_misspelled_table_as_intended(self, key: Key, meant: Path, name: str, data: dict[str, Any]) -> None:
        """Treat a TOML table with a misspelled header as the table that was meant, so that its content is checked too.

        If an array of tables was meant, the table is appended to it.
        """
        likely = str(meant[-1])
        value = data[name]
        if likely not in data:
            data[likely] = value
            self.source.add_path_alias(meant, meant[:-1], name)
        elif key.many and isinstance(data[likely], list) and isinstance(value, list):
            for number in range(len(value)):
                self.source.add_path_alias((*meant, len(data[likely]) + number), meant[:-1], name, number)
            data[likely] = data[likely] + value

    def _get_default_or_report_missing_key(self, key: Key, path: Path, excused: bool) -> Any:
        """Return the default value of an omitted key, or report an error if the key is required.

        If `excused` is true, the key was already reported as misspelled and is not reported again.
        """
        if key.default is REQUIRED and not excused:
            self._report_missing_key(key, path)
        if key.default is REQUIRED:
            self.invalid_paths.add(path)
        return make_placeholder_value(key, path)

    def _report_missing_key(self, key: Key, path: Path) -> None:
        error_name, facts = suggestions.diagnose_missing_key(key, path, self._data, self._targets)
        self._reject_value(error_name, path, **facts)

    def convert_value_of_key(self, key: Key, path: Path, value: Any) -> Any:
        """Return the converted value of a key, or a placeholder if the value is invalid."""
        if value == BROKEN:
            self.invalid_paths.add(path)
            return make_placeholder_value(key, path)
        if isinstance(key.kind, type):
            return (
                self._convert_table_array(key, path, value)
                if key.many
                else self._convert_single_table(key, path, value)
            )
        if isinstance(key.kind, ListOf):
            return self._convert_list(key, key.kind, path, value)
        if isinstance(key.kind, MapOf):
            return self._convert_map(key, key.kind, path, value)
        return self._convert_value(key, key.kind, path, value)

    def _convert_single_table(self, key: Key, path: Path, value: Any) -> Any:
        assert isinstance(key.kind, type) and issubclass(key.kind, Table)
        if isinstance(value, dict):
            return self.convert_table(key.kind, path, {**key.kind.ALONE, **value})
        if get_toml_type_name(value) == "tables":
            self._report("header_needs_single_brackets", path, many=len(value))
            self.source.add_path_alias(path, path[:-1], path[-1], 0)
            return self.convert_table(key.kind, path, value[0])
        else:
            self._report_table_expected(key, path, value)
        return make_placeholder_value(key, path)

    def _report_table_expected(self, key: Key, path: Path, value: Any) -> None:
        if value is False:
            self._reject_value("unsupported_key", path, "key", advice=GlossaryTerm("no_table"))
            return
        lines = suggestions.suggest_tables_for_value(key, path, value, self._data)
        self._reject_value("value_instead_of_table", path, found=GlossaryTerm(get_toml_type_name(value)), lines=lines)

    def _convert_table_array(self, key: Key, path: Path, value: Any) -> Any:
        """Convert an array of tables, reporting each item that is not a table."""
        assert isinstance(key.kind, type)
        header = f"[[{format_table_name(path)}]]"
        if isinstance(value, dict):
            self._report("header_needs_double_brackets", path, header=header)
            self.source.add_path_alias((*path, 0), path)
            return (self.convert_table(key.kind, (*path, 0), value),)
        if not isinstance(value, list) or (value and not any(isinstance(item, dict) for item in value)):
            self._report_table_expected(key, path, value)
            return make_placeholder_value(key, path)
        if not value and key.default is REQUIRED:
            self._report_missing_key(key, path)
        items = []
        for number, item in enumerate(value):
            if isinstance(item, dict):
                items.append(self.convert_table(key.kind, (*path, number), item))
            else:
                self._report_table_expected(key, (*path, number), item)
                items.append(make_placeholder_table(key.kind, (*path, number)))
        return tuple(items)

    def _convert_list(self, key: Key, kind: ListOf, path: Path, value: Any) -> Any:
        """Convert a list, reporting invalid and duplicate items."""
        if not isinstance(value, list):
            if kind.item.base == get_toml_type_name(value):
                self._reject_value(
                    "value_instead_of_list", path, items=suggestions.split_into_list_items(kind.item, value)
                )
            else:
                self._report_wrong_type(GlossaryTerm("array"), path, value)
            return make_placeholder_value(key, path)
        if len(value) < kind.at_least:
            self._reject_value("list_too_short", path, least=kind.at_least, example=VerbatimText(key.example))
        items: dict[Any, int] = {}
        for number, item in enumerate(value):
            before = len(self.diagnostics)
            converted = self._convert_value(key, kind.item, (*path, number), item)
            if len(self.diagnostics) == before and items.setdefault(converted, number) != number:
                self._reject_value("duplicate_list_item", (*path, number), value=item, first=items[converted] + 1)
        return tuple(items)

    def _convert_map(self, key: Key, kind: MapOf, path: Path, value: Any) -> Any:
        """Convert a table with freely chosen keys, reporting invalid keys, invalid values and duplicates."""
        if not isinstance(value, dict):
            self._report_wrong_type(GlossaryTerm("table"), path, value)
            return make_placeholder_value(key, path)
        entries: dict[str, Any] = {}
        for parts, item in list_map_entries(value):
            here, before = (*path, *parts), len(self.diagnostics)
            try:
                name = kind.key.parse(".".join(parts))
            except InvalidValue as rejected:
                self._reject_value(
                    rejected.error_name, here, "key", None, **{"value": ".".join(parts), **rejected.facts}
                )
                continue
            if name in entries:
                self._reject_value("duplicate_list_item", here, "key", value=name, first=[*entries].index(name) + 1)
            elif item == BROKEN:
                self.invalid_paths.add(here)
            else:
                converted = self._convert_value(key, kind.value, here, item)
                if len(self.diagnostics) == before:
                    entries[name] = converted
        return FrozenMap(entries if kind.is_ordered else dict(sorted(entries.items())))

    def _convert_value(self, key: Key, kind: Kind, path: Path, value: Any) -> Any:
        if kind is SOURCE_FILE and (isinstance(value, str) or self._read_source is None):
            return self._load_source_file(path, value)
        if kind is kinds.TARGET and get_toml_type_name(value) in ("integer", "float"):
            value = str(value)  # a version number, for which a target is suggested below
        if get_toml_type_name(value) not in kind.base.split(" or "):
            if "enum" in kind.schema and get_toml_type_name(value) in ("integer", "boolean"):
                self._report_invalid_choice(path, str(value).lower(), kind.schema["enum"])
            else:
                self._report_wrong_type(GlossaryTerm(kind.base), path, value)
            return make_placeholder_value(key, path)
        faults = kind.faults or (
            characters.find_invalid_comment_characters if kind.free else characters.find_invalid_characters
        )
        if isinstance(value, str) and (wrong := faults(value)):
            for fault in wrong:
                self._reject_value(fault.error_name, path, inside=fault.inside, **fault.facts)
            return make_placeholder_value(key, path)
        try:
            return kind.parse(value)
        except InvalidValue as rejected:
            if rejected.error_name in _NO_ADDRESS and is_address_assignment_method(value):
                self._reject_value(
                    "static_address_required",
                    path,
                    value=value,
                    example=VerbatimText(suggest_example_value(key, path, self._data)),
                )
            elif rejected.error_name == "invalid_target_name" and (
                meant := suggestions.suggest_target(value, self._targets)
            ):
                self._reject_value("misspelled_target", path, value=value, **meant)
            elif rejected.error_name == "invalid_choice":
                self._report_invalid_choice(path, value, kind.schema["enum"])
            elif rejected.error_name == "invalid_node_name":
                right = suggestions.suggest_host_name(value, self._data)
                self._report(rejected.error_name, path, value=value, right=right)
                return right
            else:
                self._reject_value(rejected.error_name, path, **{"value": value, **rejected.facts})
            return make_placeholder_value(key, path)

    def _load_source_file(self, path: Path, value: Any) -> SourceFile:
        """Return the file that a key names. After an error, return an empty placeholder."""
        folder = self.source.find_origin(path).source.folder
        try:
            if self._read_source is None:
                return SourceFile.from_record(value)
            relative = SOURCE_FILE.parse(value).path
            name = SOURCE_FILE.parse(folder + relative).path
            if self._total_source_size > MAX_TOTAL_SIZE:  # already reported
                self.invalid_paths.add(path)
                return SourceFile(name)
            data = self._read_source(name)
            self._total_source_size += len(data)
            if self._total_source_size > MAX_TOTAL_SIZE:
                raise InvalidValue("sources_too_large_in_total", limit=MAX_TOTAL_SIZE)
            reject_private_key(data)
        except InvalidValue as rejected:
            folder_name = GlossaryTerm("included_folder" if folder else "main_folder")
            self._reject_value(rejected.error_name, path, folder=folder_name, **{"value": value, **rejected.facts})
            return SourceFile("")
        return SourceFile(name, data)

    def _report_invalid_choice(self, path: Path, value: str, words: Sequence[str]) -> None:
        """Report a value that is not among a key's choices, with a suggestion if it is a known synonym."""
        error_name, facts = suggestions.diagnose_invalid_choice(path, value, words)
        self._reject_value(error_name, path, value=value, **facts)

    def _report_wrong_type(self, wanted: GlossaryTerm, path: Path, value: Any) -> None:
        """Report a value of the wrong type, with the corrected line if it can be inferred."""
        found = get_toml_type_name(value)
        if isinstance(value, str) and wanted == "integer" and value.strip().isascii() and value.strip().isdigit():
            self._reject_value("quoted_number_or_boolean", path, value=value.strip())
        elif isinstance(value, str) and wanted == "boolean" and (meant := parse_bool(value)) is not None:
            self._reject_value("quoted_number_or_boolean", path, value=format_toml_value(meant))
        elif ("string" in wanted and found in ("date", "datetime", "time")) or (
            wanted == "string" and found in ("integer", "boolean", "float")
        ):
            self._reject_value("number_instead_of_string", path, found=GlossaryTerm(found))
        elif found == "array" and len(value) == 1 and get_toml_type_name(value[0]) == wanted and wanted != "array":
            self._reject_value(
                "list_instead_of_value",
                path,
                right=f"{self.source.get_written_key(path)} = {format_toml_value(value[0])}",
            )
        elif found in ("table", "tables"):
            self._reject_value("table_instead_of_value", path, wanted=wanted)
        else:
            topic = format_declared_key(format_table_name(path).lstrip(AGAIN))
            self._reject_value("wrong_value_type", path, wanted=wanted, found=GlossaryTerm(found), topic=topic)


def list_map_entries(table: dict[str, Any]) -> Iterator[tuple[tuple[str, ...], Any]]:
    """Yield the parts of each key, and its value. TOML reads a key with dots as nested tables unless it is quoted."""
    for name, value in table.items():
        if isinstance(value, dict) and value:
            yield from (((name, *parts), item) for parts, item in list_map_entries(value))
        else:
            yield (name,), value
