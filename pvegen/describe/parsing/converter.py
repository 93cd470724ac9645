"""Converts TOML data to a Description by the model, and reports all mistakes in types, keys and values at once.

A wrong value is replaced by a harmless one and its path is noted, so that the checks can still
run and report nothing further for it.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any, NamedTuple

from pvegen.describe.diagnostics import suggestions
from pvegen.describe.diagnostics.examples import parse_bool, suggest_example_value
from pvegen.describe.diagnostics.foreign_settings import (
    correct_foreign_settings,
    correct_nodes_listed_by_name,
    is_address_method,
)
from pvegen.describe.diagnostics.unknown_keys import UnknownKeyExplainer
from pvegen.describe.document.source import Path, Source
from pvegen.describe.document.toml import format_toml_value, get_toml_type_name
from pvegen.describe.model import characters, kinds
from pvegen.describe.model.declarations import REQUIRED, Key, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import InvalidValue, Kind, ListOf
from pvegen.describe.model.lookup import find_tables_with_key, format_table_name
from pvegen.describe.model.placeholders import AGAIN, BROKEN, make_placeholder_table, make_placeholder_value
from pvegen.diagnostic import Diagnostic, GlossaryTerm, VerbatimText
from pvegen.targets import Targets, get_builtin_targets

# What is said of a required key that is left out.
_MISSING = ("PVE110", "PVE143", "PVE149")
# What is said of a text that is no address.
_NO_ADDRESS = ("PVE210", "PVE211")


class ConversionResult(NamedTuple):
    """A description, its mistakes, and the paths whose values are replaced or uncertain."""

    description: Description
    mistakes: list[Diagnostic]
    bad: set[Path]


def convert_to_description(source: Source, data: dict[str, Any], targets: Targets | None = None) -> ConversionResult:
    """The description that TOML data states; targets: those there are, by default pvegen's own."""
    converter = _Converter(source, data, targets)
    description = converter.convert_table(Description, (), data)
    mistakes = [one for one in converter.mistakes if one.code not in _MISSING or one.path not in converter.elsewhere]
    return ConversionResult(description, mistakes, converter.bad)


class _Converter:
    """One conversion, with the mistakes and the bad paths found so far; elsewhere: keys that stand in a wrong table."""

    def __init__(self, source: Source, data: dict[str, Any], targets: Targets | None = None) -> None:
        self.source = source
        self._targets = targets or get_builtin_targets()
        self._data = data
        self.mistakes: list[Diagnostic] = []
        self.bad: set[Path] = set()
        self._unknown = UnknownKeyExplainer(data, self._targets)
        self._new_bonds: set[tuple[Path, str]] = set()
        self.elsewhere: set[Path] = set()
        self._excused: set[str] = set()

    def _reject_value(
        self, code: str, path: Path, part: str = "value", inside: tuple[int, int] | None = None, **facts: Any
    ) -> None:
        """Report a mistake, and mark the path's value as bad."""
        self.bad.add(path)
        self._report(code, path, part, inside, **facts)

    def _report(
        self, code: str, path: Path, part: str = "value", inside: tuple[int, int] | None = None, **facts: Any
    ) -> None:
        """Report a mistake whose right value is known."""
        named = next((part for part in reversed(path) if isinstance(part, str)), "")
        self.mistakes.append(Diagnostic(code, self.source, path, part, inside, {"key": named} | facts))

    def convert_table(self, kind: type[Table], path: Path, data: dict[str, Any]) -> Any:
        """A table, as its class of the model; every key that is wrong or absent has a stand-in."""
        data = dict(data)
        if not path and (slip := correct_nodes_listed_by_name(data)):
            self._report(slip.code, (slip.key,), **slip.facts)
            names = slip.facts["names"]
            for number, name in enumerate(names, len(data["node"]) - len(names)):
                self.source.add_path_alias(("node", number), (), slip.key, name)
        self._correct_foreign_settings(kind, path, data)
        meant = self._report_unknown_keys(kind, path, data)
        values = {}
        for name, key in kind.KEYS.items():
            here = (*path, name)
            if name in data:
                values[name] = self._convert_key(key, here, data[name])
            else:
                values[name] = self._resolve_omitted_key(key, here, name in meant or here in self.bad)
        return kind(**values)

    def _correct_foreign_settings(self, kind: type[Table], path: Path, data: dict[str, Any]) -> None:
        """Note what is stated as other programs have it, and go on with what it means."""
        for slip in correct_foreign_settings(
            kind, format_table_name(path), data, partial(self._collect_bond_names, path)
        ):
            if "bond" in slip.facts:
                self._new_bonds.add((path[:2], slip.facts["bond"]))
            self._report(slip.code, (*path, slip.key), "key", **slip.facts)
            if slip.meant:
                self.bad.add((*path, slip.meant))

    def _collect_bond_names(self, path: Path) -> set[str]:
        """The names that another bond for a table cannot have."""
        new = {name for where, name in self._new_bonds if where in (("network",), path[:2])}
        return {*new, *suggestions.iter_bond_names(path, self._data)}

    def _report_unknown_keys(self, kind: type[Table], path: Path, data: dict[str, Any]) -> set[str]:
        """Note the keys that the table does not have; which of its keys were probably meant.

        A table whose header is misspelt is taken into the data as the one that was meant.
        """
        meant = set()
        for name in [name for name in data if name not in kind.KEYS]:
            if name.startswith(AGAIN) and self.source.is_repaired:
                self._check_repeated_table(kind.KEYS.get(name.lstrip(AGAIN)), (*path, name), data[name])
                if isinstance(first := data.get(name.lstrip(AGAIN)), dict) and isinstance(data[name], dict):
                    # What is stated in the second piece is not missing in the first.
                    data[name.lstrip(AGAIN)] = {**dict.fromkeys(data[name], BROKEN), **first}
                continue
            faults, likely = self._unknown.explain_key(kind, path, name, data)
            for fault in faults:
                if fault.code == "PVE101" and get_toml_type_name(data[name]) == "tables":
                    for number in range(len(data[name])):
                        self._reject_value(fault.code, (*path, name, number), **fault.facts)
                    continue
                self._reject_value(fault.code, (*path, name), "key", fault.inside, **fault.facts)
                if fault.code in ("PVE102", "PVE139", "PVE140", "PVE154"):
                    self._suppress_missing_key(name)
                if fault.code == "PVE147":
                    self.bad.add((fault.facts["header"].strip("[]"),))
            if likely is None:
                continue
            if isinstance(kind.KEYS[likely].kind, type) and isinstance(data[name], dict | list):
                self._adopt_misspelt_table(kind.KEYS[likely], (*path, likely), name, data)
            elif likely not in data:
                meant.add(likely)
                self.bad.add((*path, likely))
        return meant

    def _suppress_missing_key(self, name: str) -> None:
        """Let nobody miss a key where it belongs that stands in a wrong table."""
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
            self.elsewhere |= lacking
            self.bad |= lacking

    def _check_repeated_table(self, key: Key | None, path: Path, data: Any) -> None:
        """Note what is wrong in a table that was stated before; what it lacks may stand there."""
        if key is None or not isinstance(key.kind, type) or key.many or not isinstance(data, dict):
            return
        before = len(self.mistakes)
        self.convert_table(key.kind, path, data)
        self.mistakes[before:] = [mistake for mistake in self.mistakes[before:] if mistake.code not in _MISSING]

    def _adopt_misspelt_table(self, key: Key, meant: Path, name: str, data: dict[str, Any]) -> None:
        """Take what a misspelt header states for the table that was meant, or add it to the known ones."""
        likely = str(meant[-1])
        value = data[name]
        if likely not in data:
            data[likely] = value
            self.source.add_path_alias(meant, meant[:-1], name)
        elif key.many and isinstance(data[likely], list) and isinstance(value, list):
            for number in range(len(value)):
                self.source.add_path_alias((*meant, len(data[likely]) + number), meant[:-1], name, number)
            data[likely] = data[likely] + value

    def _resolve_omitted_key(self, key: Key, path: Path, excused: bool) -> Any:
        """The default of a key that is left out; a mistake if it has none, unless it was only misspelt."""
        if key.default is REQUIRED and not excused:
            self._report_missing_key(key, path)
        if key.default is REQUIRED:
            self.bad.add(path)
        return make_placeholder_value(key, path)

    def _report_missing_key(self, key: Key, path: Path) -> None:
        code, facts = suggestions.diagnose_missing_key(key, path, self._data, self._targets)
        self._reject_value(code, path, **facts)

    def _convert_key(self, key: Key, path: Path, value: Any) -> Any:
        """A stated key's value, or the stand-in where it is wrong."""
        if value == BROKEN:
            self.bad.add(path)
            return make_placeholder_value(key, path)
        if isinstance(key.kind, type):
            return (
                self._convert_table_array(key, path, value)
                if key.many
                else self._convert_single_table(key, path, value)
            )
        if isinstance(key.kind, ListOf):
            return self._convert_list(key, key.kind, path, value)
        return self._convert_value(key, key.kind, path, value)

    def _convert_single_table(self, key: Key, path: Path, value: Any) -> Any:
        assert isinstance(key.kind, type) and issubclass(key.kind, Table)
        if isinstance(value, dict):
            return self.convert_table(key.kind, path, {**key.kind.ALONE, **value})
        if get_toml_type_name(value) == "tables":
            self._report("PVE118", path, many=len(value))
            self.source.add_path_alias(path, path[:-1], path[-1], 0)
            return self.convert_table(key.kind, path, value[0])
        else:
            self._report_table_expected(key, path, value)
        return make_placeholder_value(key, path)

    def _report_table_expected(self, key: Key, path: Path, value: Any) -> None:
        if value is False:
            self._reject_value("PVE152", path, "key", advice=GlossaryTerm("no_table"))
            return
        lines = suggestions.suggest_tables_for_value(key, path, value, self._data)
        self._reject_value("PVE105", path, found=GlossaryTerm(get_toml_type_name(value)), lines=lines)

    def _convert_table_array(self, key: Key, path: Path, value: Any) -> Any:
        """An array of tables; items that are none are told one by one."""
        assert isinstance(key.kind, type)
        header = f"[[{format_table_name(path)}]]"
        if isinstance(value, dict):
            self._report("PVE109", path, header=header)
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
        """A list's good items; the whole list is marked when one is bad."""
        if not isinstance(value, list):
            if kind.item.base == get_toml_type_name(value):
                self._reject_value("PVE108", path, items=suggestions.split_into_list_items(kind.item, value))
            else:
                self._report_wrong_type(GlossaryTerm("array"), path, value)
            return make_placeholder_value(key, path)
        if len(value) < kind.at_least:
            self._reject_value("PVE116", path, least=kind.at_least, example=VerbatimText(key.example))
        items: dict[Any, int] = {}
        for number, item in enumerate(value):
            before = len(self.mistakes)
            converted = self._convert_value(key, kind.item, (*path, number), item)
            if len(self.mistakes) == before and items.setdefault(converted, number) != number:
                self._reject_value("PVE119", (*path, number), value=item, first=items[converted] + 1)
        return tuple(items)

    def _convert_value(self, key: Key, kind: Kind, path: Path, value: Any) -> Any:
        if kind is kinds.TARGET and get_toml_type_name(value) in ("integer", "float"):
            value = str(value)  # a release: its system's name is told with the others
        if get_toml_type_name(value) not in kind.base.split(" or "):
            if "enum" in kind.schema and get_toml_type_name(value) in ("integer", "boolean"):
                self._report_invalid_choice(path, str(value).lower(), kind.schema["enum"])
            else:
                self._report_wrong_type(GlossaryTerm(kind.base), path, value)
            return make_placeholder_value(key, path)
        faults = kind.faults or (characters.find_comment_faults if kind.free else characters.find_character_faults)
        if isinstance(value, str) and (wrong := faults(value)):
            for fault in wrong:
                self._reject_value(fault.code, path, inside=fault.inside, **fault.facts)
            return make_placeholder_value(key, path)
        try:
            return kind.parse(value)
        except InvalidValue as rejected:
            if rejected.code in _NO_ADDRESS and is_address_method(value):
                self._reject_value(
                    "PVE217", path, value=value, example=VerbatimText(suggest_example_value(key, path, self._data))
                )
            elif rejected.code == "PVE204" and (meant := suggestions.suggest_target(value, self._targets)):
                self._reject_value("PVE502", path, value=value, **meant)
            elif rejected.code == "PVE112":
                self._report_invalid_choice(path, value, kind.schema["enum"])
            elif rejected.code == "PVE202":
                right = suggestions.suggest_host_name(value, self._data)
                self._report(rejected.code, path, value=value, right=right)
                return right
            else:
                self._reject_value(rejected.code, path, **{"value": value, **rejected.facts})
            return make_placeholder_value(key, path)

    def _report_invalid_choice(self, path: Path, value: str, words: Sequence[str]) -> None:
        """A word that is none of those that a key takes, with the one that it means."""
        if right := suggestions.suggest_choice(value, words):
            self._reject_value("PVE151", path, value=value, right=right)
        else:
            self._reject_value("PVE112", path, value=value, words=words)

    def _report_wrong_type(self, wanted: GlossaryTerm, path: Path, value: Any) -> None:
        """A value of another type than its key's, with the line put right where that can be told."""
        found = get_toml_type_name(value)
        if isinstance(value, str) and wanted == "integer" and value.strip().isascii() and value.strip().isdigit():
            self._reject_value("PVE106", path, value=value.strip())
        elif isinstance(value, str) and wanted == "boolean" and (meant := parse_bool(value)) is not None:
            self._reject_value("PVE106", path, value=format_toml_value(meant))
        elif wanted == "string" and found in ("integer", "boolean", "float", "date", "datetime", "time"):
            self._reject_value("PVE107", path, found=GlossaryTerm(found))
        elif found == "array" and len(value) == 1 and get_toml_type_name(value[0]) == wanted and wanted != "array":
            self._reject_value("PVE145", path, right=f"{path[-1]} = {format_toml_value(value[0])}")
        elif found in ("table", "tables"):
            self._reject_value("PVE117", path, wanted=wanted)
        else:
            self._reject_value("PVE104", path, wanted=wanted, found=GlossaryTerm(found))
