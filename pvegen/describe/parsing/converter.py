"""Converts TOML data to a Description, and reports all errors in keys, types and values in one pass.

An invalid value is replaced with a placeholder and its path is recorded, so that the checks can still run without
reporting follow-up errors for it.

A path names a key, such as ("node", 0, "address"). A key's `kind` is its value type, or the class of its table. If a
key is converted under another name than it has in the text, a path alias lets later errors point to the text.
`facts` are the values for the placeholders of an error message.

The data may come from a text whose syntax errors recovery.py has repaired and reported. An unreadable value is then
BROKEN, and the name of a wrongly repeated table, such as a second [cluster], starts with the character AGAIN.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import cached_property, partial
from typing import Any, NamedTuple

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
from pvegen.describe.model.kinds_cluster import MOMENT, format_toml_moment
from pvegen.describe.model.lookup import find_tables_with_key, format_declared_key, format_table_name
from pvegen.describe.model.placeholders import AGAIN, BROKEN, make_placeholder_table, make_placeholder_value
from pvegen.describe.model.source_file import MAX_TOTAL_SIZE, SOURCE_FILE, SourceFile, reject_private_key
from pvegen.document.source import Path, Source
from pvegen.document.toml import format_toml_value, get_toml_type_name
from pvegen.messages.diagnostic import Diagnostic, GlossaryTerm, VerbatimText
from pvegen.support.textfile import normalize_text_bytes
from pvegen.targets import Targets, get_builtin_targets
lazy from pvegen.describe.diagnostics.unknown_keys import UnknownKeyExplainer

# The errors for a missing required key.
_MISSING = ("missing_required_key", "missing_required_choice", "missing_format")
# The errors for a key or table that belongs elsewhere.
_MISPLACED = ("key_in_wrong_table", "top_level_table_nested", "nested_table_without_parent", "table_instead_of_key")
# The errors for a string that is not a valid address.
_NO_ADDRESS = ("invalid_address_for_ip_version", "missing_prefix_length")
# The bytes of these files are kept. Others, such as a step's script, must not depend on how an editor saved them.
_KEYS_WITH_VERBATIM_FILES = ("file", "include")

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
        diagnostic
        for diagnostic in converter.diagnostics
        if diagnostic.error_name not in _MISSING or diagnostic.path not in converter.misplaced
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

    `misplaced` holds the paths at which keys are missing because they were written in the wrong table.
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
        self._suggested_bonds: set[tuple[Path, str]] = set()
        self.misplaced: set[Path] = set()
        self._misplaced_names: set[str] = set()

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
        if not path:
            self._correct_node_list(data)
        self._correct_foreign_settings(kind, path, data)
        misspelled_keys = self._report_unknown_keys(kind, path, data)

        values = {}
        for name, key in kind.KEYS.items():
            key_path = (*path, name)
            if name in data:
                values[name] = self.convert_value_of_key(key, key_path, data[name])
            else:
                is_reported = name in misspelled_keys or key_path in self.invalid_paths
                values[name] = self._get_default_or_report_missing_key(key, key_path, is_reported)
        return kind(**values)

    def _correct_node_list(self, data: dict[str, Any]) -> None:
        """Report nodes that are written as `name = "address"`, and append their [[node]] tables to `data`."""
        setting = convert_name_address_pairs_to_nodes(data)
        if setting is None:
            return
        self._report(setting.error_name, (setting.key,), **setting.facts)
        names = setting.facts["names"]
        for number, name in enumerate(names, len(data["node"]) - len(names)):
            self.source.add_path_alias(("node", number), (), setting.key, name)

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
        collect_bond_names = partial(self._collect_bond_names, path)
        for setting in correct_foreign_settings(kind, format_table_name(path), data, collect_bond_names):
            if "bond" in setting.facts:
                self._suggested_bonds.add((path[:2], setting.facts["bond"]))
            self._report(setting.error_name, (*path, setting.key), "key", **setting.facts)
            if setting.meant:
                self.invalid_paths.add((*path, setting.meant))

    def _collect_bond_names(self, path: Path) -> set[str]:
        """Return the bond names that are already taken for the table at `path`."""
        new = {name for where, name in self._suggested_bonds if where in (("network",), path[:2])}
        return {*new, *suggestions.iter_bond_names(path, self._data)}

    @cached_property
    def _unknown_key_explainer(self) -> UnknownKeyExplainer:
        """Explains unknown keys. Its modules are imported only for a description that has one."""
        return UnknownKeyExplainer(self._data, self._targets)

    def _report_unknown_keys(self, kind: type[Table], path: Path, data: dict[str, Any]) -> set[str]:
        """Report the unknown keys of a table, and return the keys that were probably meant.

        A nested table with a misspelled header is added to `data` under its correct name.
        """
        meant = set()
        for name in [name for name in data if name not in kind.KEYS]:
            if name.startswith(AGAIN) and self.source.is_repaired:
                self._merge_repeated_table(kind, path, name, data)
                continue

            faults, likely = self._unknown_key_explainer.explain_key(kind, path, name, data)
            for fault in faults:
                self._reject_unknown_key(fault, path, name, data[name])

            if likely is None:
                continue
            if isinstance(kind.KEYS[likely].kind, type) and isinstance(data[name], dict | list):
                self._treat_misspelled_table_as_intended(kind.KEYS[likely], (*path, likely), name, data)
            elif likely not in data:
                meant.add(likely)
                self.invalid_paths.add((*path, likely))
        return meant

    def _merge_repeated_table(self, kind: type[Table], path: Path, marked_name: str, data: dict[str, Any]) -> None:
        name = marked_name.lstrip(AGAIN)
        first, repetition = data.get(name), data[marked_name]
        self._check_repeated_table(kind.KEYS.get(name), (*path, marked_name), repetition)
        if isinstance(first, dict) and isinstance(repetition, dict):
            # A key in the repeated table must not be reported as missing from the first one.
            data[name] = dict.fromkeys(repetition, BROKEN) | first

    def _reject_unknown_key(self, fault: characters.Fault, path: Path, name: str, value: Any) -> None:
        if fault.error_name == "misspelled_key" and get_toml_type_name(value) == "tables":
            # Each entry has the misspelled header.
            for number in range(len(value)):
                self._reject_value(fault.error_name, (*path, name, number), **fault.facts)
            return

        self._reject_value(fault.error_name, (*path, name), "key", fault.inside, **fault.facts)
        if fault.error_name in _MISPLACED:
            self._suppress_missing_key_error(name)
        if fault.error_name == "list_instead_of_tables":
            self.invalid_paths.add((fault.facts["header"].strip("[]"),))

    def _suppress_missing_key_error(self, name: str) -> None:
        """Suppress the "missing key" error for a key that was already reported as being in the wrong table."""
        if name in self._misplaced_names:
            return
        self._misplaced_names.add(name)
        for header, _ in find_tables_with_key(name):
            for path, table in self._list_tables_with_header(header):
                if isinstance(table, dict) and name not in table:
                    self.misplaced.add((*path, name))
                    self.invalid_paths.add((*path, name))

    def _list_tables_with_header(self, header: str) -> list[tuple[Path, Any]]:
        """Return the path and data of a top-level table, or of each of its entries."""
        if not header.startswith("["):  # the top of the file
            return [((), self._data)]
        name = header.strip("[]")
        data = self._data.get(name, {})
        if isinstance(data, list):
            return [((name, number), entry) for number, entry in enumerate(data)]
        return [((name,), data)]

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

    def _get_default_or_report_missing_key(self, key: Key, path: Path, is_reported: bool) -> Any:
        """Return the default value of an omitted key, or report an error if the key is required.

        If `is_reported` is true, the key was already reported as misspelled and is not reported again.
        """
        if key.default is REQUIRED and not is_reported:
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
            if key.many:
                return self._convert_table_array(key, path, value)
            return self._convert_single_table(key, path, value)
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

        items = []
        index_by_item: dict[Any, int] = {}
        for number, item in enumerate(value):
            error_count = len(self.diagnostics)
            converted = self._convert_value(key, kind.item, (*path, number), item)
            if len(self.diagnostics) > error_count:
                continue
            first_index = index_by_item.setdefault(converted, number)
            if first_index == number or kind.may_repeat:
                items.append(converted)
            else:
                self._reject_value("duplicate_list_item", (*path, number), value=item, first=first_index + 1)
        return tuple(items)

    def _convert_map(self, key: Key, kind: MapOf, path: Path, value: Any) -> Any:
        """Convert a table with freely chosen keys, reporting invalid keys, invalid values and duplicates."""
        if not isinstance(value, dict):
            self._report_wrong_type(GlossaryTerm("table"), path, value)
            return make_placeholder_value(key, path)

        entries: dict[str, Any] = {}
        for parts, item in list_map_entries(value):
            here, error_count = (*path, *parts), len(self.diagnostics)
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
                if len(self.diagnostics) == error_count:
                    entries[name] = converted
        return FrozenMap(entries if kind.is_ordered else dict(sorted(entries.items())))

    def _convert_value(self, key: Key, kind: Kind, path: Path, value: Any) -> Any:
        if kind is SOURCE_FILE and (isinstance(value, str) or self._read_source is None):
            return self._load_source_file(path, value)
        if kind is kinds.TARGET and get_toml_type_name(value) in ("integer", "float"):
            value = str(value)  # a version number, for which a target is suggested below
        if kind is kinds.FILE_MODE and type(value) is int and (mode := self._report_unquoted_mode(path, value)):
            return mode
        if kind is MOMENT and get_toml_type_name(value) in ("date", "datetime"):
            value = format_toml_moment(value)
        if get_toml_type_name(value) not in kind.base.split(" or "):
            if "enum" in kind.schema and get_toml_type_name(value) in ("integer", "boolean"):
                self._report_invalid_choice(path, str(value).lower(), kind.schema["enum"])
            else:
                self._report_wrong_type(GlossaryTerm(kind.base), path, value)
            return make_placeholder_value(key, path)

        if faults := _find_character_faults(kind, value):
            for fault in faults:
                self._reject_value(fault.error_name, path, inside=fault.inside, **fault.facts)
            return make_placeholder_value(key, path)

        try:
            return kind.parse(value)
        except InvalidValue as rejected:
            return self._replace_rejected_value(key, kind, path, value, rejected)

    def _report_unquoted_mode(self, path: Path, value: int) -> str | None:
        """Report a mode such as 640 or 0o640, and return the mode with which the checks continue."""
        place = self.source.locate(path)
        written = self.source.find_origin(path).source.lines[place.line - 1][place.column - 1 : place.end_column - 1]
        if written.startswith("0o") and value <= 0o7777:
            self._report("invalid_file_mode", path, value=written)
            return f"{value:04o}"
        if 100 <= value <= 7777 and max(str(value)) <= "7":
            self._report("number_instead_of_string", path, found=GlossaryTerm("integer"))
            return f"{value:04}"
        return None

    def _replace_rejected_value(self, key: Key, kind: Kind, path: Path, value: Any, rejected: InvalidValue) -> Any:
        """Report a value that its parser has rejected, and return the value with which the checks continue."""
        error_name = rejected.error_name
        if error_name == "invalid_node_name":
            corrected = suggestions.suggest_host_name(value, self._data)
            self._report(error_name, path, value=value, right=corrected)
            return corrected

        if error_name in _NO_ADDRESS and is_address_assignment_method(value):
            example = VerbatimText(suggest_example_value(key, path, self._data))
            self._reject_value("static_address_required", path, value=value, example=example)
        elif error_name == "invalid_target_name" and (meant := suggestions.suggest_target(value, self._targets)):
            self._reject_value("misspelled_target", path, value=value, **meant)
        elif error_name == "invalid_choice":
            self._report_invalid_choice(path, value, kind.schema["enum"])
        else:
            self._reject_value(error_name, path, **{"value": value, **rejected.facts})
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
            if path[0] not in _KEYS_WITH_VERBATIM_FILES:
                data = normalize_text_bytes(data)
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
        actual = get_toml_type_name(value)
        is_unquoted_date = "string" in wanted and actual in ("date", "datetime", "time")
        is_unquoted_scalar = wanted == "string" and actual in ("integer", "boolean", "float")

        if isinstance(value, str) and wanted == "integer" and value.strip().isascii() and value.strip().isdigit():
            self._reject_value("quoted_number_or_boolean", path, value=value.strip())
        elif isinstance(value, str) and wanted == "boolean" and (meant := parse_bool(value)) is not None:
            self._reject_value("quoted_number_or_boolean", path, value=format_toml_value(meant))
        elif is_unquoted_date or is_unquoted_scalar:
            self._reject_value("number_instead_of_string", path, found=GlossaryTerm(actual))
        elif actual == "array" and len(value) == 1 and get_toml_type_name(value[0]) == wanted and wanted != "array":
            self._reject_value(
                "list_instead_of_value",
                path,
                right=f"{self.source.get_written_key(path)} = {format_toml_value(value[0])}",
            )
        elif actual in ("table", "tables"):
            self._reject_value("table_instead_of_value", path, wanted=wanted)
        else:
            topic = format_declared_key(format_table_name(path).lstrip(AGAIN))
            self._reject_value("wrong_value_type", path, wanted=wanted, found=GlossaryTerm(actual), topic=topic)


def _find_character_faults(kind: Kind, value: object) -> list[characters.Fault]:
    if not isinstance(value, str):
        return []
    if kind.faults:
        return kind.faults(value)
    if kind.free:
        return characters.find_invalid_comment_characters(value)
    return characters.find_invalid_characters(value)


def list_map_entries(table: dict[str, Any]) -> Iterator[tuple[tuple[str, ...], Any]]:
    """Yield the parts of each key, and its value. TOML reads a key with dots as nested tables unless it is quoted."""
    for name, value in table.items():
        if isinstance(value, dict) and value:
            yield from (((name, *parts), item) for parts, item in list_map_entries(value))
        else:
            yield (name,), value
