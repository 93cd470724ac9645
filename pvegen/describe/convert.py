"""Converts TOML data to a Description by the model, and reports all mistakes in types, keys and values at once.

A wrong value is replaced by a harmless one and its path is noted, so that the checks can still
run and report nothing further for it.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any, NamedTuple

from pvegen.describe import advised, characters, kinds
from pvegen.describe.fitting import example, truth
from pvegen.describe.kinds import Kind, ListOf, Rejected
from pvegen.describe.model import Description
from pvegen.describe.slips import is_no_address, nodes_by_name, slips
from pvegen.describe.source import Path, Source
from pvegen.describe.stand_ins import AGAIN, BROKEN, empty, stand_in
from pvegen.describe.table import REQUIRED, Key, Table
from pvegen.describe.tables import homes, table_name
from pvegen.describe.toml import as_toml, type_name
from pvegen.describe.unknown import Unknown
from pvegen.mistakes import Mistake, Sample, Word
from pvegen.targets import Targets, shipped

# What is said of a required key that is left out.
_MISSING = ("PVE110", "PVE143", "PVE149")
# What is said of a text that is no address.
_NO_ADDRESS = ("PVE210", "PVE211")


class Converted(NamedTuple):
    """A description, its mistakes, and the paths whose values are replaced or uncertain."""

    description: Description
    mistakes: list[Mistake]
    bad: set[Path]


def convert(source: Source, data: dict[str, Any], targets: Targets | None = None) -> Converted:
    """The description that TOML data states; targets: those there are, by default pvegen's own."""
    converter = _Converter(source, data, targets)
    description = converter.table(Description, (), data)
    mistakes = [one for one in converter.mistakes if one.code not in _MISSING or one.path not in converter.elsewhere]
    return Converted(description, mistakes, converter.bad)


class _Converter:
    """One conversion, with the mistakes and the bad paths found so far; elsewhere: keys that stand in a wrong table."""

    def __init__(self, source: Source, data: dict[str, Any], targets: Targets | None = None) -> None:
        self.source = source
        self._targets = targets or shipped()
        self._data = data
        self.mistakes: list[Mistake] = []
        self.bad: set[Path] = set()
        self._unknown = Unknown(data, self._targets)
        self._new_bonds: set[tuple[Path, str]] = set()
        self.elsewhere: set[Path] = set()
        self._excused: set[str] = set()

    def _say(
        self, code: str, path: Path, part: str = "value", inside: tuple[int, int] | None = None, **facts: Any
    ) -> None:
        """Report a mistake, and mark the path's value as bad."""
        self.bad.add(path)
        self._note(code, path, part, inside, **facts)

    def _note(
        self, code: str, path: Path, part: str = "value", inside: tuple[int, int] | None = None, **facts: Any
    ) -> None:
        """Report a mistake whose right value is known."""
        named = next((part for part in reversed(path) if isinstance(part, str)), "")
        self.mistakes.append(Mistake(code, self.source, path, part, inside, {"key": named} | facts))

    def table(self, kind: type[Table], path: Path, data: dict[str, Any]) -> Any:
        """A table, as its class of the model; every key that is wrong or absent has a stand-in."""
        data = dict(data)
        if not path and (slip := nodes_by_name(data)):
            self._note(slip.code, (slip.key,), **slip.facts)
            names = slip.facts["names"]
            for number, name in enumerate(names, len(data["node"]) - len(names)):
                self.source.take_for(("node", number), (), slip.key, name)
        self._slips(kind, path, data)
        meant = self._unknown_keys(kind, path, data)
        values = {}
        for name, key in kind.KEYS.items():
            here = (*path, name)
            if name in data:
                values[name] = self._present(key, here, data[name])
            else:
                values[name] = self._absent(key, here, name in meant or here in self.bad)
        return kind(**values)

    def _slips(self, kind: type[Table], path: Path, data: dict[str, Any]) -> None:
        """Note what is stated as other programs have it, and go on with what it means."""
        for slip in slips(kind, table_name(path), data, partial(self._bonds, path)):
            if "bond" in slip.facts:
                self._new_bonds.add((path[:2], slip.facts["bond"]))
            self._note(slip.code, (*path, slip.key), "key", **slip.facts)
            if slip.meant:
                self.bad.add((*path, slip.meant))

    def _bonds(self, path: Path) -> set[str]:
        """The names that another bond for a table cannot have."""
        new = {name for where, name in self._new_bonds if where in (("network",), path[:2])}
        return {*new, *advised.bonds(path, self._data)}

    def _unknown_keys(self, kind: type[Table], path: Path, data: dict[str, Any]) -> set[str]:
        """Note the keys that the table does not have; which of its keys were probably meant.

        A table whose header is misspelt is taken into the data as the one that was meant.
        """
        meant = set()
        for name in [name for name in data if name not in kind.KEYS]:
            if name.startswith(AGAIN) and self.source.is_mended:
                self._again(kind.KEYS.get(name.lstrip(AGAIN)), (*path, name), data[name])
                if isinstance(first := data.get(name.lstrip(AGAIN)), dict) and isinstance(data[name], dict):
                    # What is stated in the second piece is not missing in the first.
                    data[name.lstrip(AGAIN)] = {**dict.fromkeys(data[name], BROKEN), **first}
                continue
            faults, likely = self._unknown.explain(kind, path, name, data)
            for fault in faults:
                if fault.code == "PVE101" and type_name(data[name]) == "tables":
                    for number in range(len(data[name])):
                        self._say(fault.code, (*path, name, number), **fault.facts)
                    continue
                self._say(fault.code, (*path, name), "key", fault.inside, **fault.facts)
                if fault.code in ("PVE102", "PVE139", "PVE140", "PVE154"):
                    self._excuse(name)
                if fault.code == "PVE147":
                    self.bad.add((fault.facts["header"].strip("[]"),))
            if likely is None:
                continue
            if isinstance(kind.KEYS[likely].kind, type) and isinstance(data[name], dict | list):
                self._take_for(kind.KEYS[likely], (*path, likely), name, data)
            elif likely not in data:
                meant.add(likely)
                self.bad.add((*path, likely))
        return meant

    def _excuse(self, name: str) -> None:
        """Let nobody miss a key where it belongs that stands in a wrong table."""
        if name in self._excused:
            return
        self._excused.add(name)
        for header, _ in homes(name):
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

    def _again(self, key: Key | None, path: Path, data: Any) -> None:
        """Note what is wrong in a table that was stated before; what it lacks may stand there."""
        if key is None or not isinstance(key.kind, type) or key.many or not isinstance(data, dict):
            return
        before = len(self.mistakes)
        self.table(key.kind, path, data)
        self.mistakes[before:] = [mistake for mistake in self.mistakes[before:] if mistake.code not in _MISSING]

    def _take_for(self, key: Key, meant: Path, name: str, data: dict[str, Any]) -> None:
        """Take what a misspelt header states for the table that was meant, or add it to the known ones."""
        likely = str(meant[-1])
        value = data[name]
        if likely not in data:
            data[likely] = value
            self.source.take_for(meant, meant[:-1], name)
        elif key.many and isinstance(data[likely], list) and isinstance(value, list):
            for number in range(len(value)):
                self.source.take_for((*meant, len(data[likely]) + number), meant[:-1], name, number)
            data[likely] = data[likely] + value

    def _absent(self, key: Key, path: Path, excused: bool) -> Any:
        """The default of a key that is left out; a mistake if it has none, unless it was only misspelt."""
        if key.default is REQUIRED and not excused:
            self._missing(key, path)
        if key.default is REQUIRED:
            self.bad.add(path)
        return stand_in(key, path)

    def _missing(self, key: Key, path: Path) -> None:
        code, facts = advised.missing(key, path, self._data, self._targets)
        self._say(code, path, **facts)

    def _present(self, key: Key, path: Path, value: Any) -> Any:
        """A stated key's value, or the stand-in where it is wrong."""
        if value == BROKEN:
            self.bad.add(path)
            return stand_in(key, path)
        if isinstance(key.kind, type):
            return self._tables(key, path, value) if key.many else self._one_table(key, path, value)
        if isinstance(key.kind, ListOf):
            return self._list(key, key.kind, path, value)
        return self._value(key, key.kind, path, value)

    def _one_table(self, key: Key, path: Path, value: Any) -> Any:
        assert isinstance(key.kind, type) and issubclass(key.kind, Table)
        if isinstance(value, dict):
            return self.table(key.kind, path, {**key.kind.ALONE, **value})
        if type_name(value) == "tables":
            self._note("PVE118", path, many=len(value))
            self.source.take_for(path, path[:-1], path[-1], 0)
            return self.table(key.kind, path, value[0])
        else:
            self._no_table(key, path, value)
        return stand_in(key, path)

    def _no_table(self, key: Key, path: Path, value: Any) -> None:
        if value is False:
            self._say("PVE152", path, "key", advice=Word("no_table"))
            return
        lines = advised.tables_for(key, path, value, self._data)
        self._say("PVE105", path, found=Word(type_name(value)), lines=lines)

    def _tables(self, key: Key, path: Path, value: Any) -> Any:
        """An array of tables; items that are none are told one by one."""
        assert isinstance(key.kind, type)
        header = f"[[{table_name(path)}]]"
        if isinstance(value, dict):
            self._note("PVE109", path, header=header)
            self.source.take_for((*path, 0), path)
            return (self.table(key.kind, (*path, 0), value),)
        if not isinstance(value, list) or (value and not any(isinstance(item, dict) for item in value)):
            self._no_table(key, path, value)
            return stand_in(key, path)
        if not value and key.default is REQUIRED:
            self._missing(key, path)
        items = []
        for number, item in enumerate(value):
            if isinstance(item, dict):
                items.append(self.table(key.kind, (*path, number), item))
            else:
                self._no_table(key, (*path, number), item)
                items.append(empty(key.kind, (*path, number)))
        return tuple(items)

    def _list(self, key: Key, kind: ListOf, path: Path, value: Any) -> Any:
        """A list's good items; the whole list is marked when one is bad."""
        if not isinstance(value, list):
            if kind.item.base == type_name(value):
                self._say("PVE108", path, items=advised.items(kind.item, value))
            else:
                self._wrong_type(Word("array"), path, value)
            return stand_in(key, path)
        if len(value) < kind.at_least:
            self._say("PVE116", path, least=kind.at_least, example=Sample(key.example))
        items: dict[Any, int] = {}
        for number, item in enumerate(value):
            before = len(self.mistakes)
            converted = self._value(key, kind.item, (*path, number), item)
            if len(self.mistakes) == before and items.setdefault(converted, number) != number:
                self._say("PVE119", (*path, number), value=item, first=items[converted] + 1)
        return tuple(items)

    def _value(self, key: Key, kind: Kind, path: Path, value: Any) -> Any:
        if kind is kinds.TARGET and type_name(value) in ("integer", "float"):
            value = str(value)  # a release: its system's name is told with the others
        if type_name(value) not in kind.base.split(" or "):
            if "enum" in kind.schema and type_name(value) in ("integer", "boolean"):
                self._no_choice(path, str(value).lower(), kind.schema["enum"])
            else:
                self._wrong_type(Word(kind.base), path, value)
            return stand_in(key, path)
        faults = kind.faults or (characters.free_faults if kind.free else characters.faults)
        if isinstance(value, str) and (wrong := faults(value)):
            for fault in wrong:
                self._say(fault.code, path, inside=fault.inside, **fault.facts)
            return stand_in(key, path)
        try:
            return kind.parse(value)
        except Rejected as rejected:
            if rejected.code in _NO_ADDRESS and is_no_address(value):
                self._say("PVE217", path, value=value, example=Sample(example(key, path, self._data)))
            elif rejected.code == "PVE204" and (meant := advised.target(value, self._targets)):
                self._say("PVE502", path, value=value, **meant)
            elif rejected.code == "PVE112":
                self._no_choice(path, value, kind.schema["enum"])
            elif rejected.code == "PVE202":
                right = advised.host_name(value, self._data)
                self._note(rejected.code, path, value=value, right=right)
                return right
            else:
                self._say(rejected.code, path, **{"value": value, **rejected.facts})
            return stand_in(key, path)

    def _no_choice(self, path: Path, value: str, words: Sequence[str]) -> None:
        """A word that is none of those that a key takes, with the one that it means."""
        if right := advised.choice(value, words):
            self._say("PVE151", path, value=value, right=right)
        else:
            self._say("PVE112", path, value=value, words=words)

    def _wrong_type(self, wanted: Word, path: Path, value: Any) -> None:
        """A value of another type than its key's, with the line put right where that can be told."""
        found = type_name(value)
        if isinstance(value, str) and wanted == "integer" and value.strip().isascii() and value.strip().isdigit():
            self._say("PVE106", path, value=value.strip())
        elif isinstance(value, str) and wanted == "boolean" and (meant := truth(value)) is not None:
            self._say("PVE106", path, value=as_toml(meant))
        elif wanted == "string" and found in ("integer", "boolean", "float", "date", "datetime", "time"):
            self._say("PVE107", path, found=Word(found))
        elif found == "array" and len(value) == 1 and type_name(value[0]) == wanted and wanted != "array":
            self._say("PVE145", path, right=f"{path[-1]} = {as_toml(value[0])}")
        elif found in ("table", "tables"):
            self._say("PVE117", path, wanted=wanted)
        else:
            self._say("PVE104", path, wanted=wanted, found=Word(found))
